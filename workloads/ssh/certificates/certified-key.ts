/** Creates the throwaway keys with which the command and the test login present certificates. */
import { generateKeyPair } from "../login/key-pair";

export interface CertifiedKey {
    /** In OpenSSH's format. */
    readonly privateKey: string;
    /** One from each CA, as `<type> <base64>`. */
    readonly certificates: readonly string[];
    /** The key to try if sshd refuses this one. */
    readonly fallback?: CertifiedKey | undefined;
}

/**
 * Certifies an ECDSA key, and an Ed25519 key as its fallback: FIPS rules refuse Ed25519, and some hardening guides
 * refuse ECDSA. Returns the first answer of `certify` with them.
 */
export async function createCertifiedKey<Answer extends Pick<CertifiedKey, "certificates">>(
    certify: (publicKey: string) => Promise<Answer>,
): Promise<Answer & CertifiedKey> {
    const create = async (type: "ecdsa" | "ed25519"): Promise<Answer & CertifiedKey> => {
        const { publicKey, privateKey } = await generateKeyPair(type);
        return { ...(await certify(publicKey)), privateKey };
    };
    // FIPS rules may also hold on this machine, or at the signer.
    return { ...(await create("ecdsa")), fallback: await create("ed25519").catch(() => undefined) };
}
