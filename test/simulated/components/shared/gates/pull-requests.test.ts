/** Ordinary pull requests at every gate: no lock-out passes without a warning, and no harmless change is refused. */
import { describe, expect, test } from "@jest/globals";
import { SecurityGroup } from "@pulumi/aws/ec2/securityGroup";
import * as pulumi from "@pulumi/pulumi";
import { Policy } from "@pulumi/vault/policy";
import {
    ADMIN,
    declare,
    EC,
    files,
    GITHUB,
    GROUPS,
    MAIN,
    OIDC,
    READER,
    together,
    tryPullRequest,
    useGates,
    withAdministrators,
    withDeployRole,
    withWorkloads,
    type Changes,
    type Kind,
    type Program,
    type PullRequest,
} from "../../../../unit/components/shared/gates/programs";

useGates();

const bind = (kind: Kind) => (changes?: Changes) => declare(kind, changes);
const [cluster, pki, access, hsm] = [
    bind("VaultCluster"),
    bind("VaultPki"),
    bind("VaultAccess"),
    bind("HsmCluster"),
];
const [key, certificates, mfa] = [bind("SshKeyRotation"), bind("SshCertificates"), bind("AccountMfa")];
const nothing = () => new pulumi.ComponentResource("test:index:Other", "other");
const github = (subjects: unknown[], more = {}) =>
    declare("FederatedCredentials", { ...withDeployRole({ subjects }), ...more });
const saml = (more = {}, trust = () => ({})) =>
    declare("FederatedCredentials", () => ({
        oidc: undefined,
        saml: { metadata: files.metadata[0], ...trust() },
        roles: { admin: ADMIN, reader: READER },
        protect: ["admin"],
        ...more,
    }));
const admin = (role: object) => saml({ roles: { admin: { ...ADMIN, ...role }, reader: READER } });
const newKey = saml({}, () => ({ metadata: files.metadata[1] }));
const bothKeys = saml({}, () => ({ metadata: files.metadata[1], formerMetadata: files.metadata[0] }));
const admins = (indexes: Record<string, number> = { platform: 0 }, more = {}) =>
    declare("VaultInitialization", () => ({ ...withAdministrators(indexes), ...more }));
const ranges = (...cidrs: unknown[]) => cluster({ clients: { cidrs } });
const people = (oidc: object) => access({ oidc: { ...OIDC, ...oidc } });
const groups = (more: object) => access({ groups: { ...GROUPS, ...more } });
const policy = (name: string, used: string) =>
    together(
        access(withWorkloads({ policies: [used] })),
        () => new Policy("shop", { name, policy: "# none" }),
    );
const latePolicy = (name: string, used: string) =>
    together(
        access(withWorkloads({ policies: [used] })),
        () => void pulumi.output(name).apply(() => new Policy("shop", { name, policy: "# none" })),
    );
const NUMBERED = "repo:example@11/infra@22:ref:refs/heads/main";
const ANY_BRANCH = "repo:example/infra:*";
const TIMEOUT_MS = 60_000;

describe("a lock-out", () => {
    test.each<PullRequest>([
        ["only a new SAML key", saml(), newKey],
        ["GitHub's numbered subject too early", github([MAIN]), github([NUMBERED])],
        ["a protected role without its only policy", saml(), admin({ managedPolicies: {} })],
        ["another client id", github([MAIN]), github([MAIN], { oidc: { ...GITHUB, clientIds: ["aws"] } })],
        [
            "two merged removals of one subject each",
            github([MAIN, "repo:example/ops:*"]),
            github(["repo:example/new:*"]),
        ],
        ["a typo in the clients' range", cluster(), ranges("10.1.0.0/16")],
        ["protected tunnels switched off", cluster({ enableSsm: true }), cluster({ protect: ["tunnels"] })],
        ["another certificate for the only administrator", admins(), admins({ platform: 1 })],
        ["`node` removed", admins(), admins(undefined, { node: undefined })],
        ["an AppRole's range moved", pki(), pki({ certManager: { boundCidrs: ["10.9.0.0/20"] } })],
        [
            "a group's display name for its id",
            access(),
            groups({ platform: { name: "Platform", administrators: true } }),
        ],
        ["a typo in a policy", access(), access(withWorkloads({ policies: ["shop-raed"] }))],
        ["a typo in a policy of the stack", policy("shop", "shop"), policy("shop", "shpo")],
        ["no scope for the groups", access(), people({ scopes: [] })],
        ["the people's settings missing", access(), access({ oidc: undefined, groups: undefined })],
        [
            "the administrators demoted",
            access(),
            groups({ platform: { ...GROUPS.developers, name: "0a1b2c3d" } }),
        ],
        ["another mount", access(), people({ mount: "sso" })],
        ["another SSH user", key(), key({ user: "ubuntu" })],
        ["SSH from the office only", key(), key({ keyOptions: 'from="192.0.2.0/24"' })],
        ["an SSH authority replaced at once", certificates(), certificates({ authorities: ["2027"] })],
        [
            "a secret caller replaced",
            certificates(),
            certificates(() => ({ callers: { oncall: pulumi.secret("x") } })),
        ],
        ["a rule without the operator", mfa(), mfa({ rules: { certificate: { cns: ["pipeline"] } } })],
        [
            "another common name",
            mfa(),
            mfa({ clients: { operator: EC, pipeline: { ...EC, commonName: "ci" } } }),
        ],
        ["a new authority alone", mfa(), mfa({ authority: { ...EC, generation: 2, keepPrevious: false } })],
    ])(
        "is refused: %s",
        async (_title, ...programs) => {
            expect(await tryPullRequest(...programs)).toEqual({
                verdict: "refused",
                text: expect.stringContaining("would lock out"),
            });
        },
        TIMEOUT_MS,
    );

    test.each<[string, string, ...Program[]]>([
        ["session tags forbidden", "reduces access for admin", admin({ allowSessionTags: true }), saml()],
        [
            "encryption forbidden",
            "reduces access for admin",
            saml({}, () => ({ encryptedAssertions: true })),
            saml(),
        ],
        ["a protected role demoted", "- role admin: AdministratorAccess", saml(), admin(READER)],
        [
            "a protected role renamed by search and replace",
            "takes reader out of `protect`",
            saml({ protect: ["reader"] }),
            saml({ roles: { admin: ADMIN, readers: READER }, protect: ["readers"] }),
        ],
        [
            "an end for the SSH key",
            "- ec2-user: after 2090",
            key(),
            key({ keyOptions: 'restrict,pty,expiry-time="20900101"' }),
        ],
        [
            "a pattern narrowed to a wrong branch",
            "reduces access for deploy",
            github([ANY_BRANCH]),
            github([`${MAIN}-old`]),
        ],
        [
            "an administrator renamed",
            "role administrator-platform",
            admins(),
            admins({ ops: 0 }, { protect: ["ops"] }),
        ],
        ["a policy renamed in one place", "another name", policy("shop", "shop"), policy("store", "shop")],
        [
            "a role bound to the pods' range",
            "reduces access for shop",
            access(),
            access(withWorkloads({ boundCidrs: ["100.64.0.0/16"] })),
        ],
        [
            "one of two policies taken",
            "reduces access for developers",
            groups({ developers: { policies: ["a", "b"] } }),
            groups({ developers: { policies: ["a"] } }),
        ],
        [
            "a forced command",
            "reduces access for ec2-user",
            certificates(),
            certificates({ command: "/bin/backup" }),
        ],
        [
            "the HSMs' client replaced by a new group",
            "might lock everybody out",
            hsm(),
            hsm(() => ({ clientSecurityGroupIds: { runner: new SecurityGroup("new").id } })),
        ],
    ])(
        "gets a warning: %s",
        async (_title, text, ...programs) => {
            expect(await tryPullRequest(...programs)).toEqual({
                verdict: "warned",
                text: expect.stringContaining(text),
            });
        },
        TIMEOUT_MS,
    );
});

describe.each(["FederatedCredentials", "VaultPki", "AccountMfa"] as const)("the removal of %s", (kind) => {
    const protectedGate = declare(kind, {});
    test(
        "is refused, until `deletionProtection` is lifted",
        async () => {
            expect((await tryPullRequest(protectedGate, nothing)).text).toContain("It is protected");
            const lifted = declare(kind, { deletionProtection: false });
            expect((await tryPullRequest(protectedGate, lifted, nothing)).verdict).toBe("passed");
        },
        TIMEOUT_MS,
    );
});

describe("a harmless change", () => {
    test.each<PullRequest>([
        ["a second form of the subject", github([MAIN]), github([MAIN, NUMBERED])],
        [
            "a pattern for more repositories",
            github([MAIN]),
            github(["repo:example/infra*:ref:refs/heads/main"]),
        ],
        ["a second SAML key", saml(), bothKeys],
        ["the old SAML key removed", saml(), bothKeys, newKey],
        [
            "a new protected role",
            saml(),
            saml({ roles: { admin: ADMIN, audit: READER }, protect: ["admin", "audit"] }),
        ],
        ["one role added and another removed", saml(), saml({ roles: { admin: ADMIN, billing: {} } })],
        [
            "a pattern narrowed to the protected subject",
            github([ANY_BRANCH], { protect: [MAIN] }),
            github([MAIN], { protect: [MAIN] }),
        ],
        [
            "a policy's label renamed",
            saml(),
            admin({ managedPolicies: { admin: ADMIN.managedPolicies.all } }),
        ],
        ["a protected role promoted", admin(READER), saml()],
        ["shorter sessions", admin({ maxSessionDuration: "8h" }), saml()],
        ["longer sessions", saml(), admin({ maxSessionDuration: "8h" })],
        ["a range split", cluster(), ranges("10.0.0.0/17", "10.0.128.0/17")],
        ["a range cut to the subnets in use", cluster(), ranges("10.0.0.0/20")],
        [
            "a new security group",
            cluster(),
            cluster(() => ({
                clients: { cidrs: ["10.0.0.0/16"], securityGroups: { ci: new SecurityGroup("ci").id } },
            })),
        ],
        ["the server's certificate renewed", cluster(), cluster(() => ({ tls: files.renewedTls }))],
        ["the next certificate added", admins(), admins({ platform: 0, "platform-next": 1 })],
        ["the old certificate removed", admins({ platform: 0, "platform-next": 1 }), admins({ platform: 1 })],
        ["an administrator leaves", admins({ platform: 0, oncall: 2 }), admins()],
        ["an AppRole's range widened", pki(), pki({ certManager: { boundCidrs: ["10.0.0.0/16"] } })],
        ["a scope added", access(), people({ scopes: ["groups", "email"] })],
        ["a policy renamed in both places", policy("shop", "shop"), policy("store", "store")],
        ["the same, out of reach", latePolicy("shop", "shop"), latePolicy("store", "store")],
        ["a protected group promoted", access(), groups({ developers: { administrators: true } })],
        [
            "a group's label renamed",
            access(),
            access({ groups: { sre: GROUPS.platform, developers: GROUPS.developers } }),
        ],
        ["another second factor accepted", access(), people({ mfa: { values: ["otp", "hwk"] } })],
        [
            "from listed keys to discovery",
            access(() => withWorkloads({}, { publicKeys: [files.keys[0]] })),
            access(),
        ],
        ["a group's new name beside the old", access(), groups({ engineers: GROUPS.developers })],
        ["a reader's label renamed", key(), key({ readers: { head: "cluster-master" }, protect: ["head"] })],
        ["a forced command lifted", key({ keyOptions: 'restrict,pty,command="/bin/backup"' }), key()],
        ["no port forwarding", key(), key({ keyOptions: "no-port-forwarding" })],
        ["a second SSH authority", certificates(), certificates({ authorities: ["2026", "2027"] })],
        ["an HSM client's label renamed", hsm(), hsm({ clientSecurityGroupIds: { ci: "sg-0a" } })],
        ["a client joins", mfa(), mfa({ clients: { operator: EC, pipeline: EC, audit: EC } })],
        [
            "a client leaves",
            mfa({ deletionProtection: true }),
            mfa({ deletionProtection: true, clients: { operator: EC } }),
        ],
        ["another backup address", mfa(), mfa({ backupIpRanges: ["192.0.2.20/32"] })],
    ])(
        "passes without alarm: %s",
        async (_title, ...programs) => {
            const { verdict, text } = await tryPullRequest(...programs);
            expect(verdict === "passed" ? "" : text).toBe("");
        },
        TIMEOUT_MS,
    );

    test(
        "names the deadline of an administrator's next certificate",
        async () => {
            const { text } = await tryPullRequest(admins(), admins({ platform: 0, "platform-next": 1 }));
            expect(text).toMatch(/The administrator "platform" must switch to the new certificate by \d{4}-/);
        },
        TIMEOUT_MS,
    );

    test(
        "that limits SSH to the VPC passes once `protect` says that the caller is there",
        async () => {
            const limit = (...protect: string[]) =>
                tryPullRequest(certificates(), certificates({ sourceAddresses: ["10.0.0.0/16"], protect }));
            expect((await limit("ec2-user")).verdict).toBe("refused");
            expect((await limit("ec2-user", "10.0.4.7")).verdict).toBe("warned");
        },
        TIMEOUT_MS,
    );
});
