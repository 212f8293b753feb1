/** How the arguments of the components for AWS sign-in, SSH and CloudHSM can widen access. */
import { secret } from "@pulumi/pulumi";
import { ceremony } from "../../../../unit/components/cloudhsm/hsm-cluster/fixture";
import {
    ADMIN,
    BASE_ARGS,
    files,
    GITHUB,
    MAIN,
    READER,
    ROLES,
    withDeployRole,
} from "../../../../support/shared/components/gate-arguments";
import type { Sweep, Widening } from "./sweep";

const BOUNDARY = "arn:aws:iam::123456789012:policy/limit";
export const BOUNDARY_DROPPED: Widening = [{ permissionsBoundary: BOUNDARY }, {}, "policy/limit"];

const role = withDeployRole;
const allow = (...Action: string[]) => ({
    inlinePolicies: { own: { Statement: [{ Effect: "Allow", Action, Resource: "*" }] } },
});
const byTeam = (tags: object) =>
    role({
        inlinePolicies: {
            own: {
                Statement: [
                    { Effect: "Allow", Action: "s3:*", Resource: "arn:aws:s3:::${aws:PrincipalTag/Team}/*" },
                ],
            },
        },
        ...tags,
    });
const saml =
    (trust: () => object = () => ({})) =>
    () => ({
        oidc: undefined,
        saml: { metadata: files.metadata[0], ...trust() },
        roles: { deploy: ADMIN },
    });
const guard = (names: string[], targets: object = { all: "123456789012" }) => ({
    guard: { breakGlass: names.map((name) => `arn:aws:iam::*:role/${name}`), targets },
});
const unprotected = (args: object) => ({ ...args, protect: [] });

const FederatedCredentials: Sweep = {
    base: BASE_ARGS.FederatedCredentials,
    widens: {
        "saml.{metadata,formerMetadata}": [
            saml(),
            saml(() => ({ metadata: files.metadata[1], formerMetadata: files.metadata[0] })),
            "key",
        ],
        "saml.signInRegions": [
            saml(() => ({ signInRegions: ["eu-west-3"] })),
            saml(() => ({ signInRegions: ["eu-west-3", "us-west-2"] })),
            "us-west-2",
        ],
        "saml.encryptedAssertions": [
            saml(),
            saml(() => ({ encryptedAssertions: true })),
            "encryption allowed",
        ],
        "oidc.issuer": [
            { deletionProtection: false },
            { oidc: { ...GITHUB, issuer: "https://ci.example.org" }, deletionProtection: false },
            "ci.example.org",
        ],
        "oidc.clientIds": [{}, { oidc: { ...GITHUB, clientIds: [...GITHUB.clientIds, "other"] } }, "other"],
        "roles.*.managedPolicies": [
            {},
            { roles: { ...ROLES, plan: { ...ROLES.plan, ...ADMIN } } },
            "AdministratorAccess",
        ],
        "roles.*.inlinePolicies": [
            role({ ...READER, ...allow("s3:GetObject") }),
            role({ ...READER, ...allow("s3:GetObject", "iam:*") }),
            "iam:*",
        ],
        "roles.*.permissionsBoundary": [role({ permissionsBoundary: BOUNDARY }), {}, "no longer limited by"],
        permissionsBoundary: BOUNDARY_DROPPED,
        "roles.*.maxSessionDuration": [{}, role({ maxSessionDuration: "12h" }), "from 1h to 12h"],
        "roles.*.sessionNames": [role({ sessionNames: ["ci-*"] }), {}, "ession"],
        "roles.*.sourceIdentities": [
            role({ sourceIdentities: ["ada"] }),
            role({ sourceIdentities: ["ada", "bob"] }),
            "bob",
        ],
        "roles.*.allowSessionTags": [{}, role({ allowSessionTags: true }), "session tags"],
        "roles.*.subjects": [{}, role({ subjects: [MAIN, "repo:example/shop:*"] }), "repo:example/shop:*"],
        "roles.*.claims": [role({ claims: { workflow: ["deploy"] } }), {}, "workflow"],
        "roles.*.excludedClaims": [
            role({ subjects: ["repo:example/infra:*"], excludedClaims: { sub: ["repo:*:pull_request"] } }),
            role({ subjects: ["repo:example/infra:*"] }),
            "pull_request",
        ],
        roleNamePrefix: [
            {},
            {
                roleNamePrefix: "new-",
                roles: {
                    deploy: { ...ROLES.deploy, formerNames: ["deploy"] },
                    plan: { ...ROLES.plan, formerNames: ["plan"] },
                },
            },
            "new-deploy",
        ],
        "roles.*.trust.statements": [
            {},
            role({
                trust: {
                    statements: [
                        { Effect: "Allow", Principal: { AWS: "210987654321" }, Action: "sts:AssumeRole" },
                    ],
                },
            }),
            "210987654321",
        ],
        "roles.*.trust.conditions": [
            role({ trust: { conditions: { IpAddress: { "aws:SourceIp": "192.0.2.0/24" } } } }),
            {},
            "from anywhere",
        ],
        "roles.*.formerNames": [{}, role({ formerNames: ["old"] }), "old"],
        "roles.*.tags": [
            byTeam({ tags: { team: "shop" } }),
            byTeam({ tags: { team: "bank" } }),
            "from shop to bank",
        ],
        tags: [byTeam({}), { ...byTeam({}), tags: { team: "bank" } }, "from none to bank"],
        "guard.breakGlass": [
            guard(["break-glass"]),
            guard(["break-glass", "developer"]),
            "role/developer: may create long-lived keys",
        ],
        "guard.targets": [guard(["break-glass"]), {}, "drops 123456789012"],
    },
};

const OTHER_WORKERS: Record<string, Widening> = {
    "workerTag.{key,value}": [
        { deletionProtection: false },
        { workerTag: { key: "Stage", value: "prod" }, deletionProtection: false },
        "Stage=prod",
    ],
};

const SshKeyRotation: Sweep = {
    base: BASE_ARGS.SshKeyRotation,
    widens: {
        ...OTHER_WORKERS,
        user: [{ deletionProtection: false }, { user: "root", deletionProtection: false }, "root"],
        readers: [{}, { readers: { master: "cluster-master", intern: "intern" } }, "intern"],
        schedule: [{}, { schedule: "cron(0 3 1 1 ? *)" }, "so a key is in use longer"],
        overlap: [{}, { overlap: "20d" }, "from 1d to 20d"],
        keyOptions: [{}, { keyOptions: "restrict,pty,agent-forwarding" }, "adds agent-forwarding"],
        permissionsBoundary: BOUNDARY_DROPPED,
    },
};

const SshCertificates: Sweep = {
    base: BASE_ARGS.SshCertificates,
    widens: {
        ...OTHER_WORKERS,
        authorities: [{}, { authorities: ["2026", "2027"] }, "2027"],
        principals: [{}, { principals: ["ec2-user", "root"] }, "root"],
        callers: [{}, { callers: { oncall: "oncall", intern: "intern" } }, "intern"],
        sourceAddresses: [{ sourceAddresses: ["10.0.0.0/8"] }, {}, "any"],
        validity: [{}, { validity: "12h" }, "from 5m to 12h"],
        extensions: [
            {},
            { extensions: ["permit-pty", "permit-port-forwarding"] },
            "adds permit-port-forwarding",
        ],
        command: [{ command: "/bin/backup" }, { command: "/bin/sh" }, "to /bin/sh"],
        permissionsBoundary: BOUNDARY_DROPPED,
    },
};

let signing: ReturnType<typeof ceremony> | undefined;
const active =
    (more = () => ({})) =>
    () => {
        const { cluster, issuer } = (signing ??= ceremony());
        return { signed: { cluster, authority: issuer }, activated: true, ...more() };
    };

const HsmCluster: Sweep = {
    base: BASE_ARGS.HsmCluster,
    widens: {
        clientSecurityGroupIds: [
            {},
            { clientSecurityGroupIds: { runner: "sg-0a", laptops: "sg-0b" } },
            "sg-0b",
        ],
        "customKeyStore.password": [
            active(),
            active(() => ({ customKeyStore: { password: secret("Kmsuser0123456789") } })),
            "AWS KMS: may use the HSMs",
        ],
    },
};

const approvers = (count: number) =>
    ["alice", "bob", "carol", "dave", "erin"]
        .slice(0, count)
        .map((username, index) => ({ username, quorumKey: files.keys[index] }));

const QuorumPolicy: Sweep = {
    base: () => ({ ...BASE_ARGS.QuorumPolicy(), approvers: approvers(4) }),
    widens: {
        approvers: [{}, () => ({ approvers: approvers(5) }), "erin"],
        approvals: [
            { approvals: { user: 3, quorum: 3 } },
            { approvals: { user: 2, quorum: 3 } },
            "`approvals.user`: changes from 3 to 2",
        ],
        requesterMayApprove: [{ requesterMayApprove: false }, {}, "may approve their own operation"],
        cluster: [{}, unprotected({ cluster: "cluster-abcdefg2345" }), "alice"],
    },
};

export const AWS_SWEEPS = { FederatedCredentials, SshKeyRotation, SshCertificates, HsmCluster, QuorumPolicy };
