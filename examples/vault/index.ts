/** Deploys a Vault cluster under an offline root CA, in three runs of `pulumi up`. Each preview names the next step. */
import * as pulumi from "@pulumi/pulumi";
import { ProductionVault, type ProductionAccessArgs } from "pulumi-portcullis/vault";
import * as kubernetes from "./kubernetes"; // Optional: delete that file, and each line here that has its name.

const config = new pulumi.Config();
const secondRegion = "eu-central-1";
const alarms = { topicArn: "arn:aws:sns:eu-west-3:123456789012:alarms" };

const vault = new ProductionVault("example-vault", {
    organization: "Example",
    country: "FR",
    serverName: "vault.cloud.example.org",
    domains: ["cluster.local", "priv.cloud.example.org"],
    privateZoneId: "Z0123456789ABCDEFGHIJ",
    subnetIds: ["subnet-0a1b2c3d4e5f60711", "subnet-0a1b2c3d4e5f60712", "subnet-0a1b2c3d4e5f60713"],
    clients: { cidrs: ["10.0.0.0/16"] },
    binary: config.requireObject("binary"),
    administrators: [{ name: "platform", certificateFile: "administrator.pem" }],
    shareHolders: ["alice.asc", "bob.asc", "carol.asc"],
    folder: config.get("folder"),
    address: config.get("address"), // Only for a tunnel.
    rebuild: config.get("rebuild"), // Only in another region: see docs/emergency/lost.md.
    authority: {
        revocation: {
            url: "http://example-revocation-lists.s3.eu-west-3.amazonaws.com", // It is written into the certificates.
            bucketName: "example-revocation-lists",
        },
        allowOutage: config.get("allowOutage")?.split(","),
    },
    cluster: {
        seal: { replicaRegions: [secondRegion] },
        sealUsers: [kubernetes.drillRoleArn],
        telemetry: { cidrs: ["10.0.0.0/16"] },
        alarms,
        enableSsm: config.getBoolean("enableSsm"),
    },
    issuer: { workloads: { backup: kubernetes.backup } },
    access: {
        ...config.getObject<ProductionAccessArgs>("people"), // Optional: `oidc` and `groups`.
        workloads: { eks: { issuer: kubernetes.oidcIssuer } },
    },
});
kubernetes.deploy(vault, { secondRegion, alarms });

export const { requests, issuerRequest, shares, shareChange, validCertificates } = vault;
export const { caBundle: roots, kmsReplicaArns: sealKeyReplicas, loadBalancerDnsName: loadBalancer } = vault;
