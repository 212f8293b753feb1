/** Workloads sign in through VaultAccess, on the real engine and provider, through changes, a lost state and a destroy. */
import assert from "node:assert/strict";
import type { Server } from "node:https";
import { after, before, describe, it } from "mocha";
import type { VaultAccessArgs, VaultWorkloadRoleArgs, VaultWorkloadsArgs } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { findOpenBao, findVault } from "../../../tools/services/vault/programs";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import {
    createSigningKey,
    loseState,
    readDrift,
    startIssuer,
    vaultAccessProgram,
    type AccessOptions,
} from "../../support/vault/vault-access-program";
import { VaultApi } from "../../support/vault/vault-api";
import { readLockoutToken } from "../../support/vault/vault-pki-program";
import { openVault, openVaultStack, type RunningSingle } from "../../support/vault/vault-stack";

const SHOP = { namespace: "shop", serviceAccount: "api", policies: ["shop"] };
const DAY = 24 * 3600;
const PRIVATE_ISSUER = "https://kubernetes.default.svc.cluster.local";
const [key, privateClusterKey, nextKey] = [createSigningKey(), createSigningKey("ec"), createSigningKey()];
const refusalOf = async (run: Promise<unknown>) => (await failureOf(run)).message.replace(/\s+/g, " ");

for (const [product, findProgram] of [
    ["OpenBao", findOpenBao],
    ["HashiCorp Vault", findVault],
] as const) {
    describe(`workloads' sign-in through VaultAccess on ${product}`, function () {
        this.timeout(600_000);
        let vault: RunningSingle;
        let stack: EngineStack;
        let api: VaultApi;
        let discovery: Server;
        let main: VaultWorkloadsArgs & { issuer: string };
        let isIssuerDown = true;

        const edge = (
            role: Partial<VaultWorkloadRoleArgs> = {},
            publicKeys = [privateClusterKey.keySet],
        ) => ({
            issuer: PRIVATE_ISSUER,
            publicKeys,
            roles: { shop: { ...SHOP, boundCidrs: ["127.0.1.0/24"], ...role } },
        });
        const declare = (args: Partial<VaultAccessArgs> = {}, options?: AccessOptions) =>
            vaultAccessProgram(vault, { workloads: { main, edge: edge() }, ...args }, options);
        const signsIn = async (mount: string, jwt: string, from = "127.0.1.5", prefix = "") =>
            (await api.statusFrom(from, `${prefix}auth/${mount}/login`, { role: "shop", jwt })) === 200;
        const signIn = async (account = "shop:api", role = "shop") => {
            const login = { role, jwt: key.signToken(main.issuer, account) };
            return new VaultApi(
                vault.server.url,
                (await api.call("POST", "auth/jwt-main/login", login)).token,
            );
        };
        const works = async (client: VaultApi) =>
            (await client.call("GET", "auth/token/lookup-self")).status === 200;
        const edgeToken = () => privateClusterKey.signToken(PRIVATE_ISSUER, "shop:api");

        before(async function () {
            await requireProviders(this, "vault");
            vault = await openVault(foundOrSkip(this, await findProgram()));
            api = new VaultApi(vault.server.url, vault.token);
            const { server, trust } = await startIssuer(key.keySet, () => isIssuerDown);
            discovery = server;
            main = { ...trust, roles: { shop: SHOP } };
            stack = await openVaultStack(declare().program, vault);
        });
        after(async () => {
            await (vault as RunningSingle | undefined)?.close();
            (discovery as Server | undefined)?.close();
        });

        it("finishes a first deployment that failed because Vault could not reach the issuer", async () => {
            assert.match(await refusalOf(stack.up()), /error checking oidc discovery URL/);
            isIssuerDown = false;
            await stack.up({ refresh: true });
            await stack.up({ refresh: true, expectNoChanges: true, outputs: false });
            assert.match(await readDrift(stack, api), /as deployed/);
        });

        it("does not take a failed change of the configuration for done", async () => {
            const workloads = { main: { ...main, caBundle: undefined }, edge: edge() };
            const allowLockout = await readLockoutToken(stack.preview(declare({ workloads })));
            const change = declare({ workloads, allowLockout });
            for (const refresh of [false, true])
                assert.match(
                    await refusalOf(stack.up({ ...change, refresh })),
                    /error checking oidc discovery URL/,
                );
            await stack.up({ ...declare(), refresh: true });
            assert.match(await readDrift(stack, api), /as deployed/);
        });

        it("admits one service account, with one audience, of one cluster", async () => {
            const attempts = {
                "given keys": await signsIn("jwt-edge", edgeToken()),
                "another address": await signsIn("jwt-edge", edgeToken(), "127.0.2.5"),
                "another issuer": await signsIn(
                    "jwt-edge",
                    privateClusterKey.signToken(main.issuer, "shop:api"),
                ),
                "another account": await signsIn("jwt-main", key.signToken(main.issuer, "shop:web")),
                "another namespace": await signsIn("jwt-main", key.signToken(main.issuer, "other:api")),
                "another audience": await signsIn("jwt-main", key.signToken(main.issuer, "shop:api", "sts")),
                "another key": await signsIn("jwt-main", nextKey.signToken(main.issuer, "shop:api")),
            };
            assert.deepEqual(
                Object.entries(attempts).filter(([, isAdmitted]) => isAdmitted),
                [["given keys", true]],
            );
        });

        it("gives the tokens that External Secrets and the Vault Secrets Operator need", async () => {
            // One-time SSH passwords are leased like database users, and need no second server.
            await api.ok("POST", "sys/mounts/ssh", { type: "ssh", config: { default_lease_ttl: "24h" } });
            await api.ok("POST", "ssh/roles/shop", {
                key_type: "otp",
                default_user: "shop",
                cidr_list: "192.0.2.0/24",
            });
            await api.ok("PUT", "sys/policies/acl/shop", {
                policy: 'path "ssh/creds/shop" { capabilities = ["update"] }',
            });
            const client = await signIn();
            const {
                policies,
                type,
                renewable,
                creation_ttl: ttl,
            } = await client.ok("GET", "auth/token/lookup-self");
            assert.deepEqual(
                [policies, type, renewable, ttl],
                [["default", "shop"], "service", true, 32 * DAY],
            );
            await client.ok("PUT", "auth/token/renew-self", {});
            await client.ok("POST", "ssh/creds/shop", { ip: "192.0.2.1" });
            const { keys } = await api.ok("GET", "sys/leases/lookup/ssh/creds/shop?list=true");
            const lease = { lease_id: `ssh/creds/shop/${String(keys)}` };
            assert.ok(Number((await api.ok("PUT", "sys/leases/lookup", lease)).ttl) > DAY - 60);
            // The token may ask. Only this kind of lease has no renewal.
            const renewal = await client.call("PUT", "sys/leases/renew", { ...lease, increment: DAY });
            assert.deepEqual([renewal.status, renewal.errors], [400, ["lease is not renewable"]]);
            await client.ok("PUT", "auth/token/revoke-self", {});
            assert.equal(await works(client), false);
        });

        if (product !== "OpenBao") return;

        it("admits patterns and pipelines in place of one account, and the manual's command ends their tokens", async () => {
            const subject = "project_path:example/shop:ref_type:branch:ref:main";
            const deploy = { subjects: ["project_path:example/shop:*"], claims: { ref_protected: ["true"] } };
            const ci = {
                issuer: "https://gitlab.com",
                publicKeys: [key.pem],
                mount: "jwt/ci",
                roles: { shop: { ...deploy, policies: ["shop"] } },
            };
            const shop = {
                namespaces: ["shop", "team-*"],
                serviceAccount: "*",
                policies: ["shop"],
                tokenMaxTtl: "1h",
            };
            const workloads = { main: { ...main, roles: { shop, more: SHOP } }, edge: edge(), ci };
            await stack.up(declare({ workloads }));
            await stack.up({
                refresh: true,
                expectNoChanges: true,
                outputs: false,
                ...declare({ workloads }),
            });
            assert.match(await readDrift(stack, api), /as deployed/);
            const tryAccounts = () =>
                Promise.all(
                    ["shop:api", "team-a:web", "other:api"].map((account) =>
                        signsIn("jwt-main", key.signToken(main.issuer, account)),
                    ),
                );
            const tryJob = (claims: object) =>
                signsIn(
                    "jwt/ci",
                    key.signToken(ci.issuer, "", "vault", { sub: subject, ref_protected: "true", ...claims }),
                );
            assert.deepEqual(await tryAccounts(), [true, true, false]);
            assert.deepEqual(
                [
                    await tryJob({}),
                    await tryJob({ ref_protected: "false" }),
                    await tryJob({ sub: "project_path:other/shop:x" }),
                ],
                [true, false, false],
            );
            const [narrowed, removed] = [await signIn("team-a:web"), await signIn("shop:api", "more")];
            assert.equal((await narrowed.ok("GET", "auth/token/lookup-self")).creation_ttl, 3600);
            const jwt = key.signToken(ci.issuer, "", "vault", { sub: subject, ref_protected: "true" });
            const job = new VaultApi(
                vault.server.url,
                (await api.call("POST", "auth/jwt/ci/login", { role: "shop", jwt })).token,
            );
            assert.ok(await works(job));

            await stack.up(declare());
            assert.match(await readDrift(stack, api), /as deployed/);
            assert.deepEqual(await tryAccounts(), [true, false, false]);
            const renews = async (client: VaultApi) =>
                (await client.call("PUT", "auth/token/renew-self", {})).status === 200;
            assert.deepEqual(
                [await works(job), await works(removed), await renews(removed), await renews(narrowed)],
                [false, true, false, true],
            );
            await api.ok("PUT", "sys/leases/revoke-prefix/auth/jwt-main", { sync: true });
            assert.deepEqual([await works(removed), await works(narrowed)], [false, false]);
        });

        it("refuses to replace a protected cluster's key, and lets it rotate in two steps", async () => {
            const withKeys = (...keys: string[]) =>
                declare({ workloads: { main, edge: edge({}, keys) }, protect: ["edge"] });
            const tryKeys = async () => [
                await signsIn("jwt-edge", edgeToken()),
                await signsIn("jwt-edge", nextKey.signToken(PRIVATE_ISSUER, "shop:api")),
            ];
            assert.match(await refusalOf(stack.up(withKeys(nextKey.pem))), /would lock out edge/);
            assert.deepEqual(await tryKeys(), [true, false]);
            await stack.up(withKeys(privateClusterKey.pem, nextKey.pem));
            assert.deepEqual(await tryKeys(), [true, true]);
            await stack.up(withKeys(nextKey.pem));
            assert.deepEqual(await tryKeys(), [false, true]);
            await stack.up(withKeys(privateClusterKey.pem, nextKey.pem));
            await stack.up(declare());
        });

        it("reports changes that were made by hand, and undoes them", async () => {
            await api.ok("POST", "auth/jwt-edge/config", {
                bound_issuer: PRIVATE_ISSUER,
                jwt_validation_pubkeys: [nextKey.pem],
            });
            const role = {
                role_type: "jwt",
                user_claim: "sub",
                bound_subject: "someone",
                bound_audiences: ["vault"],
            };
            for (const name of ["shop", "extra"]) await api.ok("POST", `auth/jwt-main/role/${name}`, role);
            assert.match(
                await readDrift(stack, api),
                /jwt-edge has gained \S+, and lost \S+ in jwt_validation_pubkeys\..*role\/extra is not in the program\..*role\/shop has gained someone/,
            );
            await api.ok("DELETE", "auth/jwt-main/role/extra");
            await stack.up({ refresh: true });
            assert.match(await readDrift(stack, api), /as deployed/);
        });

        it("keeps the auth method of a renamed label", async () => {
            const renamed = (more = {}) => declare({ workloads: { main, border: { ...edge(), ...more } } });
            assert.match(
                await refusalOf(stack.up(renamed())),
                /workloads\["border"\]\.mount: .*keep the path, set it to "jwt-edge"/,
            );
            await stack.up(renamed({ mount: "jwt-edge" }));
            assert.ok(await signsIn("jwt-edge", edgeToken()));
        });

        it("keeps its auth methods when it is renamed with an alias", async () => {
            const readAccessors = async () =>
                JSON.stringify(await api.ok("GET", "sys/auth")).match(/auth_jwt_\w+/g);
            const accessors = await readAccessors();
            await stack.up(declare({}, { name: "renamed", aliases: [{ name: "access" }] }));
            await stack.up(declare({}, { aliases: [{ name: "renamed" }] }));
            assert.deepEqual(await readAccessors(), accessors);
        });

        it("leaves the auth methods of others alone", async () => {
            await api.ok("POST", "sys/auth/theirs", { type: "jwt" });
            await api.ok("POST", "sys/auth/roles", { type: "approle" });
            const at = (mount: string, adopt = false) =>
                declare({ workloads: { main, edge: edge(), more: { ...edge(), mount } }, adopt });
            assert.match(await refusalOf(stack.up(at("roles", true))), /is of type "approle", not "jwt"/);
            assert.match(await refusalOf(stack.up(at("theirs"))), /was not created by VaultAccess/);
            assert.equal((await api.call("GET", "auth/theirs/config")).status, 404);
            await stack.up(at("theirs", true));
            assert.ok(await signsIn("theirs", edgeToken()));
            await stack.up(declare());
        });

        it("takes its auth methods over after the state was lost, but not under another name", async () => {
            const mounts = await api.ok("GET", "sys/auth");
            await loseState(stack);
            assert.match(
                await refusalOf(stack.up(declare({}, { name: "other" }))),
                /another component of this stack/,
            );
            const workloads = { main, edge: edge({ boundCidrs: ["127.0.2.0/24"] }) };
            const allowLockout = await readLockoutToken(stack.up(declare({ workloads })));
            assert.ok(await signsIn("jwt-edge", edgeToken()));
            await stack.up(declare({ workloads, allowLockout }));
            assert.deepEqual(await api.ok("GET", "sys/auth"), mounts);
            assert.deepEqual(
                [await signsIn("jwt-edge", edgeToken()), await signsIn("jwt-edge", edgeToken(), "127.0.2.5")],
                [false, true],
            );
        });

        it("declares again what an older snapshot lacks", async () => {
            await api.ok("DELETE", "sys/auth/jwt-edge");
            await stack.up({ ...declare(), refresh: true });
            assert.ok(await signsIn("jwt-edge", edgeToken()));
        });

        it("is protected against destroy, until that is switched off", async () => {
            assert.match(await refusalOf(stack.destroy()), /protected/);
            assert.ok(await signsIn("jwt-edge", edgeToken()));
            await readLockoutToken(stack.preview(declare({ workloads: {} })));
            await stack.up(declare({ deletionProtection: false }));
            await stack.destroy();
            assert.deepEqual(Object.keys(await api.ok("GET", "sys/auth")).sort(), ["roles/", "token/"]);
        });

        it("works in a namespace", async () => {
            await api.ok("POST", "sys/namespaces/team", {});
            await stack.up(declare({}, { namespace: "team" }));
            assert.deepEqual(
                [
                    await signsIn("jwt-edge", edgeToken(), undefined, "team/"),
                    await signsIn("jwt-edge", edgeToken()),
                ],
                [true, false],
            );
            await readLockoutToken(stack.preview(declare()));
        });
    });
}
