/** The drill's server in VaultBackup: its seal plugin, its version, and Vault's namespace. */
import { describe, expect, test } from "@jest/globals";
import type { DrillArgs } from "../../../../../../components/vault/vault-backup/args";
import { buildDrillJobSpec } from "../../../../../../components/vault/vault-backup/jobs/drill";
import { buildObjectNames } from "../../../../../../components/vault/vault-backup/jobs/names";
import { buildSaveJobSpec } from "../../../../../../components/vault/vault-backup/jobs/save-and-prune";
import {
    backup,
    DRILL,
    parseLogin,
    resolveSettings,
    refusals,
} from "../../../../../support/vault/snapshot/backup-arguments";
import { ANY_CA } from "../../../../../support/pki/any-authority";

const sha256 = "ab".repeat(32);
const url = "https://mirror.example.org/kms-aws";
const image = "docker.io/openbao/openbao:2.7.2";

describe("the seal's plugin", () => {
    test.each<readonly [Partial<DrillArgs>, readonly string[]]>([
        [{ image: "openbao/openbao:2.6.2" }, []],
        [{ image: "hashicorp/vault:2.7.0" }, []],
        [{ image: "registry.example.org/server:2.7.2" }, []],
        [{ image }, ["drill.sealPlugin"]],
        [{ image: "quay.io/openbao/openbao-ubi:3.0" }, ["drill.sealPlugin"]],
        [{ image, sealPlugin: { url, sha256 } }, []],
        [{ image, sealPlugin: { path: "/plugins/kms-aws", sha256 } }, []],
        [{ image: "hashicorp/vault:2.0.1", sealPlugin: { url, sha256 } }, ["drill.sealPlugin"]],
        [{ image, sealPlugin: { sha256: "ab" } }, ["drill.sealPlugin", "drill.sealPlugin.sha256"]],
        [{ image, sealPlugin: { url: "s3://programs/kms-aws.tar.gz", sha256 } }, []],
        [{ image, sealPlugin: { url: "s3://programs/*", sha256 } }, ["drill.sealPlugin.url"]],
        [{ image, sealPlugin: { path: "/a b", sha256 } }, ["drill.sealPlugin.path"]],
        [
            { image, sealPlugin: { url: "https://mirror.example.org:8443/p", sha256 } },
            ["drill.sealPlugin.url"],
        ],
        [
            { image, sealPlugin: { url: "https://me:pw@mirror.example.org/p", sha256 } },
            ["drill.sealPlugin.url"],
        ],
    ])("%j is refused at %j", (changes, properties) => {
        const found = refusals(backup(ANY_CA, { drill: { ...DRILL, ...changes } }));
        expect(found.map((line) => line.split(":")[0]).sort()).toEqual(properties);
    });
});

test("the jobs get the plugin and the namespace", () => {
    const vault = { address: "https://vault.example.org", caBundle: ANY_CA, namespace: "team" };
    const podsWith = (sealPlugin: DrillArgs["sealPlugin"]) => {
        const settings = resolveSettings({ vault, drill: { ...DRILL, image, sealPlugin } });
        const [names, facts] = [
            buildObjectNames(settings, "0"),
            { roleArn: "", kmsKeyArn: "", vault, auth: parseLogin(DRILL.auth) },
        ];
        const drill = settings.drill && buildDrillJobSpec(settings, settings.drill, names, facts);
        return [drill, buildSaveJobSpec(settings, names, facts)].map(
            (job) => job?.jobTemplate.spec.template.spec,
        );
    };
    const [downloading, saving] = podsWith({ url, sha256 });
    const [copying] = podsWith({ path: "/plugins/kms-aws", sha256 });
    const variable = (pod: typeof saving, name: string) =>
        pod?.containers[0]?.env.find((each) => each.name === name)?.value;
    expect([downloading, saving].map((pod) => variable(pod, "VAULT_NAMESPACE"))).toEqual(["team", "team"]);
    expect(variable(downloading, "PORTCULLIS_SNAPSHOT_SEAL_PLUGIN")).toBe(url);
    expect(variable(copying, "PORTCULLIS_SNAPSHOT_SEAL_PLUGIN_SHA256")).toBe(sha256);
    expect(copying?.initContainers?.[0]?.command.at(-1)).toContain(
        `cp -f /plugins/kms-aws ${variable(copying, "PORTCULLIS_SNAPSHOT_SEAL_PLUGIN")} `,
    );
});
