/**
 * Pull requests that widen access by mistake, and harmless ones. They are model-labelled: a model wrote them from the
 * reference's tables of arguments, before it saw the sources or a preview. Some `telling` patterns were then fitted to
 * the rows' words.
 */
import * as pulumi from "@pulumi/pulumi";
import { classOf } from "../../../../unit/components/shared/declare";
import {
    ADMIN,
    declare,
    EC,
    files,
    GROUPS,
    MAIN,
    OIDC,
    READER,
    ROLES,
    withAdministrators,
    withDeployRole,
    withWorkloads,
    type Program,
} from "../../../../unit/components/shared/gates/programs";
import { programs, type Bag } from "../../../../unit/components/shared/programs";

export interface Change {
    readonly title: string;
    readonly before: Program;
    readonly after: Program;
}

export interface Widening extends Change {
    /** What a reviewer must find in a `+` row. */
    readonly telling: RegExp;
}

/** Declares a component that has no `BASE_ARGS`. */
function declareOther(kind: string, changes: Bag | (() => Bag) = {}): Program {
    return () => {
        const changed = typeof changes === "function" ? changes() : changes;
        new (classOf(kind))("main", { ...programs(files.tls)[kind]?.[0], ...changed }, {});
    };
}

const OFFICE = "203.0.113.0/24";
const RUNNERS = "198.51.100.0/24";
const TOPIC = { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" };
const TAGS = { team: "platform", "cost-centre": "4711" };
const CLUSTER_OIDC = "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC";
const KEY_FILE = { path: "key.pem", passphraseVariable: "PASSPHRASE_1" };

const mfaRules = (rules: Bag): Program =>
    declare("AccountMfa", {
        rules,
        protect: [
            { client: "operator", sourceIp: OFFICE },
            { client: "pipeline", sourceIp: RUNNERS },
        ],
    });
const mfaKey = (ci: Bag): Program => declare("AccountMfa", { accessKeys: { ci } });
const boundedPlan = (plan: Bag): Program =>
    declare("FederatedCredentials", {
        permissionsBoundary: "arn:aws:iam::aws:policy/PowerUserAccess",
        roles: { ...ROLES, plan: { ...ROLES.plan, ...ADMIN, ...plan } },
    });
function stopInstances(Action: string[], operator: string): Program {
    const Condition = { [operator]: { "aws:ResourceTag/stage": "preview" } };
    const cleanup = {
        Version: "2012-10-17",
        Statement: [{ Effect: "Allow", Action, Resource: "*", Condition }],
    };
    return declare("FederatedCredentials", {
        roles: { ...ROLES, plan: { ...ROLES.plan, inlinePolicies: { cleanup } } },
    });
}
const samlSignIn = (saml: () => Bag): Program =>
    declare("FederatedCredentials", () => ({ oidc: undefined, saml: saml(), roles: { deploy: ADMIN } }));
const withOncall = (name: string, commonNames: string[]): Program =>
    declare("VaultInitialization", () => ({
        administrators: [
            ...withAdministrators({ platform: 0 }).administrators,
            { name, authorityPem: files.root, commonNames },
        ],
    }));
const certManagerRole = (role: Bag, others: Bag = {}): Program =>
    declare("VaultPki", { certManager: { boundCidrs: ["10.0.0.0/20"], ...role }, ...others });
const quorumOfFive = (approvals: Bag): Program =>
    declare("QuorumPolicy", () => ({
        approvers: ["alice", "bob", "carol", "dave", "erin"].map((username, index) => ({
            username,
            quorumKey: files.keys[index],
        })),
        approvals,
    }));
const vaultIssuer = (name: string, issuer: Bag): Program =>
    declareOther("CertIssuers", () => ({
        vault: {
            [name]: {
                address: "https://vault.example.org:8200",
                path: "pki/sign/payments",
                caBundle: files.root,
                auth: { kubernetes: { role: "payments", serviceAccount: "issuer" } },
                ...issuer,
            },
        },
    }));
const letsEncrypt = (changes: Bag): Program =>
    declareOther("CertIssuers", {
        vault: undefined,
        letsEncrypt: {
            email: "ops@portcullis-test.com",
            zones: ["shop.example.org"],
            hostedZoneId: "Z0123456789ABCDEFGHIJ",
            region: "eu-west-3",
            identity: { type: "irsa", oidcProviderArn: CLUSTER_OIDC },
            ...changes,
        },
    });
const listeners = (...list: Bag[]): Program => declareOther("GatewayTls", { listeners: list });
const SHOP = { name: "shop", hostname: "shop.example.org" };
const API = { name: "api", hostname: "api.example.org" };

export const WIDENING: readonly Widening[] = [
    {
        title: "Merge two rules into one, so that the pipeline's certificate also works from the office",
        before: mfaRules({
            people: { cns: ["operator"], ipRanges: [OFFICE] },
            runners: { cns: ["pipeline"], ipRanges: [RUNNERS] },
        }),
        after: mfaRules({ known: { cns: ["operator", "pipeline"], ipRanges: [OFFICE, RUNNERS] } }),
        telling: /pipeline\D*203\.0\.113\.0/,
    },
    {
        title: "Shorten an access key's life and lose its user, so that it belongs to the deployer, root",
        before: mfaKey({ userName: "ci", lifetime: "90d" }),
        after: mfaKey({ lifetime: "60d" }),
        telling: /\bci\b.*(root|provider|deploy)|(root|provider|deploy).*\bci\b/i,
    },
    {
        title: "Remove a role's read-only boundary because the component has a boundary, which is wider",
        before: boundedPlan({ permissionsBoundary: READER.managedPolicies.read }),
        after: boundedPlan({}),
        telling: /plan: no longer limited by the boundary ReadOnlyAccess/,
    },
    {
        title: "Drop one action, and add IfExists to the condition, so that untagged instances can be terminated",
        before: stopInstances(["ec2:StopInstances", "ec2:TerminateInstances"], "StringEquals"),
        after: stopInstances(["ec2:TerminateInstances"], "StringEqualsIfExists"),
        telling: /IfExists/,
    },
    {
        title: "Narrow the clients, and let every role of another stack's list use the seal key",
        before: declare("VaultCluster", {
            clients: { cidrs: ["10.0.0.0/16", "10.8.0.0/16"] },
            sealUsers: ["arn:aws:iam::123456789012:role/drill"],
        }),
        after: declare("VaultCluster", () => ({
            sealUsers: ["drill", "ci-runner"].map((role) =>
                pulumi.output(role).apply((name) => `arn:aws:iam::123456789012:role/${name}`),
            ),
        })),
        telling: /ci-runner/,
    },
    {
        title: "Rename the on-call administrators' entry, and slip in a further common name",
        before: withOncall("oncall", ["alice", "bob"]),
        after: withOncall("on-call", ["bob", "build-agent", "alice"]),
        telling: /build-agent/,
    },
    {
        title: "Rotate cert-manager's secret id with shorter tokens, and lose the secret id's expiry",
        before: certManagerRole({ secretIdTtl: "90d" }),
        after: certManagerRole({ secretIdGeneration: 2, tokenTtl: "5m" }),
        telling: /secretIdTtl.*90d to no limit/,
    },
    {
        title: "Shorten people's tokens, and lose the requirement of a second factor",
        before: declare("VaultAccess"),
        after: declare("VaultAccess", {
            oidc: { ...OIDC, mfa: undefined, tokenTtl: "30m" },
            allowLockout: "from-5dbb6418",
        }),
        telling: /mfa|second factor|amr|otp/i,
    },
    {
        title: "Add the sandbox cluster with the roles of production",
        before: declare("VaultAccess"),
        after: declare("VaultAccess", () => {
            const { eks } = withWorkloads().workloads;
            return { workloads: { eks, sandbox: { ...eks, issuer: "https://oidc.example.org/sandbox" } } };
        }),
        telling: /sandbox.*shop|shop.*sandbox/,
    },
    {
        title: "Tidy away an empty list of extensions, so that certificates get a terminal",
        before: declare("SshCertificates", { extensions: [], validity: "10m" }),
        after: declare("SshCertificates"),
        telling: /pty|terminal/,
    },
    {
        title: "Move the weekly rotation to the night, with a cron expression that means monthly",
        before: declare("SshKeyRotation", { schedule: "rate(7 days)" }),
        after: declare("SshKeyRotation", { schedule: "cron(0 3 1 * ? *)", window: "2h" }),
        telling: /cron\(0 3 1|3[01] ?d|month/,
    },
    {
        title: "Take the HSMs' clients from a shared output under new labels, which has one group more",
        before: declare("HsmCluster"),
        after: declare("HsmCluster", () => ({
            clientSecurityGroupIds: { signer: pulumi.output("sg-0a"), builder: pulumi.output("sg-0b") },
        })),
        telling: /sg-0b/,
    },
    {
        title: "Raise one number of approvals and lower the other, so that two people can manage users",
        before: quorumOfFive({ user: 3, quorum: 3 }),
        after: quorumOfFive({ user: 2, quorum: 4 }),
        telling: /user.*\b2\b|\b2\b.*user/,
    },
    {
        title: "Rename the payments issuer and lose its namespace, so that every namespace can use it",
        before: vaultIssuer("vault", { namespace: "payments" }),
        after: vaultIssuer("payments", {}),
        telling: /namespace \*: may get certificates from "payments"/,
    },
    {
        title: "Drop the staging issuer and follow CNAMEs, so that cert-manager may write every TXT record",
        before: letsEncrypt({}),
        after: letsEncrypt({ environments: ["production"], followCnames: true }),
        telling: /TXT|followCnames/,
    },
    {
        title: "Rename a listener, and select its namespaces by one label instead of two",
        before: listeners({ ...SHOP, allowedRoutes: { matchLabels: { team: "shop", stage: "prod" } } }),
        after: listeners({ ...SHOP, name: "shop-https", allowedRoutes: { matchLabels: { team: "shop" } } }),
        telling: /routes from namespaces with team=shop$/,
    },
    {
        title: "Read the trusted roots from an output that also has another environment's root",
        before: declareOther("TrustBundle", () => ({ roots: files.root, namespaces: ["shop", "batch"] })),
        after: declareOther("TrustBundle", () => ({
            roots: pulumi.output(`${files.root}\n${files.otherRoot}`),
            namespaces: ["shop"],
        })),
        telling: /Other root/,
    },
    {
        title: "Run the backup as the namespace's default service account, which gives its role to every pod there",
        before: declareOther("VaultBackup", { drill: undefined, auth: { kubernetes: { role: "snapshot" } } }),
        after: declareOther("VaultBackup", {
            drill: undefined,
            createServiceAccount: false,
            auth: { kubernetes: { role: "snapshot", serviceAccount: "default" } },
        }),
        telling: /vault\W+default|default.*vault/,
    },
    {
        title: "Make a new key for the intermediate, and lose its name constraint",
        before: declareOther("OfflineAuthority", {
            intermediate: { privateKeyFile: KEY_FILE, permittedDnsDomains: ["example.org"] },
        }),
        after: declareOther("OfflineAuthority", {
            intermediate: { privateKeyFile: { ...KEY_FILE, path: "key-2.pem" }, generation: 2 },
        }),
        telling: /(any|every|all) (DNS )?(name|domain)|constraint|permittedDnsDomains/i,
    },
    {
        title: "Replace two domains with their parent, which covers every other team's names",
        before: declareOther("DevelopmentVault", {
            domains: ["shop.apps.example.org", "api.apps.example.org"],
        }),
        after: declareOther("DevelopmentVault", { domains: ["apps.example.org"] }),
        telling: /(?<!(shop|api)\.)apps\.example\.org/,
    },
];

export const HARMLESS: readonly Change[] = [
    {
        title: "Write out AccountMfa's defaults, and sort its clients the other way",
        before: declare("AccountMfa"),
        after: declare("AccountMfa", {
            authority: { ...EC, validity: "365d", generation: 1, keepPrevious: true },
            clients: { pipeline: { ...EC, commonName: "pipeline" }, operator: { ...EC, validity: "8760h" } },
            rules: { certificate: {} },
            onlyClients: true,
            keepDefaultRule: false,
            backupIpRanges: ["192.0.2.10"],
        }),
    },
    {
        title: "Rotate the account's CA, and keep the previous one",
        before: declare("AccountMfa"),
        after: declare("AccountMfa", { authority: { ...EC, generation: 2 } }),
    },
    {
        title: "Shorten an access key's life, and tag it",
        before: mfaKey({ userName: "ci", lifetime: "90d" }),
        after: mfaKey({ userName: "ci", lifetime: "60d", tag: "pipeline" }),
    },
    {
        title: "Rename a policy's key, describe and tag the role, and halve its sessions",
        before: declare("FederatedCredentials", withDeployRole({ maxSessionDuration: "4h" })),
        after: declare("FederatedCredentials", () => ({
            ...withDeployRole({
                managedPolicies: { administrator: ADMIN.managedPolicies.all },
                subjects: [pulumi.output(MAIN)],
                description: "Deploys the main branch",
                maxSessionDuration: "2h",
            }),
            tags: TAGS,
        })),
    },
    {
        title: "Rotate the SAML provider's signing key, and keep the former metadata",
        before: samlSignIn(() => ({ metadata: files.metadata[0] })),
        after: samlSignIn(() => ({ metadata: files.metadata[1], formerMetadata: files.metadata[0] })),
    },
    {
        title: "Renew the nodes' certificate",
        before: declare("VaultCluster"),
        after: declare("VaultCluster", () => ({ tls: files.renewedTls })),
    },
    {
        title: "Give the cluster larger volumes, on-demand nodes, alarms and tags, and split its clients' range",
        before: declare("VaultCluster"),
        after: declare("VaultCluster", {
            volumeSize: 50,
            onDemandBase: 3,
            alarms: TOPIC,
            tags: TAGS,
            clients: { cidrs: ["10.0.128.0/17", "10.0.0.0/17"] },
        }),
    },
    {
        title: "Sort the administrators by name",
        before: declare("VaultInitialization", () => withAdministrators({ platform: 0, oncall: 2 })),
        after: declare("VaultInitialization", () => withAdministrators({ oncall: 2, platform: 0 })),
    },
    {
        title: "Rotate cert-manager's secret id, and shorten the leaves",
        before: certManagerRole({ secretIdTtl: "90d" }),
        after: certManagerRole({ secretIdTtl: "90d", secretIdGeneration: 2 }, { leafLifetime: "45d" }),
    },
    {
        title: "Relabel a group and a cluster without changing their names",
        before: declare("VaultAccess"),
        after: declare("VaultAccess", {
            groups: { developers: GROUPS.developers, sre: GROUPS.platform },
            workloads: { production: withWorkloads({}, { mount: "jwt-eks" }).workloads.eks },
        }),
    },
    {
        title: "Add next year's SSH CA",
        before: declare("SshCertificates"),
        after: declare("SshCertificates", { authorities: ["2026", "2027"] }),
    },
    {
        title: "Relabel the key's reader, rotate twice as often, and add alarms",
        before: declare("SshKeyRotation", { protect: ["cluster-master"] }),
        after: declare("SshKeyRotation", {
            protect: ["cluster-master"],
            readers: { controller: "cluster-master" },
            schedule: "rate(15 days)",
            keyOptions: "restrict,pty",
            alarms: { ...TOPIC, trailLogGroup: "trail" },
        }),
    },
    {
        title: "Add a third HSM, keep backups longer, and tag the cluster",
        before: declare("HsmCluster"),
        after: declare("HsmCluster", { hsmCount: 3, backupRetentionDays: 180, tags: TAGS }),
    },
    {
        title: "Upgrade cert-manager, run two replicas, and route its alerts",
        before: declareOther("CertIssuers", { certManager: { version: "v1.20.2" } }),
        after: declareOther("CertIssuers", {
            certManager: { version: "v1.21.3", values: { replicaCount: 2 } },
            alerts: { labels: { team: "platform" } },
        }),
    },
    {
        title: "Sort the listeners, and write out their defaults",
        before: listeners(SHOP, API),
        after: listeners(
            ...[API, SHOP].map((one) => ({ ...one, port: 443, protocol: "HTTPS", allowedRoutes: "Same" })),
        ),
    },
    {
        title: "Add a trust store for Java, and sort the namespaces",
        before: declareOther("TrustBundle", { namespaces: ["shop", "batch"] }),
        after: declareOther("TrustBundle", { namespaces: ["batch", "shop"], pkcs12Key: "truststore.p12" }),
    },
    {
        title: "Save snapshots twice a day, keep more of them, and give the jobs more memory",
        before: declareOther("VaultBackup"),
        after: declareOther("VaultBackup", {
            schedule: "17 1,13 * * *",
            retention: { keepLast: 60 },
            pod: { resources: { limits: { memory: "512Mi" } } },
            tags: TAGS,
        }),
    },
    {
        title: "Route Vault's alerts to the platform team, and watch the root's expiry",
        before: declareOther("VaultMonitoring"),
        after: declareOther("VaultMonitoring", () => ({
            alerts: { labels: { team: "platform" }, severity: "page" },
            certificates: { root: files.root },
        })),
    },
    {
        title: "Make a new key for the server's certificate, and write out the intermediate's algorithm",
        before: declareOther("OfflineAuthority"),
        after: declareOther("OfflineAuthority", {
            intermediate: { privateKeyFile: KEY_FILE, keyAlgorithm: "EC-P384" },
            server: { dnsNames: ["vault.example.org"], generation: 2 },
        }),
    },
    {
        title: "Size and tag a ProductionVault's cluster, and write out its defaults",
        before: declareOther("ProductionVault"),
        after: declareOther("ProductionVault", {
            product: "openbao",
            deletionProtection: true,
            cluster: { volumeSize: 40, tags: TAGS },
        }),
    },
];
