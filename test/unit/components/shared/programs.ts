/** Arguments of every component that it accepts, for tests that go through all of them. */
import { readFileSync } from "node:fs";
import { COMPONENTS } from "../../../../provider/catalogue";
import { metadataOf } from "../../../support/aws/sign-in/saml-metadata";
import { DRILL } from "../../../support/vault/snapshot/backup-arguments";
import { clusterArgs, type TlsFixture } from "../../../support/vault/cluster/cluster-arguments";
import { LEAST } from "../vault/vault-pki/fixture";

export type Bag = Record<string, unknown>;

const CA = readFileSync("test/fixtures/released-0.1.0/root.pem", "utf8");
const vpc = { subnetIds: ["subnet-0a1b2c3d"], securityGroupIds: ["sg-0a1b2c3d"] };
const address = "https://vault.example.org:8200";
const cidrs = { boundCidrs: ["10.0.0.0/16"] };
const appRole = { secretStore: { name: "store" }, remoteKey: "platform/vault" };
const workloadRole = { namespace: "shop", serviceAccount: "api", policies: ["shop"] };
const privateKeyFile = { path: "key.pem", passphraseVariable: "PASSPHRASE_1" };
const ofVault = { address, path: "pki/sign/server", caBundle: CA };
const IRSA = { serviceAccount: "issuer", roleArn: "arn:aws:iam::123456789012:role/vault" };
const gateway = {
    namespace: "infra",
    gatewayClassName: "cilium",
    issuer: { name: "vault", kind: "ClusterIssuer" },
};
const backup = {
    bucketName: "example-backup",
    region: "eu-west-3",
    namespace: "vault",
    oidcProviderArn: "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC",
    vault: { address, caBundle: CA },
};

/** Returns programs that have an object wherever a page tells a default for a part of it. */
export function programs(tls: TlsFixture): Readonly<Record<string, readonly Bag[]>> {
    const all = listPrograms(tls);
    const missing = [...COMPONENTS.keys()].filter((kind) => !(kind in all));
    if (missing.length > 0) throw new Error(`Add ${missing.join(", ")} to listPrograms in ${__filename}.`);
    return all;
}

const listPrograms = (tls: TlsFixture): Readonly<Record<string, readonly Bag[]>> => ({
    AccountMfa: [
        {
            authority: {},
            clients: { ada: {} },
            rules: { all: {} },
            accessKeys: { ci: { lifetime: "60d" } },
            profiles: { own: { client: "sdk", holder: "ada", accessKey: "ci" } },
            bundles: { ada: { password: "purple-monkey-dishwasher-53" } },
        },
    ],
    CertIssuers: [
        {
            certManager: {},
            alerts: {},
            vault: {
                vault: {
                    ...ofVault,
                    auth: { kubernetes: { role: "cert-manager", serviceAccount: "issuer" } },
                },
            },
        },
        {
            vault: {
                vault: {
                    ...ofVault,
                    auth: { appRole: { roleId: "role", secretRef: { name: "secret", key: "id" } } },
                },
            },
        },
        {
            vault: {
                vault: {
                    ...ofVault,
                    auth: { aws: { role: "cert-manager", region: "eu-west-3", irsa: IRSA } },
                },
            },
        },
        {
            letsEncrypt: {
                email: "ops@portcullis-test.com",
                zones: ["example.org"],
                hostedZoneId: "Z0123456789ABCDEFGHIJ",
                region: "eu-west-3",
                identity: { type: "irsa", roleArn: "arn:aws:iam::123456789012:role/dns" },
                servers: { staging: "https://acme.example.org/directory" },
            },
        },
    ],
    DevelopmentVault: [
        {
            serverName: "vault.example.org",
            subnetIds: ["subnet-0a1b2c3d4e5f60711"],
            clients: { cidrs: ["10.0.0.0/16"] },
            binary: { url: "https://example.org/bao.tar.gz", sha256: "a1".repeat(32) },
            domains: ["apps.example.org"],
        },
    ],
    GatewayTls: [
        {
            ...gateway,
            listeners: [{ name: "shop", hostname: "shop.example.org", tls: {} }],
            alerts: {},
            addresses: [{ value: "192.0.2.10" }],
        },
        {
            ...gateway,
            listeners: [
                {
                    name: "shop",
                    hostname: "shop.example.org",
                    tls: { certificateRefs: [{ name: "gateway-tls" }] },
                },
            ],
            certificates: { "gateway-tls": { issuer: gateway.issuer } },
            routes: { shop: { listener: "shop", rules: [{ service: "shop", port: 80 }] } },
        },
    ],
    FederatedCredentials: [
        {
            oidc: { issuer: "https://login.example.org", clientIds: ["aws"] },
            roles: {
                reader: {
                    managedPolicies: { all: "arn:aws:iam::aws:policy/ReadOnlyAccess" },
                    subjects: ["alice"],
                },
            },
        },
        { saml: { metadata: metadataOf([{ certificatePem: tls.certificate }]) }, roles: { reader: {} } },
    ],
    HsmCluster: [
        {
            subnetIds: ["subnet-0123456789abcdef0", "subnet-0123456789abcdef1"],
            clientSecurityGroupIds: {},
        },
    ],
    // The first run. What the later ones declare is swept with the parts.
    ProductionVault: [
        {
            organization: "Example",
            country: "FR",
            serverName: "vault.example.net",
            domains: ["apps.example.org"],
            subnetIds: ["subnet-0a1b2c3d4e5f60711", "subnet-0a1b2c3d4e5f60712", "subnet-0a1b2c3d4e5f60713"],
            clients: { cidrs: ["10.0.0.0/16"] },
            binary: { url: "https://example.org/bao.tar.gz", sha256: "a1".repeat(32) },
            administrators: [{ name: "platform", certificateFile: "administrator.pem" }],
            shareHolders: ["alice.asc", "bob.asc", "carol.asc"],
        },
    ],
    OfflineAuthority: [
        {
            organization: "Example",
            country: "FR",
            intermediate: { privateKeyFile },
            server: { dnsNames: ["vault.example.org"] },
        },
    ],
    SshCertificates: [{ authorities: ["2026"], principals: ["ops"], callers: { master: "m" }, vpc }],
    SshKeyRotation: [{ user: "ec2-user", readers: { master: "m" }, vpc }],
    TrustBundle: [{ roots: tls.authorities }],
    VaultAccess: [
        {
            address,
            oidc: {
                issuer: "https://login.example.org",
                clientId: "vault",
                clientSecret: "purple-monkey",
                mfa: { values: ["mfa"] },
            },
            groups: { developers: { policies: ["reader"] }, platform: { administrators: true } },
            workloads: { main: { issuer: "https://oidc.example.org/main", roles: { shop: workloadRole } } },
        },
        {
            address,
            workloads: {
                main: { issuer: "https://oidc.example.org", publicKeys: [CA], roles: { shop: workloadRole } },
            },
        },
    ],
    VaultBackup: [
        {
            ...backup,
            auth: { appRole },
            retention: {},
            alerts: {},
            drill: {
                image: "docker.io/openbao/openbao:2.6.2",
                seal: {
                    kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f",
                },
                auth: { appRole },
            },
        },
        { ...backup, auth: { kubernetes: { role: "snapshot" } } },
        {
            ...backup,
            auth: { appRole: { secretName: "approle" } },
            drill: { ...DRILL, auth: { appRole: { secretName: "drill" } } },
            pod: { tolerations: [{ key: "dedicated", value: "vault" }] },
        },
    ],
    VaultCluster: [{ ...clusterArgs(tls), upgrades: {}, autopilot: {} }],
    VaultMonitoring: [{ namespace: "monitoring", nodes: 5, selector: { job: "vault" }, alerts: {} }],
    VaultPki: [{ ...LEAST, certManager: cidrs, snapshot: cidrs, drill: {} }],
});

/** A map of three entries, not in the order of the alphabet. */
const three = <Entry>(entry: (key: string, index: number) => Entry): Record<string, Entry> =>
    Object.fromEntries(["west", "east", "north"].map((key, index) => [key, entry(key, index)]));

const labels = three((key) => `${key}-label`);
const groups = three((_, index) => `sg-0123456789abcdef${index}`);
const roles = three((key) => `${key}-role`);
const alerts = { ruleLabels: labels, labels };

/** The first of each component's `programs`, with several entries in every map that it takes. */
export function programsWithMaps(tls: TlsFixture): Readonly<Record<string, Bag>> {
    const maps: Readonly<Record<string, Bag>> = {
        AccountMfa: {
            authority: { generation: 2, keepPrevious: true, commonName: "Own authority" },
            clients: three((key) => ({ commonName: `${key}-name` })),
            rules: three((key) => ({ cns: [`${key}-name`] })),
            knownRules: ["aar-0123456789abcdef0123456789abcdef"],
            accessKeys: three(() => ({ lifetime: "60d" })),
            profiles: three((key) => ({
                client: "sdk",
                holder: key,
                accessKey: { accessKeyId: `${key}-id`, secretKey: `${key}-secret` },
            })),
            bundles: three((key) => ({ password: `purple-monkey-dishwasher-${key}` })),
            trustedSession: {
                maxAccessKeyExpiration: "90d",
                expire: { ABCDEFGHIJ0123456789: "80d", KLMNOPQRST0123456789: "70d" },
            },
        },
        CertIssuers: {
            certManager: {
                values: { replicaCount: 2, podLabels: labels, config: { logging: { verbosity: 2 } } },
            },
            alerts,
            tags: labels,
            vault: three((key) => ({
                ...ofVault,
                auth: { kubernetes: { role: `${key}-role`, serviceAccount: `${key}-account` } },
            })),
        },
        ProductionVault: { clients: { securityGroups: groups } },
        DevelopmentVault: { clients: { securityGroups: groups } },
        FederatedCredentials: {
            roles: three(() => ({
                managedPolicies: three((key) => `arn:aws:iam::aws:policy/${key}-rights`),
                inlinePolicies: three((key) => ({
                    Version: "2012-10-17",
                    Statement: [
                        { Effect: "Allow", Action: "s3:GetObject", Resource: `arn:aws:s3:::${key}/*` },
                    ],
                })),
                subjects: ["alice"],
                claims: { email: ["*@example.org"], oaud: ["aws"] },
                excludedClaims: { email: ["guest*"], oaud: ["test"] },
                tags: { Name: "role", purpose: "reading" },
            })),
            guard: {
                breakGlass: ["arn:aws:iam::123456789012:role/break-glass"],
                targets: three((_, index) => `12345678901${index}`),
            },
            tags: labels,
        },
        GatewayTls: {
            listeners: Object.values(
                three((key) => ({
                    name: `${key}-port`,
                    hostname: `${key}.example.org`,
                    tls: { certificateRefs: [{ name: key }], options: labels },
                    allowedRoutes: { matchLabels: labels },
                })),
            ),
            certificates: three(() => ({ validity: "30d" })),
            routes: three((key) => ({ listener: `${key}-port`, rules: [{ service: "shop", port: 80 }] })),
            redirectHttp: true,
            allowedListeners: { matchLabels: labels },
            alerts,
            labels,
            annotations: labels,
            infrastructure: { labels, annotations: labels },
        },
        HsmCluster: { hsmCount: 2, clientSecurityGroupIds: groups, tags: labels },
        SshCertificates: { callers: roles, tags: labels },
        SshKeyRotation: {
            readers: roles,
            alarms: { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops", trailLogGroup: "trail" },
            tags: labels,
        },
        VaultAccess: {
            groups: three((key) => ({ name: `${key}-group`, policies: [`${key}-rights`] })),
            workloads: three((key) => ({
                issuer: `https://oidc.example.org/${key}`,
                roles: three((role) => ({
                    ...workloadRole,
                    serviceAccount: `${role}-account`,
                    claims: three((claim) => [claim]),
                })),
            })),
        },
        VaultBackup: {
            alerts,
            alarms: { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" },
            tags: labels,
            pod: { annotations: labels, env: labels, labels, nodeSelector: labels },
        },
        TrustBundle: { namespaces: ["west", "east", "north"], namespaceLabels: labels },
        VaultCluster: {
            clients: { securityGroups: groups },
            telemetry: { securityGroups: groups },
            audit: { retention: "400d" },
            alarms: { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" },
            tags: labels,
        },
        VaultMonitoring: {
            selector: labels,
            certificates: three(() => tls.certificate),
            secretIds: three((_, index) => `2030-03-0${index + 1}T12:00:00Z`),
            dashboardLabels: labels,
            alerts,
        },
    };
    return Object.fromEntries(
        Object.entries(programs(tls)).map(([kind, [first]]) => [kind, { ...first, ...maps[kind] }]),
    );
}

/** Checks whether an argument only passes through to a part, with which it is swept. */
export function isPassedThrough(kind: string, path: string): boolean {
    return kind === "ProductionVault" && /^(authority|cluster|initialization|issuer|access)\b/.test(path);
}
