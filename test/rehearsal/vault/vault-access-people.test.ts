/** People sign in through VaultAccess, with a real Keycloak. The lock-out check's verdicts are compared with sign-ins. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { admitsCaller } from "../../../provider/shared/access/admits";
import { ADMINISTRATOR_POLICY, POLICIES } from "../../../provider/vault/initialization/policies";
import type { VaultAccessArgs, VaultOidcArgs } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { findKeycloak, startKeycloak, type Keycloak } from "../../../tools/services/aws/keycloak";
import { findOpenBao, findVault, type VaultProgram } from "../../../tools/services/vault/programs";
import { startBrowser, visit } from "../../support/aws/sign-in/browser";
import { codeNow } from "../../support/aws/sign-in/keycloak-realm";
import { addEndedAccessCases } from "../../support/ended-access/vault-people";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { limitToken, readVaultPolicy } from "../../support/vault/deployer-token";
import {
    exportResources,
    loseState,
    PUBLIC_ADDRESS,
    readDrift,
    vaultAccessProgram,
} from "../../support/vault/vault-access-program";
import { buildRealm, CLIENT, PASSWORD } from "../../support/vault/vault-access-realm";
import { VaultApi } from "../../support/vault/vault-api";
import { readLockoutToken } from "../../support/vault/vault-pki-program";
import { openVault, openVaultStack, type RunningSingle } from "../../support/vault/vault-stack";
import { readAccess } from "../../support/shared/access";

const UI_CALLBACK = `${PUBLIC_ADDRESS}/ui/vault/auth/oidc/oidc/callback`;
const REDIRECT_URIS = ["http://localhost:8250/oidc/callback", UI_CALLBACK];
const GROUPS = {
    platform: { name: "/platform", administrators: true },
    developers: { name: "/developers", policies: ["reader"] },
};
const MFA = { mfa: { values: ["otp"] } };

describe("people's sign-in through VaultAccess", function () {
    this.timeout(12 * 60_000);
    let keycloak: Keycloak;
    before(async function () {
        await requireProviders(this, "vault");
        keycloak = await startKeycloak(
            foundOrSkip(this, await findKeycloak()).home,
            buildRealm(REDIRECT_URIS),
        );
    });
    after(() => (keycloak as Keycloak | undefined)?.end());

    for (const [product, findProgram] of [
        ["HashiCorp Vault", findVault],
        ["OpenBao", findOpenBao],
    ] as const) {
        describe(`on ${product}`, () => {
            let program: VaultProgram;
            let vault: RunningSingle;
            let deployer: RunningSingle;
            let stack: EngineStack;
            let api: VaultApi;

            const declare = (oidc: Partial<VaultOidcArgs> = {}, args: Partial<VaultAccessArgs> = {}) =>
                vaultAccessProgram(deployer, {
                    oidc: { issuer: keycloak.realmUrl, caBundle: keycloak.caPem, ...CLIENT, ...oidc },
                    groups: GROUPS,
                    ...args,
                });
            const credentialsOf = (username: string) => ({ username, password: PASSWORD, otp: codeNow() });

            /** Makes the web UI's requests. The browser stops at the callback, whose page only passes on the code. */
            async function signIn(username: string, mount = "oidc") {
                const anonymous = new VaultApi(vault.server.url);
                const { auth_url: start } = await anonymous.ok("POST", `auth/${mount}/oidc/auth_url`, {
                    redirect_uri: UI_CALLBACK,
                });
                const { address: url } = await visit(
                    new URL(String(start)),
                    keycloak.caPem,
                    credentialsOf(username),
                    PUBLIC_ADDRESS,
                );
                assert.equal(`${url.origin}${url.pathname}`, UI_CALLBACK);
                const query = new URLSearchParams(
                    [...url.searchParams].filter(([key]) => ["state", "code"].includes(key)),
                );
                return anonymous.call("GET", `auth/${mount}/oidc/callback?${query.toString()}`);
            }
            async function listPolicies(token: string | undefined) {
                if (token === undefined) return "no token";
                const { identity_policies: policies = [] } = await api
                    .as(token)
                    .ok("GET", "auth/token/lookup-self");
                return z.array(z.string()).parse(policies).sort();
            }
            const signInForPolicies = async (username: string) =>
                listPolicies((await signIn(username)).token);
            async function assertRefused(username: string, reason: RegExp): Promise<void> {
                const { token, errors } = await signIn(username);
                assert.equal(token, undefined);
                assert.match(errors.join(), reason);
            }
            async function listGroups() {
                const { keys } = await api.ok("GET", "identity/group/name?list=true");
                return z.array(z.string()).parse(keys).sort();
            }
            async function isRecorded(caller: Record<string, string>) {
                const record = (await exportResources(stack)).find(({ name }) => name === "access-access");
                const { gates } = readAccess(record?.outputs);
                return gates.some((gate) => admitsCaller(gate, caller, new Date()));
            }

            before(async function () {
                program = foundOrSkip(this, await findProgram());
                vault = await openVault(program);
                api = new VaultApi(vault.server.url, vault.token);
                await api.ok("PUT", `sys/policies/acl/${ADMINISTRATOR_POLICY}`, {
                    policy: POLICIES[ADMINISTRATOR_POLICY],
                });
                const policy = readVaultPolicy("vault-access");
                deployer = await limitToken(vault, policy + policy.replaceAll("oidc", "staff"));
                stack = await openVaultStack(declare().program, vault);
                assert.deepEqual((await stack.up()).outputs.redirectUris?.value, REDIRECT_URIS);
            });
            after(() => (vault as RunningSingle | undefined)?.close());

            it("gives members the policies of all their groups, and others no token", async () => {
                assert.deepEqual(await signInForPolicies("ada"), [ADMINISTRATOR_POLICY, "reader"]);
                assert.deepEqual(await signInForPolicies("bob"), ["reader"]);
                await assertRefused("eve", /claim "groups" does not match/);
                await assertRefused("joe", /"groups" claim not found/);
                assert.deepEqual(
                    [await isRecorded({ group: "/developers" }), await isRecorded({ group: "/sales" })],
                    [true, false],
                );
            });

            it("signs in from the command line, with a token that names the person and cannot be extended", async () => {
                const browser = startBrowser(
                    join(vault.directory, "browser"),
                    keycloak.caPem,
                    credentialsOf("ada"),
                );
                const env = { ...browser.environment, HOME: vault.directory, VAULT_ADDR: vault.server.url };
                const login = promisify(execFile)(program.command, ["login", "-method=oidc", "-token-only"], {
                    env,
                    timeout: 120_000,
                });
                const ada = api.as((await login.finally(browser.end)).stdout.trim());
                await ada.ok("GET", "sys/auth");
                await ada.ok("POST", "auth/token/renew-self", { increment: "10h" });
                const { ttl, meta } = await ada.ok("GET", "auth/token/lookup-self");
                assert.ok(Number(ttl) <= 3600, String(ttl));
                assert.deepEqual(meta, { role: "people", username: "ada" });
            });

            it("keeps the client's secret out of the plain state, and sees no drift", async () => {
                assert.ok(!JSON.stringify(await stack.exportState()).includes(CLIENT.clientSecret));
                await stack.up({ refresh: true, expectNoChanges: true, outputs: false });
                assert.ok(!JSON.stringify(await stack.exportState()).includes(CLIENT.clientSecret));
            });

            if (product === "OpenBao")
                addEndedAccessCases(() => ({
                    ...{ keycloak, vault, stack, signIn, deployerToken: deployer.token },
                    async deploy({ withoutPlatform, refresh = false } = {}) {
                        const groups = withoutPlatform ? { developers: GROUPS.developers } : GROUPS;
                        const up = (allowLockout?: string) =>
                            stack.up({ ...declare({}, { groups, allowLockout }), refresh, outputs: false });
                        // Removing the last group of administrators needs a confirmation.
                        return up().catch(async (error: unknown) => {
                            if (
                                !(error instanceof Error) ||
                                !error.message.includes("would lock out /platform")
                            )
                                throw error;
                            return up(await readLockoutToken(Promise.reject(error)));
                        });
                    },
                }));

            it("requires a second factor, once that is confirmed", async () => {
                const allowLockout = await readLockoutToken(stack.up(declare(MFA)));
                assert.deepEqual(await signInForPolicies("bob"), ["reader"]);
                await stack.up(declare(MFA, { allowLockout }));
                await assertRefused("bob", /claim "amr"/);
                assert.deepEqual(await signInForPolicies("ada"), [ADMINISTRATOR_POLICY, "reader"]);
            });

            if (product !== "OpenBao") return;

            it("refuses a claim that Keycloak does not send, which really locks everybody out", async () => {
                const wrong = { mfa: { values: ["mfa"] } };
                const allowLockout = await readLockoutToken(stack.up(declare(wrong)));
                await stack.up(declare(wrong, { allowLockout }));
                await assertRefused("ada", /claim "amr" does not match/);
                await stack.up(declare({ mfa: { values: ["mfa", "otp"] } }));
                await stack.up(declare(MFA));
                assert.deepEqual(await signInForPolicies("ada"), [ADMINISTRATOR_POLICY, "reader"]);
            });

            it("refuses another client, and the loss of a protected group", async () => {
                await readLockoutToken(stack.preview(declare({ ...MFA, clientId: "other" })));
                const change = declare(MFA, {
                    groups: { developers: GROUPS.developers },
                    protect: [ADMINISTRATOR_POLICY],
                });
                assert.match(
                    (await failureOf(stack.up(change))).message,
                    /would lock out \/platform and portcullis-administrator/,
                );
                assert.deepEqual(await signInForPolicies("ada"), [ADMINISTRATOR_POLICY, "reader"]);
            });

            it("follows a renamed label, and a label that names another group", async () => {
                const { token } = await signIn("ada");
                await stack.up(
                    declare(MFA, {
                        groups: {
                            admins: GROUPS.platform,
                            developers: { name: "/sales", policies: ["sales"] },
                        },
                    }),
                );
                assert.deepEqual(await listPolicies(token), [ADMINISTRATOR_POLICY]);
                assert.deepEqual(await signInForPolicies("eve"), ["sales"]);
                assert.deepEqual(await signInForPolicies("ada"), [ADMINISTRATOR_POLICY]);
                await stack.up(declare(MFA));
                await assertRefused("eve", /claim "groups" does not match/);
            });

            it("follows a label whose case changes, and with it the group's name", async () => {
                for (const label of ["Ops", "ops"])
                    await stack.up(declare(MFA, { groups: { ...GROUPS, [label]: { policies: ["ops"] } } }));
                assert.equal((await listGroups()).length, 3);
                await stack.up(declare(MFA));
            });

            it("takes its objects over after the state was lost", async () => {
                const { token } = await signIn("ada");
                await loseState(stack);
                const { stdout } = await stack.up({ ...declare(MFA), diff: true });
                assert.ok(
                    !`${stdout}${JSON.stringify(await stack.exportState())}`.includes(CLIENT.clientSecret),
                );
                assert.deepEqual(await listPolicies(token), [ADMINISTRATOR_POLICY, "reader"]);
                assert.deepEqual(await signInForPolicies("ada"), [ADMINISTRATOR_POLICY, "reader"]);
                await stack.preview({ ...declare(MFA), expectNoChanges: true });
            });

            it("reports a group that was changed by hand", async () => {
                assert.match(await readDrift(stack, api), /as deployed/);
                const [name = ""] = await listGroups();
                await api.ok("POST", `identity/group/name/${name}`, { policies: ["reader", "writer"] });
                assert.match(
                    await readDrift(stack, api),
                    /^The group oidc-developers-\w+ has gained writer in policies\.$/,
                );
                await stack.up({ ...declare(MFA), refresh: true });
                assert.match(await readDrift(stack, api), /as deployed/);
            });

            it("takes a group's policies from someone who left it, and then the sign-in", async () => {
                const { token } = await signIn("ada");
                await keycloak.administer("DELETE", "staff/users/id-of-ada/groups/id-of-platform");
                // Vault only learns of it at the next sign-in, which also changes the earlier token.
                assert.deepEqual(await listPolicies(token), [ADMINISTRATOR_POLICY, "reader"]);
                assert.deepEqual(await signInForPolicies("ada"), ["reader"]);
                assert.deepEqual(await listPolicies(token), ["reader"]);
                await keycloak.administer("DELETE", "staff/users/id-of-ada/groups/id-of-developers");
                await assertRefused("ada", /"groups" claim not found/);
                // A refused sign-in changes nothing, but removing the group from the program does at once.
                assert.deepEqual(await listPolicies(token), ["reader"]);
                await stack.up(declare(MFA, { groups: { platform: GROUPS.platform } }));
                assert.deepEqual(await listPolicies(token), []);
                const env = { VAULT_ADDR: vault.server.url, VAULT_TOKEN: vault.token };
                await promisify(execFile)(
                    program.command,
                    ["lease", "revoke", "-sync", "-prefix", "auth/oidc/"],
                    { env },
                );
                assert.equal((await api.as(token ?? "").call("GET", "auth/token/lookup-self")).status, 403);
            });

            it("moves to another path with its groups", async () => {
                const moved = (args = {}) => declare({ mount: "staff" }, args);
                await stack.up(moved({ allowLockout: await readLockoutToken(stack.preview(moved())) }));
                const auth = z
                    .record(z.string(), z.object({ accessor: z.string() }))
                    .parse(await api.ok("GET", "sys/auth"));
                assert.deepEqual(Object.keys(auth).sort(), ["staff/", "token/"]);
                const groups = await listGroups();
                assert.match(groups.join(), /^staff-developers-\w+,staff-platform-\w+$/);
                const { alias } = await api.ok("GET", `identity/group/name/${groups[1] ?? ""}`);
                assert.equal(
                    z.object({ mount_accessor: z.string() }).parse(alias).mount_accessor,
                    auth["staff/"]?.accessor,
                );
            });
        });
    }
});
