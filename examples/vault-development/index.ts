/** Deploys a Vault that issues certificates, to try things out, in one `pulumi up`. */
import * as pulumi from "@pulumi/pulumi";
import { DevelopmentVault } from "pulumi-portcullis/vault";

const vault = new DevelopmentVault("dev-vault", {
    serverName: "vault.dev.example.org",
    privateZoneId: "Z0123456789ABCDEFGHIJ",
    subnetIds: ["subnet-0a1b2c3d4e5f60711"],
    clients: { cidrs: ["10.0.0.0/16"] },
    binary: new pulumi.Config().requireObject("binary"),
    domains: ["apps.example.org"],
});
/** The variables with which `bao login -method=cert` signs in. */
export const environment = vault.environment;
