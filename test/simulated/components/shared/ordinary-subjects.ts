/** The table of the test of ordinary changes: each component's programs, and the arguments to which a rule does not apply. */
import { metadataOf } from "../../../support/aws/sign-in/saml-metadata";
import type { RunOptions } from "../../../support/shared/ordinary/simulate";
import { Secret } from "../../../support/shared/ordinary/positions";
import { DRILL, EXISTING_BUCKET } from "../../../support/vault/snapshot/backup-arguments";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { ceremony } from "../../../unit/components/cloudhsm/hsm-cluster/fixture";
import { material } from "../../../unit/components/vault/vault-pki/fixture";
import { programs, programsWithMaps, type Bag } from "../../../unit/components/shared/programs";

export interface Subject {
    readonly programs: readonly Bag[];
    readonly options: RunOptions;
    /** Other valid values of arguments that have no neighbours, such as certificates: they replace the first program's. */
    readonly others: readonly Bag[];
}

/** Maps that go without an entry whose output has no value: by a pattern of their keys, why. */
export const NO_VALUE_ALLOWED: Readonly<Record<string, string>> = {
    "\\.tags\\b": "Pulumi leaves out a tag without a value.",
    "^GatewayTls\\.(infrastructure\\.)?labels\\.": "Pulumi leaves out a label without a value.",
    "^VaultBackup\\.pod\\.(labels|annotations|env|nodeSelector)\\.": "The pods go without the entry.",
    "\\.alerts\\.ruleLabels\\.": "Pulumi leaves out a label without a value.",
    "^CertIssuers\\.certManager\\.values\\.": "The chart uses its default.",
    "^AccountMfa\\.(trustedSession|expiringKeys)\\.expire\\.":
        "A key that never expires still blocks the session.",
    "^VaultMonitoring\\.(certificates|revocationLists|secretIds)\\.":
        "A certificate or a list may be unsigned, and a secret id may never expire.",
};

/** Arguments that declare something else without a value than if they are omitted. */
export const NO_VALUE_DIFFERS: Readonly<Record<string, string>> = {
    "\\.tags$": "Resources get no tags, in place of an empty map.",
    "^GatewayTls\\.alerts\\.ruleLabels\\.": "If it is the only label, the rule gets an empty map of labels.",
    "^AccountMfa\\.(rules\\.\\*\\.description|accessKeys\\.\\*\\.tag)$": "The default does not apply.",
};

/** Arguments that the test leaves alone, with all below them: by a pattern of their keys, why. */
export const UNTRIED: Readonly<Record<string, string>> = {
    "\\.adopt(Arn|KeyArn|Id)?$": "It imports what the simulation does not have.",
    "\\.existingArn$": "It reads what the simulation does not have: federated-credentials/adoption.test.ts.",
    "\\.deletionProtection$": "The rules are about the default protection.",
    "^(OfflineAuthority|VaultPki)\\.signed$": "Certificates must fit a request that only a deployment makes.",
    "^(OfflineAuthority\\.revocation\\.(lists|region|vpcEndpointIds)|VaultMonitoring\\.revocationLists)$":
        "They need signed lists or a bucket, which offline-authority/trust.test.ts has.",
    "^DevelopmentVault\\.(product|binary|image|instanceTypes|ui|subnetIds|clients|privateZoneId|enableSsm|permissionsBoundary|allowLockout)$":
        "It is only passed on to VaultCluster, where it is tried.",
    "^ProductionVault\\.(authority|cluster|initialization|issuer|access|product|binary|subnetIds|clients|privateZoneId|administrators\\.\\*\\.(\\w+Pem|commonNames))$":
        "It is only passed on to a part, where it is tried.",
    "^ProductionVault\\.folder$": "It needs files, which production-vault.test.ts has.",
    "^OfflineAuthority\\.(mode|intermediate\\.request)$": "It is another PKI, with other keys.",
    "^AccountMfa\\.(authority\\.(certificates|issuer|privateKeyPem|privateKeyFile)|clients\\.\\*\\.\\w+Pem|protect|operator|defaultRule|knownRules|expiringKeys\\.(expire|remove)|trustedSession\\.remove)$":
        "It names keys or rules of the account, which test/rehearsal/outscale changes on the real engine.",
};

/** Arguments that cannot come or go in one deployment: the preview must refuse that. */
export const REFUSED: Readonly<Record<string, string>> = {
    "^SshCertificates\\.vault": "The keys of authorities cannot move.",
    "^GatewayTls\\.listeners\\.\\*\\.tls$": "A host cannot leave a shared secret while that loses its name.",
    "^CertIssuers\\.certManager\\.(namespace|existingVersion)$": "It would uninstall cert-manager.",
    "^HsmCluster\\.activated$": "The HSMs and the key store that it declares hold keys.",
    "^VaultCluster\\.seal\\.(kmsKeyArn|replicaRegions)$":
        "A cluster keeps its seal key and the key's replicas.",
    "^VaultBackup\\.copyTo(\\.(bucketName|kmsKeyArn))?$": "The second bucket and its key are protected.",
    "^VaultCluster\\.privateZoneId$": "Clients need the record, so it is protected.",
    "^VaultAccess\\.workloads\\.\\*\\.mount$": "Workloads would have to sign in at another path.",
    "^FederatedCredentials\\.guard(\\.targets)?$": "Losing them ends a protection.",
    "^VaultCluster\\.product$": "Vault and OpenBao cannot share a Raft cluster.",
    "^VaultCluster\\.clusterName$": "It names the group of nodes, which hold the data.",
    "^FederatedCredentials\\.(saml\\.name|roleNamePrefix|roles\\.\\*\\.path)$":
        "It is part of an ARN that the identity provider sends.",
};

/** Arguments whose coming or going may lock everybody out, and then needs `allowLockout`. */
export const LOCKOUTS: Readonly<Record<string, string>> = {
    "^Ssh\\w+\\.(workerTag|user|callers|readers)$": "They decide who logs in where.",
    "^FederatedCredentials\\.roles\\.\\*\\.(managed|inline)Policies$":
        "A role without policies is no way in.",
    "^TrustBundle\\.(key|configMapName)$": "Pods mount the file by them.",
    "^HsmCluster\\.clientSecurityGroupIds$": "Without it, no client reaches the HSMs.",
    "^VaultAccess\\.(oidc|groups|workloads)\\b":
        "They decide where people and workloads sign in, and with what.",
    "^(CertIssuers|VaultBackup)\\..*\\.(caBundle|servers)\\b": "They decide which CAs verify the server.",
    "^VaultCluster\\.egressCidrs$": "The nodes may need what they no longer reach.",
    "^VaultPki\\.(authMount|certManager|role)": "Every client must be set up again.",
};

/** Inputs that an argument does decide, though only in states that the simulation does not reach: by a pattern of the fault. */
export const DECIDED: Readonly<Record<string, string>> = {
    "\\.protect\\b.*access\\.(history|protectedCount)": "The record remembers who was protected.",
    "^GatewayTls\\.(certificates\\.\\*\\.)?issuer\\.(kind|namespace|limits\\.leafLifetime): .*certificate-\\w+\\.spec":
        "They are its issuer, and the default of its validity.",
    "^GatewayTls\\.listeners\\.\\*\\.tls\\.certificateRefs(\\.\\*(\\.name)?)?: .*(alerts|certificate-\\w+|gateway)\\.spec":
        "A listener's secret decides which certificate has its host, but cannot change alone.",
    "^GatewayTls\\.certificates\\.\\*\\.dnsNames\\b.*(alerts|certificate-\\w+)\\.spec":
        "They are the certificate's names, which must cover its listeners.",
    "^GatewayTls\\.(infrastructure\\.parametersRef\\.group|.*certificateRefs\\.\\*\\.(kind|group)): .*gateway\\.spec":
        "It is part of the spec.",
    "^HsmCluster\\.signed\\.cluster: example-access\\.access ": "The record has the certificate's expiry.",
    "^GatewayTls\\.labels\\b.*alerts\\.metadata": "The sample's ruleLabels have the same keys, and win.",
    ": example-access\\.secretAccess is unknown":
        "It is the complete form of `access`, and is only set if an argument is secret.",
    ": example-access\\.(attempt|history) is unknown": "They count and remember the changes of `access`.",
    "^CertIssuers\\.certManager\\.repository: .*\\.chart is":
        "An oci:// repository is part of the chart's name.",
    "^VaultBackup\\.drill\\.sealPlugin\\.url: .*drill-policy\\.policy": "The role may read an s3:// object.",
    ": example-access\\.secretRevision is unknown": "It counts the changes of `secretAccess`.",
    "^(FederatedCredentials\\.saml\\.metadata|VaultCluster\\.tls)\\b.*example-access\\.access is unknown":
        "The record has the keys and expiry dates of their certificates.",
    "^FederatedCredentials\\.oidc\\.(issuer|clientIds)\\b.*(provider.(url|clientIdLists)|assumeRolePolicy|access\\.access)":
        "They decide whose tokens are accepted, so another value is refused as a lock-out.",
    "^FederatedCredentials\\.roles\\.\\*\\.subjects\\b.*(west.assumeRolePolicy|access\\.access)":
        "They decide who gets in, so another subject is a move, and no relabelling.",
    "^FederatedCredentials\\..*(Policies\\.\\*|permissionsBoundary): update example-access attempt$":
        "An attempt cannot wait for a policy that is an output, and so counts it as another.",
    "^FederatedCredentials\\.guard\\.breakGlass\\b.*guard\\.content":
        "The policy names them, but replacing the only one is refused as a lock-out.",
    "^VaultCluster\\.tls\\b.*example-tls-(check|version)\\b":
        "The secret holds the files, but those of another root are refused as a lock-out.",
    "^SshCertificates\\.principals\\b.*(content|environment|input|access\\.access)":
        "The functions sign for them and log in as the first, but another one is refused as a lock-out.",
    "^SshKeyRotation\\.keyOptions: example-access\\.access":
        "The record has their `from=` and `expiry-time`.",
    "^VaultCluster\\.seal(\\.kmsKeyArn)?: ":
        "The nodes, their role and their secrets name the key, but another key is refused.",
    "^VaultBackup\\.drill\\.auth\\.jwt\\.discoveryUrl: .*drill-network\\.spec": "The policy allows its port.",
    "^VaultBackup\\.drill\\.seal\\.kmsKeyArn: .*drill-role\\.tags": "A multi-region key's id is one of them.",
    "^VaultAccess\\.(oidc\\.(issuer|clientId|clientSecret)|workloads\\.\\*\\.(issuer|publicKeys\\.\\*)): .*(config-|boundAudiences|example-access)":
        "They decide whose tokens are accepted, so another value is refused as a lock-out.",
    "^VaultAccess\\.(address|.*\\.caBundle): example-access":
        "The record is only written once all settings are validated.",
    "^VaultCluster\\.image\\.(id|owner|name): .*(architecture|blockDeviceMappings|release\\.content) is unknown":
        "They are properties of the image, or a digest of its volumes.",
    "^VaultCluster\\.egressCidrs\\.\\*: .*\\.cidrIpv4 is unknown":
        "It is the rule's range, but replacing the only one is refused as a lock-out.",
    "^VaultCluster\\.(subnets|subnetIds|image|volumeKeyArn|tags)\\b.*(rolling|refreshes|description|instanceRefresh|waitForCapacityTimeout) is unknown":
        "Whether an upgrade is started, or started again, depends on what running nodes have (docs/adr/0020).",
};

/** What AccountMfa reads of its children. An output without a value is unknown in every preview. */
const ACCOUNT_OUTPUTS = {
    certificatePem: "certificate",
    privateKeyPem: "key",
    notAfter: "2030-01-01T00:00:00Z",
    credentials: [],
    accessKeyId: "id",
    secretKey: "secret",
    expirationDate: "2030-01-01",
    found: {},
    restores: [],
    blocking: [],
    blockingRules: [],
};

export async function createSubjects(): Promise<Readonly<Record<string, Subject>>> {
    const [tls, otherTls] = [await tlsFiles(), await tlsFiles()];
    const [all, withMaps] = [programs(tls), programsWithMaps(tls)];
    const { cluster, issuer } = ceremony();
    const { csr } = material();
    const metadata = metadataOf([{ certificatePem: otherTls.certificate }]);
    const existingSecret = { appRole: { secretName: "approle" } };
    const particular: Readonly<Record<string, Partial<Subject>>> = {
        AccountMfa: {
            programs: [{ clients: { ada: {} }, accessKeys: { ci: { expirationDate: "2030-03-01" } } }],
            options: { isMocked: true, outputs: () => ACCOUNT_OUTPUTS },
        },
        CertIssuers: {
            programs: [
                {
                    vault: {
                        vault: {
                            address: "https://vault.example.org:8200",
                            path: "pki/sign/server",
                            caBundle: tls.authorities,
                            auth: { jwt: { role: "sign" } },
                        },
                    },
                },
                { ...all.CertIssuers?.[0], certManager: { existingVersion: "v1.21.3" } },
                ...[
                    {
                        type: "irsa",
                        oidcProviderArn: "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC",
                    },
                    { type: "podIdentity", clusterName: "blue" },
                ].map((identity) => ({
                    letsEncrypt: {
                        ...(all.CertIssuers?.at(-1)?.letsEncrypt as Bag),
                        ...(identity.type === "irsa" && { serviceAccount: "route53" }),
                        identity,
                    },
                })),
            ],
        },
        DevelopmentVault: {
            options: {
                outputs: ({ type }) =>
                    type.startsWith("aws:")
                        ? undefined
                        : {
                              csr,
                              certRequestPem: csr,
                              importedIssuers: ["issuer"],
                              issuerId: "issuer",
                              certPem: tls.certificate,
                              privateKeyPem: tls.privateKey,
                              privateKeyPemPkcs8: tls.privateKey,
                              certificates: { root: tls.authorities, server: tls.certificate },
                          },
            },
        },
        FederatedCredentials: {
            programs: [
                {
                    saml: {
                        metadata: metadataOf([{ certificatePem: tls.certificate }]),
                        formerMetadata: metadata,
                    },
                    roles: { reader: {} },
                },
            ],
        },
        GatewayTls: {
            programs: [
                {
                    namespace: "infra",
                    parentGateway: { name: "main", namespace: "edge" },
                    issuer: { name: "company", kind: "Issuer", namespace: "infra" },
                    listeners: [
                        {
                            name: "bought",
                            hostname: "www.example.org",
                            tls: { certificateRefs: [{ name: "bought" }], ownCertificate: true },
                        },
                        {
                            name: "shop",
                            hostname: "shop.example.org",
                            tls: { certificateRefs: [{ name: "shop" }] },
                        },
                    ],
                    certificates: { shop: { issuer: { name: "other", kind: "Issuer", namespace: "infra" } } },
                },
            ],
        },
        HsmCluster: {
            programs: [
                {
                    ...all.HsmCluster?.[0],
                    signed: { cluster, authority: issuer },
                    activated: true,
                    hsmCount: 3,
                    customKeyStore: { password: new Secret("Kmsuser0123456789") },
                },
            ],
            options: {
                functions: {
                    "aws:cloudhsmv2/getCluster:getCluster": {
                        clusterState: "ACTIVE",
                        clusterCertificates: [{}],
                    },
                },
            },
        },
        OfflineAuthority: {
            programs: [
                {
                    ...all.OfflineAuthority?.[0],
                    intermediate: {
                        privateKeyFile: { path: "key.pem", passphraseVariable: "passphrase" },
                        permittedDnsDomains: ["example.org"],
                    },
                },
            ],
            options: { isMocked: true, outputs: () => ({ previous: [] }) },
        },
        ProductionVault: { options: { outputs: () => ({ previous: [] }) } },
        TrustBundle: { others: [{ roots: otherTls.authorities }] },
        VaultAccess: {
            programs: [{ namespaces: ["shop"], serviceAccounts: ["*"] }, { subjects: ["runner"] }].map(
                (who) => ({
                    address: "https://vault.example.org:8200",
                    workloads: {
                        main: {
                            issuer: "https://oidc.example.org",
                            roles: { shop: { ...who, policies: ["shop"] } },
                        },
                    },
                }),
            ),
            options: {
                outputs: ({ type }) => (type.endsWith(":AuthBackend") ? { accessor: "auth_0" } : undefined),
            },
        },
        VaultBackup: {
            programs: [
                {
                    ...all.VaultBackup?.[0],
                    auth: { jwt: { role: "snapshot" } },
                    drill: { ...DRILL, auth: { jwt: { role: "drill" } } },
                },
                {
                    ...all.VaultBackup?.[0],
                    oidcProviderArn: undefined,
                    podIdentity: { clusterName: "blue" },
                    auth: existingSecret,
                    drill: {
                        ...DRILL,
                        auth: existingSecret,
                        egressCidrs: ["10.0.0.0/16"],
                        sealPlugin: { path: "/plugin", sha256: "a1".repeat(32) },
                    },
                },
                {
                    ...all.VaultBackup?.[0],
                    copyTo: { region: "eu-west-1", bucketName: "example-copy" },
                    drill: { ...DRILL, source: "copy" },
                },
                { ...all.VaultBackup?.[0], ...EXISTING_BUCKET, drill: undefined },
            ],
        },
        VaultCluster: {
            programs: [
                { ...all.VaultCluster?.[0], seal: { replicaRegions: ["eu-central-1"] } },
                {
                    ...all.VaultCluster?.[0],
                    subnets: undefined,
                    subnetIds: ["subnet-a", "subnet-b", "subnet-c"],
                    image: { ubuntu: "24.04" },
                    binary: {
                        url: "https://example.org/bao_2.6.2_Linux_x86_64.tar.gz",
                        sha256: "a1".repeat(32),
                    },
                },
                {
                    ...all.VaultCluster?.[0],
                    image: { id: "ami-0123456789abcdef0" },
                    binary: {
                        path: "/usr/bin/bao",
                        sealPlugin: { url: "https://example.org/kms-aws", sha256: "b2".repeat(32) },
                    },
                },
            ],
            others: [{ tls: otherTls }, { subnetIds: ["subnet-a", "subnet-b", "subnet-c", "subnet-d"] }],
        },
        VaultPki: {
            options: {
                isMocked: true,
                outputs: () => ({
                    csr,
                    wrappingAccessor: "accessor",
                    writeData: { expiration_time: "2099-01-01T00:00:00Z" },
                }),
            },
        },
    };
    return Object.fromEntries(
        Object.entries(all).map(([kind, own]) => {
            const { programs: more = [], options = {}, others = [] } = particular[kind] ?? {};
            return [kind, { programs: [withMaps[kind] ?? {}, ...more, ...own], options, others }];
        }),
    );
}
