/**
 * The optional arguments for which an output without a value counts as omitted. Add a new one here only if leaving it out
 * admits nobody more. Otherwise list it in components/shared/arguments/no-value.ts, or in its resource's `limits`.
 */
export const OMISSIBLE: Readonly<Record<string, string>> = {
    AccountMfa: `authority.organization authority.keyAlgorithm authority.renewBefore clients.*.keyAlgorithm
        clients.*.renewBefore rules.*.description protect.*.name inUse allowLockout keepDefaultRule
        keepCockpitRule defaultRule defaultRule.ruleId defaultRule.description defaultRule.caIds
        defaultRule.cns defaultRule.ipRanges knownRules accessKeys accessKeys.*.rotateBefore
        accessKeys.*.overlap accessKeys.*.tag accessKeys.*.adoptId profiles profiles.*.client
        profiles.*.path profiles.*.region profiles.*.endpoint profiles.*.adopt bundles bundles.*.encryption
        bundles.*.friendlyName bundles.*.iterations trustedSession.expire trustedSession.remove deletionProtection
        expiringKeys.expire expiringKeys.remove`,
    CertIssuers: `allowLockout certManager certManager.version certManager.namespace certManager.repository certManager.values
        certManager.retainRelease certManager.existingVersion certManager.clusterResourceNamespace
        enableGatewayApi enableListenerSets letsEncrypt letsEncrypt.identity.oidcProviderArn
        letsEncrypt.identity.clusterName letsEncrypt.followCnames letsEncrypt.environments
        letsEncrypt.serviceAccount letsEncrypt.createServiceAccount letsEncrypt.profile
        letsEncrypt.leafLifetime vault vault.*.allowPlainHttp vault.*.serverName vault.*.vaultNamespace
        vault.*.auth.jwt vault.*.auth.jwt.mount vault.*.auth.jwt.audience vault.*.auth.jwt.namespace
        vault.*.auth.jwt.serviceAccount vault.*.auth.jwt.discoveryUrl
        vault.*.auth.jwt.vaultNamespace vault.*.auth.appRole
        vault.*.auth.appRole.mount vault.*.auth.kubernetes vault.*.auth.kubernetes.mount
        vault.*.auth.kubernetes.audiences vault.*.auth.aws vault.*.auth.aws.mount vault.*.auth.aws.region
        vault.*.auth.aws.headerValue vault.*.auth.aws.irsa vault.*.createServiceAccount vault.*.limits
        vault.*.limits.domains vault.*.limits.allowWildcards vault.*.limits.allowBareDomains
        vault.*.limits.leafLifetime vault.*.limits.shortestLifetime vault.*.limits.allowClientAuth
        vault.*.limits.allowSubdomains vault.*.limits.keyType vault.*.limits.keyBits
        vault.*.limits.requireCommonName vault.*.limits.allowIpSans vault.*.limits.allowSubjectSerialNumber
        vault.*.certificateDefaults vault.*.certificateDefaults.keyAlgorithm
        vault.*.certificateDefaults.commonName vault.*.certificateDefaults.renewBeforePercentage alerts
        alerts.ruleLabels alerts.labels alerts.severity alerts.warningSeverity waitForReady readyTimeout
        tags deletionProtection`,
    DevelopmentVault: `folder product binary.path binary.version binary.sealPlugin binary.sealPlugin.path
        binary.url binary.sha256 image image.architecture
        image.ubuntu image.serial instanceTypes ui clusterName clients.cidrs clients.securityGroups
        assumeReachable enableSsm allowLockout allowImpersonationOf`,
    FederatedCredentials: `saml saml.formerMetadata saml.name saml.adoptArn saml.encryptedAssertions oidc oidc.adoptArn
        roles.*.description roles.*.adopt roles.*.maxSessionDuration roles.*.path roles.*.allowSessionTags
        roles.*.formerNames roles.*.tags roleNamePrefix deletionProtection tags allowLockout`,
    GatewayTls: `gatewayClassName parentGateway parentGateway.namespace allowedListeners issuer issuer.group
        issuer.namespace issuer.type issuer.limits issuer.limits.domains issuer.limits.allowWildcards
        issuer.limits.allowBareDomains issuer.limits.leafLifetime issuer.limits.shortestLifetime
        issuer.limits.allowClientAuth issuer.limits.allowSubdomains issuer.limits.keyType
        issuer.limits.keyBits issuer.limits.requireCommonName issuer.limits.allowIpSans
        issuer.limits.allowSubjectSerialNumber issuer.certificateDefaults
        issuer.certificateDefaults.keyAlgorithm issuer.certificateDefaults.commonName
        issuer.certificateDefaults.renewBeforePercentage issuer.waitForCertificates listeners.*.port
        listeners.*.protocol listeners.*.tls.mode
        listeners.*.tls.certificateRefs.*.namespace listeners.*.tls.certificateRefs.*.kind
        listeners.*.tls.certificateRefs.*.group listeners.*.allowedRoutes certificates certificates.*.issuer
        certificates.*.issuer.group certificates.*.issuer.namespace certificates.*.issuer.type
        certificates.*.issuer.limits certificates.*.issuer.limits.domains
        certificates.*.issuer.limits.allowWildcards certificates.*.issuer.limits.allowBareDomains
        certificates.*.issuer.limits.leafLifetime certificates.*.issuer.limits.shortestLifetime
        certificates.*.issuer.limits.allowClientAuth certificates.*.issuer.limits.allowSubdomains
        certificates.*.issuer.limits.keyType certificates.*.issuer.limits.keyBits
        certificates.*.issuer.limits.requireCommonName certificates.*.issuer.limits.allowIpSans
        certificates.*.issuer.limits.allowSubjectSerialNumber certificates.*.issuer.certificateDefaults
        certificates.*.issuer.certificateDefaults.keyAlgorithm
        certificates.*.issuer.certificateDefaults.commonName
        certificates.*.issuer.certificateDefaults.renewBeforePercentage
        certificates.*.issuer.waitForCertificates certificates.*.dnsNames certificates.*.commonName
        certificates.*.validity certificates.*.renewBefore certificates.*.renewBeforePercentage
        certificates.*.keyAlgorithm secretPerListener routes routes.*.namespace redirectHttp alerts
        alerts.ruleLabels alerts.labels alerts.severity alerts.warningSeverity infrastructure.labels
        addresses.*.type labels waitForReady readyTimeout deletionProtection`,
    HsmCluster: `hsmCount clientSecurityGroupIds signed activated customKeyStore customKeyStore.name
        backupRetentionDays deletionProtection tags allowLockout`,
    OfflineAuthority: `mode intermediate.commonName intermediate.keyAlgorithm
        server.ipAddresses server.commonName server.keyAlgorithm signed signed.root signed.intermediate
        signed.server keepSigned revocation.bucketName revocation.region revocation.adopt trustedRoots
        allowOutage inUse organization country deletionProtection`,
    SshCertificates: `vault vault.mounts callers reconcileEvery address vpc assumeReachable logRetentionDays
        deletionProtection tags allowLockout`,
    SshKeyRotation: `window rotateImmediately reconcileEvery keyType address vpc assumeReachable readers alarms
        logRetentionDays deletionProtection tags allowLockout`,
    TrustBundle: `configMapName key pkcs12Key includePublicRoots deletionProtection allowLockout`,
    VaultAccess: `oidc oidc.scopes oidc.mount groups groups.*.administrators groups.*.policies workloads
        workloads.*.mount deletionProtection adopt allowLockout`,
    VaultBackup: `allowLockout
        existingBucket existingBucket.accessKeyIdKey existingBucket.secretAccessKeyKey
        existingBucket.allowPlainHttp clusterName objectName prefix podIdentity podIdentity.region
        vault.allowPlainHttp vault.serverName vault.canaryMount vault.namespace auth.jwt auth.jwt.mount
        auth.jwt.audience auth.jwt.namespace auth.jwt.serviceAccount auth.jwt.discoveryUrl
        auth.jwt.vaultNamespace auth.appRole
        auth.appRole.mount auth.appRole.secretStore auth.appRole.secretStore.kind
        auth.appRole.roleIdProperty auth.appRole.secretIdProperty auth.appRole.refreshInterval
        auth.appRole.roleIdKey auth.appRole.secretIdKey auth.kubernetes auth.kubernetes.mount
        auth.kubernetes.audience auth.kubernetes.serviceAccount createServiceAccount schedule timeout
        retention retention.keepLast retention.schedule image pod pod.resources pod.resources.requests
        pod.resources.requests.cpu pod.resources.requests.memory pod.resources.requests.ephemeralStorage
        pod.resources.limits pod.resources.limits.cpu pod.resources.limits.memory
        pod.resources.limits.ephemeralStorage pod.imagePullSecrets pod.tolerations pod.tolerations.*.key
        pod.tolerations.*.operator pod.tolerations.*.value pod.tolerations.*.effect
        pod.tolerations.*.tolerationSeconds pod.nodeSelector pod.labels pod.annotations pod.env
        noncurrentDays copyTo copyTo.keepLast copyTo.schedule copyTo.noncurrentDays drill
        drill.source drill.sealPlugin drill.sealPlugin.path drill.auth.jwt
        drill.auth.jwt.mount drill.auth.jwt.audience drill.auth.jwt.namespace drill.auth.jwt.serviceAccount
        drill.auth.jwt.discoveryUrl
        drill.auth.jwt.vaultNamespace drill.auth.appRole drill.auth.appRole.mount
        drill.auth.appRole.secretStore drill.auth.appRole.secretStore.kind drill.auth.appRole.roleIdProperty
        drill.auth.appRole.secretIdProperty drill.auth.appRole.refreshInterval drill.auth.appRole.roleIdKey
        drill.auth.appRole.secretIdKey drill.schedule drill.timeout drill.memory drill.storage
        drill.isolated pushMetrics alerts alerts.maxAge alerts.maxPruneAge alerts.maxDrillAge
        alerts.ruleLabels alerts.labels alerts.severity alerts.warningSeverity alarms deletionProtection
        adopt tags`,
    VaultCluster: `nodes product binary.path binary.version binary.sealPlugin binary.sealPlugin.path
        binary.url binary.sha256 clusterName subnets clients.cidrs
        clients.securityGroups telemetry telemetry.cidrs telemetry.securityGroups ui assumeReachable
        instanceTypes onDemandBase image image.architecture image.ubuntu image.serial
        upgrades upgrades.rolling upgrades.snapshotFolder upgrades.address upgrades.wait
        upgrades.nodeTimeout volumeSize autopilot autopilot.deadServerLastContactThreshold
        autopilot.minQuorum seal.replicaRegions seal.recoveryAccounts sealUsers audit audit.enabled
        audit.retention alarms enableSsm deletionProtection adopt tags allowLockout`,
    VaultMonitoring: `clusterName certificates revocationLists secretIds alerts alerts.ruleLabels alerts.labels
        alerts.severity alerts.warningSeverity dashboardLabels deletionProtection`,
    VaultPki: `allowImpersonationOf mount keyAlgorithm signed signed.intermediate keepSigned role
        allowClientAuth allowWildcards allowBareDomains workloads workloads.backup
        workloads.backup.canaryMount authMount enableAuthMount certManager certManager.name snapshot
        snapshot.canaryMount snapshot.name drill drill.name keepOnDestroy adopt allowLockout deletionProtection`,
    "outscale:Ca": `adopt adoptId clientCertificates description`,
    "outscale:ApiAccessRule": `adopt adoptId clientCertificates description replaceToNarrow widen`,
    "outscale:ApiAccessRuleRecord": `caIds clientCertificates cns description ipRanges knownRules plan ruleId`,
    "outscale:RetiredApiAccessRule": `clientCertificates criteria knownRules proof record`,
    "outscale:ApiAccessPlan": `clientCertificates closes holders name stays`,
    "outscale:ApiAccessProof": `clientCertificates knownRules probe protectPrevious restores`,
    "outscale:AccessKey": `adoptId clientCertificates inUse overlap plan rotateBefore tag`,
    "outscale:KeyAudit": `clientCertificates expire maxAccessKeyExpiration plan record remove triggers`,
    "outscale:ApiAccessPolicy": `allowLockout blocking blockingRules clientCertificates onlyRelax plan probe record`,
    "outscale:SdkProfile": `adopt client clientCertificate clientCertificateFile endpoint path region`,
    "pki:CertificateAuthority": `keyAlgorithm organization permanent renewBefore`,
    "pki:ClientCertificate": `authorityKeyFile authorityPrivateKeyPem inUse keyAlgorithm renewBefore`,
    "pki:CertificateRequest": `certificatePem country crlUrl dnsNames generation ipAddresses keyAlgorithm organization
        permittedIpRanges`,
    "pki:SignedCertificates": `issuesFor overlap permittedDnsDomains requests`,
    "pki:TrustRecord": `bucketName inUse revision`,
    "pki:Pkcs12Bundle": `chainPems encryption friendlyName iterations`,
    "vault:VaultInitialization": `adopt allowLockout auditDevices autopilot caCertificatePem development node nodes owner product
        recoveryShares secretsManager serverName shareGeneration`,
    "vault:NodeRelease": `refreshes settings snapshot`,
    "shared:AccessRecord": `attempt grantValues history secretAccess secretGrantValues secretRevision`,
    "aws:CliProfile": `adopt askpass cache caFile command duration path providerArn region`,
    "cloudhsm:QuorumPolicy": `allowLockout requesterMayApprove`,
    "cloudhsm:ApprovedOperation": `manifest`,
};
