/** Creates certificate requests (PKCS#10) with the extensions of a CA or a TLS server. */
import { createPublicKey, webcrypto } from "node:crypto";
import {
    selectWebCryptoAlgorithms,
    loadX509Library,
    buildX509Name,
    type Subject,
} from "../x509/certificates";
import { readPrivateKey } from "../x509/keys";
import { buildExtensions, type ExtensionOptions } from "./extensions";
import { withNamedCurve } from "../x509/key-encoding";

export type CsrContent = ExtensionOptions & { readonly subject: Subject };

/** Creates a CSR in PEM form, signed by the key with SHA-256, or with SHA-384 for P-384. */
export async function createCsr(content: CsrContent, privateKeyPem: string): Promise<string> {
    const library = await loadX509Library();
    const key = withNamedCurve(readPrivateKey(privateKeyPem));
    const { importAlgorithm, signingAlgorithm } = selectWebCryptoAlgorithms(key);
    const { subtle } = webcrypto;
    const pkcs8 = key.export({ type: "pkcs8", format: "der" });
    const spki = createPublicKey(key).export({ type: "spki", format: "der" });
    const privateKey = await subtle.importKey("pkcs8", pkcs8, importAlgorithm, false, ["sign"]);
    const publicKey = await subtle.importKey("spki", spki, importAlgorithm, true, ["verify"]);
    const request = await library.Pkcs10CertificateRequestGenerator.create(
        {
            name: buildX509Name(library, content.subject),
            keys: { privateKey, publicKey },
            signingAlgorithm,
            extensions: buildExtensions(library, content),
        },
        webcrypto,
    );
    return `${request.toString("pem").trimEnd()}\n`;
}
