import { readFileSync } from "node:fs";
import { ProductionVault } from "pulumi-portcullis/vault";

const vault = new ProductionVault("vault", {
    organization: "Example",
    country: "FR",
    serverName: "vault.example.org",
    domains: ["apps.example.org"],
    privateZoneId: "Z0123456789ABCDEFGHIJ",
    subnetIds: ["subnet-0a1b2c3d4e5f60711", "subnet-0a1b2c3d4e5f60712", "subnet-0a1b2c3d4e5f60713"],
    clients: { cidrs: ["10.0.0.0/16"] },
    binary: {
        url: "s3://example-artifacts/bao.tar.gz",
        sha256: readFileSync("bao.sha256", "utf8").trim(), // as OpenBao publishes it
    },
    administrators: [{ name: "platform", certificateFile: "administrator.pem" }],
    shareHolders: ["alice.asc", "bob.asc", "carol.asc"],
});
export const { requests, issuerRequest, shares, shareChange } = vault;
