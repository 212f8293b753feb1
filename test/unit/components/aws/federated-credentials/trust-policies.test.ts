/** What the end of `adopt` would remove from trust policies, as people and their tools spell them. */
import { describe, expect, test } from "@jest/globals";
import { compareRole } from "../../../../../components/aws/federated-credentials/adoption/differences";
import { buildOidcTrust, buildSamlTrust } from "../../../../../components/aws/federated-credentials/policies";
import { listClaims } from "../../../../../provider/aws/claims";

const HOST = "token.actions.githubusercontent.com";
const ARN = `arn:aws:iam::123456789012:oidc-provider/${HOST}`;
const [SUB, AUD, REF] = [`${HOST}:sub`, `${HOST}:aud`, `${HOST}:ref`];
const SIGN_IN = "sts:AssumeRoleWithWebIdentity";
const ROLE = { name: "deploy", label: "deploy", adopt: false, isKnown: true, maxSessionDuration: "1h" };
const USUAL = { StringEquals: { [AUD]: "sts", [SUB]: "main" } };

const allow = (Condition: object = USUAL, more = {}) => ({
    Effect: "Allow",
    Principal: { Federated: ARN },
    Action: SIGN_IN,
    Condition,
    ...more,
});
const also = (conditions: object) => allow({ ...USUAL, ...conditions });

function listLost(Statement: unknown, declared = {}, properties = {}, clientIds = ["sts"]): string[] {
    const existing = { assumeRolePolicy: JSON.stringify({ Statement }), ...properties };
    const role = { ...ROLE, clientIds: ["sts"], subjects: ["main"], ...declared };
    const provider = { oidc: { issuer: `https://${HOST}`, clientIds } };
    return compareRole(existing, role, provider, { team: "shop" }).map(([, lost]) => lost);
}

test.each<[string, unknown, object]>([
    ["a statement outside a list", allow(), {}],
    [
        "lists of one, and a label",
        [
            allow(
                { StringLike: { [AUD]: ["sts"], [SUB]: ["main"] } },
                { Sid: "A", Action: [SIGN_IN], Principal: { Federated: [ARN] } },
            ),
        ],
        {},
    ],
    [
        "keys and actions in capitals",
        allow({ StringEquals: { [SUB.toUpperCase()]: "main" } }, { Action: SIGN_IN.toUpperCase() }),
        {},
    ],
    [
        "set operators on single values",
        allow({
            "ForAllValues:StringEquals": { [AUD]: "sts", [`${HOST}:iss`]: `https://${HOST}` },
            "ForAnyValue:StringLike": { [SUB]: "main" },
        }),
        {},
    ],
    ["a test that the subject is present", also({ Null: { [SUB]: false } }), {}],
    ["a test that a claim is present", also({ Null: { [REF]: false } }), { claims: { ref: ["*"] } }],
    [
        "a set operator on a claim that must be present",
        also({ "ForAllValues:StringLike": { [REF]: "x" }, Null: { [REF]: "false" } }),
        { claims: { ref: ["x"] } },
    ],
    ["an action that a token cannot use", allow(USUAL, { Action: [SIGN_IN, "sts:AssumeRole"] }), {}],
    [
        "a statement for each subject",
        [allow(), allow({ StringEquals: { [SUB]: "dev" } })],
        { subjects: ["dev", "main"] },
    ],
    [
        "a statement for the session tags",
        [allow(), allow({}, { Action: "sts:TagSession" })],
        { allowSessionTags: true },
    ],
    [
        "a number as a claim",
        also({ StringLike: { [`${HOST}:repository_id`]: 34 } }),
        { claims: { repository_id: ["34"] } },
    ],
    [
        "an exclusion by StringNotEquals",
        also({ StringNotEquals: { [REF]: "x" } }),
        { excludedClaims: { ref: ["x"] } },
    ],
    ["a subject that the program widens", allow(), { subjects: ["ma*"] }],
])("nothing is lost of %s", (_case, statements, declared) => {
    expect(listLost(statements, declared)).toEqual([]);
});

test.each<[string, unknown, object]>([
    ["access with the subject main", allow(), { subjects: ["mian"] }],
    ["access with the subject *", allow({}), {}],
    ["access with ref *", allow(), { claims: { ref: ["x"] } }],
    ["access with ref *", allow(), { claims: { ref: ["*"] } }],
    ["access with the newly excluded values of ref", allow(), { excludedClaims: { ref: ["x"] } }],
    ["the condition that ref is a or b", also({ StringLike: { [REF]: ["b", "a"] } }), {}],
    ["the condition that ref is ?*", also({ StringLike: { [REF]: "*" } }), {}],
    [
        "the condition that sub is not *:pull_request",
        also({ StringNotLike: { [SUB]: "*:pull_request" } }),
        {},
    ],
    [
        "the condition that the session name is ci-*",
        also({ StringLike: { "sts:RoleSessionName": "ci-*" } }),
        {},
    ],
    [
        "the condition that the source address is 192.0.2.0/24",
        also({ IpAddress: { "aws:SourceIp": "192.0.2.0/24" } }),
        {},
    ],
    [
        `the condition StringLikeIfExists ${REF} x`,
        also({ StringLikeIfExists: { [REF]: "x" } }),
        { claims: { ref: ["x"] } },
    ],
    [
        `the condition ForAllValues:StringLike ${REF} x`,
        also({ "ForAllValues:StringLike": { [REF]: "x" } }),
        { claims: { ref: ["x"] } },
    ],
    [
        `the condition StringEquals ${SUB} repo:*`,
        allow({ StringEquals: { [SUB]: "repo:*" } }),
        { subjects: ["repo:*"] },
    ],
    [`the condition StringLike ${SUB} m*`, also({ StringLike: { [SUB]: "m*" } }), {}],
    ["the action sts:TagSession", allow(USUAL, { Action: [SIGN_IN, "sts:TagSession"] }), {}],
    ["access with the source identity ?*", allow(USUAL, { Action: "sts:*" }), {}],
    [
        "the principal ec2.amazonaws.com",
        [allow(), allow({}, { Principal: { Service: "ec2.amazonaws.com" } })],
        {},
    ],
    [
        `the principal oidc-provider/${HOST}/corp`,
        [allow(), allow({}, { Principal: { Federated: `${ARN}/corp` } })],
        {},
    ],
    [
        `the statement Deny ${SIGN_IN} for * if StringNotLike ${REF} x`,
        [allow(), allow({ StringNotLike: { [REF]: "x" } }, { Effect: "Deny", Principal: "*" })],
        {},
    ],
    [
        "the condition that ref is not x",
        [allow(), allow({ StringLike: { [REF]: "x" } }, { Effect: "Deny", Principal: "*" })],
        {},
    ],
    [
        `the statement Allow sts:TagSession for ${ARN} if StringLike aws:tagkeys x`,
        [allow(), allow({ StringLike: { "aws:TagKeys": "x" } }, { Action: "sts:TagSession" })],
        { allowSessionTags: true },
    ],
    ["its trust policy, which could not be read", "?", {}],
])("the loss is named: %s", (lost, statements, declared) => {
    expect(listLost(statements, declared)).toContain(lost);
});

test("a policy without an audience admits all of the provider's clients", () => {
    expect(listLost(allow({ StringLike: { [SUB]: "main" } }), {}, {}, ["sts", "other"])).toEqual([
        "access with the client ID other",
    ]);
    expect(listLost(allow(), {}, {}, ["sts", "other"])).toEqual([]);
});

test("a role's other settings are named until they are declared", () => {
    const properties = {
        path: "/ci/",
        maxSessionDuration: 14_400,
        description: "Deploys",
        tags: { team: "shop", cost: "7" },
    };
    expect(listLost(allow(), {}, properties)).toEqual([
        "the path /ci/",
        "the longest session of 4h",
        'the description "Deploys"',
        "the tag cost=7",
    ]);
    expect(listLost(allow(), { ...properties, maxSessionDuration: "4h" }, properties)).toEqual([
        "the tag cost=7",
    ]);
});

describe("the component's own policy", () => {
    const common = { sessionNames: ["ci-*"], sourceIdentities: ["*"], allowSessionTags: true };
    const role = {
        ...common,
        subjects: ["repo:a/*"],
        claims: { ref: ["*"], amr: ["mfa"] },
        excludedClaims: { sub: ["*:pull_request"], amr: ["sms"] },
    };

    test("has IAM's operator for each claim, and reads back whole", () => {
        const { Statement } = buildOidcTrust(ARN, role, ["sts"]);
        expect(Statement[0]?.Condition).toMatchObject({
            StringLike: { [SUB]: ["repo:a/*"], [REF]: ["*"] },
            StringNotLike: { [SUB]: ["*:pull_request"] },
            "ForAnyValue:StringLike": { [`${HOST}:amr`]: ["mfa"] },
            "ForAllValues:StringNotLike": { [`${HOST}:amr`]: ["sms"] },
        });
        expect(listLost(Statement, role)).toEqual([]);
    });

    test("for SAML reads back whole", () => {
        const pages = { signInRegions: ["eu-west-3"], encryptedAssertions: true };
        const assumeRolePolicy = buildSamlTrust("arn:aws:iam::123456789012:saml-provider/sso", common, pages);
        const compare = (more: object) =>
            compareRole({ assumeRolePolicy }, { ...ROLE, ...common, ...more }, { samlName: "sso" }, {});
        expect(compare(pages)).toEqual([]);
        const excluding = (key: string) => {
            const text = JSON.stringify(assumeRolePolicy).replace(
                '"Condition":{',
                `$&"StringNotLike":{"${key}":"x"},`,
            );
            return compareRole(
                { assumeRolePolicy: text },
                { ...ROLE, ...common, ...pages },
                { samlName: "sso" },
                {},
            );
        };
        expect([excluding("SAML:groups").length, excluding("SAML:mail").length]).toEqual([0, 1]);
        expect(Object.keys(Object.fromEntries(compare({ signInRegions: [] })))).toEqual([
            "saml.signInRegions",
            "saml.encryptedAssertions",
        ]);
    });
});

test.each([
    [HOST, "job_workflow_ref", true],
    [`${HOST}/corp`, "repository_id", true],
    [HOST, "event_name", false],
    ["gitlab.com", "project_id", true],
    ["gitlab.example.org", "project_id", false],
    ["gitlab.example.org", "email", true],
])("for %s, AWS can test %s: %s", (host, claim, isKnown) => {
    expect(listClaims(host).includes(claim)).toBe(isKnown);
});

test("the same issuer's provider in another account is another principal", () => {
    expect(listLost(allow(), {}, { arn: "arn:aws:iam::999999999999:role/deploy" })).toEqual([
        `the principal ${ARN}`,
    ]);
});
