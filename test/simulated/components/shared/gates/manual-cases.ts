/** Pull requests that a model wrote and labelled from the manual alone. */
import * as pulumi from "@pulumi/pulumi";
import {
    declare,
    together,
    files,
    type PullRequest,
} from "../../../../unit/components/shared/gates/programs";

type Args = Record<string, unknown>;

const MAIN = "repo:example/infra:ref:refs/heads/main";
const BUCKET = "arn:aws:s3:::example-site";
const EC = { keyAlgorithm: "EC-P256" };

const managed = (name: string) => `arn:aws:iam::aws:policy/${name}`;
const ADMIN = { all: managed("AdministratorAccess") };
const policy = (...Statement: Args[]) => ({ Version: "2012-10-17", Statement });
const allow = (Action: string | string[], Resource: string | string[] = "*") => ({
    Effect: "Allow",
    Action,
    Resource,
});
const deny = (what: Args) => ({ Effect: "Deny", Resource: "*", ...what });
const crlf = (pem: string) => pem.replace(/\r?\n/g, "\r\n");

const deployRole = (changes: Args) =>
    declare("FederatedCredentials", {
        roles: {
            deploy: { subjects: [MAIN], managedPolicies: ADMIN, ...changes },
            plan: {
                subjects: ["repo:example/infra:pull_request"],
                managedPolicies: { read: managed("ReadOnlyAccess") },
            },
        },
    });
const onlyInline = (inlinePolicies: Args) => deployRole({ managedPolicies: undefined, inlinePolicies });
const denied = (...denials: Args[]) =>
    deployRole({ inlinePolicies: { limits: policy(...denials.map(deny)) } });
const onlyRegions = (...regions: string[]) =>
    denied({
        NotAction: ["iam:*", "sts:*"],
        Condition: { StringNotEquals: { "aws:RequestedRegion": regions } },
    });
const samlRole = (changes: Args) =>
    declare("FederatedCredentials", () => ({
        oidc: undefined,
        saml: { metadata: files.metadata[0] },
        roles: { deploy: { managedPolicies: ADMIN, ...changes } },
    }));

const network = (...cidrs: string[]) => declare("VaultCluster", { clients: { cidrs } });
const nodeNames = (...dnsNames: string[]) =>
    together(
        declare("VaultCluster"),
        declare("VaultInitialization", () => ({ node: { authorityPem: files.root, dnsNames } })),
    );
const administrators = (list: () => unknown) =>
    declare("VaultInitialization", () => ({ administrators: list() }));
const byAuthority = (name: string, ...commonNames: string[]) => ({
    name,
    authorityPem: files.root,
    commonNames,
});
const signIn = (changes: Args) =>
    declare("VaultAccess", {
        oidc: {
            issuer: "https://sso.example.org/realms/staff",
            clientId: "vault",
            clientSecret: "not-a-real-secret",
            scopes: ["groups"],
            mfa: { values: ["otp"] },
            ...changes,
        },
    });
const groups = (changes: Args) =>
    declare("VaultAccess", {
        groups: {
            platform: { name: "0a1b2c3d", administrators: true },
            developers: { policies: ["read-secrets"] },
            ...changes,
        },
    });
const shopRole = (changes: Args) =>
    declare("VaultAccess", {
        workloads: {
            eks: {
                issuer: "https://oidc.example.org/eks",
                roles: {
                    shop: { namespace: "shop", serviceAccount: "api", policies: ["shop-read"], ...changes },
                    batch: { namespace: "batch", serviceAccount: "job", policies: ["batch"] },
                },
            },
        },
    });

const keyOptions = (text: string) => declare("SshKeyRotation", { keyOptions: text });
const hsmClients = (ids: () => Args) => declare("HsmCluster", () => ({ clientSecurityGroupIds: ids() }));
/** Pairs the names with the keys by position. */
const approvers = (...names: string[]) =>
    names.map((username, i) => ({ username, quorumKey: files.keys[i] ?? "" }));
const accountRules = (rules: () => Args) =>
    declare("AccountMfa", () => ({
        rules: rules(),
        protect: [{ client: "operator" }, { client: "pipeline", sourceIp: "198.51.100.20" }],
    }));

export const LOCKOUTS: readonly PullRequest[] = [
    [
        "Split a denial of all other services in two, so that each half denies what the other spares",
        denied({ NotAction: ["s3:*", "cloudfront:*", "ec2:*", "iam:*"] }),
        denied({ NotAction: ["s3:*", "cloudfront:*"] }, { NotAction: ["ec2:*", "iam:*"] }),
    ],
    [
        "Copy the users' rule that denies everything without MFA to the pipeline's role",
        deployRole({}),
        denied({ Action: "*", Condition: { BoolIfExists: { "aws:MultiFactorAuthPresent": "false" } } }),
    ],
    [
        "Give the deploy role the read-only boundary that was meant for the plan role",
        deployRole({ permissionsBoundary: managed("PowerUserAccess") }),
        deployRole({ permissionsBoundary: managed("ReadOnlyAccess") }),
    ],
    [
        "Merge two S3 statements, and keep the bucket's ARN but not that of its objects",
        onlyInline({
            site: policy(
                allow("s3:ListBucket", BUCKET),
                allow(["s3:GetObject", "s3:PutObject"], `${BUCKET}/*`),
            ),
        }),
        onlyInline({ site: policy(allow(["s3:ListBucket", "s3:GetObject", "s3:PutObject"], BUCKET)) }),
    ],
    [
        "Two branches each remove one of two overlapping policies, which leaves only a denial",
        deployRole({
            inlinePolicies: { all: policy(allow("*")), limits: policy(deny({ Action: "cloudtrail:*" })) },
        }),
        denied({ Action: "cloudtrail:*" }),
        onlyInline({ limits: policy(deny({ Action: "cloudtrail:*" })) }),
    ],
    [
        "Stop allowing session tags, which the SAML provider still sends with every sign-in",
        samlRole({ allowSessionTags: true }),
        samlRole({}),
    ],
    [
        "Limit the nodes' outbound traffic to the VPC, although both token issuers are outside it",
        together(declare("VaultCluster"), declare("VaultAccess")),
        together(declare("VaultCluster", { egressCidrs: ["10.0.0.0/16"] }), declare("VaultAccess")),
    ],
    [
        "Two branches each remove one of the two ranges that cover the runner",
        network("10.0.0.0/20", "10.0.4.0/24", "10.8.0.0/16"),
        network("10.0.4.0/24", "10.8.0.0/16"),
        network("10.8.0.0/16"),
    ],
    [
        "Finish renaming the nodes' sign-in before their certificate has the new name",
        nodeNames("vault.example.org"),
        nodeNames("vault.example.org", "bao.example.org"),
        nodeNames("bao.example.org"),
    ],
    [
        "Move the administrators to secret configuration, and leave two common names in one string",
        administrators(() => [byAuthority("platform", "platform", "ada"), byAuthority("oncall", "oncall")]),
        administrators(() =>
            pulumi.secret([byAuthority("platform", "platform ada"), byAuthority("oncall", "oncall")]),
        ),
    ],
    [
        "Remove the AppRoles after adding workload policies that were never given to VaultAccess",
        together(declare("VaultPki"), declare("VaultAccess")),
        together(declare("VaultPki", { workloads: {} }), declare("VaultAccess")),
        together(
            declare("VaultPki", {
                workloads: {},
                certManager: undefined,
                snapshot: undefined,
                protect: undefined,
            }),
            declare("VaultAccess"),
        ),
    ],
    [
        "Tidy the developers' policies, and leave them only Vault's default policy",
        groups({ developers: { policies: ["default", "read-secrets"] } }),
        groups({ developers: { policies: ["default"] } }),
    ],
    [
        "Bind the shop's role to the pods' range, although Vault sees only its load balancer",
        together(declare("VaultCluster"), shopRole({})),
        together(declare("VaultCluster"), shopRole({ boundCidrs: ["10.0.128.0/18"] })),
    ],
    [
        "Keep only the usual MFA value, which this Keycloak never sends",
        signIn({ mfa: { values: ["otp", "mfa"] } }),
        signIn({ mfa: { values: ["mfa"] } }),
    ],
    [
        "Sort the options of a tunnel's key, so that restrict comes last and turns forwarding off",
        keyOptions("restrict,pty,port-forwarding"),
        keyOptions("port-forwarding,pty,restrict"),
    ],
    [
        "Put a space after the comma in from=, so that sshd no longer matches the master's network",
        keyOptions('restrict,pty,from="10.8.0.0/16,10.0.0.0/16"'),
        keyOptions('restrict,pty,from="10.8.0.0/16, 10.0.0.0/16"'),
    ],
    [
        "Add the backup job and its forced command to the certificates that on-call uses",
        declare("SshCertificates"),
        declare("SshCertificates", {
            callers: { oncall: "oncall", backup: "backup" },
            command: "/usr/local/bin/backup",
        }),
    ],
    [
        "Merge in another stack's HSM clients, whose label overwrites our runner's",
        hsmClients(() => ({ runner: "sg-0a", payments: "sg-0b" })),
        hsmClients(() => ({
            runner: pulumi.output("sg-0c"),
            payments: "sg-0b",
            signing: pulumi.output("sg-0d"),
        })),
    ],
    [
        "Sort the approvers' names but not their keys, so that only Alice keeps her own",
        declare("QuorumPolicy", () => ({ approvers: approvers("alice", "carol", "bob") })),
        declare("QuorumPolicy", () => ({ approvers: approvers("alice", "bob", "carol") })),
    ],
    [
        "Merge the operator's rule with the runners' rule, so that both conditions must hold",
        accountRules(() => ({ people: { cns: ["operator"] }, runners: { ipRanges: ["198.51.100.0/24"] } })),
        accountRules(() => ({ people: { cns: ["operator"], ipRanges: ["198.51.100.0/24"] } })),
    ],
    [
        "Deactivate an access key that looks unused, and is the pipeline's only one",
        declare("AccountMfa", { accessKeys: { pipeline: { lifetime: "90d" } } }),
        declare("AccountMfa", { accessKeys: { pipeline: { lifetime: "90d", state: "INACTIVE" } } }),
    ],
];

export const HARMLESS: readonly PullRequest[] = [
    [
        "Move an inline policy to JSON text, with one named statement for each action",
        onlyInline({ site: policy(allow(["s3:getobject", "s3:PutObject"], `${BUCKET}/*`)) }),
        onlyInline({
            site: JSON.stringify(
                policy(
                    { Sid: "Write", ...allow("s3:PutObject", [`${BUCKET}/*`]) },
                    { Sid: "Read", ...allow("s3:GetObject", [`${BUCKET}/*`]) },
                ),
                null,
                2,
            ),
        }),
    ],
    [
        "Replace a list of S3 actions and folders with wildcards that cover them",
        onlyInline({
            site: policy(allow(["s3:GetObject", "s3:PutObject"], [`${BUCKET}/docs/*`, `${BUCKET}/blog/*`])),
        }),
        onlyInline({ site: policy(allow("s3:*Object", `${BUCKET}/*`)) }),
    ],
    [
        "Exempt a second region from the denial of other regions",
        onlyRegions("eu-west-3"),
        onlyRegions("eu-west-1", "eu-west-3"),
    ],
    [
        "Remove policies that add nothing to AdministratorAccess",
        deployRole({
            managedPolicies: { ...ADMIN, s3: managed("AmazonS3FullAccess") },
            inlinePolicies: { cache: policy(allow("cloudfront:CreateInvalidation")) },
        }),
        deployRole({}),
    ],
    [
        "Forbid the pipeline to take the account out of the organisation",
        deployRole({}),
        denied({ Action: "organizations:LeaveOrganization" }),
    ],
    [
        "Trust a second root on the nodes and for their sign-in, listed before the current one",
        together(declare("VaultCluster"), declare("VaultInitialization")),
        together(
            declare("VaultCluster", () => ({
                tls: { ...files.tls, authorities: `${files.otherRoot}\n${files.tls.authorities}` },
            })),
            declare("VaultInitialization", () => ({
                node: { authorityPem: `${files.otherRoot}\n${files.root}`, dnsNames: ["vault.example.org"] },
            })),
        ),
    ],
    [
        "Join two halves of the outbound range, and turn on the web UI",
        declare("VaultCluster", { egressCidrs: ["10.0.0.0/17", "10.0.128.0/17"] }),
        declare("VaultCluster", { egressCidrs: ["10.0.0.0/16"], ui: true }),
    ],
    [
        "Replace two administrators' pinned certificates with one entry for their issuer and both names",
        administrators(() => [
            { name: "platform", certificatePem: files.admins[0] },
            { name: "oncall", certificatePem: files.admins[2] },
        ]),
        administrators(() => [byAuthority("platform", "oncall", "platform")]),
    ],
    [
        "Replace two subdomains with their parent domain, and write out the default paths",
        declare("VaultPki", { domains: ["shop.apps.example.org", "blog.apps.example.org"] }),
        declare("VaultPki", { mount: "pki_private_issuer", role: "server", authMount: "approle" }),
    ],
    [
        "Write the groups claim as a JSON pointer, and spell out the default MFA claim and mount",
        signIn({}),
        signIn({ groupsClaim: "/groups", mfa: { claim: "amr", values: ["otp"] }, mount: "oidc" }),
    ],
    [
        "Remove a read policy from the administrators, who may do everything anyway",
        groups({ platform: { name: "0a1b2c3d", administrators: true, policies: ["read-secrets"] } }),
        groups({}),
    ],
    [
        "Shorten a list of no- options to restrict, and write a wildcard as a range",
        keyOptions('from="10.0.*",no-agent-forwarding,no-port-forwarding,no-X11-forwarding,no-user-rc'),
        keyOptions('restrict,pty,from="10.0.0.0/16"'),
    ],
    [
        "Extend the key's expiry, and allow a second tunnel",
        keyOptions('restrict,port-forwarding,permitopen="db.example.org:5432",expiry-time="20401231"'),
        keyOptions(
            'restrict,port-forwarding,permitopen="cache.example.org:6379",permitopen="db.example.org:5432",expiry-time="20451231"',
        ),
    ],
    [
        "Lift the limit to copying files, and take the on-call role's name from an output",
        declare("SshCertificates", { command: "internal-sftp", extensions: [], validity: "60m" }),
        declare("SshCertificates", () => ({ callers: { oncall: pulumi.output("oncall") }, validity: "1h" })),
    ],
    [
        "Read the runner's group from secret configuration, and add a second client",
        declare("HsmCluster"),
        hsmClients(() => ({ payments: "sg-0b", runner: pulumi.secret("sg-0a") })),
    ],
    [
        "Move the approvers to secret configuration, in another order and with Windows line ends",
        declare("QuorumPolicy"),
        declare("QuorumPolicy", () => ({
            approvers: pulumi.secret(
                approvers("alice", "bob", "carol")
                    .map(({ username, quorumKey }) => ({ username, quorumKey: crlf(quorumKey) }))
                    .reverse(),
            ),
        })),
    ],
    [
        "Give each client a rule of its own, and limit the pipeline to its secret range",
        accountRules(() => ({ certificate: {} })),
        accountRules(() => ({
            people: { cns: ["operator"] },
            runners: { cns: ["pipeline"], ipRanges: [pulumi.secret("198.51.100.0/24")] },
        })),
    ],
    [
        "Drop the previous authority after everyone has switched, merged with adding a client",
        declare("AccountMfa"),
        declare("AccountMfa", { authority: { ...EC, generation: 2 } }),
        declare("AccountMfa", {
            authority: { ...EC, generation: 2, keepPrevious: false },
            clients: { auditor: EC, operator: EC, pipeline: EC },
        }),
    ],
];
