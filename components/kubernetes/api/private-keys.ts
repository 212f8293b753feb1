/** Chooses the key of a certificate, and checks it against the issuer's limits. Source: `signCert` of OpenBao's PKI. */
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";
import { rule } from "../../shared/arguments/rules";
import { isVaultIssuer, type Issuer, type IssuerLimits } from "./issuer";
import { spellArgument } from "../../../provider/shared/text/naming";

/** A key, as in `spec.privateKey` of a Certificate. Ed25519 has no size. */
export interface KeySpec {
    readonly algorithm: string;
    readonly size?: number | undefined;
}

export const KEY_SPECS: Readonly<Record<KeyAlgorithm, KeySpec>> = {
    "EC-P256": { algorithm: "ECDSA", size: 256 },
    "EC-P384": { algorithm: "ECDSA", size: 384 },
    "RSA-2048": { algorithm: "RSA", size: 2048 },
    "RSA-3072": { algorithm: "RSA", size: 3072 },
    "RSA-4096": { algorithm: "RSA", size: 4096 },
};

const ALGORITHMS = { rsa: "RSA", ec: "ECDSA", ed25519: "Ed25519" } as const;
const ROLE_KEY_BITS = { rsa: [2048, 3072, 4096, 8192], ec: [224, 256, 384, 521] };

/** Refuses a `keyBits` that no role with that `keyType` can have. */
export const keyBitsRule = rule((limits: Pick<IssuerLimits, "keyType" | "keyBits">, refuse) => {
    const { keyType = "rsa", keyBits = 0 } = limits;
    if (keyBits === 0 || (keyType !== "rsa" && keyType !== "ec")) return;
    const sizes = ROLE_KEY_BITS[keyType];
    if (!sizes.includes(keyBits))
        refuse(
            "keyBits",
            `Invalid size for the ${spellArgument("keyType")} "${keyType}". Use one of ${sizes.join(", ")}.`,
        );
});

/** Returns the smallest key with at least this many bits that cert-manager generates. */
function getSmallestKey(algorithm: string, bits = 0): KeySpec {
    if (algorithm === "Ed25519") return { algorithm };
    return { algorithm, size: Math.max(bits, algorithm === "ECDSA" ? 256 : 2048) };
}

function getKeyType({ limits }: Issuer): IssuerLimits["keyType"] {
    return limits?.keyType ?? ((limits?.keyBits ?? 0) > 0 ? "rsa" : undefined);
}

/** Returns the smallest key that the issuer signs, or undefined if its limits rule out none. */
export function getRequiredKey(issuer: Issuer): KeySpec | undefined {
    const type = getKeyType(issuer) ?? "any";
    return type === "any" ? undefined : getSmallestKey(ALGORITHMS[type], issuer.limits?.keyBits);
}

/** Checks for a Vault role whose key type the program does not state. It probably has Vault's default, RSA. */
export function isKeyTypeAssumed(issuer: Issuer): boolean {
    return isVaultIssuer(issuer) && getKeyType(issuer) === undefined;
}

/** Returns the key of a certificate that does not choose one. */
export function getDefaultKey(issuer: Issuer): KeySpec {
    const preferred = issuer.certificateDefaults?.keyAlgorithm;
    if (preferred !== undefined) return KEY_SPECS[preferred];
    return getRequiredKey(issuer) ?? KEY_SPECS[isKeyTypeAssumed(issuer) ? "RSA-2048" : "EC-P256"];
}

export function allowsKey(issuer: Issuer, key: KeySpec): boolean {
    const { algorithm, size = 0 } = getRequiredKey(issuer) ?? key;
    return key.algorithm === algorithm && (key.size ?? 0) >= size;
}

/** Formats a key in the style of `keyAlgorithm`, such as "EC-P256". */
export function formatKey({ algorithm, size }: KeySpec): string {
    if (size === undefined) return algorithm;
    return `${algorithm === "ECDSA" ? "EC-P" : "RSA-"}${size}`;
}
