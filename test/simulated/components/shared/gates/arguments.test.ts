/** Every argument of every gate is part of an entry, is named when it changes, or cannot lock anybody out. */
import { describe, expect, test } from "@jest/globals";
import { FEDERATION_UNCHECKED } from "../../../../../components/aws/federated-credentials/access";
import { HSM_UNCHECKED } from "../../../../../components/cloudhsm/hsm-cluster/access";
import { CERTIFICATES_UNCHECKED } from "../../../../../components/ssh/ssh-certificates/access";
import { ROTATION_UNCHECKED } from "../../../../../components/ssh/ssh-key-rotation/access";
import { SIGN_IN_UNCHECKED } from "../../../../../components/vault/vault-access/access";
import { CLUSTER_UNCHECKED } from "../../../../../components/vault/vault-cluster/access";
import { PKI_UNCHECKED } from "../../../../../components/vault/vault-pki/access";
import { expandPaths, listArgumentPaths } from "./argument-paths";
import {
    declare,
    files,
    KINDS,
    OIDC,
    tryPullRequest,
    useGates,
    withWorkloads,
    type Changes,
    type Kind,
} from "../../../../unit/components/shared/gates/programs";

useGates();

/** Each list has paths of arguments, separated by spaces. `a.{b,c}` stands for `a.b a.c`. */
interface Effects {
    readonly unchecked?: object;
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
        unchecked: FEDERATION_UNCHECKED,
        entries: `saml.{metadata,formerMetadata,name,signInRegions,encryptedAssertions} oidc.{issuer,clientIds}
            roles.*.{managedPolicies,inlinePolicies,adopt,permissionsBoundary,path,sessionNames,sourceIdentities}
            roles.*.{allowSessionTags,subjects,claims,excludedClaims,formerNames} permissionsBoundary
            {saml,oidc}.{adoptArn,existingArn}`,
        inert: `${CHECK} roles.*.{description,tags} deletionProtection tags`,
    },
    VaultCluster: {
        unchecked: CLUSTER_UNCHECKED,
        entries: "clients.{cidrs,securityGroups} enableSsm",
        guarded: `mode nodes product clusterName vpcId subnetIds subnets.*.{id,availabilityZone} tls.privateKey
            binary.{path,version,url,sha256} binary.sealPlugin.{path,sha256,url} seal.{kmsKeyArn,replicaRegions}
            image.{owner,name,architecture,id,ubuntu,serial} volumeKeyArn adopt adoptKeyArn`,
        inert: `${CHECK} instanceTypes onDemandBase upgrades.{rolling,snapshotFolder,address,wait,nodeTimeout} volumeSize
            autopilot.{deadServerLastContactThreshold,minQuorum} audit.{retention,kmsKeyArn} alarms.topicArn
            deletionProtection tags assumeReachable`,
    },
    VaultInitialization: {
        entries: "administrators node",
        guarded: `address serverName caCertificatePem recoveryShares recoveryThreshold pgpKeys shareGeneration
            secretsManager development adopt`,
        inert: `${CHECK} product nodes owner autopilot auditDevices`,
    },
    VaultPki: {
        unchecked: PKI_UNCHECKED,
        // The workloads' entries are those of VaultAccess.
        entries: `authMount {certManager,snapshot}.boundCidrs {certManager,snapshot,drill}.name workloads.boundCidrs
            workloads.certManager.{namespace,serviceAccount} workloads.backup.{name,namespace}`,
        guarded: "signed.{issuer,intermediate,root} keepSigned generation enableAuthMount adopt",
        // A secret id that was delivered keeps its lifetime.
        inert: `${CHECK} address revocationUrl reservedNames commonName organization country keyAlgorithm keepOnDestroy
            allowImpersonationOf deletionProtection {certManager,snapshot,drill}.{tokenTtl,secretIdTtl,wrappingTtl,secretIdGeneration}`,
    },
    VaultAccess: {
        unchecked: SIGN_IN_UNCHECKED,
        entries: `oidc.{issuer,clientId,groupsClaim,mount} oidc.mfa.{claim,values} groups.*.{name,administrators,policies}
            workloads.*.{issuer,publicKeys,mount} workloads.*.roles.*.{namespace,serviceAccount,audience,policies,boundCidrs}`,
        guarded: "adopt",
        inert: `${CHECK} oidc.tokenTtl workloads.*.roles.*.tokenTtl deletionProtection`,
    },
    SshKeyRotation: {
        unchecked: ROTATION_UNCHECKED,
        entries: "user workerTag.{key,value} readers",
        guarded: SSH_VERIFICATION,
        inert: `${SSH} schedule window rotateImmediately alarms.{topicArn,trailLogGroup}`,
    },
    SshCertificates: {
        unchecked: CERTIFICATES_UNCHECKED,
        entries: "authorities principals workerTag.{key,value} sourceAddresses callers",
        guarded: `${SSH_VERIFICATION} vault.mounts`,
        inert: SSH,
    },
    HsmCluster: {
        unchecked: HSM_UNCHECKED,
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
            trustedSession.{maxAccessKeyExpiration,expire,remove}`,
        inert: `protect.*.{client,sourceIp,name,certificatePem,authorityPems} rules.*.description accessKeys.*.tag
            profiles.*.{holder,accessKey,client,path,region,endpoint,adopt}
            bundles.*.{password,encryption,friendlyName,iterations} deletionProtection inUse`,
    },
};

/** These objects are read as a whole. */
const PARTS: Readonly<Record<string, string>> = {
    guard: "guard.targets",
    telemetry: "telemetry.{cidrs,securityGroups}",
    workloads: "",
};

test.each(KINDS)("each argument of %s is accounted for, once", (kind) => {
    const { unchecked = {}, entries, guarded = "", inert } = EFFECTS[kind];
    const named = Object.keys(unchecked).map((path) => PARTS[path] ?? path);
    expect(expandPaths([...named, entries, guarded, inert].join(" ")).sort()).toEqual(
        listArgumentPaths(kind),
    );
});

const ARN = "arn:aws:iam::123456789012:role/break-glass";
const permissionsBoundary = "arn:aws:iam::123456789012:policy/limit";

describe("an unchecked argument", () => {
    test.each<[Kind, string, Changes, Changes]>([
        [
            "FederatedCredentials",
            "guard guard.breakGlass",
            { guard: { breakGlass: [ARN] } },
            { guard: { breakGlass: [`${ARN}2`], targets: { a: "123456789012" } } },
        ],
        [
            "VaultCluster",
            "tls.authorities permissionsBoundary telemetry ui sealUsers",
            { ui: true, telemetry: { cidrs: ["10.0.0.0/24"] }, sealUsers: [ARN] },
            () => ({
                tls: files.otherRootTls,
                permissionsBoundary,
            }),
        ],
        [
            "VaultPki",
            "mount domains leafKeyType leafLifetime allowWildcards allowBareDomains workloads",
            { allowWildcards: true, allowBareDomains: true, workloads: {} },
            { mount: "other", domains: ["web.example.org"], leafKeyType: "ec", leafLifetime: "30d" },
        ],
        [
            "VaultAccess",
            'address oidc.caBundle workloads["eks"].caBundle',
            {},
            () => ({
                address: "https://bao.example.org",
                oidc: { ...OIDC, caBundle: files.root },
                ...withWorkloads({}, { caBundle: files.root }),
            }),
        ],
        [
            "SshKeyRotation",
            "keyOptions overlap permissionsBoundary",
            {},
            { keyOptions: "restrict", overlap: "1h", permissionsBoundary },
        ],
        [
            "SshCertificates",
            "validity extensions command permissionsBoundary",
            { command: "/bin/a" },
            { validity: "1m", extensions: [], command: "/bin/b", permissionsBoundary },
        ],
    ])(
        "of %s is named when it changes: %s",
        async (kind, names, before, after) => {
            const { text } = await tryPullRequest(declare(kind, before), declare(kind, after));
            expect(
                text.match(/(?<=^`)\S+(?=` changes .* Portcullis cannot check)/gm)?.join(" ") ?? text,
            ).toBe(names);
        },
        60_000,
    );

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
