/** The rows for Vault's policies, roles and groups, and for the hosts of a Gateway. */
import { expect, test } from "@jest/globals";
import { parsePolicyText } from "../../../../provider/vault/access/policy-text";
import { declare, listLines, review, type Declared } from "../../../support/review/plans";

const policy = (rules: Record<string, string>, name = "shop") =>
    declare("vault:index/policy", name, {
        name,
        policy: Object.entries(rules)
            .map(([path, list]) => `path "${path}" { capabilities = ${JSON.stringify(list.split(" "))} }`)
            .join("\n"),
    });
const group = (...policies: string[]) => declare("vault:identity/group", "ops", { name: "ops", policies });
const held = (rules: Record<string, string>) => [policy(rules), group("shop")];
const workload = (more: object = {}) =>
    declare("vault:kubernetes/authBackendRole", "api", {
        roleName: "api",
        boundServiceAccountNames: ["api"],
        boundServiceAccountNamespaces: ["shop"],
        tokenPolicies: ["shop"],
        ...more,
    });
const ROLE = "role api at auth/kubernetes";
const pki = (...allowedDomains: string[]) => [
    declare("vault:pkiSecret/secretBackendRole", "web", {
        name: "web",
        backend: "pki",
        allowSubdomains: true,
        allowedDomains,
    }),
];

const gateway = (...listeners: object[]) => [
    declare("kubernetes:gateway.networking.k8s.io/v1:Gateway", "web", {
        metadata: { name: "web", namespace: "edge" },
        spec: {
            listeners: listeners.map((each) => ({
                name: "a",
                hostname: "shop.example.org",
                port: 443,
                protocol: "HTTPS",
                ...each,
            })),
        },
    }),
];
const ALL = { allowedRoutes: { namespaces: { from: "All" } } };
const labelled = (matchLabels: object) => ({
    allowedRoutes: { namespaces: { from: "Selector", selector: { matchLabels } } },
});
const among = (...values: string[]) => ({
    allowedRoutes: {
        namespaces: {
            from: "Selector",
            selector: { matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "In", values }] },
        },
    },
});

test.each<[string, Declared[], Declared[], string[]]>([
    [
        "a wider path",
        [policy({ "secret/shop": "read" }), workload()],
        [policy({ "secret/*": "read" }), workload()],
        [`+ ${ROLE} (shop/api): read secret/* (policy shop)`],
    ],
    [
        "a capability that goes",
        held({ a: "read list" }),
        held({ a: "read" }),
        ["- group ops: list a (policy shop)"],
    ],
    [
        "a narrower rule, which takes precedence",
        held({ "a/*": "read update" }),
        held({ "a/*": "read update", "a/+/c": "read" }),
        ["- group ops: update a/+/c (policy shop)"],
    ],
    [
        "a denial that goes",
        held({ "a/*": "read", "a/b": "deny" }),
        held({ "a/*": "read" }),
        ["+ group ops: read a/b (policy shop)"],
    ],
    [
        "a denial of what the stack does not grant",
        held({}),
        held({ a: "deny" }),
        ["- group ops: limited by a denial of a (policy shop)"],
    ],
    [
        "a star within a path",
        held({ "a*": "read" }),
        held({ "a*": "read", "a*/b": "read" }),
        ["+ group ops: read a*/b (policy shop)"],
    ],
    ["a rule that moves", held({ a: "read" }), [policy({ a: "read" }, "other"), group("other")], []],
    ["a policy that nobody here has", [], [policy({ a: "read" })], ["+ policy shop: read a"]],
    ["a policy from elsewhere", [group()], [group("admin")], ["+ group ops: the policy admin"]],
    [
        "one more namespace",
        [workload()],
        [workload({ boundServiceAccountNamespaces: ["shop", "test"] })],
        [`+ ${ROLE}: admits service account test/api`],
    ],
    [
        "a longer token",
        [workload({ tokenTtl: 60 })],
        [workload({ tokenTtl: 600 })],
        [`+ ${ROLE}: tokenTtl changes from 1m to 10m`],
    ],
    [
        "another setting of a role",
        [workload()],
        [workload({ tokenNoDefaultPolicy: true })],
        [`? ${ROLE}: the change of tokenNoDefaultPolicy`],
    ],
    [
        "a group's alias",
        [group()],
        [
            group(),
            declare("vault:identity/groupAlias", "a", {
                name: "sre",
                canonicalId: "ops",
                mountAccessor: "auth_1",
            }),
        ],
        ["+ group ops: admits the group sre of auth_1"],
    ],
    [
        "a domain for another",
        pki("a.example"),
        pki("b.example"),
        [
            "- role web at pki: certificates for *.a.example",
            "+ role web at pki: certificates for *.b.example",
        ],
    ],
    [
        "a new host",
        gateway(ALL),
        gateway(ALL, { ...ALL, hostname: "admin.example.org" }),
        ["+ admin.example.org: routes from all namespaces"],
    ],
    ["a host that goes", gateway({}), gateway(), ["- shop.example.org: routes from the namespace edge"]],
    [
        "one more namespace at a host",
        gateway(among("a")),
        gateway(among("b", "a")),
        ["+ shop.example.org: routes from the namespace b"],
    ],
    [
        "fewer namespaces",
        gateway(ALL),
        gateway(among("a")),
        ["- shop.example.org: routes from all namespaces, except routes from the namespace a"],
    ],
    [
        "a plain listener without a host",
        gateway(),
        gateway({ hostname: undefined, protocol: "HTTP", port: 80 }),
        ["+ any host: routes from the namespace edge (HTTP on port 80)"],
    ],
    [
        "a selector with one label less",
        gateway(labelled({ team: "a", stage: "prod" })),
        gateway(labelled({ team: "a" })),
        ["+ shop.example.org: routes from namespaces with team=a"],
    ],
    ["a renamed listener", gateway(ALL), gateway({ ...ALL, name: "b" }), []],
])("%s", (_what, before, after, lines) => {
    expect(listLines(before, after)).toEqual(lines);
});

test.each([
    [{}, true],
    [{ boundClaims: { repository: "example/shop" } }, false],
    [{ boundSubject: "repo:example/shop:pull_request" }, false],
])("a role at a public issuer with %j is flagged if it leaves the owner open", (bindings, isOpen) => {
    const mount = declare("vault:jwt/authBackend", "ci", {
        path: "ci",
        oidcDiscoveryUrl: "https://token.actions.githubusercontent.com",
    });
    const role = declare("vault:jwt/authBackendRole", "ci", {
        roleName: "ci",
        backend: "ci",
        boundAudiences: ["vault"],
        ...bindings,
    });
    expect(review([mount], [mount, role]).openToStrangers).toBe(isOpen);
});

test.each([
    '# path "b" {}\npath "/a#1" { // why\n capabilities = [ "read", "list", ] /* } */ }',
    '{"path": {"a#1": {"capabilities": ["read", "list"]}}}',
    '{"path": [{"a#1": [{"capabilities": ["read", "list"]}]}]}',
    'path "a#1" {\r\n  policy = "read"\r\n}',
])("the policy %j is read", (text) => {
    expect(parsePolicyText(text)).toEqual([{ path: "a#1", capabilities: ["read", "list"], constraints: [] }]);
});

test.each(['path "a" { capabilities = ["read"', "nonsense", `path "a" { x = ${"[".repeat(9999)}`])(
    "a broken policy is named (%#)",
    (text) => {
        const broken = declare("vault:index/policy", "shop", { name: "shop", policy: text });
        expect(listLines([policy({ a: "read" })], [broken])).toEqual([
            '? policy shop: policy of "shop" has a form that the review cannot read',
        ]);
    },
);
