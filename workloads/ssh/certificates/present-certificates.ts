/**
 * Patches ssh2 so that it can log in with a certificate. Unpatched, ssh2 labels the signature with the certificate's
 * type, but sshd expects the key's type.
 */
import type { Client, ParsedKey } from "ssh2";
import { encodeStrings, WireReader } from "../../../provider/ssh/wire";
import type { ClientInternals } from "../login/ssh2-internals";
import { encodeSignature } from "./certificate";

/**
 * Makes the client present the next certificate, instead of the public key, on each authentication attempt. Call this
 * right after `connect`.
 * @param certificates one for each attempt's ECDSA or Ed25519 key, as `<type> <base64>`
 */
export function presentCertificates(client: Client, certificates: readonly string[]): void {
    let attempts = 0;
    // ssh2's types omit its internals. The cast is safe because package.json pins the version.
    const { _protocol: protocol } = client as unknown as ClientInternals;
    const authenticate = protocol.authPK.bind(protocol);
    protocol.authPK = (user, key, _algorithm, sign) => {
        // ssh2 calls `authPK` twice per attempt: without `sign` to offer the certificate, then with `sign` to log in.
        if (sign === undefined) attempts += 1;
        const [type, blob = ""] = (certificates[attempts - 1] ?? "").split(" ");
        const certifiedKey = Object.create(key, {
            type: { value: type },
            getPublicSSH: { value: () => Buffer.from(blob, "base64") },
        }) as ParsedKey; // It inherits all other members from the key.
        if (sign === undefined) {
            authenticate(user, certifiedKey);
            return;
        }
        authenticate(user, certifiedKey, undefined, (signedData, done) => {
            sign(signedData, (signature) => {
                const { write } = protocol._packetRW;
                const { finalize } = write;
                write.finalize = () => {
                    // Replace ssh2's packet with one whose signature has the key's type. The request is the signed
                    // data without its first field, the session ID, which `bytes()` skips.
                    const request = new WireReader(signedData);
                    request.bytes();
                    const payload = Buffer.concat([
                        request.rest,
                        encodeStrings(encodeSignature(key.type, signature)),
                    ]);
                    const packet = write.alloc(payload.length);
                    packet.set(payload, write.allocStart);
                    return finalize.call(write, packet);
                };
                try {
                    done(signature);
                } finally {
                    write.finalize = finalize;
                }
            });
        });
    };
}
