/** VaultPki and VaultAccess as other languages get them: constructed by the plugin, which answers the engine's transforms. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { openDeployment, OPENING, skipWherePlain, type Deployment } from "../../support/shared/deployment";
import { RemoteComponent } from "../../support/shared/languages/examples";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { createSigningKey, startIssuer } from "../../support/vault/vault-access-program";
import { VaultApi } from "../../support/vault/vault-api";
import { DOMAIN } from "../../support/vault/vault-pki-program";
import { openVault, type RunningSingle } from "../../support/vault/vault-stack";

describe("Vault's configuration, constructed by the plugin", function () {
    this.timeout(300_000);
    let vault: RunningSingle | undefined;
    let deployment: Deployment | undefined;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await requireProviders(this, "vault");
        vault = await openVault(foundOrSkip(this, await findOpenBao()));
    });
    after(async () => {
        await deployment?.close();
        await vault?.close();
    });

    it("recovers from a destroy with the same key", async () => {
        assert.ok(vault);
        const { server, token } = vault;
        const program = () => {
            const provider = new Provider("vault", { address: server.url, token: pulumi.secret(token) });
            const args = {
                address: server.url,
                commonName: "Example Issuer",
                organization: "Example",
                country: "FR",
                domains: [DOMAIN],
                certManager: { boundCidrs: ["127.0.0.0/24"] },
                deletionProtection: false,
            };
            const pki = new RemoteComponent("portcullis:VaultPki", "pki", args, { providers: [provider] });
            return Promise.resolve({ stage: pki.stage });
        };
        const plugins = await choosePlugins(["vault"], { cli: await findPulumi(), workDir: process.cwd() });
        deployment = await openDeployment({ program, plugins, config: () => ({}) });
        const listKeys = async () =>
            (await new VaultApi(server.url, token).ok("LIST", "pki_private_issuer/keys")).keys;

        await deployment.stack.up();
        const keys = await listKeys();
        await deployment.stack.destroy();
        assert.equal((await deployment.stack.up()).changes.import, 1);
        assert.deepEqual(await listKeys(), keys);
    });

    it("signs a workload in, and encrypts a client secret that was given as plain text", async () => {
        assert.ok(vault);
        const { server, token } = vault;
        const key = createSigningKey();
        const { server: issuer, trust } = await startIssuer(key.keySet);
        const program = () => {
            const provider = new Provider("vault", { address: server.url, token: pulumi.secret(token) });
            const shop = { namespace: "shop", serviceAccount: "api", policies: ["shop"] };
            const args = {
                address: server.url,
                oidc: { ...trust, clientId: "vault", clientSecret: "purple-monkey" },
                groups: { platform: { administrators: true } },
                workloads: { main: { ...trust, roles: { shop } } },
            };
            new RemoteComponent("portcullis:VaultAccess", "access", args, { providers: [provider] });
            return Promise.resolve();
        };
        const plugins = await choosePlugins(["vault"], { cli: await findPulumi(), workDir: process.cwd() });
        const access = await openDeployment({ program, plugins, config: () => ({}) });
        try {
            const { stdout } = await access.stack.up({ diff: true, outputs: false });
            assert.doesNotMatch(stdout + JSON.stringify(await access.stack.exportState()), /purple-monkey/);
            const signIn = (account: string) =>
                new VaultApi(server.url).call("POST", "auth/jwt-main/login", {
                    role: "shop",
                    jwt: key.signToken(trust.issuer, account),
                });
            assert.deepEqual(
                [(await signIn("shop:api")).status, (await signIn("shop:web")).status],
                [200, 400],
            );
        } finally {
            issuer.close();
            await access.close();
        }
    });
});
