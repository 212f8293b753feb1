/** Every argument of every gate is part of an entry, is checked in another way, or is listed as not checked. */
import { describe, expect, test } from "@jest/globals";
import { expandPaths, listArgumentPaths } from "./argument-paths";
import {
    declare,
    KINDS,
    tryPullRequest,
    useGates,
    type Changes,
    type Kind,
} from "../../../../unit/components/shared/gates/programs";

useGates();

/** Each list has paths of arguments, separated by spaces. `a.{b,c}` stands for `a.b a.c`. */
interface Effects {
    /** They must keep one of their deployed values: see swaps.test.ts. */
    readonly swaps?: string;
    /** They can limit what somebody does, but are no way in. Only Pulumi's diff shows that. */
    readonly unchecked?: string;
    /** They are part of an entry. */
    readonly entries: string;
    /** They can affect who gets in, and another check refuses or explains their change. */
    readonly guarded?: string;
    /** They cannot lock anybody out. Whether they can widen access is in widening.test.ts. */
    readonly inert: string;
}

const CHECK = "protect allowLockout";
const SSH = `${CHECK} assumeReachable reconcileEvery logRetentionDays deletionProtection tags`;
/** They decide how a new key is verified. If that fails, the old one stays. */
const SSH_VERIFICATION = "maxAbsent address vpc.{subnetIds,securityGroupIds}";

const EFFECTS: Readonly<Record<Kind, Effects>> = {
    FederatedCredentials: {
        swaps: "guard.breakGlass",
        unchecked: `roles.*.maxSessionDuration guard.targets`,
        entries: `saml.{metadata,formerMetadata,name,signInRegions,encryptedAssertions} oidc.{issuer,clientIds}
            roles.*.{managedPolicies,inlinePolicies,adopt,permissionsBoundary,path,sessionNames,sourceIdentities}
            roles.*.{allowSessionTags,subjects,claims,excludedClaims,formerNames} permissionsBoundary
            roles.*.trust.{statements,conditions}
            {saml,oidc}.{adoptArn,existingArn} roleNamePrefix`,
        inert: `${CHECK} roles.*.{description,tags} deletionProtection tags`,
    },
    VaultCluster: {
        swaps: "serverName tls.{certificate,authorities} egressCidrs",
        unchecked: `permissionsBoundary telemetry.{cidrs,securityGroups} ui sealUsers seal.recoveryAccounts`,
        entries: "clients.{cidrs,securityGroups} enableSsm",
        guarded: `mode nodes product clusterName vpcId subnetIds subnets.*.{id,availabilityZone} tls.privateKey
            binary.{path,version,url,sha256} binary.sealPlugin.{path,sha256,url} seal.{kmsKeyArn,replicaRegions}
            image.{owner,name,architecture,id,ubuntu,serial} volumeKeyArn privateZoneId adopt adoptKeyArn`,
        inert: `${CHECK} instanceTypes onDemandBase upgrades.{rolling,snapshotFolder,address,wait,nodeTimeout} volumeSize
            autopilot.{deadServerLastContactThreshold,minQuorum} audit.{enabled,retention,kmsKeyArn} alarms.topicArn
            deletionProtection tags assumeReachable`,
    },
    VaultInitialization: {
        entries: "administrators node",
        guarded: `address serverName caCertificatePem recoveryShares recoveryThreshold pgpKeys shareGeneration
            secretsManager development adopt`,
        inert: `${CHECK} product nodes owner autopilot auditDevices`,
    },
    VaultPki: {
        swaps: "role domains leafKeyType",
        unchecked: `leafLifetime allowClientAuth allowWildcards allowBareDomains
            {snapshot,workloads.backup}.canaryMount`,
        // The workloads' entries are those of VaultAccess.
        entries: `authMount {certManager,snapshot}.boundCidrs {certManager,snapshot,drill}.name workloads.boundCidrs
            workloads.certManager.{namespace,serviceAccount} workloads.backup.{name,namespace}`,
        guarded: "signed.{issuer,intermediate,root} keepSigned generation mount enableAuthMount adopt",
        // A secret id that was delivered keeps its lifetime.
        inert: `${CHECK} address revocationUrl reservedNames commonName organization country keyAlgorithm keepOnDestroy
            allowImpersonationOf deletionProtection {certManager,snapshot,drill}.{tokenTtl,secretIdTtl,wrappingTtl,secretIdGeneration}`,
    },
    VaultAccess: {
        swaps: "oidc.{caBundle,clientSecret} workloads.*.caBundle",
        unchecked: `address`,
        entries: `oidc.{issuer,clientId,groupsClaim,mount,scopes} oidc.mfa.{claim,values} groups.*.{name,administrators,policies}
            workloads.*.{issuer,publicKeys,mount} workloads.*.roles.*.{namespace,namespaces,serviceAccount,serviceAccounts,subjects,claims,audience,policies,boundCidrs}`,
        guarded: "adopt",
        inert: `${CHECK} oidc.tokenTtl workloads.*.roles.*.{tokenTtl,tokenMaxTtl} deletionProtection`,
    },
    SshKeyRotation: {
        unchecked: `keyType overlap kmsKeyArn permissionsBoundary`,
        entries: "user keyOptions workerTag.{key,value} readers",
        guarded: SSH_VERIFICATION,
        inert: `${SSH} schedule window rotateImmediately alarms.{topicArn,trailLogGroup}`,
    },
    SshCertificates: {
        unchecked: `validity extensions permissionsBoundary`,
        entries: "authorities principals command workerTag.{key,value} sourceAddresses callers",
        guarded: `${SSH_VERIFICATION} vault.mounts`,
        inert: SSH,
    },
    HsmCluster: {
        unchecked: `customKeyStore.password`,
        entries: "clientSecurityGroupIds",
        guarded: "subnetIds hsmCount signed.{cluster,authority} activated",
        inert: `${CHECK} customKeyStore.name backupRetentionDays deletionProtection tags`,
    },
    QuorumPolicy: { entries: "cluster approvers", guarded: "approvals requesterMayApprove", inert: CHECK },
    AccountMfa: {
        entries: `authority.{generation,keepPrevious,certificates,issuer} clients.*.{commonName,certificatePem}
            rules.*.{cns,ipRanges} onlyClients backupIpRanges keepDefaultRule keepCockpitRule knownRules
            defaultRule.{ruleId,description,caIds,cns,ipRanges}`,
        guarded: `authority.{commonName,organization,keyAlgorithm,validity,renewBefore,privateKeyPem} operator
            authority.privateKeyFile.{path,passphraseVariable} clients.*.{csrPem,keyAlgorithm,validity,renewBefore,privateKeyPem}
            accessKeys.*.{userName,expirationDate,lifetime,rotateBefore,overlap,state,adoptId}
            trustedSession.{maxAccessKeyExpiration,expire,remove} addresses secureMode
            expiringKeys.{maxAccessKeyExpiration,expire,remove}`,
        inert: `protect.*.{client,sourceIp,name,certificatePem,authorityPems} rules.*.description accessKeys.*.tag
            profiles.*.{holder,accessKey,client,path,region,endpoint,adopt}
            bundles.*.{password,encryption,friendlyName,iterations} deletionProtection inUse allowLockout`,
    },
};

test.each(KINDS)("each argument of %s is accounted for, once", (kind) => {
    const { swaps = "", unchecked = "", entries, guarded = "", inert } = EFFECTS[kind];
    expect(expandPaths([swaps, unchecked, entries, guarded, inert].join(" ")).sort()).toEqual(
        listArgumentPaths(kind),
    );
});

describe("an argument", () => {
    test.each<[Kind, Changes]>([
        ["VaultCluster", { egressCidrs: ["0.0.0.0/0"], ui: false }],
        ["VaultPki", { mount: "pki_private_issuer", role: "server", leafKeyType: "any" }],
        ["SshKeyRotation", { keyOptions: "restrict,pty", keyType: "ed25519", overlap: "24h" }],
        ["SshCertificates", { validity: "300s", extensions: ["permit-pty"] }],
    ])(
        "of %s may be set to its default without a word",
        async (kind, defaults) => {
            expect(await tryPullRequest(declare(kind), declare(kind, defaults))).toEqual({
                verdict: "passed",
                text: "",
            });
        },
        60_000,
    );
});
