/** Which values of a grant count as the planned ones, and which show that it is as it was before a change. */
import { expect, test } from "@jest/globals";
import { digestValues, predatesChange } from "../../../../../components/shared/drift/grant-values";
import { markPolicy } from "../../../../../components/vault/ownership/decision";
import { toRole } from "../../../../support/shared/access";

const trust = (sub: string | string[], ...more: object[]) =>
    JSON.stringify({ Statement: [{ Effect: "Allow", Condition: { StringEquals: { sub } } }, ...more] });
const policy = (...Statement: object[]) => JSON.stringify({ Statement });
const [allow, deny] = [{ Effect: "Allow" }, { Effect: "Deny" }];

test.each<[string, unknown, unknown]>([
    ["a subject that stays", trust(["ada"]), trust(["ada", "leaver"])],
    ["a subject that is missing", trust(["ada", "bob"]), trust(["ada"])],
    ["a boundary that is missing", "arn:new", undefined],
    ["a function's old settings", { variables: { A: '{"a":1}' } }, { variables: { A: '{"a":1,"b":2}' } }],
    ["a subject in another case", trust("Ada"), trust("ada")],
    ["a boundary that stays", undefined, "arn:old"],
    ["a condition that stays", policy(allow), policy({ ...allow, Condition: { a: "b" } })],
    [
        "actions that have changed places",
        policy({ ...allow, Action: "a" }, { ...deny, Action: "b" }),
        policy({ ...allow, Action: "b" }, { ...deny, Action: "a" }),
    ],
    ["another policy of Vault", 'path "a" {}', 'path "b" {}'],
    ["another network", "10.0.0.0/16", "10.0.0.0/17"],
    ["a list that is not emptied", [], ["10.0.0.1"]],
])("%s is a difference", (_title, planned, actual) => {
    expect(digestValues(planned)).not.toBe(digestValues(actual));
});

test.each<[string, unknown, unknown]>([
    ["reformatted JSON", policy(allow), '{\n  "Statement": { "Sid": "", "Effect": "Allow" }\n}'],
    ["a list in another order", ["a", "b"], ["b", "a"]],
    ["a single item without its list", trust(["ada"]), trust("ada")],
    ["an issuer without its scheme", "https://ci.example.org/", "ci.example.org"],
    ["an address without its prefix length", ["10.0.0.1/32"], ["10.0.0.1"]],
    ["an empty list that is dropped", [], null],
    ["the mark of a policy's owner", 'path "a" {}\n', markPolicy('path "a" {}\n', "urn:pulumi:prod")],
    ["other line endings", "<a>\r\n</a>\n", "<a>\n</a>"],
])("%s is no difference", (_title, planned, actual) => {
    expect(digestValues(planned)).toBe(digestValues(actual));
});

const entry = (role: string, sub: string, rights: string[], more: object = {}) => ({
    who: sub,
    how: [],
    conditions: { role: { equals: role }, sub: { equals: sub }, ...more },
    ...toRole(rights),
});
const OLD_CONDITIONS = { hasSessionTags: { equals: "false" }, address: { within: "10.0.0.9/32" } };
const CHANGE = {
    deployed: [
        entry("ops", "ada", ["s3:* on *", "sqs:* on *"]),
        {
            ...entry("ops", "leaver", ["s3:* on *"], OLD_CONDITIONS),
            ...toRole(["s3:* on *"], ["the boundary arn:old"]),
        },
        entry("dev", "bob", ["arn:power"]),
        entry("qa", "leaver", []),
    ],
    unsettled: [entry("ops", "guest", [])],
    planned: [
        entry("ops", "ada", ["s3:* on *", "kms:* on *"]),
        entry("ops", "bob", []),
        entry("qa", "leaver", []),
        entry("new", "eve", ["iam:PassRole on *"]),
    ],
    deleted: [],
};
const BY_ADDRESS = { Condition: { IpAddress: { source: "192.0.2.0/24" } } };
const withAction = (Action: string, effect = allow) => policy(allow, { ...effect, Action });
const judge = (planned: unknown, actual: unknown, value = {}, change = {}) =>
    predatesChange({ name: "ops", planned, actual, isWritten: false, ...value }, { ...CHANGE, ...change });

test.each<[string, boolean, unknown, unknown]>([
    ["a leaver who stays", true, trust(["ada"]), trust(["ada", "leaver"])],
    ["a leaver beside a subject that was added by hand", true, trust("ada"), trust(["ada", "leaver", "eve"])],
    ["a subject of a failed update", true, trust("ada"), trust(["ada", "guest"])],
    ["a missing subject that moves from another role", true, trust(["ada", "bob"]), trust("ada")],
    [
        "a missing subject beside a transform's condition",
        true,
        trust(["ada", "bob"]),
        trust("ada", BY_ADDRESS),
    ],
    ["a boundary that stays", true, undefined, "arn:old"],
    ["an address that stays, respelt", true, [], ["10.0.0.9"]],
    ["a statement that stays", true, policy(allow), withAction("sqs:*")],
    ["a transform's condition", false, trust("ada"), trust("ada", { Condition: { Bool: { tls: "false" } } })],
    ["a transform's boundary that a removed role has as its policy", false, undefined, "arn:power"],
    ["a transform's denial of a removed action", false, policy(allow), withAction("sqs:*", deny)],
    ["an added action that a transform drops", false, withAction("kms:*"), policy(allow)],
])("whether %s shows the state before a change: %s", (_title, expected, planned, actual) => {
    expect(judge(planned, actual)).toBe(expected);
});

test("a new name that a transform replaces does not show the state before a change", () => {
    expect(judge("new", "team-1", { name: "team-1" })).toBe(false);
});

test("of a value that the run has changed, only a caller who stays shows the state before it", () => {
    const value = { isWritten: true };
    expect(judge(trust("ada"), trust(["ada", "leaver"]), value)).toBe(true);
    expect(judge(policy(allow), withAction("sqs:*"), value)).toBe(false);
});

test.each([
    ["a deleted policy has", "sns:*", { policy: withAction("sns:*") }, true],
    ["may take the place of a deleted attachment", "kms:*", { policyArn: "arn:power" }, true],
    ["only another role gains", "iam:PassRole", { policyArn: "arn:power" }, false],
])("whether a missing action that %s (%s) stops a deletion", (_title, action, deleted, expected) => {
    expect(judge(withAction(action), policy(allow), {}, { deleted: [deleted] })).toBe(expected);
});
