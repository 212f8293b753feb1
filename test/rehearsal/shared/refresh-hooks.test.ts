/** The resource hooks of docs/adr/0083 under Pulumi's ordinary commands, in a Node program and through the plugin. */
import assert from "node:assert/strict";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault/provider";
import { after, before, describe, it } from "mocha";
import { VaultAccess } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { RemoteComponent } from "../../support/shared/languages/examples";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { createSigningKey, startIssuer } from "../../support/vault/vault-access-program";
import { VaultApi } from "../../support/vault/vault-api";
import { openVault, openVaultStack } from "../../support/vault/vault-stack";

const KEY = createSigningKey("ec");
const ROLES = "auth/jwt-apps/role";
const ROW = /\+ contractors: .*admin/g;

for (const isPlugin of [false, true])
    describe(`the hooks of a gate ${isPlugin ? "through the plugin" : "in a Node program"}`, function () {
        this.timeout(600_000);
        const ends: (() => unknown)[] = [];
        let [stack, api, directory, group] = [] as unknown as [EngineStack, VaultApi, string, string];
        let version: { policies?: string[]; withoutMail?: true } = {};

        const up = (options = {}) => stack.up({ outputs: false, ...options });
        const readPolicies = async () => String((await api.call("GET", group)).data.policies);

        async function bindRoles(account: string): Promise<void> {
            for (const name of ["shop", "mail"])
                await api.call("POST", `${ROLES}/${name}`, {
                    role_type: "jwt",
                    bound_subject: `system:serviceaccount:${name}:${account}`,
                });
        }

        /** Release 0.6.0 stored neither digests nor hooks. */
        async function forgetDigests(): Promise<void> {
            const text = JSON.stringify(await stack.exportState(), (key, value: unknown) =>
                ["grantDigests", "resourceHooks"].includes(key) ? undefined : value,
            );
            await stack.command(["stack", "import"], text);
        }

        before(async function () {
            await requireProviders(this, "vault");
            const vault = await openVault(foundOrSkip(this, await findOpenBao()));
            const { server, trust } = await startIssuer(KEY.keySet);
            ends.push(
                () => vault.close(),
                () => server.close(),
            );
            const { url: address } = vault.server;
            [api, directory] = [new VaultApi(address, vault.token), vault.directory];
            stack = await openVaultStack(() => {
                const { policies = ["reader", "admin"], withoutMail } = version;
                const declareRole = (namespace: string) => ({
                    namespace,
                    serviceAccount: "api",
                    policies: ["reader"],
                });
                const roles = {
                    shop: declareRole("shop"),
                    ...(!withoutMail && { mail: declareRole("mail") }),
                };
                const args = {
                    address: "https://vault.example.org",
                    oidc: { ...trust, clientId: "vault", clientSecret: pulumi.secret("not checked") },
                    groups: { contractors: { policies } },
                    workloads: { apps: { issuer: "https://apps.example.org", publicKeys: [KEY.pem], roles } },
                    deletionProtection: false,
                };
                const opts = {
                    providers: [new Provider("vault", { address, token: pulumi.secret(vault.token) })],
                };
                if (isPlugin) new RemoteComponent("portcullis:VaultAccess", "access", args, opts);
                else new VaultAccess("access", args, opts);
                return Promise.resolve({});
            }, vault);
            await up();
            const { keys } = (await api.call("GET", "identity/group/name?list=true")).data;
            group = `identity/group/name/${String(keys)}`;
        });
        after(async () => {
            for (const end of ends) await end();
        });

        it("show what a preview has refreshed", async () => {
            await api.call("POST", group, { policies: ["reader"] });
            assert.match((await stack.preview({ refresh: true })).stdout, ROW);
        });

        it("show and check the first change after an upgrade, and nothing if there is none", async () => {
            await forgetDigests();
            const { diagnostics } = await up({ refresh: true });
            assert.equal(diagnostics.flatMap(({ message }) => message.match(ROW) ?? []).length, 1);
            assert.match(await readPolicies(), /admin/);

            await forgetDigests();
            assert.doesNotMatch((await up({ refresh: true })).stdout, /Who gets in|Not known/);

            await forgetDigests();
            await bindRoles("other");
            assert.match((await failureOf(up({ refresh: true }))).message, /would lock out everybody/);
            assert.match(String((await api.call("GET", `${ROLES}/shop`)).data.bound_subject), /other$/);
            await bindRoles("api");
            await up({ refresh: true });
        });

        it("show a deletion in a preview that refreshes, whose plan applies", async () => {
            version = { policies: ["reader"], withoutMail: true };
            assert.doesNotMatch((await stack.preview()).stdout, /Not known/);
            const options = { refresh: true, plan: join(directory, "plan.json") };
            assert.match((await stack.preview(options)).stdout, /- mail\/api: of apps, role mail/);
            await up(options);
            assert.equal(await readPolicies(), "reader");
        });

        it("let `refresh` and `destroy` run without the program", async () => {
            await stack.refresh();
            await stack.destroy();
            assert.equal((await api.call("GET", "sys/auth")).data["jwt-apps/"], undefined);
        });
    });
