/** Tests that `status --live` finds what a restore or a person has added to Vault, and trusts no incomplete answer. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { listLiveFindings } from "../../../../cli/status/live/findings";
import { Survey } from "../../../../cli/status/live/vault/survey";
import { createNodeCertificate } from "../../../../cli/vault/snapshot/drill/certificate";
import {
    ENCRYPTED_VALUE,
    parseStateDetails,
    type ExportedResource,
    type StateDetails,
} from "../../../../provider/engine/state/exported-state";
import { buildAdministratorRole } from "../../../../provider/vault/initialization/administrators";
import { ADMINISTRATOR_POLICY, POLICIES } from "../../../../provider/vault/initialization/policies";
import { withEnvironment } from "../../../support/shared/environment";
import { ISOLATED, runChecks } from "../../../support/status/findings";
import { useTemporaryFolders } from "../../cleanup";
import { refuse, useScriptedServer, type Script } from "../../provider/vault/scripted-server";
import { serializeAccess } from "../../../../provider/shared/access/stored/record";

const vault = useScriptedServer();
const createFolder = useTemporaryFolders();

const toUrn = (type: string) => `urn:pulumi:prod::platform::${type}::it`;
const declare = (type: string, id: string, outputs = {}, more = {}): ExportedResource => ({
    urn: toUrn(type),
    type,
    name: "it",
    id,
    outputs,
    isPendingDelete: false,
    ...more,
});
const listing = (...keys: string[]) => ({ data: { keys } });

const AUTH_MOUNT = "vault:index/authBackend:AuthBackend";
const ALIAS = "vault:identity/groupAlias:GroupAlias";

async function check(type: string, children: ExportedResource[], script: Script, beside: ExportedResource[]) {
    vault.answer(script);
    const parent = toUrn(`portcullis:index:${type}`);
    const stored = [...children.map((child) => ({ ...child, parent })), ...beside];
    const deployment = { resources: stored.map((each) => ({ ...each, custom: true })) };
    const { resources } = parseStateDetails(JSON.stringify({ deployment }), "state.json").state;
    const findings = await runChecks(resources, { VAULT_ADDR: vault.plainAddress, VAULT_TOKEN: "token" });
    const { state, text, additions = [], unchecked = [] } = findings.get("it drift") ?? {};
    return [
        state,
        text,
        ...additions.map((line) => `+ ${line}`),
        ...unchecked.map((line) => `? ${line}`),
    ].join("\n");
}

const AS_DEPLOYED = /^ok\n.*as deployed\.$/;
const listAuthMounts = (path: string, ownerType: string, more = "") => ({
    data: {
        [`${path}/`]: {
            accessor: "ours",
            description: `managed by ${toUrn(`portcullis:index:${ownerType}`)}`,
        },
        "old/": { accessor: "old", description: more && `managed by ${toUrn(`portcullis:index:${more}`)}` },
    },
});

describe("VaultAccess", () => {
    const conditions = { authMount: { equals: "oidc" } };
    const gate = {
        id: "people",
        title: "",
        fix: "",
        recovery: "",
        entries: [{ who: "", how: [], conditions }],
    };
    const children = [
        declare(AUTH_MOUNT, "oidc", { path: "oidc", accessor: "ours" }),
        declare("vault:jwt/authBackendRole:AuthBackendRole", "", {
            backend: "oidc",
            roleName: "people",
            tokenTtl: 3_600,
        }),
        declare("vault:identity/group:Group", "staff-id", { name: "staff", metadata: { group: "/staff" } }),
        declare(ALIAS, "own"),
        {
            ...declare("portcullis:shared:AccessRecord", "", {
                access: serializeAccess({ gates: [gate], expiries: [] }),
            }),
            inputs: { grantValues: "[]" },
        },
    ];
    const listAliases = (mount?: string, group = "old-id") => ({
        "GET identity/group-alias/id": {
            data: {
                key_info: {
                    own: { name: "/staff", mount_accessor: "ours", canonical_id: "staff-id" },
                    ...(mount && { extra: { name: "/left", mount_accessor: mount, canonical_id: group } }),
                },
            },
        },
    });
    const script: Script = {
        "GET sys/auth": listAuthMounts("oidc", "VaultAccess"),
        "GET auth/oidc/config": { data: {} },
        "GET auth/oidc/role": listing("people"),
        "GET auth/oidc/role/people": { data: { token_ttl: 3_600 } },
        "GET identity/group/name/staff": { data: { alias: { name: "/staff" } } },
        ...listAliases(),
    };

    test.each<[string, Script, RegExp, ExportedResource[]]>([
        ["no change", {}, AS_DEPLOYED, []],
        [
            "a group",
            listAliases("ours"),
            /^attention\nThe group identity\/group\/id\/old-id, for members of "\/left"/,
            [],
        ],
        [
            "an alias of a declared group",
            listAliases("ours", "staff-id"),
            /^attention\nThe alias .*\/id\/extra,/,
            [],
        ],
        ["a group of another auth method", listAliases("old"), AS_DEPLOYED, []],
        ["a group that the stack declares", listAliases("ours"), AS_DEPLOYED, [declare(ALIAS, "extra")]],
        [
            "a group that the stack only reads",
            listAliases("ours"),
            /^attention/,
            [declare(ALIAS, "extra", {}, { external: true })],
        ],
        [
            "longer tokens",
            { "GET auth/oidc/role/people": { data: { token_ttl: 7_200 } } },
            /^attention\n.*has 7200 instead of 3600 in token_ttl/,
            [],
        ],
        ["a role", { "GET auth/oidc/role": listing("people", "x") }, /^attention\n.*role\/x is not/, []],
        [
            "a role that the stack declares",
            { "GET auth/oidc/role": listing("people", "x") },
            AS_DEPLOYED,
            [declare("vault:jwt/authBackendRole:AuthBackendRole", "auth/oidc/role/X")],
        ],
        [
            "a removed cluster",
            { "GET sys/auth": listAuthMounts("oidc", "VaultAccess", "VaultAccess") },
            /^attention\nThe auth method sys\/auth\/old,/,
            [],
        ],
        [
            "another's auth method",
            { "GET sys/auth": listAuthMounts("oidc", "VaultAccess", "VaultPki") },
            AS_DEPLOYED,
            [],
        ],
        [
            "a parent group",
            {
                "GET identity/group/name/staff": {
                    data: { alias: { name: "/staff" }, parent_group_ids: ["up"] },
                },
            },
            /^attention\n.*identity\/group\/id\/up\.$/,
            [],
        ],
        [
            "a parent group that the stack declares",
            {
                "GET identity/group/name/staff": {
                    data: { alias: { name: "/staff" }, parent_group_ids: ["up"] },
                },
            },
            AS_DEPLOYED,
            [declare("vault:identity/group:Group", "up", { memberGroupIds: ["staff-id"] })],
        ],
        [
            "an alias that has moved to another auth method",
            {
                "GET identity/group/name/staff": {
                    data: { alias: { name: "/staff", mount_accessor: "old" } },
                },
            },
            /^attention\n.*gained \/staff of old/,
            [],
        ],
        [
            "its only auth method deleted, in a cluster that has its group",
            { "GET sys/auth": { data: {} }, "GET identity/group/id/staff-id": { data: {} } },
            /^attention\nThe auth method oidc was deleted/,
            [],
        ],
        [
            "neither its auth method nor its group",
            { "GET sys/auth": { data: {} } },
            /^unknown\n.*another cluster/,
            [],
        ],
        [
            "denied aliases",
            { "GET identity/group-alias/id": refuse(403, "permission denied") },
            /^unknown\n.*GET identity\/group-alias\/id/,
            [],
        ],
        ["aliases that fail", { "GET identity/group-alias/id": refuse(400) }, /^unknown/, []],
        ["aliases that are not found", { "GET identity/group-alias/id": refuse(404) }, /^unknown/, []],
        ["malformed aliases", { "GET identity/group-alias/id": { data: {} } }, /^unknown/, []],
        ["roles that are not found", { "GET auth/oidc/role": refuse(404) }, /^unknown/, []],
        ["denied roles", { "GET auth/oidc/role": refuse(403, "permission denied") }, /^unknown/, []],
    ])("%s", async (_title, change, expected, beside) => {
        expect(await check("VaultAccess", children, { ...script, ...change }, beside)).toMatch(expected);
    });

    test("a check that reads secrets still names a restored group, and nothing else", async () => {
        const id = "0b7a1f52-6d0e-4c58-9a63-1f0f4a6f2c11";
        const parent = toUrn("portcullis:index:VaultAccess");
        const toState = (group: unknown) => ({
            interrupted: [],
            resources: children.map((child) => ({
                ...child,
                parent,
                outputs: { ...child.outputs, metadata: { group } },
            })),
        });
        vault.answer({ ...script, ...listAliases("ours", id) });
        const details = {
            state: toState(ENCRYPTED_VALUE),
            revealed: toState("/hidden"),
        } as unknown as StateDetails;
        const environment = { ...ISOLATED, VAULT_ADDR: vault.plainAddress, VAULT_TOKEN: "token" };
        const findings = JSON.stringify(
            await withEnvironment(environment, () => listLiveFindings(details, {})),
        );
        expect(findings).toContain(`identity/group/id/${id} is not in the program`);
        expect(findings).not.toMatch(/hidden|left/);
    });

    test("an issuer that the record lacks is not checked", async () => {
        expect(await check("VaultAccess", children.slice(0, -1), script, [])).toMatch(/^\? The issuer/m);
    });
});

describe("VaultPki", () => {
    const role = { backend: "approle", roleName: "Signer" };
    const children = [
        declare("vault:index/mount:Mount", "", { path: "pki", accessor: "pki" }),
        declare("vault:index/mount:Mount", "", { path: "canary", accessor: "canary" }),
        declare("vault:pkiSecret/secretBackendRole:SecretBackendRole", "", {
            backend: "pki",
            name: "server",
            allowAnyName: false,
            allowedDomains: ["apps.example.org"],
        }),
        declare("vault:index/policy:Policy", "", { name: "issue", policy: "" }),
        declare("vault:appRole/authBackendRole:AuthBackendRole", "", {
            ...role,
            roleId: "id",
            bindSecretId: true,
        }),
        declare("vault:appRole/authBackendRoleSecretId:AuthBackendRoleSecretId", "", {
            ...role,
            wrappingAccessor: "new",
        }),
    ];
    const mounts = {
        own: [declare(AUTH_MOUNT, "", { path: "approle", accessor: "ours" })],
        retained: [declare(AUTH_MOUNT, "", { path: "approle", accessor: "ours" }, { retainOnDelete: true })],
        shared: [],
    };
    const SECRET_IDS = "GET auth/approle/role/Signer/secret-id";
    const script: Script = {
        "GET sys/mounts": { data: { "pki/": { accessor: "pki" }, "canary/": { accessor: "canary" } } },
        "GET sys/auth": listAuthMounts("approle", "VaultPki"),
        "GET sys/policies/acl/issue": { data: { policy: "" } },
        "GET pki/roles": listing("server"),
        "GET pki/roles/server": { data: { allow_any_name: false, allowed_domains: ["apps.example.org"] } },
        "GET auth/approle/role": listing("signer"),
        "GET auth/approle/role/Signer": { data: { bind_secret_id: true } },
        "GET auth/approle/role/Signer/role-id": { data: { role_id: "id" } },
        [SECRET_IDS]: listing("new"),
    };
    const addAppRole = (policy: string): Script => ({
        "GET auth/approle/role": listing("signer", "drill"),
        "GET auth/approle/role/drill": { data: { token_policies: [policy] } },
    });
    const [added, restored] = [addAppRole("theirs"), addAppRole("pki-drill")];
    const addPkiRole = (domain: string, allow_any_name = false): Script => ({
        "GET pki/roles": listing("server", "Server"),
        "GET pki/roles/Server": { data: { allow_any_name, allowed_domains: [domain] } },
    });
    const ISSUES = /^attention\nThe role pki\/roles\/Server, which issues/;
    const IS_FAULT = /^attention\nThe AppRole auth\/approle\/role\/drill is not in the program\.$/;

    test.each<[string, keyof typeof mounts, Script, RegExp]>([
        ["no change", "own", {}, AS_DEPLOYED],
        ["no change", "shared", {}, AS_DEPLOYED],
        [
            "a widened PKI role",
            "own",
            {
                "GET pki/roles/server": {
                    data: { allow_any_name: true, allowed_domains: ["apps.example.org"] },
                },
            },
            /^attention\n.*has true instead of false in allow_any_name/,
        ],
        [
            "endless tokens",
            "own",
            { "GET auth/approle/role/Signer": { data: { bind_secret_id: true, token_period: 60 } } },
            /^attention\n.*has 60 instead of 0 in token_period/,
        ],
        ["an added AppRole", "own", added, IS_FAULT],
        ["an added AppRole", "retained", added, /^ok\n.*\n\+ The AppRole .*drill/],
        ["an added AppRole", "shared", added, /^ok\n.*\n\+ The AppRole .*drill/],
        ["an AppRole with the component's policy", "shared", addAppRole("issue"), IS_FAULT],
        ["a restored AppRole", "retained", restored, IS_FAULT],
        ["a restored AppRole", "shared", restored, IS_FAULT],
        [
            "a deleted AppRole",
            "own",
            {
                "GET auth/approle/role/Signer": refuse(404),
                [SECRET_IDS]: refuse(400),
                "GET auth/approle/role": refuse(404),
            },
            /^attention\nThe role auth\/approle\/role\/Signer was deleted\.$/,
        ],
        [
            "deleted mounts",
            "own",
            { "GET sys/mounts": { data: {} } },
            /^attention\nThe mount canary was deleted/,
        ],
        ["deleted mounts", "shared", { "GET sys/mounts": { data: {} } }, /^unknown\n.*another cluster/],
        [
            "a restored auth method",
            "own",
            { "GET sys/auth": listAuthMounts("approle", "VaultPki", "VaultPki") },
            /^attention\n.*sys\/auth\/old,/,
        ],
        ["auth methods that are not found", "own", { "GET sys/auth": refuse(404) }, /^unknown/],
        [
            "a PKI role for other names",
            "own",
            addPkiRole("shopapps.example.org"),
            /^ok\n.*\n\+ .*roles\/Server/,
        ],
        ["a PKI role for any name", "own", addPkiRole("example.net", true), ISSUES],
        ["a PKI role for a parent domain", "own", addPkiRole("example.org"), ISSUES],
        ["a PKI role for a subdomain", "own", addPkiRole("a.apps.example.org"), ISSUES],
        ["a PKI role with a glob", "own", addPkiRole("a*s.example.org"), ISSUES],
        [
            "a deleted mount",
            "own",
            { "GET sys/mounts": { data: { "canary/": { accessor: "canary" } } } },
            /^attention\nThe mount pki was deleted/,
        ],
        [
            "former secret ids",
            "own",
            { [SECRET_IDS]: listing("b", "new", "a") },
            /^attention\n.*accessor a\. .*accessor b\.$/,
        ],
        ["a lost secret id", "own", { [SECRET_IDS]: refuse(404) }, /^attention\nThe newest secret id/],
        ["denied secret ids", "own", { [SECRET_IDS]: refuse(403, "permission denied") }, /^unknown/],
        ["malformed secret ids", "own", { [SECRET_IDS]: { data: {} } }, /^unknown/],
    ])("%s, if the auth method is %s", async (_title, mount, change, expected) => {
        const declared = [...children, ...mounts[mount]];
        expect(await check("VaultPki", declared, { ...script, ...change }, [])).toMatch(expected);
    });
});

test.each<[string, object, object, string]>([
    [
        "auth/jwt/role/a",
        {},
        { role_type: "jwt", token_policies: ["x"] },
        "bao write -namespace=team auth/jwt/role/a role_type=jwt token_policies=`",
    ],
    ["auth/approle/role/a", {}, { token_period: 60 }, "auth/approle/role/a token_period=0`"],
    [
        "pki/roles/a",
        { allowedDomains: ["a", "b"] },
        {},
        "bao patch -namespace=team pki/roles/a allowed_domains=a,b`",
    ],
    ["ssh/roles/a", {}, { key_type: "ca", allowed_domains: "x" }, "bao delete -namespace=team ssh/roles/a`"],
])(
    "the remedy for %s with %j and %j needs no update to see the change",
    async (path, outputs, live, command) => {
        const survey = new Survey(() => Promise.resolve({ ...live }), [], { namespace: "team" });
        expect(JSON.stringify(await survey.compareRole(path, declare("vault:Role", "", outputs)))).toContain(
            command,
        );
    },
);

test.each([
    [listing("user", "root"), /^attention\nThe role ssh\/roles\/root is not in the program/],
    [refuse(404), /^unknown\n.*list of ssh\/roles lacks/],
])("SshCertificates with the signing roles %j", async (roles, expected) => {
    const children = [
        declare("vault:index/mount:Mount", "", { path: "ssh", accessor: "ssh" }),
        declare("vault:ssh/secretBackendRole:SecretBackendRole", "", {
            backend: "ssh",
            name: "user",
            allowedUsers: "a",
        }),
    ];
    const script = {
        "GET sys/mounts": { data: { "ssh/": { accessor: "ssh" } } },
        "GET ssh/roles": roles,
        "GET ssh/roles/user": { data: { allowed_users: "a" } },
    };
    expect(await check("SshCertificates", children, script, [])).toMatch(expected);
});

describe("a cluster", () => {
    const { certificatePem, privateKeyPem } = createNodeCertificate(new Date());
    const alice = { name: "alice", certificatePem };
    const [ROLES, OTHER] = ["GET auth/cert/certs", "GET auth/cert/certs/other"];
    const withOther = (data?: object): Script => ({
        [ROLES]: listing("administrator-alice", "other"),
        [OTHER]: data && { data },
    });

    test.each<[string, string, Script, object]>([
        ["no change", "drift", {}, { state: "ok" }],
        [
            "an administrator",
            "drift",
            withOther({ token_policies: [ADMINISTRATOR_POLICY] }),
            { state: "attention" },
        ],
        [
            "another role",
            "drift",
            withOther({ token_policies: ["all"] }),
            { state: "ok", additions: [expect.stringContaining("[all]")] },
        ],
        ["a listed role that is not found", "drift", withOther(), { state: "unknown" }],
        ["a malformed role", "drift", withOther({}), { state: "unknown" }],
        ["roles that are not found", "drift", { [ROLES]: refuse(404) }, { state: "unknown" }],
        [
            "no nodes",
            "version",
            { "GET sys/storage/raft/autopilot/state": { data: { servers: {} } } },
            { state: "unknown" },
        ],
    ])("%s", async (_title, topic, change, expected) => {
        const policies = Object.entries(POLICIES).map(
            ([name, policy]) => [`GET sys/policies/acl/${name}`, { data: { policy } }] as const,
        );
        vault.answer({
            "GET sys/seal-status": { initialized: true, sealed: false, version: "2.6.2", cluster_id: "ours" },
            "POST auth/cert/login": { auth: { client_token: "token" } },
            [ROLES]: listing("administrator-alice"),
            [`${ROLES}/administrator-alice`]: { data: buildAdministratorRole(alice) },
            ...Object.fromEntries(policies),
            ...change,
        });
        const folder = createFolder();
        const files = {
            VAULT_CLIENT_CERT: join(folder, "alice.pem"),
            VAULT_CLIENT_KEY: join(folder, "alice.key"),
        };
        writeFileSync(files.VAULT_CLIENT_CERT, certificatePem);
        writeFileSync(files.VAULT_CLIENT_KEY, privateKeyPem, { mode: 0o600 });
        const outputs = {
            ...vault.target,
            clusterId: "ours",
            product: "openbao",
            nodes: 3,
            administrators: [alice],
        };
        const findings = await runChecks(
            [declare("portcullis:vault:VaultInitialization", "", outputs)],
            files,
        );
        expect(findings.get(`it ${topic}`)).toMatchObject(expected);
    });
});
