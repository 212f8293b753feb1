/** Tests that VaultAccess compares the program with the objects that it takes over. The rehearsal uses a real server. */
import { expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { listMethodClaims } from "../../../../../components/vault/vault-access/claims";
import { deriveGroupName } from "../../../../../components/vault/vault-access/settings";
import { VaultAccess } from "../../../../../components/vault/vault-access/vault-access";
import { deploy, preview } from "../../../../../sdk/testing";
import { scriptVault } from "../../../../support/vault/scripted-lookups";
import { useQuietConsole } from "../../../../unit/components/vault/scripted-providers";
import { ACCESS } from "../../../../unit/components/vault/vault-access/fixture";

const owner = "urn:pulumi:first::project::portcullis:index:VaultAccess::access";
const description = `managed by ${owner}`;
const [SHOP, PEOPLE] = ["auth/jwt-main/role/shop", "auth/oidc/role/people"];
const GROUP = `identity/group/name/${deriveGroupName("oidc", "platform")}`;
const CLAIMS = { groups: "platform", amr: ["mfa"] };
const FOUND: Record<string, Record<string, unknown>> = {
    "sys/auth": { "oidc/": { type: "oidc", description }, "jwt-main/": { type: "jwt", description } },
    "auth/jwt-main/config": { bound_issuer: ACCESS.workloads.main.issuer },
    "auth/oidc/config": { oidc_discovery_url: ACCESS.oidc.issuer, oidc_client_id: "vault" },
    [SHOP]: {
        user_claim: "sub",
        bound_subject: "system:serviceaccount:shop:api",
        bound_audiences: ["vault"],
        token_policies: ["shop"],
        token_type: "service",
    },
    [PEOPLE]: {
        user_claim: "sub",
        claim_mappings: { preferred_username: "username" },
        token_type: "service",
        token_ttl: 3600,
        groups_claim: "groups",
        bound_claims: CLAIMS,
        oidc_scopes: ["profile"],
    },
    [GROUP]: { id: "1", metadata: { owner }, policies: ["portcullis-administrator"] },
};

const serve = (path: string, edit: object) => scriptVault({ ...FOUND, [path]: { ...FOUND[path], ...edit } });
const program =
    (changes: object = {}) =>
    () => {
        new VaultAccess("access", { ...ACCESS, adopt: true, ...changes });
    };
const readTables = () => jest.spyOn(console, "log").mock.calls.splice(0).join("\n");

useQuietConsole();

test.each<[string, object]>([
    [PEOPLE, {}],
    [PEOPLE, { groups_claim: "/groups", bound_claims: { amr: "mfa", "/groups": ["platform"] } }],
    [SHOP, { token_policies: ["Shop"] }],
    [GROUP, { policies: ["Portcullis-Administrator"] }],
])("a faithful declaration has no table and no warning (%s, %j)", async (path, edit) => {
    expect((await preview(program(), serve(path, edit))).warnings).toEqual([]);
    expect(readTables()).not.toContain("Who gets in");
});

test("a longer lifetime than the adopted role's is a gain", async () => {
    const vault = serve(PEOPLE, { token_ttl: 600 });
    const refusal = await preview(program(), vault).then(() => "", String);
    await preview(program({ allowLockout: /allowLockout: "(.+?)"/.exec(refusal)?.[1] }), vault);
    expect(readTables()).toContain("`oidc.tokenTtl`: changes from 10m to 1h");
});

test("takes over a role with an older release's tokens, and shows the change", async () => {
    await preview(
        program(),
        serve(SHOP, {
            token_type: "batch",
            token_no_default_policy: true,
            token_ttl: 600,
            token_max_ttl: 600,
        }),
    );
    expect(readTables()).toMatch(/from 10m to Vault's[^]*from batch tokens to service/);
});

test("takes over a role with a pattern", async () => {
    const bound_claims = { sub: "system:serviceaccount:shop:*" };
    const roles = { shop: { namespace: "shop", serviceAccount: "*", policies: ["shop"] } };
    const workloads = { main: { ...ACCESS.workloads.main, roles } };
    await preview(
        program({ workloads }),
        serve(SHOP, { bound_subject: "", bound_claims_type: "glob", bound_claims }),
    );
    expect(readTables()).not.toContain("Who gets in");
});

test.each([
    ["/realm_access/roles", "+ platform"],
    ["roles", "+ platform"],
])("a dotted claim admits nobody, so its correction to %s is no lock-out", async (groupsClaim, row) => {
    const dotted = "realm_access.roles";
    const vault = serve(PEOPLE, {
        groups_claim: dotted,
        bound_claims: { amr: ["mfa"], [dotted]: "platform" },
    });
    await preview(program({ oidc: { ...ACCESS.oidc, groupsClaim } }), vault);
    expect(readTables()).toContain(row);
});

test("an addition needs no confirmation, and is the only gain", async () => {
    await deploy(program({ groups: { ...ACCESS.groups, ops: { policies: ["ops"] } } }), serve(SHOP, {}));
    expect(readTables().match(/\d+ (gains?|loses?)/g)).toEqual(["1 gains"]);
});

test.each<[string, string, object, "gains" | "loses"]>([
    ["shop:web in `subjects`", SHOP, { bound_subject: "system:serviceaccount:shop:web" }, "loses"],
    ["other in `audience`", SHOP, { bound_audiences: ["vault", "other"] }, "loses"],
    ["audit in `policies`", SHOP, { token_policies: ["audit", "shop"] }, "loses"],
    ["10.0.0.0/7 in `boundCidrs`", SHOP, { token_bound_cidrs: ["10.0.0.0/7"] }, "gains"],
    ["node=a in `claims`", SHOP, { bound_claims: { node: "a" } }, "gains"],
    ["former in `issuer`", "auth/jwt-main/config", { bound_issuer: "former" }, "loses"],
    ["former in `clientId`", "auth/oidc/config", { oidc_client_id: "former" }, "loses"],
    ["ops in `groups`", PEOPLE, { bound_claims: { ...CLAIMS, groups: ["ops", "platform"] } }, "loses"],
    ["otp in `mfa`", PEOPLE, { bound_claims: { ...CLAIMS, amr: ["mfa", "otp"] } }, "loses"],
    ["acr=gold in `bound_claims`", PEOPLE, { bound_claims: { ...CLAIMS, acr: "gold" } }, "gains"],
    ["billing in `policies`", GROUP, { policies: ["billing"] }, "gains"],
])("refuses to remove %s until that is confirmed", async (item, path, edit, verdict) => {
    const vault = serve(path, edit);
    const refusal = await deploy(program(), vault).then(() => "", String);
    expect(refusal).toContain(item);
    expect(vault.changed).toEqual([]);
    await deploy(program({ allowLockout: /from-\w+/.exec(refusal)?.[0] }), vault);
    expect(/\d (gains|loses)/.exec(readTables())?.[1]).toBe(verdict);
});

test.each<[string, string, object]>([
    ["https://other in `allowed_redirect_uris`", PEOPLE, { allowed_redirect_uris: ["https://other"] }],
    ["true in `token_no_default_policy`", PEOPLE, { token_no_default_policy: true }],
    ["7200 in `token_explicit_max_ttl`", SHOP, { token_explicit_max_ttl: 7200 }],
    ["60 in `token_ttl`", SHOP, { token_ttl: 60 }],
    ["RS512 in `jwt_supported_algs`", "auth/oidc/config", { jwt_supported_algs: ["RS512"] }],
    ["shop in `default_role`", "auth/jwt-main/config", { default_role: "shop" }],
])("refuses to remove %s, which no table shows", async (item, path, edit) => {
    await expect(preview(program(), serve(path, edit))).rejects.toThrow(item);
});

test("names only the field if an argument is secret", async () => {
    const declare = () => {
        program({ oidc: { ...ACCESS.oidc, clientId: pulumi.secret("new-client") } })();
    };
    const refusal = await preview(declare, serve("auth/oidc/config", { oidc_client_id: "blue" })).catch(
        String,
    );
    expect(refusal).toContain("[secret] in `clientId`");
    expect(refusal).not.toMatch(/blue|new-client/);
});

test("reads the configuration of an auth method that a failed update has imported", async () => {
    const reader = { readOptional: jest.fn() };
    const children = [{ suffix: "auth-jwt", outputs: { path: "jwt" } }];
    // The casts leave out what only other claims need.
    await listMethodClaims({ reader, children } as never, [
        { mount: "jwt", argument: "workloads", roles: [] } as never,
    ])[0]?.find();
    expect(reader.readOptional).toHaveBeenCalledWith("auth/jwt/config");
});
