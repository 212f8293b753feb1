/** Tests which existing objects VaultPki takes over and which it refuses to touch, against scripted look-ups. */
import { describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { markDescription, markPolicy } from "../../../../../components/vault/ownership/decision";
import type { VaultPkiArgs } from "../../../../../components/vault/vault-pki/args";
import { buildSignPolicy } from "../../../../../components/vault/vault-pki/auth/policies";
import { deriveIssuerName } from "../../../../../components/vault/vault-pki/authority/issuer";
import {
    CANARY_DESCRIPTION,
    listForeignAppRoles,
} from "../../../../../components/vault/vault-pki/existing/survey";
import { VaultPki } from "../../../../../components/vault/vault-pki/vault-pki";
import { deploy, preview } from "../../../../../sdk/testing";
import { currentAuthority } from "../../../../support/pki/certificates";
import {
    scriptProviders,
    useQuietConsole,
    type Lookups,
} from "../../../../unit/components/vault/scripted-providers";
import { DOMAIN, LEAST } from "../../../../unit/components/vault/vault-pki/fixture";
import { made, signed, useSignedIssuer } from "../../../../unit/components/vault/vault-pki/signed-fixture";

useSignedIssuer();
useQuietConsole();

type Changes = Partial<VaultPkiArgs>;
/** Vault's data by API path. */
type Contents = Readonly<Record<string, object>>;

const declare =
    (changes: Changes = {}) =>
    () => {
        new VaultPki("pki", { ...LEAST, mount: "pki", ...changes });
    };

function serve(contents: Contents, overrides: Lookups = {}) {
    const data: Contents = { "sys/mounts": {}, "sys/auth": {}, ...contents };
    const listed: unknown[] = [];
    const list = (folder: string) =>
        Object.entries(data).flatMap(([path, value]) =>
            path.startsWith(`${folder}/`) ? [[path.slice(folder.length + 1), value] as const] : [],
        );
    const { mocks, changed } = scriptProviders({
        getSecret: ({ path }) =>
            String(path) in data
                ? { dataJson: JSON.stringify(data[String(path)]) }
                : new Error("no secret found"),
        getSecretsList({ path }) {
            listed.push(path);
            const names = list(String(path).replace(/issuers$/, "issuer")).map(([name]) => name);
            return names.length > 0 ? { names } : new Error("no secrets found");
        },
        getBackendKeys: ({ backend }) => ({
            keyInfoJson: JSON.stringify(Object.fromEntries(list(`${String(backend)}/key`))),
        }),
        ...overrides,
    });
    const newResource: typeof mocks.newResource = (resource) =>
        resource.name === "pki-request-1" ? { state: { csr: made.csr } } : mocks.newResource?.(resource);
    return { mocks: { ...mocks, newResource }, changed, listed };
}

const OWN = "urn:pulumi:stack::project::portcullis:index:VaultPki::pki";
const OTHER_STACK = OWN.replace("stack", "first");
const UNMARKED = "Example: issuing authority";
const SIGN_POLICY = buildSignPolicy("pki/sign/server");
const POLICY = "sys/policies/acl/pki-cert-manager";
const APP_ROLE = "auth/approle/role/cert-manager";
const OWN_ROLE = {
    key_usage: ["DigitalSignature"],
    cn_validations: ["hostname"],
    require_cn: false,
    allow_localhost: false,
    allow_ip_sans: false,
    allowed_domains: [DOMAIN],
};
const OWN_APP_ROLE = {
    token_type: "batch",
    token_no_default_policy: true,
    token_policies: ["pki-cert-manager"],
};
const SNAPSHOT = { snapshot: LEAST.certManager };
const DATABASES = { "pki/roles/databases": { issuer_ref: "default" } };

const mounted = (path: string, type: string, description = "", options = {}): Contents => ({
    [type === "approle" ? "sys/auth" : "sys/mounts"]: { [`${path}/`]: { type, description, options } },
});
const markedBy = (urn: string) => mounted("pki", "pki", markDescription(UNMARKED, urn));
/** What version 0.3.0 wrote: only the mounts are marked. */
const deployedBy = (urn: string): Contents => ({
    ...markedBy(urn),
    ...mounted("approle", "approle", markDescription("AppRoles", urn)),
    "pki/key/own": { key_name: "generation-1" },
    "pki/roles/server": OWN_ROLE,
    [POLICY]: { policy: SIGN_POLICY },
    [APP_ROLE]: OWN_APP_ROLE,
});
const defaultIssuer = (id: string, name: string, chain: readonly string[]): Contents => ({
    [`pki/key/${id}`]: { key_name: id === "own" ? "generation-1" : "" },
    [`pki/issuer/${id}`]: {
        issuer_id: id,
        issuer_name: name,
        key_id: id,
        certificate: chain[0],
        ca_chain: chain,
    },
    "pki/config/issuers": { default: id },
});
const ownIssuer = (pem = signed.signed?.issuer ?? "", root = made.tiers.root) =>
    defaultIssuer("own", deriveIssuerName(pem), [pem, root]);
const companyIssuer = () => defaultIssuer("theirs", "company", [made.tiers.root]);

describe("after a lost state", () => {
    const withAppRole = (edit: object) => ({
        [APP_ROLE]: { ...OWN_APP_ROLE, secret_id_bound_cidrs: ["10.0.0.0/16"], ...edit },
    });
    const withPolicy = (rules: string) => ({ [POLICY]: { policy: markPolicy(rules, OWN) } });
    const readTables = () => jest.spyOn(console, "log").mock.calls.splice(0).join("\n");

    test("a faithful declaration may add a domain, which is its only row", async () => {
        const policy = withPolicy(
            '# Signs.\npath "pki/sign/server" { capabilities=["update",] } // "read"\n',
        );
        await deploy(
            declare({ domains: [DOMAIN, "more.example.org"] }),
            serve({ ...deployedBy(OWN), ...withAppRole({}), ...policy }),
        );
        expect(readTables().match(/^[-+] \S.*?,/gm)).toEqual(["+ `domains`: adds *.more.example.org,"]);
    });

    test.each<[string, Contents]>([
        [
            "old.org in `allowed_domains`",
            { "pki/roles/server": { ...OWN_ROLE, allowed_domains: ["old.org"] } },
        ],
        ["ec in `key_type`", { "pki/roles/server": { ...OWN_ROLE, key_type: "ec" } }],
        ["lock out everybody", withAppRole({ secret_id_bound_cidrs: ["10.1.0.0/16"] })],
        ["10.1.0.0/16 in `token_bound_cidrs`", withAppRole({ token_bound_cidrs: ["10.1.0.0/16"] })],
        ["audit in `token_policies`", withAppRole({ token_policies: ["pki-cert-manager", "audit"] })],
        ["3 in `secret_id_num_uses`", withAppRole({ secret_id_num_uses: 3 })],
        ['"update" on "kv/*"', withPolicy(`${SIGN_POLICY}path "kv/*" { capabilities = ["update"] }\n`)],
    ])("a loss needs a confirmation: %s", async (item, edited) => {
        const vault = serve({ ...deployedBy(OWN), ...edited });
        const refusal = await deploy(declare(), vault).then(() => "", String);
        expect(refusal).toContain(item);
        expect(vault.changed).toEqual([]);
        await deploy(declare({ allowLockout: /from-\w+/.exec(refusal)?.[0] }), vault);
    });

    test("a refusal shows no range if one is secret", async () => {
        const program = () => {
            declare({ certManager: { boundCidrs: [pulumi.secret("10.9.0.0/16")] } })();
        };
        const refusal = await preview(program, serve({ ...deployedBy(OWN), ...withAppRole({}) })).catch(
            String,
        );
        expect(refusal).toContain("[secret] in `secret_id_bound_cidrs`");
        expect(refusal).not.toContain(".0.0/16");
    });
});

describe("a first deployment", () => {
    test.each<[string, Changes, Contents]>([
        ['It holds the role "databases"', {}, { ...mounted("pki", "pki"), ...DATABASES }],
        ['It holds the role "server"', {}, { ...mounted("pki", "pki"), "pki/roles/server": OWN_ROLE }],
        [
            'It holds the key "generation-1"',
            {},
            { ...mounted("pki", "pki"), "pki/key/a": { key_name: "generation-1" } },
        ],
        ['is of type "kv", not "pki"', {}, mounted("pki", "kv", markDescription("", OWN))],
        ['overlaps with the mount "pki/root"', {}, mounted("pki/root", "pki")],
        [`aliases: ["${OWN}-old"]`, {}, markedBy(`${OWN}-old`)],
        ['It holds the AppRole "ci"', {}, { ...mounted("approle", "approle"), "auth/approle/role/ci": {} }],
        [
            'It holds the entry "snapshot"',
            SNAPSHOT,
            { ...mounted("portcullis-canary", "kv"), "portcullis-canary/snapshot": {} },
        ],
        [
            'It holds the entry "note"',
            SNAPSHOT,
            { ...mounted("portcullis-canary", "kv", CANARY_DESCRIPTION), "portcullis-canary/note": {} },
        ],
        ["version 2, not 1", SNAPSHOT, mounted("portcullis-canary", "kv", "", { version: "2" })],
        [
            'The policy "pki-admin" already exists',
            { mount: "PKI" },
            { "sys/policies/acl/pki-admin": { policy: "" } },
        ],
        ['The policy "pki-cert-manager" already exists', {}, { [POLICY]: { policy: SIGN_POLICY } }],
        [
            'The AppRole "Cert-Manager"',
            { enableAuthMount: false, certManager: { ...LEAST.certManager, name: "Cert-Manager" } },
            { [APP_ROLE]: OWN_APP_ROLE },
        ],
        // These two appeared after a destroy, which left the mount.
        ['The role "server" of the mount "pki"', {}, { ...markedBy(OWN), "pki/roles/server": {} }],
        ["Set another `certManager.name`", {}, { ...markedBy(OWN), [POLICY]: { policy: SIGN_POLICY } }],
    ])("is refused even with adopt: %s", async (reason, changes, contents) => {
        const vault = serve(contents);
        await expect(deploy(declare({ ...changes, adopt: true }), vault)).rejects.toThrow(reason);
        expect(vault.changed).toEqual([]);
    });

    test("names every object at once, does not offer adopt, and works on another mount", async () => {
        const vault = serve({
            ...mounted("pki", "pki"),
            ...companyIssuer(),
            ...DATABASES,
            [POLICY]: { policy: "" },
        });
        const message = await preview(declare(), vault).then(() => "", String);
        expect(message).toMatch(
            /role "databases", the issuer "company".*CertIssuers alone.*policy "pki-cert-manager"/s,
        );
        expect(message).not.toContain("adopt");
        await deploy(declare({ mount: "other" }), vault);
    });

    test.each<[string, Lookups]>([
        ['permission denied to read "sys/mounts"', { getSecret: new Error("no secret found") }],
        ["Code: 403", { getSecretsList: new Error("Code: 403") }],
        ["connection refused", { getNamespace: new Error("connection refused") }],
    ])("is previewed with a warning, but writes nothing, after: %s", async (reason, failure) => {
        const vault = serve({}, failure);
        expect((await preview(declare(), vault)).warnings).toContainEqual(expect.stringContaining(reason));
        await expect(deploy(declare(), vault)).rejects.toThrow(reason);
        expect(vault.changed).toEqual([]);
    });

    test("takes its own objects over, beside others' roles", async () => {
        const vault = serve({ ...deployedBy(OWN), ...ownIssuer(), ...DATABASES });
        await deploy(declare(signed), vault);
        expect(vault.changed).toContain("pki-cert-manager");
    });

    test("takes over an unmarked mount that a destroy left", async () => {
        const vault = serve({ ...mounted("pki", "pki", UNMARKED), ...ownIssuer() });
        await deploy(declare(signed), vault);
        expect(vault.changed).toContain("pki-role");
    });

    test.each<[string, () => Contents]>([
        ["an empty mount", () => mounted("pki", "pki")],
        [
            "what version 0.2.0 wrote",
            () => ({
                ...deployedBy(OWN),
                ...mounted("pki", "pki", UNMARKED),
                ...mounted("approle", "approle"),
            }),
        ],
        [
            "a rebuilt server, on which others had added roles",
            () => ({
                ...deployedBy(OTHER_STACK),
                ...ownIssuer(),
                ...DATABASES,
                [POLICY]: { policy: markPolicy(SIGN_POLICY, OTHER_STACK) },
                "auth/approle/role/ci": {},
            }),
        ],
    ])("needs adopt for %s", async (_title, getContents) => {
        const vault = serve(getContents());
        await expect(preview(declare(signed), vault)).rejects.toThrow("set `adopt: true`");
        await preview(declare({ ...signed, adopt: true }), vault);
    });
});

describe("a later update", () => {
    test.each<[string, Changes, Contents]>([
        ['The role "copy"', { role: "copy" }, { "pki/roles/copy": OWN_ROLE }],
        [
            'The policy "pki-jwt-sign"',
            { workloads: {}, adopt: true },
            { "sys/policies/acl/pki-jwt-sign": { policy: SIGN_POLICY } },
        ],
        [
            'The AppRole "drill"',
            { drill: {}, adopt: true },
            { "auth/approle/role/drill": { token_policies: ["pki-drill"] } },
        ],
        ['The mount "next"', { mount: "next" }, mounted("next", "pki")],
        ['would delete it with the entry "note"', { snapshot: undefined }, { "portcullis-canary/note": {} }],
        [
            'would move it with the entry "note"',
            { snapshot: { ...LEAST.certManager, canaryMount: "next" } },
            { "portcullis-canary/note": {} },
        ],
        ['would delete it with the role "databases"', { mount: "next", keepOnDestroy: false }, DATABASES],
        ["Only the case of the policy", { snapshot: { ...LEAST.certManager, name: "Snapshot" } }, {}],
        [
            "drill.name: Another AppRole",
            { snapshot: { ...LEAST.certManager, name: "next" }, drill: { name: "snapshot" } },
            {},
        ],
    ])("is refused: %s", async (reason, changes, contents) => {
        const stack = await deploy(declare(SNAPSHOT), serve({}));
        const vault = serve({ ...deployedBy(OWN), ...contents });
        await expect(stack.update(declare({ ...SNAPSHOT, ...changes }), vault)).rejects.toThrow(reason);
        expect(vault.changed).toEqual([]);
    });

    test("leaves a mount with others' roles only once `keepOnDestroy` is deployed", async () => {
        const stack = await deploy(declare({ keepOnDestroy: false }), serve({}));
        const vault = serve({ ...deployedBy(OWN), ...DATABASES });
        const moved = declare({ mount: "next", keepOnDestroy: true });
        await expect(stack.preview(moved, vault)).rejects.toThrow('delete it with the role "databases"');
        await stack.update(declare({ keepOnDestroy: true }), vault);
        await stack.update(moved, vault);
    });

    test("deletes no mount whose contents cannot be listed", async () => {
        const stack = await deploy(declare(SNAPSHOT), serve({}));
        const vault = serve(deployedBy(OWN), { getSecretsList: new Error("Code: 403") });
        await expect(stack.update(declare(), vault)).rejects.toThrow('mount "portcullis-canary": ');
        expect(vault.changed).toEqual([]);
    });

    test("without a change, passes although the mount's keys cannot be listed", async () => {
        const stack = await deploy(declare(signed), serve({}));
        const vault = serve(deployedBy(OWN), { getBackendKeys: new Error("Code: 403") });
        expect((await stack.preview(declare(signed), vault)).changes).toEqual([]);
    });

    test("deletes no auth mount that has others' roles", async () => {
        const stack = await deploy(declare({ workloads: {} }));
        const vault = serve({ ...deployedBy(OWN), "auth/approle/role/ci": {} });
        const without = { workloads: {}, certManager: undefined };
        await expect(stack.preview(declare(without), vault)).rejects.toThrow(
            /"ci".*`enableAuthMount: false`/,
        );
        const { changes } = await stack.preview(declare({ ...without, enableAuthMount: false }), vault);
        expect(changes).not.toContainEqual(
            expect.objectContaining({ name: "pki-auth", operation: "delete" }),
        );
    });

    test("takes over a policy that a failed update could not record", async () => {
        const stack = await deploy(declare());
        const vault = serve({ "sys/policies/acl/pki-jwt-sign": { policy: markPolicy(SIGN_POLICY, OWN) } });
        await stack.update(declare({ workloads: {} }), vault);
        expect(vault.changed).toContain("pki-jwt-sign-policy");
    });

    test("looks again in another namespace", async () => {
        const program = declare({ workloads: {}, certManager: undefined });
        const vault = serve(mounted("pki", "pki"), { getNamespace: { id: "team/" } });
        await expect((await deploy(program)).preview(program, vault)).rejects.toThrow(
            'The mount "pki" already exists',
        );
    });

    test("without a change, lists only the mount that a destroy would delete, and the secret ids", async () => {
        const stack = await deploy(declare(signed), serve({}));
        const vault = serve(deployedBy(OWN), { getSecret: new Error("Code: 403") });
        await stack.update(declare(signed), vault);
        expect(vault.listed).toEqual(["auth/approle/role", `${APP_ROLE}/secret-id`]);
    });

    test("warns of a used mount that a release adopted, and does not replace its default issuer", async () => {
        const stack = await deploy(declare(), serve({}));
        const vault = serve({ ...deployedBy(OWN), ...companyIssuer(), ...DATABASES });
        expect((await stack.preview(declare(), vault)).warnings).toContainEqual(
            expect.stringContaining('also holds the issuer "company"'),
        );
        await expect(stack.preview(declare(signed), vault)).rejects.toThrow(
            /is "company".*the role "databases"/,
        );
        await stack.update(declare({ mount: "other" }), vault);
    });

    test("does not take the default back from others' issuer", async () => {
        const stack = await deploy(declare(signed), serve({}));
        await expect(
            stack.preview(declare(signed), serve({ ...ownIssuer(), ...companyIssuer() })),
        ).rejects.toThrow('is "company"');
        await stack.update(declare(signed), serve({ ...companyIssuer(), ...ownIssuer() }));
    });

    test("lets others' roles follow a renewal, but not a change of root", async () => {
        const stack = await deploy(declare(), serve({}));
        const former = made.tiers.signIssuer(made.otherCsr);
        const { warnings } = await stack.preview(
            declare(signed),
            serve({ ...ownIssuer(former), ...DATABASES }),
        );
        expect(warnings).toContainEqual(expect.stringContaining('will also sign for the role "databases"'));
        const otherRoot = ownIssuer(former, (await currentAuthority()).certificatePem);
        await expect(stack.preview(declare(signed), serve({ ...otherRoot, ...DATABASES }))).rejects.toThrow(
            '"databases", which `signed` would move to another root',
        );
        await expect(
            stack.preview(declare(signed), serve({ ...otherRoot, "pki/roles/unnamed": {} })),
        ).rejects.toThrow('"unnamed", which `signed` would move');
        await stack.update(
            declare(signed),
            serve({ ...otherRoot, "pki/roles/databases": { issuer_ref: "own" } }),
        );
    });
});

test.each([
    ["a killed update has written it after its policy", OWN_APP_ROLE, [POLICY], []],
    ["the state lacks its policy", OWN_APP_ROLE, [], ['the AppRole "cert-manager"']],
    [
        "it has other settings",
        { ...OWN_APP_ROLE, token_type: "service" },
        [POLICY],
        ['the AppRole "cert-manager"'],
    ],
])("whose an undeclared AppRole is, if %s", async (_case, role, paths, foreign) => {
    const lookups = {
        list: (path: string) =>
            Promise.resolve([path.startsWith("auth/") ? "cert-manager" : "pki-cert-manager"]),
        readListed: () => Promise.resolve(role),
    };
    const survey = { lookups, settings: { mount: "pki" }, stored: { mount: "pki", paths } };
    expect(await listForeignAppRoles(survey as never, "approle")).toEqual(foreign);
});
