/** Decides where an output without a value counts as an omitted argument (docs/adr/0054). */
import type { ArgumentSpec } from "./description";

/**
 * Optional arguments whose omission may admit more, or drops a guard against a lock-out. Each is the end of a key such as
 * "AccountMfa.rules.*.cns".
 */
const LIMITS = [
    // Addresses, hosts and namespaces
    "rules.*.ipRanges sourceAddresses boundCidrs egressCidrs vpcEndpointIds signInRegions hostnames pathPrefix",
    "permittedDnsDomains reservedNames namespaces namespaceLabels letsEncrypt.namespace vault.*.namespace",
    "listeners.*.hostname tls.options",
    // What may keep a load balancer internal
    "GatewayTls.annotations addresses infrastructure infrastructure.annotations parametersRef",
    // Subjects
    "AccountMfa.rules rules.*.cns onlyClients trustedSession userName subjects sessionNames sourceIdentities workerTag",
    "AccountMfa.clients expiringKeys secureMode",
    "mfa mfa.claim groupsClaim groups.*.name roles.*.audience roles.*.claims roles.*.namespace roles.*.serviceAccount excludedClaims",
    "roles.*.serviceAccounts workloads.certManager workloads.certManager.namespace certManager.serviceAccount",
    "roles.*.trust trust.statements trust.conditions",
    // Rights. A policy may deny.
    "permissionsBoundary managedPolicies inlinePolicies guard guard.targets",
    "command keyOptions extensions leafKeyType objectLock",
    // How long a credential, or its predecessor, gets in
    "authority.validity clients.*.validity expirationDate lifetime state SshCertificates.validity",
    "tokenTtl tokenMaxTtl secretIdTtl wrappingTtl VaultPki.leafLifetime SshKeyRotation.schedule SshKeyRotation.overlap maxAbsent",
    "generation secretIdGeneration keepPrevious revocation revocation.lists",
    // Your own keys and CAs
    "kmsKeyArn volumeKeyArn adoptKeyArn seal privateKeyFile privateKeyPem csrPem request tls ownCertificate",
    "authority authority.certificates authority.issuer certificatePem servers servers.staging servers.production",
    // What verifies a server.
    "caBundle caBundleSecretRef publicKeys",
    // Guards
    "protect protect.*.client sourceIp authorityPems",
];

/** Arguments whose presence decides what is declared. */
const DECIDING = [
    "authority.commonName clients.*.commonName backupIpRanges gatewayName identity.roleArn trailLogGroup",
    "DevelopmentVault.address privateZoneId vpcId subnetIds image.id existingArn saml.metadata",
    "VaultBackup.oidcProviderArn remoteKey appRole.secretName tls.certificateRefs",
    "AccountMfa.operator permittedIpRanges image.owner image.name revocationUrl copyTo.bucketName sealPlugin.url",
];

const KEYS = [...LIMITS, ...DECIDING].join(" ").replaceAll(/[.*]/g, "\\$&").replaceAll(" ", "|");
const REFUSED = new RegExp(`(^|\\.)(${KEYS})$`);

/**
 * Says who takes a property for omitted if its output has no value. Only the plugin can await an output before the
 * component's constructor runs.
 * @param key the component and the property's path, with `*` for an item or an entry
 */
export function findOmitter(key: string, spec: ArgumentSpec): "component" | "plugin" | "nobody" {
    // ProductionVault derives its parts' arguments from which of its own are given.
    if (spec.required === true || key.startsWith("ProductionVault.") || REFUSED.test(key)) return "nobody";
    return spec.plain === true ? "plugin" : "component";
}
