/** Declares the Vault of docs/start/try-vault.md, behind a tunnel. */
import * as pulumi from "@pulumi/pulumi";
import { DevelopmentVault, type DevelopmentVaultArgs } from "pulumi-portcullis/vault";

const config = new pulumi.Config();
export const { environment } = new DevelopmentVault("acceptance-dev", {
    ...config.requireObject<Omit<DevelopmentVaultArgs, "domains">>("cluster"),
    clusterName: `${config.require("name")}-dev`,
    address: config.require("address"),
    domains: ["apps.example.org"],
});
