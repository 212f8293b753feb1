/**
 * Deploys Vault's monitoring and backups in Kubernetes, and a Gateway whose certificates Vault issues.
 *
 * Needs a cluster with cert-manager, Cilium with Gateway API, the Prometheus Operator, and the namespaces `vault` and
 * `infrastructure`. Select it with `kubernetes:kubeconfig` or $KUBECONFIG.
 */
import * as pulumi from "@pulumi/pulumi";
import {
    CertIssuers,
    GatewayTls,
    VaultBackup,
    VaultMonitoring,
    type JwtAuthArgs,
} from "pulumi-portcullis/kubernetes";
import type { VaultCluster, VaultPki } from "pulumi-portcullis/vault";

/** The Vault resources that index.ts creates. */
export interface Vault {
    readonly cluster: VaultCluster;
    readonly issuer: VaultPki;
    /** The roles with which cert-manager and the snapshot jobs sign in, from VaultAccess. */
    readonly roles: Readonly<Record<"sign" | "snapshot" | "drill", JwtAuthArgs>>;
    /** The roots that verify Vault's server certificate, PEM. */
    readonly authorities: pulumi.Output<string>;
    /** Certificates to monitor for expiry, PEM. */
    readonly certificates: Record<string, pulumi.Input<string>>;
    readonly revocationLists: Record<string, string>;
}

export const account = "123456789012";
const region = new pulumi.Config("aws").require("region");
/** Has a replica of the seal key and a copy of the snapshots. */
export const secondRegion = "eu-central-1";
export const alarms = { topicArn: `arn:aws:sns:${region}:${account}:alarms` };
export const bucketName = "example-vault-backup";
/** The image of the release that the nodes run. The drill copies the server out of it. */
const serverImage = "docker.io/openbao/openbao:2.6.2";
/** Issues the tokens of the cluster's service accounts, with which they sign in to Vault and AWS. */
export const oidcIssuer = "https://oidc.eks.eu-west-3.amazonaws.com/id/0123456789ABCDEF0123456789ABCDEF";
/** For VaultPki, which derives the service accounts and their policies from it. */
export const workloads = { backup: { name: "vault-backup", namespace: "vault" } };

/** kube-prometheus-stack only loads rules that name its Helm release. docs/alerts.md shows how it scrapes the nodes. */
const alerts = { ruleLabels: { release: "kube-prometheus-stack" } };

export function onKubernetes({ cluster, issuer, roles, authorities, certificates, revocationLists }: Vault) {
    new VaultMonitoring("vault-monitoring", {
        namespace: "vault",
        nodes: Number(cluster.initialization.nodes),
        selector: { job: "vault" },
        certificates,
        revocationLists,
        alerts,
    });
    const backup = new VaultBackup(workloads.backup.name, {
        bucketName,
        region,
        copyTo: { region: secondRegion },
        namespace: workloads.backup.namespace,
        oidcProviderArn: `arn:aws:iam::${account}:oidc-provider/${oidcIssuer.replace("https://", "")}`,
        vault: { address: cluster.url, caBundle: authorities },
        auth: { jwt: roles.snapshot },
        drill: { image: serverImage, seal: { kmsKeyArn: cluster.kmsKeyArn }, auth: { jwt: roles.drill } },
        alerts,
        alarms,
    });
    const gateway = issuer.whenSigned(() => {
        const issuers = new CertIssuers("certs", {
            certManager: { existingVersion: "v1.21.3" },
            vault: {
                vault: {
                    address: cluster.url,
                    path: issuer.signPath,
                    caBundle: authorities,
                    auth: { jwt: roles.sign },
                    limits: issuer.limits,
                },
            },
        });
        return new GatewayTls("platform", {
            namespace: "infrastructure",
            gatewayClassName: "cilium",
            issuer: issuers.issuers.vault,
            listeners: [
                { name: "harbor", hostname: "harbor.priv.cloud.example.org", allowedRoutes: "All" },
                { name: "grafana", hostname: "grafana.priv.cloud.example.org", allowedRoutes: "All" },
            ],
            redirectHttp: true,
        });
    });
    return { backup, gateway };
}
