/** Exports `pulumi-portcullis/kubernetes`: Gateway certificates, trusted roots, and Vault's backups and alerts. */
export {
    CertIssuers,
    type IssuerHandle,
    type IssuerHandles,
} from "../components/kubernetes/cert-issuers/cert-issuers";
export type * from "../components/kubernetes/cert-issuers/args";
export type { AlertRuleArgs } from "../components/kubernetes/alerts";
export type { IssuerLimits } from "../components/kubernetes/api/issuer";
export type { KeyAlgorithm } from "../provider/pki/x509/keys";
export { GatewayTls } from "../components/kubernetes/gateway-tls/gateway-tls";
export type {
    AllowedNamespacesArgs,
    CertificateArgs,
    CertificateRefArgs,
    GatewayTlsArgs,
    IssuerArgs,
    IssuerLimitsArgs,
    ListenerArgs,
    ListenerTlsArgs,
    RouteArgs,
    RouteRuleArgs,
} from "../components/kubernetes/gateway-tls/args";
export { TrustBundle } from "../components/kubernetes/trust-bundle/trust-bundle";
export type { TrustBundleArgs } from "../components/kubernetes/trust-bundle/args";
export { VaultBackup } from "../components/vault/vault-backup/vault-backup";
export type {
    BackupAlertsArgs,
    BackupAppRoleArgs,
    BackupAuthArgs,
    BackupCopyArgs,
    BackupKubernetesAuthArgs,
    BackupPodIdentityArgs,
    BackupRetentionArgs,
    BackupVaultArgs,
    DrillArgs,
    DrillSealArgs,
    ExistingBucketArgs,
    ObjectLockArgs,
    VaultBackupArgs,
} from "../components/vault/vault-backup/args";
export type * from "../components/vault/vault-backup/jobs/pod-args";
export { VaultMonitoring } from "../components/vault/vault-monitoring/vault-monitoring";
export type { VaultMonitoringArgs } from "../components/vault/vault-monitoring/args";
export type { JwtAuthArgs } from "../components/vault/jwt-auth";
