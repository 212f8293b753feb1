/** Tests that VaultBackup refuses updates that would lose snapshots or the jobs' credentials. */
import { beforeAll, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { VaultBackup } from "../../../../../components/vault/vault-backup/vault-backup";
import { deploy, type TestStack } from "../../../../../sdk/testing";
import { currentAuthority } from "../../../../support/pki/certificates";
import { APP_ROLE, backup, DRILL } from "../../../../support/vault/snapshot/backup-arguments";
import { scriptProviders, useQuietConsole } from "../../../../unit/components/vault/scripted-providers";

const copyTo = { region: "eu-west-1", bucketName: "example-copy" };
let caBundle: string;
let stack: TestStack;
const declare =
    (changes: object = {}, name = "backup") =>
    () => {
        new VaultBackup(name, backup(caBundle, { auth: APP_ROLE, drill: DRILL, copyTo, ...changes }), {
            aliases: name === "backup" ? [] : [{ name: "backup" }],
        });
    };

useQuietConsole();
beforeAll(async () => {
    caBundle = (await currentAuthority()).certificatePem;
    stack = await deploy(declare());
});

test("the copy's bucket cannot move to another region, and nothing changes", async () => {
    const providers = scriptProviders();
    await expect(
        stack.update(declare({ copyTo: { ...copyTo, region: "eu-north-1" } }), providers),
    ).rejects.toThrow("S3 cannot move it");
    expect(providers.changed).toEqual([]);
});

test.each([
    ["would refuse the login", declare({ clusterName: "backup" }, "renamed")],
    [
        "auth.appRole.secretName: This Secret belongs",
        declare({ auth: { appRole: { secretName: "backup-approle" } } }),
    ],
    [
        "drill.auth.appRole.secretName: This Secret belongs",
        declare({ drill: { ...DRILL, auth: { appRole: { secretName: "backup-drill-approle" } } } }),
    ],
])("nothing is changed: %s", async (reason, program) => {
    const providers = scriptProviders();
    await expect(stack.update(program, providers)).rejects.toThrow(reason);
    expect(providers.changed).toEqual([]);
});

const withEgress = (egressCidrs: unknown) => ({ drill: { ...DRILL, egressCidrs } });

test.each<readonly [string, () => object]>([
    ["drill.egressCidrs: The output has no value", () => withEgress(pulumi.output(undefined))],
    ["drill.egressCidrs: Must not be empty", () => withEgress(pulumi.output([]))],
    ["drill.egressCidrs[0]: Invalid network", () => withEgress([pulumi.output("")])],
    [
        "S3 cannot move it",
        () => ({ copyTo: { region: "eu-north-1", bucketName: pulumi.output(copyTo.bucketName) } }),
    ],
    [
        "has no built-in AWS KMS seal",
        () => ({ drill: { ...DRILL, image: pulumi.output("openbao/openbao:2.7.2") } }),
    ],
])("an output is refused before anything changes: %s", async (reason, getChanges) => {
    const providers = scriptProviders();
    await expect(
        stack.update(() => {
            declare(getChanges())();
        }, providers),
    ).rejects.toThrow(reason);
    expect(providers.changed).toEqual([]);
});

test("a refusal does not show a secret network", async () => {
    const message = await stack
        .update(() => {
            declare(withEgress(pulumi.secret(["10.77.0.1/16"])))();
        })
        .then(() => "", String);
    expect(message).toContain("drill.egressCidrs[0]: Invalid network");
    expect(message).not.toContain("10.77");
});
