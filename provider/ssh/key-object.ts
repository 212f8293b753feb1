/** Parses SSH public keys into KeyObjects of node:crypto: Ed25519, ECDSA, RSA, and FIDO security keys. */
import { createPublicKey, type KeyObject, type webcrypto } from "node:crypto";
import { memoize } from "../shared/memo";
import { WireReader } from "./wire";

export interface SshKey {
    /** The SSH key type, such as "ssh-ed25519". */
    readonly type: string;
    readonly key: KeyObject;
    /** A security key's FIDO application, such as "ssh:". Its digest is part of the data that the key signs. */
    readonly application?: string;
}

/** Maps SSH's curve names to the JWK curve name and the length of one coordinate. */
const CURVES: Readonly<Record<string, { readonly name: string; readonly bytes: number }>> = {
    nistp256: { name: "P-256", bytes: 32 },
    nistp384: { name: "P-384", bytes: 48 },
    nistp521: { name: "P-521", bytes: 66 },
};

/** Parses a key in wire format (RFC 4253, 6.6; PROTOCOL.u2f). Returns undefined if it is invalid or unsupported. */
export function parseSshKeyBlob(blob: Buffer): SshKey | undefined {
    return parseCached(blob.toString("base64")).key;
}

const parseCached = memoize((base64): { readonly key?: SshKey } => {
    try {
        const reader = new WireReader(Buffer.from(base64, "base64"));
        const key = readKey(reader.text(), reader);
        return key !== undefined && reader.isAtEnd ? { key } : {};
    } catch {
        // The key is truncated, or its point is not on the curve.
        return {};
    }
});

function readKey(type: string, reader: WireReader): SshKey | undefined {
    switch (type) {
        case "ssh-ed25519":
            return { type, key: readEd25519Key(reader) };
        case "sk-ssh-ed25519@openssh.com":
            return { type, key: readEd25519Key(reader), application: reader.text() };
        case "sk-ecdsa-sha2-nistp256@openssh.com":
            return { type, key: readEcdsaKey("nistp256", reader), application: reader.text() };
        case "ecdsa-sha2-nistp256":
        case "ecdsa-sha2-nistp384":
        case "ecdsa-sha2-nistp521":
            return { type, key: readEcdsaKey(type.slice("ecdsa-sha2-".length), reader) };
        case "ssh-rsa": {
            const [exponent, modulus] = [reader.integer(), reader.integer()];
            return { type, key: fromJwk({ kty: "RSA", n: toBase64Url(modulus), e: toBase64Url(exponent) }) };
        }
        default:
            return undefined;
    }
}

function readEd25519Key(reader: WireReader): KeyObject {
    return fromJwk({ kty: "OKP", crv: "Ed25519", x: toBase64Url(reader.bytes()) });
}

function readEcdsaKey(expectedCurve: string, reader: WireReader): KeyObject {
    const curve = CURVES[expectedCurve];
    const actualCurve = reader.text();
    const point = reader.bytes();
    // The prefix 4 marks an uncompressed point.
    const isUncompressed = curve !== undefined && point[0] === 4 && point.length === 1 + 2 * curve.bytes;
    if (!isUncompressed || actualCurve !== expectedCurve)
        throw new RangeError("The point is compressed, or on another curve.");
    const yOffset = 1 + curve.bytes;
    const [x, y] = [point.subarray(1, yOffset), point.subarray(yOffset)];
    return fromJwk({ kty: "EC", crv: curve.name, x: toBase64Url(x), y: toBase64Url(y) });
}

function fromJwk(key: webcrypto.JsonWebKey): KeyObject {
    return createPublicKey({ key, format: "jwk" });
}

function toBase64Url(bytes: Buffer): string {
    return bytes.toString("base64url");
}
