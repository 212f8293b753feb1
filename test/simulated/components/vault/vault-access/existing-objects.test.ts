/** Tests VaultAccess on a Vault that has others' objects, or lacks what it needs. The rehearsal uses a real server. */
import { generateKeyPairSync } from "node:crypto";
import { describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { listMethodClaims } from "../../../../../components/vault/vault-access/claims";
import { deriveGroupName } from "../../../../../components/vault/vault-access/settings";
import { VaultAccess } from "../../../../../components/vault/vault-access/vault-access";
import { ATTEMPT_TYPE } from "../../../../../provider/engine/engine-names";
import { deploy, preview } from "../../../../../sdk/testing";
import {
    collectTransformed,
    resumeWithRole,
    scriptVault,
    type VaultContents,
} from "../../../../support/vault/scripted-lookups";
import { useQuietConsole } from "../../../../unit/components/vault/scripted-providers";
import { ACCESS } from "../../../../unit/components/vault/vault-access/fixture";

const { main } = ACCESS.workloads;
const GROUP = `identity/group/name/${deriveGroupName("oidc", "platform")}`;
const SHOP = "auth/jwt-main/role/shop";
const THEIR_ROLE = { "auth/jwt-main/role/ci": { user_claim: "sub" } };
const OWN_ROLE = {
    user_claim: "sub",
    bound_subject: "system:serviceaccount:shop:api",
    token_type: "batch",
    token_no_default_policy: true,
};

const toUrn = (stack = "stack", name = "access") =>
    `urn:pulumi:${stack}::project::portcullis:index:VaultAccess::${name}`;
const mounted = (path: string, type: string, owner?: string) => ({
    "sys/auth": {
        [`${path}/`]: { type, accessor: "auth_1", description: owner ? `managed by ${owner}` : "" },
    },
});
const program =
    (changes: object = {}) =>
    (opts?: pulumi.ComponentResourceOptions) => {
        new VaultAccess("access", { ...ACCESS, ...changes }, opts);
    };
const withMain = (changes: object) => ({ workloads: { main: { ...main, ...changes } } });
const createKey = () =>
    generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({ type: "spki", format: "pem" });
const readPrinted = (level: "log" | "warn") => jest.spyOn(console, level).mock.calls.splice(0).join("\n");

useQuietConsole();

test.each<[string, VaultContents]>([
    [
        'holds the role "ci", the role "shop"',
        { ...mounted("jwt-main", "jwt"), ...THEIR_ROLE, [SHOP]: OWN_ROLE },
    ],
    [
        "holds a configuration. Set another `oidc.mount`",
        { ...mounted("oidc", "oidc"), "auth/oidc/config": {} },
    ],
    ['is of type "ldap"', mounted("oidc", "ldap")],
    ['"oidc/staff"', mounted("oidc/staff", "oidc")],
    ["another component of this stack", mounted("oidc", "oidc", toUrn("stack", "other"))],
    [`"${SHOP}" already exists`, { ...mounted("jwt-main", "jwt", toUrn()), [SHOP]: { user_claim: "sub" } }],
    [
        'keys to the role "ci"',
        {
            ...mounted("jwt-main", "jwt", toUrn("other")),
            ...THEIR_ROLE,
            "auth/jwt-main/config": { bound_issuer: "other" },
        },
    ],
    ["Rename that group", { [GROUP]: { id: "1", metadata: { owner: "platform team" } } }],
    ["Rename that group", { [GROUP.replace("oidc", "OIDC")]: { id: "1" } }],
    [
        'belongs to the group "admins"',
        { ...mounted("oidc", "oidc"), "alias platform": { groupName: "admins", groupId: "1" } },
    ],
])("refuses even with `adopt`, and writes nothing: %s", async (reason, contents) => {
    const vault = scriptVault(contents);
    await expect(deploy(program({ adopt: true }), vault)).rejects.toThrow(reason);
    expect(vault.changed).toEqual([]);
});

test.each<[string, VaultContents]>([
    ["an unused auth method", mounted("oidc", "oidc")],
    ["another stack's auth method", { ...mounted("jwt-main", "jwt", toUrn("other")), [SHOP]: OWN_ROLE }],
    ["another stack's group", { [GROUP]: { id: "1", metadata: { owner: toUrn("other") } } }],
])("takes %s only with `adopt`", async (_what, contents) => {
    await expect(preview(program(), scriptVault(contents))).rejects.toThrow("adopt: true");
    await deploy(program({ adopt: true }), scriptVault(contents));
});

test.each(["sys/auth", "identity/group/name"])("does not take a denied %s for empty", async (path) => {
    const vault = scriptVault({ [path]: "denied" });
    await expect(deploy(program(), vault)).rejects.toThrow("could not be looked up");
    expect(vault.changed).toEqual([]);
});

test.each<[string, VaultContents]>([
    ["an unmarked auth method", mounted("jwt-main", "jwt")],
    ["a marked one with others' roles", { ...mounted("jwt-main", "jwt", toUrn("other")), ...THEIR_ROLE }],
])("does not adopt %s if it may not read the configuration", async (_what, contents) => {
    const vault = scriptVault({ ...contents, "auth/jwt-main/config": "denied" });
    await expect(deploy(program({ adopt: true }), vault)).rejects.toThrow("could not be looked up");
    expect(vault.changed).toEqual([]);
});

test.each([{ id: "1" }, "denied" as const])("does not reveal a secret group's name (%j)", async (group) => {
    const vault = scriptVault({ [`identity/group/name/${deriveGroupName("oidc", "Blue Team")}`]: group });
    const declare = () => {
        program({ groups: { ops: { name: pulumi.secret("Blue Team"), policies: ["ops"] } } })();
    };
    const refusal = await deploy(declare, vault).catch(String);
    expect(refusal).toContain('groups["ops"]');
    expect(refusal).not.toMatch(/blue/i);
});

test("imports its own objects after a lost state, and keeps an auth method with others' roles from a destroy", async () => {
    const { declare, options } = collectTransformed(program({}));
    await deploy(
        declare,
        scriptVault({
            ...mounted("jwt-main", "jwt", toUrn()),
            ...THEIR_ROLE,
            "auth/jwt-main/config": { bound_issuer: main.issuer },
            [SHOP]: OWN_ROLE,
            [GROUP]: { id: "1", metadata: { owner: toUrn() }, alias: { id: "2" } },
        }),
    );
    expect(options).toEqual({
        "access-auth-jwt-main": { import: "jwt-main", retainOnDelete: true },
        "access-role-jwt-main.shop": { import: SHOP },
        "access-group-platform": { import: "1" },
        "access-members-platform": { import: "2" },
    });
});

describe("a later update", () => {
    const withCi = withMain({ roles: { ...main.roles, ci: main.roles.shop } });

    test("only lists the roles of the auth methods that the state has", async () => {
        const withLabel = (label: string) =>
            program({ groups: { [label]: { name: "ops", policies: ["ops"] } } });
        const vault = scriptVault({});
        await (await deploy(withLabel("ops"))).update(withLabel("renamed"), vault);
        expect(vault.asked).toEqual(["auth/jwt-main/role", "auth/oidc/role"]);
    });

    test.each<[string, object, string]>([
        ["write over", withCi, '"auth/jwt-main/role/ci" already exists'],
        [
            "give another issuer to",
            withMain({ issuer: "https://other.example.org" }),
            'keys to the role "ci"',
        ],
        ["give other keys to", withMain({ publicKeys: [createKey()] }), 'keys to the role "ci"'],
        ["delete", withMain({ mount: "moved" }), 'delete it with the role "ci".'],
    ])("does not %s somebody else's role, even if it looks like its own", async (_what, changes, reason) => {
        const stack = await deploy(program(withMain({ publicKeys: [createKey()] })));
        const vault = scriptVault({ [SHOP]: OWN_ROLE, "auth/jwt-main/role/ci": OWN_ROLE });
        await expect(stack.update(program(changes), vault)).rejects.toThrow(reason);
        expect(vault.changed).toEqual([]);
    });

    test.each([
        ["redirects", { issuer: "https://other.example.org" }],
        ["deletes", { mount: "moved" }],
    ])("%s no auth method whose roles cannot be listed", async (_what, changes) => {
        const stack = await deploy(program());
        const vault = scriptVault({ "auth/jwt-main/role": "denied" });
        await expect(stack.update(program(withMain(changes)), vault)).rejects.toThrow(
            "could not be looked up",
        );
        expect(vault.changed).toEqual([]);
    });

    const attempt = (...grants: string[]) => ({
        type: ATTEMPT_TYPE,
        suffix: "attempt",
        outputs: { number: 1, grants },
    });
    const record = { suffix: "access", outputs: {} };

    test.each<[string, object[], boolean]>([
        ["an attempt that names it", [record, attempt("role-jwt.shop")], true],
        ["an attempt that does not", [attempt("role-jwt.other")], false],
        ["no attempt, after a deployment that finished", [record], false],
        ["no attempt, before any has finished", [], true],
    ])("recognizes a role that looks like its own, given %s", async (_what, stored, isRecognized) => {
        const children = [{ suffix: "auth-jwt", outputs: { path: "jwt" } }, ...stored];
        const reader = { readListed: () => Promise.resolve(OWN_ROLE) };
        const method = { type: "jwt", mount: "jwt", roles: ["shop"], argument: "workloads" };
        // The casts leave out what only other claims need.
        const claim = listMethodClaims({ reader, children } as never, [method as never]).at(-1);
        expect(await claim?.find()).toEqual({ isAdoptable: true, isRecognized });
    });

    test("takes the role that a failed update wrote", async () => {
        const resume = (role: object) => resumeWithRole(program(), "access-role-jwt-main.shop", "shop", role);
        expect(await resume(OWN_ROLE)).toBeUndefined();
        expect(await resume({ user_claim: "sub" })).toContain("already exists");
    });
});

test.each<[object, string[]]>([
    [{ issuer: "https://kubernetes.default.svc.cluster.local" }, ["warn"]],
    [{ issuer: "https://api.example.org:6443" }, ["warn"]],
    [{ issuer: "https://oidc.example.org" }, []],
    [{ issuer: "https://oidc.eks.eu-west-3.amazonaws.com/id/0123" }, []],
    [{ issuer: "https://kubernetes.default.svc", publicKeys: [createKey()] }, []],
])("explains anonymous discovery only until it has worked (%#)", async (cluster, levels) => {
    const listLevels = () =>
        (["log", "warn"] as const).filter((level) => readPrinted(level).includes("/openid/v1/jwks"));
    const stack = await deploy(program(withMain(cluster)));
    expect(listLevels()).toEqual(levels);
    await stack.update(program(withMain(cluster)));
    expect(listLevels()).toEqual([]);
});

test.each([
    ["default", true],
    ["portcullis-administrator", false],
])("with the policy %s, warns that `administrators` grants nothing: %s", async (policy, isWarned) => {
    await preview(program(), scriptVault({ [`sys/policies/acl/${policy}`]: {} }));
    expect(readPrinted("warn").includes("This grants nothing")).toBe(isWarned);
});
