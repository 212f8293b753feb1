/** Encodes and signs OpenSSH user certificates, which ssh2 cannot. Source: OpenSSH's PROTOCOL.certkeys. */
import { randomBytes } from "node:crypto";
import { parseChildren } from "../../../provider/pki/x509/der";
import { invalidInput } from "../../../provider/shared/errors";
import { extractSshPublicKey } from "../../../provider/ssh/public-key";
import { encodeStrings, encodeUint32, encodeUint64, WireReader } from "../../../provider/ssh/wire";

export interface CertificateContent {
    /** The holder's public key, as `<type> <base64>`. */
    readonly publicKey: string;
    /** An identifier that sshd logs at each login, to trace who requested the certificate. */
    readonly keyId: string;
    readonly serial: bigint;
    /** The users that the holder may log in as. Must not be empty, which would mean any user. */
    readonly principals: readonly string[];
    readonly validAfter: Date;
    readonly validBefore: Date;
    /**
     * Restrictions such as `force-command` and `source-address`. If sshd does not support one, it rejects the
     * certificate.
     */
    readonly criticalOptions?: Readonly<Record<string, string>>;
    /** Permissions such as `permit-pty`. Default: none, so sessions can only run commands. */
    readonly extensions?: readonly string[];
}

/** A certificate authority (CA). Its private key may be in a remote service. */
export interface Authority {
    /** The public key that sshd must trust, as `<type> <base64>`. */
    readonly publicKey: string;
    /** Returns the signature in SSH's wire format: the algorithm's name and the signature bytes, as two strings. */
    readonly sign: (data: Buffer) => Promise<Buffer>;
}

/** The key types whose fields can be copied into a certificate unchanged. `sk-` marks FIDO security keys. */
const SUPPORTED_KEY_TYPES =
    /^(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(256|384|521)|sk-(ssh-ed25519|ecdsa-sha2-nistp256)@openssh\.com)$/;
const USER_CERTIFICATE = encodeUint32(1);
const CERTIFICATE_TYPE_SUFFIX = "-cert-v01@openssh.com";

/**
 * Returns the signed certificate as `<type> <base64>`, the format of `id_ed25519-cert.pub`.
 * @throws PortcullisError `InvalidInput` if the key's type is unsupported, or if there are no principals
 */
export async function signCertificate(content: CertificateContent, authority: Authority): Promise<string> {
    const [type = "", blob = ""] = (extractSshPublicKey(content.publicKey) ?? "").split(" ");
    if (!SUPPORTED_KEY_TYPES.test(type)) {
        throw invalidInput(
            undefined,
            "The key to certify is not an SSH public key of a supported type.",
            "Use a public key of type ssh-ed25519, ecdsa-sha2-nistp…, ssh-rsa or sk-…, as in its .pub file.",
        );
    }
    if (content.principals.length === 0 || content.principals.includes("")) {
        throw invalidInput(
            undefined,
            "The certificate has no principals, so it would be valid for every user.",
            "Add at least one principal.",
        );
    }
    const certificateType = `${type.replace("@openssh.com", "")}${CERTIFICATE_TYPE_SUFFIX}`;
    const keyReader = new WireReader(Buffer.from(blob, "base64"));
    keyReader.bytes(); // Skip the key type.
    const criticalOptions = Object.entries(content.criticalOptions ?? {});
    const body = Buffer.concat([
        // The random bytes are the nonce. `keyReader.rest` is the public key's remaining fields.
        encodeStrings(certificateType, randomBytes(32)),
        keyReader.rest,
        encodeUint64(content.serial),
        USER_CERTIFICATE,
        encodeStrings(content.keyId, encodeStrings(...content.principals)),
        encodeUint64(toEpochSeconds(content.validAfter)),
        encodeUint64(toEpochSeconds(content.validBefore)),
        encodeStrings(
            encodeOptions(criticalOptions.map(([name, value]) => [name, encodeStrings(value)])),
            encodeOptions((content.extensions ?? []).map((name) => [name, Buffer.alloc(0)])),
            "", // Reserved.
            Buffer.from(authority.publicKey.split(" ")[1] ?? "", "base64"),
        ),
    ]);
    const signature = await authority.sign(body);
    return `${certificateType} ${Buffer.concat([body, encodeStrings(signature)]).toString("base64")}`;
}

/** Converts a signature from OpenSSL's format to SSH's. */
export function encodeSignature(algorithm: string, signature: Buffer): Buffer {
    if (!algorithm.startsWith("ecdsa-")) return encodeStrings(algorithm, signature);
    // The DER integers r and s have the same bytes as SSH's mpints.
    return encodeStrings(algorithm, encodeStrings(...parseChildren(signature).map(({ content }) => content)));
}

/** Returns the length of an ECDSA or Ed25519 certificate's validity period, in milliseconds. */
export function readValidityMs(certificate: string): number {
    const reader = new WireReader(Buffer.from(certificate.split(" ")[1] ?? "", "base64"));
    // Skip the key type, nonce, ECDSA's curve and the key; 12 bytes (serial number, certificate type); and two more
    // strings (key ID, principals).
    if (reader.text().startsWith("ecdsa-")) reader.bytes();
    for (let field = 0; field < 2; field += 1) reader.bytes();
    reader.raw(12);
    for (let field = 0; field < 2; field += 1) reader.bytes();
    const [validAfter, validBefore] = [reader.raw(8).readBigUInt64BE(), reader.raw(8).readBigUInt64BE()];
    return Number(validBefore - validAfter) * 1_000;
}

/** Encodes options or extensions without duplicates and sorted by name, as sshd requires. */
function encodeOptions(entries: readonly (readonly [string, Buffer])[]): Buffer {
    const sorted = [...new Map(entries)].sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
    return encodeStrings(...sorted.flat());
}

function toEpochSeconds(date: Date): bigint {
    return BigInt(Math.floor(date.getTime() / 1_000));
}
