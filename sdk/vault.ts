/** Exports `pulumi-portcullis/vault`: the three-tier PKI, the Vault cluster and its configuration. */
/** An OpenBao or Vault cluster on AWS. */
export { VaultCluster } from "../components/vault/vault-cluster/vault-cluster";
export type {
    ImageIdArgs,
    ImageSearchArgs,
    SourcesArgs,
    SubnetArgs,
    UbuntuImageArgs,
    TlsArgs,
    VaultClusterArgs,
} from "../components/vault/vault-cluster/args";
export type { SealArgs } from "../components/vault/vault-cluster/seal/args";
export type { AuditLogArgs } from "../components/vault/vault-cluster/audit/args";
export type { VaultAlarmsArgs } from "../components/vault/alarm-args";
export type { ClusterInitialization } from "../components/vault/vault-cluster/initialization";
export type { AutopilotChoice } from "../provider/vault/initialization/autopilot";
export { DevelopmentVault } from "../components/vault/development-vault/development-vault";
export type { DevelopmentVaultArgs } from "../components/vault/development-vault/args";
export { ProductionVault } from "../components/vault/production-vault/production-vault";
export type { ProductionParts } from "../components/vault/production-vault/assemble";
export type {
    ProductionAccessArgs,
    ProductionAdministratorArgs,
    ProductionAuthorityArgs,
    ProductionClusterArgs,
    ProductionInitializationArgs,
    ProductionIntermediateArgs,
    ProductionIssuerArgs,
    ProductionServerArgs,
    ProductionVaultArgs,
    ProductionWorkloadsArgs,
} from "../components/vault/production-vault/args";
export { VaultPki, type AppRoles } from "../components/vault/vault-pki/vault-pki";
export type { AppRoleAccess } from "../components/vault/vault-pki/auth/app-role";
export type * from "../components/vault/vault-pki/auth/workload-args";
export type { PkiWorkloadRole, PkiWorkloadRoles } from "../components/vault/vault-pki/auth/workload-roles";
export type { SnapshotAccess } from "../components/vault/vault-pki/auth/snapshot-role";
export type * from "../components/vault/vault-pki/args";
export { VaultAccess } from "../components/vault/vault-access/vault-access";
export type { WorkloadRoleAccess, WorkloadsAccess } from "../components/vault/vault-access/workloads";
export type {
    VaultAccessArgs,
    VaultGroupArgs,
    VaultMfaArgs,
    VaultOidcArgs,
    VaultWorkloadRoleArgs,
    VaultWorkloadsArgs,
} from "../components/vault/vault-access/args";
export { OfflineAuthority, type AuthorityStage } from "../components/pki/offline-authority/offline-authority";
export type { AuthorityCertificate } from "../components/pki/offline-authority/valid-certificates";
export type { AuthorityFiles, AuthorityTls } from "../components/pki/offline-authority/files";
export type * from "../components/pki/offline-authority/args";
export type { PublishedList } from "../provider/pki/trust-record";
export {
    VaultInitialization,
    type VaultAdministratorArgs,
    type VaultAuditDeviceArgs,
    type VaultAutopilotArgs,
    type VaultCondition,
    type VaultDevelopmentArgs,
    type VaultInitializationArgs,
    type VaultNodeArgs,
    type VaultFormerShares,
    type VaultShareChange,
    type VaultShareSecretsArgs,
    type VaultShareStep,
} from "../provider/vault/classes/initialization";
export type { IssuerLimits } from "../components/kubernetes/api/issuer";
export type { KeyAlgorithm } from "../provider/pki/x509/keys";
export type { ClusterSize } from "../provider/vault/initialization/autopilot";
