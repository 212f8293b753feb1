/** VaultPki below a company's authorities, on the real engine and both servers, with a proxy for its lists. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import type { SignedIssuerArgs } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { pollUntil } from "../../../tools/services/shared/poll";
import { findOpenBao, findVault } from "../../../tools/services/vault/programs";
import { findingsOf, findPkilint } from "../../oracles/pki/pkilint";
import { findVerifiers, type Verifiers } from "../../oracles/pki/verifiers";
import { packChain, PSS, RSA_KEY, signWithOpenSsl } from "../../support/pki/company-authorities";
import { EC, openOperator, type Operator } from "../../support/pki/signing";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { VaultApi } from "../../support/vault/vault-api";
import { DOMAIN, outputOf, readLockoutToken, vaultPkiProgram } from "../../support/vault/vault-pki-program";
import { openVault, openVaultStack, type RunningSingle } from "../../support/vault/vault-stack";

const leafSchema = z.object({ certificate: z.string(), ca_chain: z.array(z.string()) });

for (const [product, findProgram] of Object.entries({ OpenBao: findOpenBao, Vault: findVault })) {
    describe(`an issuer in ${product} below a company's authorities`, function () {
        this.timeout(900_000);
        let vault: RunningSingle;
        let api: VaultApi;
        let stack: EngineStack;
        let operator: Operator;
        let verifiers: Verifiers;
        const proxy = createServer(({ url = "" }, response) =>
            get(vault.server.url + url, (answer) => answer.pipe(response)),
        );

        const program = (signed?: SignedIssuerArgs, allowLockout?: string) => {
            const revocationUrl = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
            return vaultPkiProgram(vault, {
                signed,
                allowLockout,
                revocationUrl,
                snapshot: undefined,
                drill: undefined,
            });
        };

        /** Deploys the chain as one PKCS#7 file, and returns a leaf with the chain that Vault sends. */
        async function issueBelow(chain: readonly string[], replacesRoot = false) {
            const file = packChain(operator, chain.toReversed()).toString("base64");
            const signed = { issuer: file, root: file };
            const token = replacesRoot
                ? await readLockoutToken(stack.preview({ program: program(signed) }))
                : undefined;
            await stack.up({ program: program(signed, token) });
            operator.request("leaf", `/CN=shop.${DOMAIN}`, EC);
            const issue = () =>
                api.ok("POST", "pki_private_issuer/sign/server", { csr: operator.read("leaf.csr") });
            // Vault dates a leaf back by 30 seconds, and refuses while its issuer is younger than that.
            await pollUntil("the issuer signs", 60_000, () => issue().then(() => true), 2_000);
            const { certificate, ca_chain } = leafSchema.parse(await issue());
            assert.deepEqual(
                ca_chain,
                chain.map((pem) => pem.trim()),
            );
            const presented = {
                roots: chain.at(-1) ?? "",
                chain: [certificate, ...ca_chain.slice(0, -1)].join("\n"),
            };
            assert.deepEqual(
                [await verifiers.openssl(presented), await verifiers.go(presented)],
                ["valid", "valid"],
            );
            return { certificate, presented };
        }

        before(async function () {
            operator = openOperator();
            await requireProviders(this, "vault");
            verifiers = foundOrSkip(this, await findVerifiers());
            vault = await openVault(foundOrSkip(this, await findProgram()));
            api = new VaultApi(vault.server.url, vault.token);
            await once(proxy.listen(0, "127.0.0.1"), "listening");
            stack = await openVaultStack(program(), vault);
            operator.write("issuer.csr", outputOf((await stack.up()).outputs, "request"));
        });
        after(async () => {
            proxy.close();
            operator.close();
            await (vault as RunningSingle | undefined)?.close();
        });

        it("works in four tiers with RSA-PSS, and lists a revoked leaf within minutes", async function () {
            const tier = { key: RSA_KEY, flags: PSS };
            const { certificate, presented } = await issueBelow(
                signWithOpenSsl(operator, [tier, tier, tier, tier]),
            );
            const check = () => verifiers.openssl(presented, "-crl_check", "-crl_download");
            const fetchedThroughProxy = once(proxy, "request");
            assert.equal(await check(), "valid");
            await fetchedThroughProxy;
            await api.ok("POST", "pki_private_issuer/revoke", { certificate });
            await pollUntil(
                "the leaf is on its list",
                300_000,
                async () => (await check()) === "revoked",
                5_000,
            );

            const { python } = foundOrSkip(this, await findPkilint());
            writeFileSync(operator.path("issuer.crl"), await api.bytes("pki_private_issuer/crl"));
            assert.deepEqual(await findingsOf(python, [[operator.path("issuer.crl")]]), [[]]);
        });

        it("works directly below a root, even without the right to sign lists", async () => {
            await issueBelow(
                signWithOpenSsl(operator, [{}, { extensions: { keyUsage: "keyCertSign" } }]),
                true,
            );
        });
    });
}
