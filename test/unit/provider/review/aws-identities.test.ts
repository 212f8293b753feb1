/** The rows for IAM's roles, users and groups, and for Identity Center. */
import { describe, expect, test } from "@jest/globals";
import {
    ACCOUNT,
    declare,
    listLines,
    review,
    toDocument,
    UNKNOWN,
    type Declared,
} from "../../../support/review/plans";

const trust = (Principal: unknown, more: object = {}) =>
    toDocument({ Action: "sts:AssumeRole", Principal, ...more });
const allow = (Action: string | string[], more: object = {}) =>
    toDocument({ Action, Resource: "*", ...more });
const role = (name = "api", more: object = {}) =>
    declare("aws:iam/role", name, {
        name,
        assumeRolePolicy: trust({ Service: "ec2.amazonaws.com" }),
        ...more,
    });
const inline = (policy: string, name = "own") =>
    declare("aws:iam/rolePolicy", name, { name, role: "api", policy });
const managed = (policy: string) => declare("aws:iam/policy", "shared", { name: "shared", policy });
const SHARED = `${ACCOUNT}:policy/shared`;
const ADMINISTRATOR = "arn:aws:iam::aws:policy/AdministratorAccess";
const attach = (policyArn: string, name = "api", more: object = {}) =>
    declare("aws:iam/rolePolicyAttachment", `${name}-attached`, { role: name, policyArn }, more);

type Case = [what: string, before: Declared[], after: Declared[], lines: string[]];
const testCases = (cases: Case[]) => {
    test.each(cases)("%s", (_what, before, after, lines) => {
        expect(listLines(before, after)).toEqual(lines);
    });
};

describe("a role's trust", () => {
    const withTrust = (...args: Parameters<typeof trust>) => [
        role("api", { assumeRolePolicy: trust(...args) }),
    ];
    const GITHUB = "token.actions.githubusercontent.com";
    const github = (sub?: string) =>
        withTrust(
            { Federated: `${ACCOUNT}:oidc-provider/${GITHUB}` },
            {
                Action: "sts:AssumeRoleWithWebIdentity",
                Condition: sub && { StringLike: { [`${GITHUB}:sub`]: sub } },
            },
        );

    testCases([
        ["a new role", [], [role()], ["+ role api: can be assumed by ec2.amazonaws.com"]],
        ["a role that goes", [role()], [], ["- role api: can be assumed by ec2.amazonaws.com"]],
        [
            "one more account",
            withTrust({ AWS: "111111111111" }),
            withTrust({ AWS: ["arn:aws:iam::111111111111:root", "222222222222"] }),
            ["+ role api: can be assumed by account 222222222222"],
        ],
        [
            "a narrower subject",
            github("repo:example/*"),
            github("repo:example/shop:*"),
            [
                `- role api: can be assumed by ${GITHUB} if sub StringLike repo:example/*, except if ${GITHUB}:sub StringLike repo:example/shop:*`,
            ],
        ],
        [
            "a longer session",
            [role()],
            [role("api", { maxSessionDuration: 7200 })],
            ["+ role api: the longest session changes from 1h to 2h"],
        ],
        ["a tag", [role()], [role("api", { tags: { team: "a" } })], []],
    ]);

    test.each<[Declared[], boolean]>([
        [withTrust("*"), true],
        [withTrust({ AWS: "*" }, { Condition: { Bool: { "aws:SecureTransport": true } } }), true],
        [withTrust({ AWS: "*" }, { Condition: { StringNotEquals: { "aws:PrincipalOrgID": "o-1" } } }), true],
        [withTrust({ AWS: "*" }, { Condition: { StringEquals: { "aws:PrincipalOrgID": "o-1" } } }), false],
        [github(), true],
        [github("repo:example*"), true],
        [github("repo:example/*"), false],
    ])("is flagged only if it newly admits strangers (%#)", (after, isOpen) => {
        expect(
            [review([role()], after), review(after, after), review(after, [])].map(
                (each) => each.openToStrangers,
            ),
        ).toEqual([isOpen, false, false]);
    });
});

describe("rights", () => {
    const [read, all] = [allow("s3:GetObject"), allow("s3:*")];
    const deny = allow("s3:DeleteBucket", { Effect: "Deny" });
    const withBoundary = (permissionsBoundary: string) => role("api", { permissionsBoundary });

    testCases([
        [
            "an attachment to a role from elsewhere",
            [],
            [attach(ADMINISTRATOR, "other")],
            ["+ role other: AdministratorAccess"],
        ],
        ["a detachment", [attach(ADMINISTRATOR)], [], ["- role api: AdministratorAccess"]],
        [
            "what is left of all rights",
            [attach(ADMINISTRATOR)],
            [inline(read)],
            ["- role api: AdministratorAccess, except s3:GetObject on *"],
        ],
        ["a policy beside all rights", [attach(ADMINISTRATOR)], [attach(ADMINISTRATOR), inline(read)], []],
        ["the only statement goes", [inline(read)], [], ["- role api: s3:GetObject on * (policy own)"]],
        [
            "one of several goes",
            [inline(allow(["s3:GetObject", "sqs:SendMessage"]))],
            [inline(read)],
            ["- role api: sqs:SendMessage on * (policy own)"],
        ],
        [
            "a policy within the role",
            [role()],
            [role("api", { inlinePolicies: [{ name: "in", policy: read }] })],
            ["+ role api: s3:GetObject on * (policy in)"],
        ],
        [
            "an edit names all who have the policy",
            [managed(read), attach(SHARED), attach(SHARED, "web")],
            [managed(all), attach(SHARED), attach(SHARED, "web")],
            ["+ role api: s3:* on * (policy shared)", "+ role web: s3:* on * (policy shared)"],
        ],
        [
            "an edit of a policy that nobody here has",
            [managed(read)],
            [managed(all)],
            ["+ policy shared: s3:* on *"],
        ],
        ["a new policy that nobody has", [], [managed(all)], []],
        [
            "a statement that moves",
            [inline(read)],
            [
                managed(read),
                attach(UNKNOWN, "api", { propertyDependencies: { policyArn: [managed(read).urn] } }),
            ],
            [],
        ],
        [
            "a new policy whose ARN is spelt out",
            [],
            [managed(read), attach(SHARED)],
            ["+ role api: s3:GetObject on * (policy shared)"],
        ],
        ["a renamed resource", [inline(read)], [inline(read, "renamed")], []],
        [
            "a condition that goes",
            [inline(allow("s3:*", { Condition: { Bool: { "aws:ViaAWSService": true } } }))],
            [inline(all)],
            ["+ role api: s3:* on *, no longer only if aws:ViaAWSService Bool true (policy own)"],
        ],
        [
            "all but some actions",
            [],
            [inline(toDocument({ NotAction: "iam:*", Resource: "*" }))],
            ["+ role api: * but not iam:* on * (policy own)"],
        ],
        [
            "a denial that goes",
            [role(), inline(deny)],
            [role()],
            ["+ role api: no longer limited by a denial of s3:DeleteBucket on * (policy own)"],
        ],
        [
            "a denial that comes",
            [role()],
            [role(), inline(deny)],
            ["- role api: limited by a denial of s3:DeleteBucket on * (policy own)"],
        ],
        [
            "a denial that goes with its role",
            [role(), inline(deny)],
            [],
            ["- role api: can be assumed by ec2.amazonaws.com"],
        ],
        [
            "a boundary that goes",
            [withBoundary(SHARED)],
            [role()],
            [`+ role api: no longer limited by the boundary ${SHARED}`],
        ],
        [
            "an edited boundary",
            [withBoundary(SHARED), managed(read)],
            [withBoundary(SHARED), managed(all)],
            ["+ role api: its boundary also allows s3:* on *"],
        ],
        [
            "one attachment for several kinds",
            [],
            [
                declare("aws:iam/policyAttachment", "all", {
                    roles: ["a"],
                    users: ["b"],
                    groups: ["c"],
                    policyArn: ADMINISTRATOR,
                }),
            ],
            ["group c", "role a", "user b"].map((who) => `+ ${who}: AdministratorAccess`),
        ],
    ]);

    test("the same name with another provider is another role", () => {
        const provider = "urn:pulumi:prod::shop::pulumi:providers:aws::test::1";
        const { tables } = review(
            [attach(ADMINISTRATOR)],
            [attach(ADMINISTRATOR), { ...inline(read), provider }],
        );
        expect(tables.map(({ text }) => text.split("\n")[0])).toEqual([
            'Who gets in at AWS, with the provider "test": 1 gains access',
        ]);
    });
});

describe("users and groups", () => {
    const group = (policy: string) =>
        declare("aws:iam/groupPolicy", "admins", { name: "admins", group: "admins", policy });
    const member = declare("aws:iam/userGroupMembership", "ada", { user: "ada", groups: ["admins"] });
    const key = (status: string) => declare("aws:iam/accessKey", "ci", { user: "ada", status });

    testCases([
        [
            "a new member",
            [group(allow("iam:*"))],
            [group(allow("iam:*")), member],
            ["+ user ada: member of group admins", "+ user ada: iam:* on * (policy admins)"],
        ],
        [
            "an edit names the members",
            [group(allow("iam:Get*")), member],
            [group(allow("iam:*")), member],
            ["+ group admins: iam:* on * (policy admins)", "+ user ada: iam:* on * (policy admins)"],
        ],
        [
            "a user's policy",
            [],
            [declare("aws:iam/userPolicy", "p", { name: "p", user: "ada", policy: allow("s3:*") })],
            ["+ user ada: s3:* on * (policy p)"],
        ],
        [
            "a key that is switched off",
            [key("Active")],
            [key("Inactive")],
            ['- user ada: has the access key "ci"'],
        ],
    ]);
});

describe("Identity Center", () => {
    const set = (sessionDuration = "PT1H") =>
        declare("aws:ssoadmin/permissionSet", "ops", { name: "ops", sessionDuration });
    const permissionSetArn = `${ACCOUNT}:permissionSet/ops`;
    const group = declare("aws:identitystore/group", "g-1", { displayName: "Operators" });
    const assign = (targetId: string) =>
        declare("aws:ssoadmin/accountAssignment", "ops", {
            permissionSetArn,
            principalType: "GROUP",
            principalId: "g-1",
            targetId,
        });
    const part = (type: string, inputs: object) => [
        set(),
        declare(`aws:ssoadmin/${type}`, "part", { permissionSetArn, ...inputs }),
    ];

    testCases([
        [
            "another account",
            [set(), group, assign("1")],
            [set(), group, assign("2")],
            [
                "- permission set ops: can be used by group Operators in account 1",
                "+ permission set ops: can be used by group Operators in account 2",
            ],
        ],
        [
            "a longer session",
            [set()],
            [set("PT1H30M")],
            ["+ permission set ops: the longest session changes from 1h to 90m"],
        ],
        [
            "an inline policy",
            [set()],
            part("permissionSetInlinePolicy", { inlinePolicy: allow("s3:*") }),
            ["+ permission set ops: s3:* on * (policy part)"],
        ],
        [
            "a managed policy",
            part("managedPolicyAttachment", { managedPolicyArn: ADMINISTRATOR }),
            [set()],
            ["- permission set ops: AdministratorAccess"],
        ],
        [
            "a customer's policy",
            [set()],
            part("customerManagedPolicyAttachment", { customerManagedPolicyReference: { name: "own" } }),
            ["+ permission set ops: arn:aws:iam::*:policy/own"],
        ],
        [
            "a boundary",
            [set()],
            part("permissionsBoundaryAttachment", { permissionsBoundary: { managedPolicyArn: SHARED } }),
            [`- permission set ops: limited by the boundary ${SHARED}`],
        ],
        [
            "a member",
            [group],
            [group, declare("aws:identitystore/groupMembership", "m", { groupId: "g-1", memberId: "u-1" })],
            ["+ user u-1: member of group Operators"],
        ],
        [
            "attributes have no reader",
            [],
            [declare("aws:ssoadmin/instanceAccessControlAttributes", "a")],
            ['? the InstanceAccessControlAttributes "a" is created, and may give access'],
        ],
    ]);
});
