/** Declares three nodes with an audit log, alarms and a replica of the seal key, under a throwaway root. */
import { readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import {
    OfflineAuthority,
    VaultCluster,
    VaultInitialization,
    type VaultClusterArgs,
} from "pulumi-portcullis/vault";

const config = new pulumi.Config();
const name = config.require("name");
const args = config.requireObject<Omit<VaultClusterArgs, "mode" | "tls">>("cluster");
const dnsNames = [args.serverName];
const authority = new OfflineAuthority(name, {
    mode: "development",
    intermediate: {},
    server: { dnsNames },
    deletionProtection: false,
});
export const { roots } = authority;

export const logGroup = authority.whenSigned((_files, tls) => {
    const cluster = new VaultCluster(name, {
        ...args,
        mode: "ha",
        nodes: 3,
        // This uses both kinds of instances, whose quotas are separate and small in a new account.
        onDemandBase: 2,
        tls,
        audit: { retention: "1d" },
        alarms: { topicArn: config.require("topicArn") },
        seal: { replicaRegions: [config.require("secondRegion")] },
        deletionProtection: false,
    });
    new VaultInitialization(
        name,
        {
            ...cluster.initialization,
            address: config.require("address"),
            caCertificatePem: roots,
            pgpKeys: config.requireObject<string[]>("pgpKeys"),
            administrators: [{ name: "tester", certificatePem: readFileSync("administrator.pem", "utf8") }],
            node: { authorityPem: roots, dnsNames },
        },
        { dependsOn: cluster },
    );
    return cluster.auditLogGroupName;
});
