/** Which values of a grant count as the planned ones, and which show that it is as it was before a change. */
import { expect, test } from "@jest/globals";
import { digestValues, predatesChange } from "../../../../../provider/shared/access/grant-values";

const trust = (sub: string | string[], ...more: object[]) =>
    JSON.stringify({ Statement: [{ Effect: "Allow", Condition: { StringEquals: { sub } } }, ...more] });
const policy = (...Statement: object[]) => JSON.stringify({ Statement });
const [allow, deny] = [{ Effect: "Allow" }, { Effect: "Deny" }];

test.each<[string, unknown, unknown]>([
    ["a subject that stays", trust(["ada"]), trust(["ada", "leaver"])],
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
    ["other line endings", "<a>\r\n</a>\n", "<a>\n</a>"],
])("%s is no difference", (_title, planned, actual) => {
    expect(digestValues(planned)).toBe(digestValues(actual));
});

const CHANGE = {
    added: [{ sub: { equals: "joiner" } }, policy({ ...allow, Action: "kms:*" })],
    removed: [{ sub: { equals: "leaver" } }, ["sqs:* on *"], ["the boundary arn:old"], ["10.0.0.9/32"]],
};

test.each<[string, boolean, unknown, unknown]>([
    ["a leaver who stays", true, trust(["ada"]), trust(["ada", "leaver"])],
    ["a leaver in place of a joiner", true, trust("joiner"), trust("leaver")],
    ["a joiner who is missing", true, trust(["ada", "joiner"]), trust("ada")],
    ["a boundary that stays", true, undefined, "arn:old"],
    ["an address that stays, respelt", true, [], ["10.0.0.9"]],
    ["a statement that stays", true, policy(allow), policy(allow, { ...allow, Action: "sqs:*" })],
    ["a statement that has not arrived", true, policy(allow, { ...allow, Action: "kms:*" }), policy(allow)],
    ["a subject that a transform drops", false, trust(["ada", "bob"]), trust("ada")],
    ["a subject that a transform rewrites", false, trust("joiner"), trust("team:joiner")],
    ["a transform's boundary", false, undefined, "arn:team"],
    [
        "a transform's denial of a removed action",
        false,
        policy(allow),
        policy(allow, { ...deny, Action: "sqs:*" }),
    ],
])("whether %s shows the state before a change: %s", (_title, expected, planned, actual) => {
    expect(predatesChange(planned, actual, CHANGE)).toBe(expected);
});
