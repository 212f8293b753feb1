/** Reads the keys that sign a Kubernetes cluster's service account tokens. */
import { createPublicKey, hash, type KeyObject } from "node:crypto";
import { z } from "zod";
import { assertNoPrivateKey } from "../../../provider/pki/x509/pem";
import { invalidInput } from "../../../provider/shared/errors";
import { tryParseJson } from "../../../provider/shared/json";

export interface SigningKey {
    /** Without a final line break, which Vault drops. */
    readonly pem: string;
    /** The SHA-256 digest of the key, in the encoding that Kubernetes uses for key ids. */
    readonly id: string;
}

const keySetSchema = z.object({ keys: z.array(z.looseObject({ kty: z.string() })) });
const PEM_BLOCK = /-----BEGIN [A-Z ]+-----[^-]*-----END [A-Z ]+-----/g;
const REMEDY = "Give a public key in PEM, or what `kubectl get --raw /openid/v1/jwks` prints.";

/**
 * Parses PEM blocks or a JSON Web Key Set.
 * @throws PortcullisError `InvalidInput` if the text has no key, a private key, or a key that Kubernetes cannot use
 */
export function parseSigningKeys(text: string, property: string): readonly SigningKey[] {
    assertNoPrivateKey(text, property);
    const webKeys = keySetSchema.safeParse(tryParseJson(text.trim())).data?.keys;
    if (webKeys?.some((key) => "d" in key) === true)
        throw invalidInput(property, "Contains a private key.", REMEDY);
    let keys: readonly KeyObject[];
    try {
        keys =
            webKeys?.map((key) => createPublicKey({ key, format: "jwk" })) ??
            (text.match(PEM_BLOCK) ?? []).map((block) => createPublicKey(block));
    } catch {
        throw invalidInput(property, "Contains a malformed key.", REMEDY);
    }
    if (keys.length === 0) throw invalidInput(property, "Contains no key.", REMEDY);
    if (keys.some(({ asymmetricKeyType: type }) => type !== "rsa" && type !== "ec"))
        throw invalidInput(property, "Kubernetes only signs with RSA and ECDSA keys.", REMEDY);
    return keys.map((key) => ({
        pem: key.export({ type: "spki", format: "pem" }).trim(),
        id: hash("sha256", key.export({ type: "spki", format: "der" }), "base64url"),
    }));
}

export function listKeyPems(texts: readonly string[]): string[] {
    const keys = texts.flatMap((text) => parseSigningKeys(text, "publicKeys"));
    return [...new Set(keys.map(({ pem }) => pem))].sort();
}
