/** A node's user data: small enough, the same wherever it is made, and whole when it is unpacked by others. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "@jest/globals";
import { parse } from "yaml";
import { packService } from "../../../../../../components/vault/vault-cluster/node/service";
import {
    renderCloudConfig,
    buildNodeFiles,
    buildUserData,
    USER_DATA_LIMIT,
} from "../../../../../../components/vault/vault-cluster/node/user-data";
import { settings } from "../../../../../support/vault/cluster/node-settings";

interface CloudConfig {
    readonly write_files: readonly {
        readonly path: string;
        readonly permissions: string;
        readonly content: string;
    }[];
    readonly runcmd: readonly (readonly string[])[];
}
const SECRETS = "arn:aws:secretsmanager:eu-west-3:123456789012:secret";
const NODE = join(__dirname, "../../../../../../workloads/vault/node");

test("is a cloud-config with every file as it is", () => {
    const text = gunzipSync(Buffer.from(buildUserData(settings()), "base64")).toString();
    expect(text).toBe(renderCloudConfig(settings()));
    expect(text.split("\n")[0]).toBe("#cloud-config");
    const config = parse(text) as CloudConfig;
    const [first, ...others] = config.write_files;
    expect(first).toMatchObject({ path: "/etc/portcullis/node.json", permissions: "0644" });
    expect(JSON.parse(first?.content ?? "")).toEqual(settings());
    expect(others.map(({ path, permissions: mode, content }) => ({ path, mode, text: content }))).toEqual(
        buildNodeFiles(settings()),
    );
    expect(config.runcmd).toEqual([
        ["systemctl", "mask", "--now", "apt-daily.timer", "apt-daily-upgrade.timer"],
        ["systemctl", "daemon-reload"],
        ["systemctl", "enable", "portcullis-boot.service"],
        ["systemctl", "start", "--no-block", "portcullis-boot.service"],
    ]);
});

test("is the same at any time", () => {
    // The time in the header of gzip.
    expect(Buffer.from(buildUserData(settings()), "base64").readUInt32LE(4)).toBe(0);
    expect(buildUserData(settings())).toBe(buildUserData(settings()));
});

test("leaves room for long names", () => {
    const long = buildUserData(
        settings({
            clusterName: "vault-of-the-platform-team-in-production",
            serverName: "vault.internal.production.platform.example-company.com",
            binary: {
                url: `https://artifacts.example-company.com/${"a".repeat(100)}.tar.gz`,
                sha256: "0".repeat(64),
            },
            telemetry: true,
        }),
    );
    expect(Buffer.from(long, "base64").length).toBeLessThan(USER_DATA_LIMIT - 1_000);
});

test("is refused over the limit of EC2, with what to shorten", () => {
    let noise = "";
    for (let index = 0; noise.length < 20_000; index++) noise += `${(index * 2_654_435_761).toString(36)}/`;
    const binary = { url: `https://releases.example.com/${noise}bao`, sha256: "0".repeat(64) };
    expect(() => buildUserData(settings({ binary }))).toThrow(
        /^The user data of a node would have \d+ bytes, but EC2 allows at most 16384\. Shorten the longest of the cluster's settings, binary\.$/,
    );
});

test("refuses what a node cannot be told", () => {
    expect(() => buildUserData(settings({ clusterName: "a b" }))).toThrow(/clusterName/);
});

test("names the service's secret and digest, and carries only what fetches it", () => {
    const text = renderCloudConfig(settings({ tlsSecretArn: `${SECRETS}:vault-tls-1a2b3c4-AbCdEf` }));
    expect(text).toContain(`bootstrap.py eu-west-3 vault-tls-1a2b3c4-service ${packService().sha256}\n`);
    expect(text.match(/(?<=path: \S+\/)\w+\.py/g)).toEqual(["aws.py", "bootstrap.py"]);
});

test("the service has every other module as it is, and fits a secret with room to spare", () => {
    const { value, sha256 } = packService();
    const json = gunzipSync(Buffer.from(value, "base64"));
    expect(createHash("sha256").update(json).digest("hex")).toBe(sha256);
    const names = readdirSync(NODE).filter((name) => /^(?!aws\.|bootstrap\.).*\.py$/.test(name));
    expect(JSON.parse(json.toString())).toEqual(
        Object.fromEntries(names.map((name) => [name, readFileSync(join(NODE, name), "utf8")])),
    );
    // Secrets Manager allows 65,536 bytes. Beyond them, the service needs a second secret (docs/adr/0044).
    expect(value.length).toBeLessThan(60_000);
});
