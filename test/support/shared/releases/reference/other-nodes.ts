/** Declares Vault nodes with the settings that no program of examples/reference has. Only its nodes are recorded. */
import { readFileSync } from "node:fs";
import { VaultCluster, type VaultClusterArgs } from "pulumi-portcullis/vault";

const common = {
    mode: "ha",
    nodes: 3,
    serverName: "vault.example.org",
    subnetIds: ["subnet-0a1b2c3d4e5f60711", "subnet-0a1b2c3d4e5f60712", "subnet-0a1b2c3d4e5f60713"],
    clients: { cidrs: ["10.0.0.0/16"] },
    telemetry: { cidrs: ["10.0.0.0/16"] },
    tls: {
        certificate: readFileSync("vault.pem", "utf8"),
        privateKey: readFileSync("vault-key.pem", "utf8"),
        authorities: readFileSync("root-ca.pem", "utf8"),
    },
} satisfies Partial<VaultClusterArgs>;

new VaultCluster("hashicorp", {
    ...common,
    product: "vault",
    binary: { url: "https://example.org/vault.zip", sha256: "a1".repeat(32), version: "2.0.1" },
    ui: true,
    volumeKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d",
    upgrades: { rolling: false },
});
new VaultCluster("plugin", {
    ...common,
    binary: {
        url: "s3://example-artifacts/bao.tar.gz",
        sha256: "a1".repeat(32),
        version: "2.7.2",
        sealPlugin: { url: "s3://example-artifacts/kms-aws.tar.gz", sha256: "b2".repeat(32) },
    },
});
