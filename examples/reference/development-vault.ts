import { readFileSync } from "node:fs";
import { DevelopmentVault } from "pulumi-portcullis/vault";

const vault = new DevelopmentVault("dev-vault", {
    serverName: "vault.dev.example.org",
    subnetIds: ["subnet-0a1b2c3d4e5f60711"],
    clients: { cidrs: ["10.0.0.0/16"] },
    binary: {
        url: "s3://example-artifacts/bao.tar.gz",
        sha256: readFileSync("bao.sha256", "utf8").trim(), // as OpenBao publishes it
    },
    domains: ["apps.example.org"],
});
/** Run `eval "$(pulumi stack output environment)"`, then `bao login -method=cert`. */
export const environment = vault.environment;
