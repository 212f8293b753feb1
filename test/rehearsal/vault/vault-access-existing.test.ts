/** VaultAccess beside a team's own auth methods and groups, on the real engine, provider, OpenBao and API server. */
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { execFileSync } from "node:child_process";
import { after, before, describe, it } from "mocha";
import { deriveGroupName } from "../../../components/vault/vault-access/settings";
import type { VaultAccessArgs, VaultWorkloadsArgs } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { parseKubeconfig } from "../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { BUILDING, openKubernetes, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { requestToken } from "../../support/kubernetes/service-accounts";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { loseState, vaultAccessProgram } from "../../support/vault/vault-access-program";
import { VaultApi } from "../../support/vault/vault-api";
import { openVault, openVaultStack, type RunningSingle } from "../../support/vault/vault-stack";

const SHOP = { namespace: "shop", serviceAccount: "api", policies: ["shop"] };
const THEIR_ROLE = { role_type: "jwt", user_claim: "sub", bound_audiences: ["theirs"] };
const THEIR_GROUP = deriveGroupName("oidc", "platform").toUpperCase();
const readRefusal = async (run: Promise<unknown>) => (await failureOf(run)).message.replace(/\s+/g, " ");

describe("VaultAccess on a Vault and a cluster that a team set up", function () {
    this.timeout(600_000);
    this.bail(true);
    const cleanups: (() => unknown)[] = [];
    let vault: RunningSingle;
    let kubernetes: KubernetesGround;
    let api: VaultApi;
    let stack: EngineStack;
    let trust: { issuer: string; caBundle: string };
    let theirs: unknown;

    const declare = (
        main: Partial<VaultWorkloadsArgs> = {},
        args: Partial<VaultAccessArgs> = {},
        token = vault.token,
    ) =>
        vaultAccessProgram(
            { ...vault, token },
            {
                workloads: { main: { ...trust, mount: "cluster", roles: { shop: SHOP }, ...main } },
                deletionProtection: false,
                ...args,
            },
        );
    const withPeople = (mount: string, groups = {}) => ({
        oidc: { ...trust, clientId: "vault", clientSecret: "purple-monkey", mount },
        groups: { platform: { administrators: true }, ...groups },
    });
    const runKubectl = (command: string) =>
        execFileSync("kubectl", ["--kubeconfig=kubeconfig", "--cache-dir=cache", ...command.split(" ")], {
            cwd: vault.directory,
            encoding: "utf8",
        });
    const signIn = async () => {
        const jwt = await requestToken(kubernetes, { namespace: "shop", name: "api", audience: "vault" });
        await api.ok("POST", "auth/cluster/login", { role: "shop", jwt });
    };
    const readTheirs = () =>
        Promise.all(
            ["sys/auth/jwt-main", "auth/jwt-main/role/shop", `identity/group/name/${THEIR_GROUP}`].map(
                (path) => api.ok("GET", path),
            ),
        );

    before(async function () {
        this.timeout(BUILDING);
        await requireProviders(this, "vault");
        vault = await openVault(foundOrSkip(this, await findOpenBao()));
        cleanups.push(() => vault.close());
        kubernetes = await openKubernetes(this, join(vault.directory, "kubernetes"), [], ["shop"]);
        cleanups.push(() => kubernetes.end());
        writeFileSync(join(vault.directory, "kubeconfig"), kubernetes.kubeconfig);
        runKubectl("create serviceaccount api --namespace=shop");
        const { server, caPem } = parseKubeconfig(kubernetes.kubeconfig);
        trust = { issuer: server, caBundle: caPem };
        api = new VaultApi(vault.server.url, vault.token);
        await api.ok("POST", "sys/auth/jwt-main", { type: "jwt" });
        await api.ok("POST", "auth/jwt-main/role/Shop", THEIR_ROLE);
        await api.ok("POST", "identity/group", { name: THEIR_GROUP, policies: ["theirs"] });
        theirs = await readTheirs();
        stack = await openVaultStack(declare().program, vault);
    });
    after(async () => {
        for (const cleanup of cleanups.reverse()) await cleanup();
    });

    it("names the team's objects in the preview, even with `adopt`", async () => {
        assert.match(
            await readRefusal(
                stack.preview(declare({ mount: undefined }, { ...withPeople("oidc"), adopt: true })),
            ),
            /"jwt-main" already exists.* holds the role "shop"\. .*group "oidc-platform-\w+"/,
        );
    });

    it("writes nothing with a token that may not look", async () => {
        const policy = 'path "*" { capabilities = ["create", "update", "sudo"] }';
        await api.ok("POST", "sys/policies/acl/blind", { policy });
        const { token } = await api.call("POST", "auth/token/create", { policies: ["blind"] });
        assert.match(await readRefusal(stack.up(declare({}, {}, token))), /could not be looked up/);
        assert.ok(!("cluster/" in (await api.ok("GET", "sys/auth"))));
    });

    it("adopts no auth method whose configuration the token may write, but not read", async () => {
        const createKey = () =>
            generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({
                type: "spki",
                format: "pem",
            });
        await api.ok("POST", "sys/auth/hidden", { type: "jwt" });
        await api.ok("POST", "auth/hidden/config", { jwt_validation_pubkeys: [createKey()] });
        const config = await api.ok("GET", "auth/hidden/config");
        const policy = `path "*" { capabilities = ["create", "read", "update", "list", "sudo"] }
            path "auth/hidden/config" { capabilities = ["create", "update"] }`;
        await api.ok("POST", "sys/policies/acl/write-only", { policy });
        const { token } = await api.call("POST", "auth/token/create", { policies: ["write-only"] });
        const main = { mount: "hidden", caBundle: undefined, publicKeys: [createKey()] };
        assert.match(
            await readRefusal(stack.up(declare(main, { adopt: true }, token))),
            /could not be looked up.*auth\/hidden\/config.*permission denied/,
        );
        assert.deepEqual(await api.ok("GET", "auth/hidden/config"), config);
        const adopting = declare(main, { adopt: true });
        assert.match(await readRefusal(stack.preview(adopting)), /holds a configuration/);

        await api.ok("DELETE", "sys/auth/hidden");
        await api.ok("POST", "sys/auth/hidden", { type: "jwt" });
        assert.doesNotMatch((await stack.preview(adopting)).stdout, /could not be looked up/);
        await api.ok("DELETE", "sys/auth/hidden");
    });

    it("says why discovery fails, and works after either remedy", async () => {
        const failure = await failureOf(stack.up(declare()));
        assert.match(failure.message, /error checking oidc discovery URL/);
        const advice = failure.report.diagnostics.map(({ message }) => message).join("\n");
        const [getKeys = "", bind = ""] = [...advice.matchAll(/`kubectl (.+?)`/g)].map((match) => match[1]);
        await stack.up({
            ...declare({ caBundle: undefined, publicKeys: [runKubectl(getKeys)] }),
            refresh: true,
        });
        await signIn();
        runKubectl(bind);
        const { stdout } = await stack.up(declare({}, withPeople("staff")));
        assert.match(stdout, /groups\["platform"\]\.administrators: This grants nothing/);
        await signIn();
    });

    it("refuses a role and an alias that the team has added since", async () => {
        await api.ok("POST", "auth/cluster/role/ci", THEIR_ROLE);
        const { id } = await api.ok("POST", "identity/group", { name: "operators", type: "external" });
        const { accessor } = await api.ok("GET", "sys/auth/staff");
        await api.ok("POST", "identity/group-alias", {
            name: "OPS",
            mount_accessor: accessor,
            canonical_id: id,
        });
        const people = withPeople("staff", { ops: { policies: ["ops"] }, free: { policies: ["ops"] } });
        const refusal = await readRefusal(
            stack.preview(declare({ roles: { shop: SHOP, ci: SHOP } }, people)),
        );
        assert.match(refusal, /"auth\/cluster\/role\/ci" already exists.* belongs to the group "operators"/);
        assert.doesNotMatch(refusal, /groups\["free"\]/);
    });

    it("takes its own objects over after a lost state, and leaves the team's at a destroy", async () => {
        await loseState(stack);
        await stack.up(declare({}, withPeople("staff")));
        const { stdout } = await stack.up({ ...declare({}, withPeople("staff")), expectNoChanges: true });
        assert.doesNotMatch(stdout, /kubectl/);
        await stack.destroy();
        assert.deepEqual(Object.keys(await api.ok("GET", "sys/auth")).sort(), [
            "cluster/",
            "jwt-main/",
            "token/",
        ]);
        assert.deepEqual((await api.ok("GET", "auth/cluster/role?list=true")).keys, ["ci"]);
        assert.deepEqual(await readTheirs(), theirs);
    });
});
