/** Runs the `vault` quickstart: a real OpenBao issues certificates under an offline root CA, for one domain only. */
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import { openOperator } from "../../../test/support/pki/signing";
import { VaultApi } from "../../../test/support/vault/vault-api";
import { findOpenBao } from "../../services/vault/programs";
import { startSingleNode } from "../../services/vault/single-node";
import { initialiseVault } from "../../services/vault/vault-calls";
import { createOfflineCa, DOMAIN, signIssuer } from "../offline-ca";
import { openQuickstartStack } from "../stack";
import {
    runUp,
    requireProgram,
    indentAndWrap,
    runStep,
    type QuickstartContext,
    type SuggestedEdit,
} from "../steps";

export const readSource = (): string => readFileSync("tools/quickstart/programs/vault.ts", "utf8");

export const suggestedEdit: SuggestedEdit = {
    original: `domains: ["${DOMAIN}"],`,
    replacement: `domains: ["${DOMAIN}", "example.com"],`,
    outcome: "It is refused: the intermediate is not allowed to issue for that domain.",
};

export async function runSteps(context: QuickstartContext): Promise<void> {
    const { print } = context;
    const openBao = await requireProgram(context, "OpenBao from PyPI", "a minute", findOpenBao);
    const { url, token } = await runStep(context, `starting OpenBao ${openBao.version}`, async () => {
        const server = await startSingleNode({
            program: openBao,
            directory: mkdtempSync(join(tmpdir(), "openbao-")),
        });
        return { url: server.url, ...(await initialiseVault(server.url)) };
    });
    const offlineCa = openOperator();
    await createOfflineCa(context, offlineCa);
    const stack = await openQuickstartStack(context, {
        project: "vault-pki",
        providers: ["vault"],
        config: {
            "vault-pki:address": url,
            "vault-pki:folder": offlineCa.folder,
            "vault:address": url,
            "vault:token": { secret: token },
        },
    });
    const firstUpdate = await runUp(context, stack);
    print("\nVault has created a key that never leaves it, and issues nothing yet:\n");
    print(`${indentAndWrap(firstUpdate.diagnostics.map(({ message }) => message).join("\n"))}\n`);
    await signIssuer(context, offlineCa, firstUpdate);
    await runUp(context, stack);

    const api = new VaultApi(url, token);
    const requestCertificate = (name: string) =>
        api.call("POST", "pki_private_issuer/issue/server", {
            common_name: name,
            ttl: "24h",
            key_type: "ec",
            key_bits: 256,
        });
    const [allowedName, otherName] = [`shop.${DOMAIN}`, "shop.example.com"];
    const issued = await requestCertificate(allowedName);
    const refused = await requestCertificate(otherName);
    if (refused.status !== 400) throw new Error(`Vault issued a certificate for ${otherName}.`);
    print(`\nVault issues a certificate for ${allowedName}.`);
    print(`Vault refuses a certificate for ${otherName}:\n`);
    print(indentAndWrap(refused.errors.join("\n")));
    print("\nThe issued certificate's chain, up to the root CA, whose key Vault never had:\n");
    print(`  ${verifyChain(issued.data, offlineCa.read("root.pem")).join("\n  ")}`);
}

const issueResponseSchema = z.object({ certificate: z.string(), ca_chain: z.array(z.string()) });

/** Returns the common names in the certificate's chain. Throws unless the chain verifies up to the root. */
function verifyChain(data: unknown, rootPem: string): readonly string[] {
    const { certificate, ca_chain: caChain } = issueResponseSchema.parse(data);
    const chain = [certificate, ...caChain].map((pem) => new X509Certificate(pem));
    for (const [index, subjectCertificate] of chain.entries()) {
        const issuer = chain[index + 1] ?? new X509Certificate(rootPem);
        if (!subjectCertificate.checkIssued(issuer) || !subjectCertificate.verify(issuer.publicKey))
            throw new Error(`${subjectCertificate.subject} was not signed by ${issuer.subject}.`);
    }
    return chain.map(({ subject }) => /^CN=(.*)$/m.exec(subject)?.[1] ?? subject);
}
