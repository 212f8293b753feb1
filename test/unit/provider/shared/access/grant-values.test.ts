/** Which differences between a program's values and a grant's mean that the grant lacks the change. */
import { expect, test } from "@jest/globals";
import { markPolicy } from "../../../../../components/vault/ownership/decision";
import type { Gate } from "../../../../../provider/shared/access/gate";
import { listDifferences } from "../../../../../provider/shared/access/grant-values";

const trust = (sub: string | string[], ...more: object[]) =>
    JSON.stringify({ Statement: [{ Effect: "Allow", Condition: { StringEquals: { sub } } }, ...more] });
const policy = (...Statement: object[]) => JSON.stringify({ Statement });
const [allow, deny] = [{ Effect: "Allow" }, { Effect: "Deny" }];
const variables = (own: string, others = {}) => ({ variables: { PORTCULLIS_ROTATION: own, ...others } });
const entries = [
    {
        who: "leaver",
        how: "",
        conditions: { sub: { equals: "leaver" } },
        rights: ["sqs:* on *"],
        limits: ["the boundary arn:old"],
    },
];
const REMOVED: Gate[] = [{ id: "sign-in", title: "", fix: "", recovery: "", entries }];

test.each<[string, string, unknown, unknown]>([
    ["a subject that stays", "assumeRolePolicy", trust(["ada"]), trust(["ada", "leaver"])],
    ["a subject that is missing", "assumeRolePolicy", trust(["ada", "bob"]), trust(["ada"])],
    ["a subject in another case", "assumeRolePolicy", trust("Ada"), trust("ada")],
    ["a boundary that stays", "permissionsBoundary", undefined, "arn:old"],
    ["a boundary that is missing", "permissionsBoundary", "arn:new", undefined],
    ["a condition that stays", "policy", policy(allow), policy({ ...allow, Condition: { a: "b" } })],
    [
        "actions that have changed places",
        "policy",
        policy({ ...allow, Action: "a" }, { ...deny, Action: "b" }),
        policy({ ...allow, Action: "b" }, { ...deny, Action: "a" }),
    ],
    ["a statement that stays", "policy", policy(allow), policy(allow, { ...allow, Action: "sqs:*" })],
    ["another policy of Vault", "policy", 'path "a" {}', 'path "b" {}'],
    ["another network", "cidrIpv4", "10.0.0.0/16", "10.0.0.0/17"],
    ["a list that is not emptied", "tokenBoundCidrs", [], ["10.0.0.1"]],
    ["a function's old settings", "environment", variables('{"a":1}'), variables('{"a":1,"b":2}')],
])("%s is a difference", (_title, property, planned, actual) => {
    expect(listDifferences({ [property]: planned }, { [property]: actual }, REMOVED)).toEqual([property]);
});

test.each<[string, string, unknown, unknown]>([
    ["reformatted JSON", "policy", policy(allow), '{\n  "Statement": { "Sid": "", "Effect": "Allow" }\n}'],
    ["a list in another order", "policies", ["a", "b"], ["b", "a"]],
    ["a single item without its list", "assumeRolePolicy", trust(["ada"]), trust("ada")],
    ["an issuer without its scheme", "url", "https://ci.example.org/", "ci.example.org"],
    ["an address without its prefix length", "tokenBoundCidrs", ["10.0.0.1/32"], ["10.0.0.1"]],
    ["an empty list that is dropped", "tokenBoundCidrs", [], null],
    ["other line endings", "samlMetadataDocument", "<a>\r\n</a>\n", "<a>\n</a>"],
    ["a transform's statement", "assumeRolePolicy", trust("ada"), trust("ada", { Principal: "audit" })],
    [
        "the mark of a policy's owner",
        "policy",
        'path "a" {}\n',
        markPolicy('path "a" {}\n', "urn:pulumi:prod"),
    ],
    ["a transform's denial", "policy", policy(allow), policy(allow, { ...deny, Action: "s3:DeleteBucket" })],
    ["a transform's boundary", "permissionsBoundary", undefined, "arn:team"],
    ["a transform's variable", "environment", variables("{}"), variables("{}", { DD_SITE: "eu" })],
])("%s is no difference", (_title, property, planned, actual) => {
    expect(listDifferences({ [property]: planned }, { [property]: actual }, REMOVED)).toEqual([]);
});
