/** Which values of a grant count as the planned ones. */
import { expect, test } from "@jest/globals";
import { digestValues } from "../../../../../components/shared/grants/grant-values";
import { markPolicy } from "../../../../../components/vault/ownership/decision";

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
