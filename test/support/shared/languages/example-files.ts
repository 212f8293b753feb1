/** The files that the reference's examples read: an authority, a server's certificate, an identity provider's metadata. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { metadataOf } from "../../aws/sign-in/saml-metadata";
import { makeTiers } from "../../pki/tiers";

export async function writeExampleFiles(folder: string): Promise<void> {
    const { root, intermediate, server } = await makeTiers();
    const files = {
        "root-ca.pem": root.pem,
        "vault.pem": `${server.pem}${intermediate.pem}`,
        "vault-key.pem": server.key,
        "client-secret.txt": "purple-monkey\n",
        "bao.sha256": "a1".repeat(32),
        "metadata.xml": metadataOf([{ certificatePem: root.pem }]),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}
