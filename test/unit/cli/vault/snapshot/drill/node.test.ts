/** What a drill's node is given, and what is read of its log. */
import { X509Certificate } from "node:crypto";
import { resolve } from "node:path";
import { rootCertificates } from "node:tls";
import { expect, test } from "@jest/globals";
import { createNodeCertificate } from "../../../../../../cli/vault/snapshot/drill/certificate";
import { formatNodeConfig } from "../../../../../../cli/vault/snapshot/drill/node-config";
import {
    buildNodeEnvironment,
    buildProxyEnvironment,
    readTrustedCas,
} from "../../../../../../cli/vault/snapshot/drill/node-environment";
import { createNodeLog } from "../../../../../../cli/vault/snapshot/drill/node-log";

test("its environment is PATH, AWS's and its own folder", () => {
    const environment = {
        PATH: "/bin",
        HOME: "/root",
        AWS_REGION: "eu-west-3",
        AWS_PROFILE: undefined,
        LD_PRELOAD: "x",
        VAULT_TOKEN: "t",
        BAO_ADDR: "a",
        PORTCULLIS_SNAPSHOT_BUCKET: "b",
        MY_AWS_KEY: "k",
    };
    expect(buildNodeEnvironment("/work/n", environment)).toEqual({
        PATH: "/bin",
        AWS_REGION: "eu-west-3",
        HOME: "/work/n",
        TMPDIR: "/work/n",
        SSL_CERT_FILE: "/work/n/authorities.pem",
        AWS_CONFIG_FILE: "/root/.aws/config",
        AWS_SHARED_CREDENTIALS_FILE: "/root/.aws/credentials",
    });
});

test("relative paths in its environment still mean the same files", () => {
    expect(
        buildNodeEnvironment("/work/n", {
            AWS_CA_BUNDLE: "ca.pem",
            AWS_CONFIG_FILE: "config",
            HOME: "/root",
        }),
    ).toMatchObject({
        AWS_CA_BUNDLE: resolve("ca.pem"),
        AWS_CONFIG_FILE: resolve("config"),
    });
});

test("it gets the proxy for https:// alone, so that metadata is asked directly", () => {
    expect(buildProxyEnvironment({ ALL_PROXY: "all:1", HTTP_PROXY: "plain:1", no_proxy: "a.test" })).toEqual({
        HTTPS_PROXY: "all:1",
        NO_PROXY: "a.test",
    });
    expect(buildProxyEnvironment({ HTTP_PROXY: "plain:1" })).toEqual({});
});

test("it trusts every authority that Node has built in, also if an extra file is missing", () => {
    const pem = readTrustedCas({ NODE_EXTRA_CA_CERTS: "/nowhere/ca.pem" });
    expect(pem.match(/^-----BEGIN CERTIFICATE-----$/gm)).toHaveLength(rootCertificates.length);
});

test.each([
    ["OpenBao v2.7.9", undefined],
    ["OpenBao v2.10.0", "OpenBao 2.10.0 is newer than 2.7"],
    ["Vault v1.21.4", undefined],
    ["Vault v2.1.0+ent", "Vault 2.1.0 is newer than 2.0"],
])("a server that announces %s gets the warning: %s", (version, warning) => {
    const log = createNodeLog([]);
    log.add(`              Go Version: go1.26.1\n                 Version: ${version}, built today\n`);
    expect(log.versionWarning()?.split(",")[0]).toBe(warning);
});

test("it listens on loopback alone, joins nobody, and has one seal", () => {
    const seal = { type: "awskms", settings: [["region", '"eu-west-3"']] } as const;
    const text = formatNodeConfig({ folder: "/work/n", seal, ports: { api: 4001, cluster: 4002 } });
    expect(text.match(/^[a-z]+ "[a-z0-9]+" \{$/gm)).toEqual([
        'listener "tcp" {',
        'storage "raft" {',
        'seal "awskms" {',
    ]);
    const addresses = text.match(/address\s+= ".*"|_addr\s+= ".*"/g);
    expect(addresses).toHaveLength(4);
    for (const address of addresses ?? []) expect(address).toMatch(/127\.0\.0\.1:400[12]"$/);
    expect(text).not.toMatch(/retry_join|audit|telemetry|tls_disable/);
});

test("its certificate is one of 127.0.0.1, signed by its own key", () => {
    const now = new Date("2026-11-22T12:00:00Z");
    const { certificatePem, privateKeyPem } = createNodeCertificate(now);
    const certificate = new X509Certificate(certificatePem);
    expect(certificate.checkIP("127.0.0.1")).toBe("127.0.0.1");
    expect(certificate.checkIP("127.0.0.2")).toBeUndefined();
    expect(certificate.verify(certificate.publicKey)).toBe(true);
    expect([certificate.validFrom, certificate.validTo]).toEqual([
        "Nov 22 11:59:00 2026 GMT",
        "Nov 29 12:00:00 2026 GMT",
    ]);
    expect(privateKeyPem).toMatch(/^-----BEGIN PRIVATE KEY-----/);
    expect(createNodeCertificate(now).certificatePem).not.toBe(certificatePem);
});

test("of its log the errors are told, without secrets; and that a restore failed", () => {
    const log = createNodeLog(["hunter2"]);
    log.add("[INFO]  core: restoring leases\n");
    expect(log.excerpt()).toBe("[INFO]  core: restoring leases");
    log.add("[ERROR] core: hunter2 is wrong\n[INFO]  core: on\n");
    expect(log.excerpt()).toBe("[ERROR] core: [secret] is wrong");
    expect(log.hasFailedRestore()).toBe(false);
    log.add("[ERROR] core: raft snapshot restore fai");
    expect(log.hasFailedRestore()).toBe(false);
    log.add('led postUnseal: error="failed to setup audit table"\n');
    expect(log.hasFailedRestore()).toBe(true);
});
