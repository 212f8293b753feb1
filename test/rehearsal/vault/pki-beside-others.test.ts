/** VaultPki on a server where a team has objects of its own. Each case goes on from the one before. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import type { VaultPkiArgs } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { certified, makeTiers } from "../../support/pki/tiers";
import { changesOf } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { VaultApi } from "../../support/vault/vault-api";
import { DOMAIN, outputOf, readLockoutToken, vaultPkiProgram } from "../../support/vault/vault-pki-program";
import { openVault, openVaultStack, type RunningSingle } from "../../support/vault/vault-stack";

describe("VaultPki beside a team's objects", function () {
    this.timeout(600_000);
    let vault: RunningSingle;
    let api: VaultApi;
    let stack: EngineStack;
    let theirs: unknown;
    let request: string;
    const args: Partial<VaultPkiArgs> = {
        address: `https://vault.${DOMAIN}:8200`,
        allowImpersonationOf: [`vault.${DOMAIN}`],
        mount: "Own",
        role: "example.org",
        authMount: "own",
        snapshot: { boundCidrs: ["127.0.0.0/24"], canaryMount: "canary" },
        drill: undefined,
    };
    const withArgs = (changes: Partial<VaultPkiArgs> = {}, token = vault.token) => ({
        program: vaultPkiProgram({ ...vault, token }, { ...args, ...changes }),
    });
    const readTheirs = () =>
        Promise.all(
            [
                "pki/roles/server",
                "pki/config/issuers",
                "pki/config/urls",
                "sys/mounts/pki/tune",
                "sys/policies/acl/pki-admin",
                "auth/approle/role/cert-manager",
                "portcullis-canary/note",
            ].map((path) => api.ok("GET", path)),
        );
    const signBelowNewRoot = async () => {
        const { root, intermediate } = await makeTiers();
        return {
            issuer: await certified("issuer", request, intermediate),
            intermediate: intermediate.pem,
            root: root.pem,
        };
    };
    const createRoot = (mount: string) =>
        api.ok("POST", `${mount}/root/generate/internal`, {
            common_name: "Company",
            issuer_name: "company",
            key_type: "ec",
        });

    before(async function () {
        await requireProviders(this, "vault");
        vault = await openVault(foundOrSkip(this, await findOpenBao()));
        api = new VaultApi(vault.server.url, vault.token);
        await api.ok("POST", "sys/mounts/pki", { type: "pki" });
        await createRoot("pki");
        for (const role of ["databases", "server"])
            await api.ok("POST", `pki/roles/${role}`, { allow_any_name: true });
        await api.ok("PUT", "sys/policies/acl/PKI-Admin", {
            policy: 'path "pki/*" { capabilities = ["read"] }',
        });
        await api.ok("POST", "sys/auth/approle", { type: "approle" });
        await api.ok("POST", "auth/approle/role/Cert-Manager", { token_policies: "pki-cert-manager" });
        await api.ok("POST", "sys/mounts/portcullis-canary", { type: "kv" });
        await api.ok("POST", "portcullis-canary/note", { text: "theirs" });
        theirs = await readTheirs();
        stack = await openVaultStack(withArgs().program, vault);
    });
    after(() => (vault as RunningSingle | undefined)?.close());

    it("names all of them in one preview, even with adopt", async () => {
        const program = vaultPkiProgram(vault, { mount: "pki", adopt: true });
        const { message } = await failureOf(stack.preview({ program }));
        for (const pattern of [
            /"pki" already exists.*the role "databases", the role "server", the issuer "company".*CertIssuers alone/,
            /"approle" already exists.*the AppRole "cert-manager"/,
            /"portcullis-canary" already exists.*the entry "note"/,
            /The policy "pki-admin" already exists/,
        ])
            assert.match(message, pattern);
    });

    it("writes nothing with a token that may write but not look", async () => {
        const policy = 'path "*" { capabilities = ["create", "update", "sudo"] }';
        await api.ok("PUT", "sys/policies/acl/blind", { policy });
        await api.ok("POST", "auth/token/create", { id: "write-only-token", policies: ["blind"] });
        const { message } = await failureOf(stack.up(withArgs({}, "write-only-token")));
        assert.match(message, /the mount "Own".*permission denied to read "sys\/mounts"/);
        assert.match(message, /the policy "own-admin".*Code: 403/);
        assert.ok(!("Own/" in (await api.ok("GET", "sys/mounts"))));
    });

    it("deploys at other paths, and moves no role that was added there to another root", async () => {
        request = outputOf((await stack.up(withArgs())).outputs, "request");
        args.signed = await signBelowNewRoot();
        await stack.up(withArgs());
        await api.ok("POST", "Own/roles/guest", { allow_any_name: true });
        args.signed = await signBelowNewRoot();
        const { message } = await failureOf(stack.preview(withArgs()));
        const issuer =
            /is "(issuer-\w+)"\. It also signs for the role "guest"/.exec(message)?.[1] ??
            assert.fail(message);
        await api.ok("POST", "Own/roles/guest", { allow_any_name: true, issuer_ref: issuer });
        await stack.up(withArgs({ allowLockout: await readLockoutToken(stack.preview(withArgs())) }));
    });

    it("does not take the default back from the team's issuer after a refresh", async () => {
        const own = await api.ok("GET", "Own/config/issuers");
        await createRoot("Own");
        await api.ok("POST", "Own/config/issuers", { default: "company" });
        const { message } = await failureOf(stack.up({ ...withArgs(), refresh: true }));
        assert.match(message, /is "company", which VaultPki did not create/);
        await api.ok("POST", "Own/config/issuers", own);
    });

    it("takes its own objects over after a lost state, also a policy without a mark", async () => {
        const path = "sys/policies/acl/own-admin";
        const marked = String((await api.ok("GET", path)).policy);
        assert.match(marked, /^# managed by "urn:pulumi:/m);
        await api.ok("PUT", path, { policy: marked.replace(/^#.*\n/m, "") });
        const state = await stack.exportState();
        await stack.importState({ ...state, deployment: { ...(state.deployment as object), resources: [] } });
        await stack.up(withArgs());
        assert.equal((await api.ok("GET", path)).policy, marked);
    });

    it("leaves what the team has, also in its own mounts, when it is destroyed", async () => {
        await api.ok("POST", "auth/own/role/guest", { token_ttl: 60 });
        await api.ok("POST", "canary/guest", { text: "theirs" });
        assert.deepEqual(changesOf(await stack.up(withArgs({ keepOnDestroy: false }))), {});
        await stack.destroy();
        for (const folder of ["Own/roles", "auth/own/role", "canary"])
            assert.deepEqual((await api.ok("LIST", folder)).keys, ["guest"]);
        assert.deepEqual(await readTheirs(), theirs);
    });
});
