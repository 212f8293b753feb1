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
    type DrillArgs,
} from "pulumi-portcullis/kubernetes";
import type { ProductionVault, VaultAlarmsArgs } from "pulumi-portcullis/vault";

const account = "123456789012";
const region = new pulumi.Config("aws").require("region");
const bucketName = "example-vault-backup";
/** The image of the release that the nodes run. The drill copies the server out of it. */
const serverImage = "docker.io/openbao/openbao:2.7.4";
/** Issues the tokens of the cluster's service accounts, with which they sign in to Vault and AWS. */
export const oidcIssuer = "https://oidc.eks.eu-west-3.amazonaws.com/id/0123456789ABCDEF0123456789ABCDEF";
/** Vault derives the jobs' service accounts and their policies from it. */
export const backup = { name: "vault-backup", namespace: "vault" };
/** The weekly drill unseals a restored snapshot with the cluster's key. */
export const drillRoleArn = VaultBackup.drillRoleArnOf({ account, bucketName });

/** kube-prometheus-stack only loads rules that name its Helm release. To scrape the nodes, see docs/reference/vault-monitoring.md. */
const alerts = { ruleLabels: { release: "kube-prometheus-stack" } };

export function deploy(
    vault: ProductionVault,
    { secondRegion, alarms }: { secondRegion: string; alarms: VaultAlarmsArgs },
): void {
    const server = { address: vault.url, caBundle: vault.caBundle };
    // From 2.7 on, OpenBao needs the plugin of the nodes to use their seal key.
    const binary = new pulumi.Config().requireObject<Pick<DrillArgs, "sealPlugin">>("binary");
    vault.whenRunning(() => {
        new VaultMonitoring("vault-monitoring", {
            namespace: "vault",
            nodes: vault.nodes,
            selector: { job: "vault" },
            certificates: vault.certificates,
            revocationLists: vault.revocationLists,
            alerts,
        });
        new VaultBackup(backup.name, {
            bucketName,
            clusterName: "vault-backup", // the snapshots' folder, for `--cluster`
            region,
            copyTo: { region: secondRegion },
            namespace: backup.namespace,
            oidcProviderArn: `arn:aws:iam::${account}:oidc-provider/${oidcIssuer.replace("https://", "")}`,
            vault: server,
            auth: { jwt: vault.getRole("eks", "snapshot") },
            drill: {
                image: serverImage,
                sealPlugin: binary.sealPlugin,
                seal: { kmsKeyArn: vault.kmsKeyArn },
                auth: { jwt: vault.getRole("eks", "drill") },
            },
            alerts,
            alarms,
        });
    });
    vault.whenSigned(() => {
        const issuers = new CertIssuers("certs", {
            certManager: { existingVersion: "v1.21.4" },
            vault: {
                vault: {
                    ...server,
                    path: vault.signPath,
                    auth: { jwt: vault.getRole("eks", "sign") },
                    limits: vault.limits,
                },
            },
        });
        new GatewayTls("platform", {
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
}
