/** What VaultCluster declares so that nodes can fetch their service and server at boot, and the switch for the UI. */
import { gunzipSync } from "node:zlib";
import { beforeAll, expect, test } from "@jest/globals";
import type { VaultClusterArgs } from "../../../../../../components/vault/vault-cluster/args";
import { listDownloadWarnings } from "../../../../../../components/vault/vault-cluster/node/download-names";
import { CLUSTER, tlsFiles, type TlsFixture } from "../../../../../support/vault/cluster/cluster-arguments";
import { declare, KEY_ARN, type Declared } from "../declare";

const sha256 = "a".repeat(64);
let tls: TlsFixture;
beforeAll(async () => {
    tls = await tlsFiles();
});

const readUserData = ({ inputs }: Declared): string =>
    gunzipSync(Buffer.from(String(inputs("template").userData), "base64")).toString();

async function findDownloadPolicy(binary: VaultClusterArgs["binary"]) {
    const { found, child } = await declare(tls, { binary });
    const policy = found.find(({ name }) => name.startsWith(`${CLUSTER}-role-download-`));
    if (policy !== undefined) expect(child("group").dependsOn).toContain(policy.name);
    return policy;
}

test("the user data names the service's secret, which has the TLS secret's key", async () => {
    const declared = await declare(tls);
    expect(declared.inputs("service")).toMatchObject({
        name: "example-vault-tls-service",
        kmsKeyId: KEY_ARN,
    });
    expect(readUserData(declared)).toContain("bootstrap.py eu-west-3 example-vault-tls-service ");
});

test("nodes may read the server and the plugin in S3, and get no such policy for HTTPS", async () => {
    const sealPlugin = { url: "s3://plugins/kms-aws", sha256 };
    const policy = await findDownloadPolicy({ url: "s3://programs/bao.tar.gz", sha256, sealPlugin });
    expect(JSON.parse(String(policy?.inputs.policy))).toHaveProperty("Statement.0.Resource", [
        "arn:aws:s3:::programs/bao.tar.gz",
        "arn:aws:s3:::plugins/kms-aws",
    ]);
    expect(await findDownloadPolicy({ path: "/usr/bin/bao", sealPlugin })).toBeDefined();
    expect(await findDownloadPolicy({ url: "https://example.org/bao", sha256 })).toBeUndefined();
});

test.each([
    ["https://my.programs.s3.eu-west-3.amazonaws.com/a/bao.tgz", ["s3://my.programs/a/bao.tgz"]],
    ["https://programs.s3.amazonaws.com/bao.tgz", ["s3://programs/bao.tgz"]],
    ["https://s3.eu-west-3.amazonaws.com/programs/bao.tgz", ["s3://programs/bao.tgz"]],
    ["https://s3.example.org/programs/bao.tgz", []],
    ["s3://programs/bao.tgz", []],
])("for %s, a warning suggests %j", (url, suggestions) => {
    const warnings = listDownloadWarnings({ url, sha256 });
    expect(warnings.map((text) => /Give (\S+) instead/.exec(text)?.[1])).toEqual(suggestions);
});

test("the web UI is off unless it is asked for", async () => {
    const usual = readUserData(await declare(tls));
    expect(usual).toMatch(/^ +ui += false$/m);
    expect(readUserData(await declare(tls, { ui: false }))).toBe(usual);
    expect(readUserData(await declare(tls, { ui: true }))).toMatch(/^ +ui += true$/m);
});
