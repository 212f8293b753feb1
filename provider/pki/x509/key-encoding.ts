/** Converts keys to the encoding that Go requires. */
import { createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import { memoizeWeak } from "../../shared/memo";
import { parseChildren, requireElement, TAG } from "./der";

export function exportPublicKeyPem(key: KeyObject): string {
    const publicKey = key.type === "private" ? createPublicKey(key) : key;
    return publicKey.export({ type: "spki", format: "pem" });
}

/** Re-encodes an EC key with a named curve and an uncompressed point, as Go requires, by a round trip through JWK. */
export function withNamedCurve(key: KeyObject): KeyObject {
    if (!/^(?:prime256v1|secp384r1|secp521r1)$/.test(key.asymmetricKeyDetails?.namedCurve ?? "")) return key;
    const jwk = { key: key.export({ format: "jwk" }), format: "jwk" } as const;
    return key.type === "private" ? createPrivateKey(jwk) : createPublicKey(jwk);
}

/** Returns a public key's SubjectPublicKeyInfo. It is cached, because OpenSSL exports keys slowly. */
export const exportSpki = memoizeWeak((key: KeyObject) => key.export({ type: "spki", format: "der" }));

export const hasStandardEncoding = memoizeWeak((key: KeyObject) =>
    exportSpki(key).equals(exportSpki(withNamedCurve(key))),
);

/** Whether a public key spells out its curve, as macOS's openssl does, in place of naming it. OpenSSL and Go reject that. */
export function hasExplicitCurve(key: KeyObject): boolean {
    if (key.asymmetricKeyType !== "ec") return false;
    const [algorithm] = parseChildren(exportSpki(key));
    return parseChildren(requireElement(algorithm).raw)[1]?.tag === TAG.sequence;
}
