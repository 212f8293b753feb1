/** Tests VaultAccess's refusals and gates under `pulumi-portcullis/testing`. The rehearsal compares them with real servers. */
import { generateKeyPairSync } from "node:crypto";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { deploy } from "../../../../../sdk/testing";
import { VaultAccess, type VaultAccessArgs } from "../../../../../sdk/vault";
import { simulate } from "../../../../support/shared/ordinary/simulate";

const OIDC = { issuer: "https://login.example.org", clientId: "vault", clientSecret: "purple-monkey" };
const SHOP = { namespace: "shop", serviceAccount: "api", policies: ["shop"] };
const EKS = "oidc.eks.eu-west-3.amazonaws.com/id/0123456789ABCDEF";
const GROUPS = { platform: { administrators: true }, developers: { policies: ["reader"] } };
const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const KEY = publicKey.export({ type: "spki", format: "pem" });

type Change = Partial<VaultAccessArgs>;
const withOidc = (change: object): Change => ({ oidc: { ...OIDC, ...change } });
const withGroup = (group: object): Change => ({ groups: { ...GROUPS, more: group } });
const withCluster = (change: object): Change => ({
    workloads: { main: { issuer: "https://oidc.example.org", roles: { shop: SHOP }, ...change } },
});
const withRole = (change: object): Change => withCluster({ roles: { shop: { ...SHOP, ...change } } });
const program =
    (change: Change | (() => Change) = {}) =>
    () => {
        const base = {
            address: "https://vault.example.org:8200",
            oidc: OIDC,
            groups: GROUPS,
            ...withCluster({}),
        };
        const { workloads, redirectUris } = new VaultAccess("access", {
            ...base,
            ...(typeof change === "function" ? change() : change),
        });
        return { workloads, redirectUris };
    };
const readRefusal = (run: Promise<unknown>): Promise<string> =>
    run.then(
        () => "",
        (error: unknown) => String(error).replace(/\s+/g, " "),
    );

let printed: string[];
beforeEach(() => {
    printed = [];
    for (const level of ["log", "warn", "error"] as const)
        jest.spyOn(console, level).mockImplementation((text) => printed.push(String(text)));
});
afterEach(() => {
    jest.restoreAllMocks();
});

test("says who gets in, and how workloads sign in", async () => {
    const stack = await deploy(program());
    expect(stack.outputs).toMatchObject({
        workloads: {
            main: {
                roles: {
                    shop: {
                        mount: "jwt-main",
                        role: "shop",
                        audience: "vault",
                        discoveryUrl: "https://oidc.example.org",
                    },
                },
            },
        },
    });
    expect(stack.admits("access", { group: "platform", policy: "portcullis-administrator" })).toBe(true);
    expect(stack.admits("access", { group: "developers", policy: "portcullis-administrator" })).toBe(false);
    expect(stack.admits("access", { serviceAccount: "shop/api" })).toBe(true);
    expect(stack.admits("access", { serviceAccount: "shop/web" })).toBe(false);
    expect(stack.resources.filter(({ type }) => type.endsWith(":Policy"))).toEqual([]);
});

test("binds the people's role to the groups and to the second factor", async () => {
    const { resources } = await deploy(
        program(withOidc({ groupsClaim: "roles", mfa: { claim: "acr", values: ["2", "gold"] } })),
    );
    expect(resources.find(({ name }) => name === "access-role-oidc.people")?.inputs.boundClaims).toEqual({
        roles: "developers,platform",
        acr: "2,gold",
    });
});

test.each<[Change, string]>([
    [withOidc({ mount: "cert" }), 'oidc.mount: "cert" is taken'],
    [withOidc({ mount: "cert/people" }), 'oidc.mount: "cert" is taken'],
    [withCluster({ mount: "oidc/main" }), "It is below oidc.mount"],
    [withCluster({ mount: "auth/jwt" }), "Invalid path"],
    [withCluster({ mount: "jwt/" }), "Invalid path"],
    [withOidc({ groupsClaim: "realm_access.roles" }), 'Write "/realm_access/roles"'],
    [withOidc({ mfa: { claim: "ext.amr", values: ["mfa"] } }), 'Write "/ext/amr"'],
    [withRole({ claims: { "act.sub": ["a"] } }), 'Write "/act/sub"'],
    [withRole({ claims: { sub: ["a"] } }), "Give the subject in `subjects`"],
    [withRole({ claims: { ref: ["a,*"] } }), "without commas"],
    [withRole({ claims: { ref: ["v?"] } }), "only wildcard"],
    [withRole({ claims: { ref: [] } }), "No token would match"],
    [withRole({ namespaces: ["web"] }), "Give exactly one"],
    [withRole({ namespace: undefined }), "Give exactly one"],
    [withRole({ serviceAccount: undefined }), "give either"],
    [withRole({ namespace: undefined, subjects: ["a"] }), "give neither"],
    [withCluster({ mount: "approle" }), "VaultPki's `authMount`"],
    [withCluster({ mount: "oidc" }), "It is the same as oidc.mount"],
    [withOidc({ issuer: "http://login.example.org" }), "oidc.issuer: Invalid issuer"],
    [withOidc({ issuer: `${OIDC.issuer}/.well-known/openid-configuration` }), "oidc.issuer: Invalid issuer"],
    [withOidc({ clientSecret: "purple-monkey\n" }), "oidc.clientSecret: The secret is empty"],
    [withOidc({ mfa: { values: ["otp", "pwd"] } }), 'A password alone gives "pwd"'],
    [withOidc({ mfa: { claim: "acr", values: ["1"] } }), 'A password alone gives "1"'],
    [withOidc({ mfa: { values: ["otp,pwd"] } }), "without commas"],
    [withOidc({ mfa: { values: [] } }), "oidc.mfa.values: Nobody"],
    [withOidc({ mfa: { claim: "groups", values: ["mfa"] } }), "is also `groupsClaim`"],
    [withOidc({ caBundle: "ca.pem" }), "looks like a file name"],
    [withOidc({ clientId: 123456789 }), "Put it in quotes"],
    [{ groups: {} }, "groups: Nobody could sign in"],
    [withGroup({ name: "CN=ops,OU=staff", policies: ["ops"] }), "without commas"],
    [withGroup({ name: "Platform", policies: ["ops"] }), 'It is the same as groups["platform"].name'],
    [withGroup({}), "group grants nothing"],
    [withGroup({ policies: ["Root"] }), 'never grants the "root" policy'],
    [withRole({ policies: ["portcullis-node"] }), "is for the cluster's nodes"],
    [withRole({ policies: ['path "*" {}'] }), "not its text"],
    [withRole({ serviceAccount: "a:*" }), "serviceAccount: Invalid name in Kubernetes"],
    [withRole({ boundCidrs: [] }), "Must not be empty"],
    [withRole({ tokenTtl: "2h", tokenMaxTtl: "1h" }), "tokenMaxTtl: Vault refuses"],
    [withCluster({ issuer: EKS, publicKeys: [KEY] }), "No EKS token"],
    [withCluster({ issuer: "https://0123ABCD.gr7.eu-west-3.eks.amazonaws.com" }), "No EKS token"],
    [withCluster({ publicKeys: [] }), "publicKeys: The list is empty"],
    [withCluster({ publicKeys: ["sa.pub"] }), "Contains no key"],
    [withCluster({ publicKeys: [privateKey.export({ type: "pkcs8", format: "pem" })] }), "private key"],
    [
        withCluster({ publicKeys: [JSON.stringify({ keys: [privateKey.export({ format: "jwk" })] })] }),
        "private key",
    ],
])("refuses invalid arguments (%#)", async (change, reason) => {
    const refusal = await readRefusal(deploy(program(change)));
    expect(refusal).toContain(reason);
    expect(refusal).not.toContain(OIDC.clientSecret);
});

test("warns once of fixed keys for an EKS cluster", async () => {
    await deploy(program(withCluster({ issuer: `https://${EKS}` })));
    await deploy(program(withCluster({ publicKeys: [KEY] })));
    expect(printed.join()).not.toContain("every seven days");
    await deploy(program(() => withCluster({ issuer: pulumi.output(`https://${EKS}`), publicKeys: [KEY] })));
    expect(printed.filter((text) => text.includes("every seven days"))).toHaveLength(1);
});

test("validates outputs too, without quoting secrets", async () => {
    const refusal = await readRefusal(
        deploy(program(() => withGroup({ name: pulumi.secret("hidden,group"), policies: ["ops"] }))),
    );
    expect(refusal).toContain("without commas");
    expect(refusal).not.toContain("hidden");
    const unset = program(() => withOidc({ clientSecret: pulumi.secret("") }));
    expect(await readRefusal(deploy(unset))).toContain("oidc.clientSecret");
});

test.each<[() => Change, string]>([
    [() => withOidc({ clientSecret: pulumi.output(12345) }), "oidc.clientSecret: It is not text"],
    [() => withGroup({ policies: pulumi.output("read") }), "policies: Give a list"],
    [() => withRole({ boundCidrs: pulumi.output("10.0.0.0/16") }), "boundCidrs: Give a list"],
])("refuses an output of another type (%#)", async (change, reason) => {
    expect(await readRefusal(deploy(program(change)))).toContain(reason);
});

test("takes a key set with a byte order mark, and a label with capitals", async () => {
    const publicKeys = [`\uFEFF${JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] })}\r\n`];
    const prodEu = { issuer: "https://oidc.example.org", publicKeys, roles: { shop: SHOP } };
    const { outputs } = await deploy(program({ workloads: { prodEu } }));
    expect(outputs).toMatchObject({ workloads: { prodEu: { mount: "jwt-prodeu" } } });
});

test("refuses the administrators' policy in a namespace, which does not have it", async () => {
    const functions = { "vault:index/getNamespace:getNamespace": { id: "team/" } };
    const { refusal } = await simulate(new Map(), () => void program()(), { functions });
    expect(refusal).toContain("is in the root namespace");
});

describe("a change of a deployed stack", () => {
    const drill = { ...SHOP, serviceAccount: "drill", boundCidrs: ["127.0.0.0/31"] };
    const mfa = (...values: string[]) => withOidc({ mfa: { values } });

    test.each<[string, Change, Change]>([
        ["another issuer", {}, withOidc({ issuer: "https://other.example.org" })],
        ["another client", {}, withOidc({ clientId: "other" })],
        ["another claim for the groups", {}, withOidc({ groupsClaim: "roles" })],
        ["a scope less", withOidc({ scopes: ["groups"] }), {}],
        ["only new groups", {}, { groups: { ops: { administrators: true } } }],
        ["a first second factor", {}, mfa("otp")],
        ["another second factor", mfa("otp"), mfa("hwk")],
        [
            "a protected group that is no longer an administrator",
            {},
            { groups: { ...GROUPS, platform: GROUPS.developers }, protect: ["platform"] },
        ],
        ["another service account", {}, withRole({ serviceAccount: "web" })],
        ["another audience", {}, withRole({ audience: "other" })],
        ["another cluster", {}, withCluster({ issuer: "https://other.example.org" })],
        [
            "a first range for a protected account",
            {},
            { ...withRole({ boundCidrs: ["10.0.0.0/16"] }), protect: ["shop/api"] },
        ],
        ["a new client secret", {}, withOidc({ clientSecret: "other" })],
        ["only the drill", withCluster({ roles: { shop: SHOP, drill } }), withCluster({ roles: { drill } })],
    ])("is refused until it is confirmed: %s", async (_what, before, after) => {
        const stack = await deploy(program(before));
        const refusal = await readRefusal(stack.update(program(after)));
        expect(refusal).toContain("would lock out");
        const allowLockout = /allowLockout: "(.+?)"/.exec(refusal)?.[1] ?? "";
        await stack.update(program({ ...after, allowLockout }));
    });

    test.each<[string, Change, Change]>([
        ["scopes that are requested anyway", {}, withOidc({ scopes: ["openid", "profile"] })],
        ["one group less", {}, { groups: { platform: GROUPS.platform }, protect: ["platform", "shop/api"] }],
        ["one more second factor", mfa("otp"), mfa("hwk", "otp")],
        [
            "a key as a key set",
            withCluster({ publicKeys: [KEY] }),
            withCluster({ publicKeys: [JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] })] }),
        ],
    ])("passes: %s", async (_what, before, after) => {
        const stack = await deploy(program(before));
        expect(await readRefusal(stack.update(program(after)))).toBe("");
    });

    test("names what differs, where the lost and the remaining ways in read the same", async () => {
        const stack = await deploy(program());
        const refusal = await readRefusal(stack.update(program(withOidc({ issuer: `${OIDC.issuer}/` }))));
        expect(refusal).toContain("- platform: as administrators, issuer https://login.example.org +");
    });

    test("shows a group that becomes an administrator", async () => {
        const stack = await deploy(program());
        printed = [];
        await stack.update(
            program({ groups: { ...GROUPS, developers: { ...GROUPS.developers, administrators: true } } }),
        );
        expect(printed.join("\n")).toMatch(/\+ developers: as administrators/);
    });

    test("says how to keep the auth method of a renamed cluster", async () => {
        const stack = await deploy(program());
        const renamed = (more = {}) =>
            program({
                workloads: { blue: { issuer: "https://oidc.example.org", roles: { shop: SHOP }, ...more } },
            });
        expect(await readRefusal(stack.update(renamed()))).toContain('keep the path, set it to "jwt-main"');
        await stack.update(renamed({ mount: "jwt-main" }));
    });
});
