/** People who hold recovery shares: PGP keys of the tests, made by a library, or by gpg as people do. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface PgpHolder {
    /** Armored, as it is handed out. */
    readonly publicKey: string;
    /** Lower-case hexadecimal. */
    readonly fingerprint: string;
    /** What was encrypted to the holder, given in base64. */
    readonly decrypt: (encrypted: string) => Promise<string>;
}

export interface PgpHolders {
    readonly holders: readonly PgpHolder[];
    /** A key that can only sign. */
    readonly signOnly: string;
    /** The folder with the keys, if gpg made them. */
    readonly home?: string;
    readonly close: () => void;
}

/** So many holders, by gpg where it is installed. The first has an RSA key, as older gpg makes them; the others, Curve25519. */
export async function makeGpgHolders(count: number): Promise<PgpHolders> {
    return spawnSync("gpg", ["--version"]).status === 0 ? byGpg(count) : await makePgpHolders(count);
}

function byGpg(count: number): PgpHolders {
    // A short path: gpg's agent listens on a socket in it.
    const home = mkdtempSync(join(tmpdir(), "pgp-"));
    const gpg = (args: readonly string[], input?: Buffer): string =>
        execFileSync("gpg", ["--homedir", home, "--batch", "--quiet", "--no-tty", ...args], {
            encoding: "utf8",
            stdio: ["pipe", "pipe", "pipe"],
            ...(input === undefined ? {} : { input }),
        });
    const make = (name: string, ...kind: readonly string[]): void =>
        void gpg([
            "--passphrase",
            "",
            "--quick-generate-key",
            `${name} <${name}@example.org>`,
            ...kind,
            "never",
        ]);
    const holders = Array.from({ length: count }, (_none, index): PgpHolder => {
        const name = `holder-${index + 1}`;
        make(name, index === 0 ? "default" : "future-default", "default");
        const listed = gpg(["--list-keys", "--with-colons", `${name}@example.org`]);
        return {
            publicKey: gpg(["--export", "--armor", `${name}@example.org`]),
            fingerprint: (/^fpr:+([0-9A-F]+):/m.exec(listed)?.[1] ?? "").toLowerCase(),
            decrypt: (encrypted) => Promise.resolve(gpg(["--decrypt"], Buffer.from(encrypted, "base64"))),
        };
    });
    make("signer", "ed25519", "sign");
    return {
        holders,
        home,
        signOnly: gpg(["--export", "--armor", "signer@example.org"]),
        close: () => {
            spawnSync("gpgconf", ["--homedir", home, "--kill", "gpg-agent"]);
            rmSync(home, { recursive: true, force: true });
        },
    };
}

/** The same by a library, which is quicker. */
export async function makePgpHolders(count: number): Promise<PgpHolders> {
    const openpgp = await import("openpgp");
    const make = async (name: string, subkeys: { sign: boolean }[] | undefined) =>
        openpgp.generateKey({
            userIDs: [{ name, email: `${name}@example.org` }],
            format: "object",
            ...(subkeys && { subkeys }),
        });
    const holders: PgpHolder[] = [];
    for (let index = 1; index <= count; index += 1) {
        const { privateKey, publicKey } = await make(`holder-${index}`, undefined);
        holders.push({
            publicKey: publicKey.armor(),
            fingerprint: publicKey.getFingerprint(),
            decrypt: async (encrypted) => {
                const message = await openpgp.readMessage({
                    binaryMessage: Buffer.from(encrypted, "base64"),
                });
                // Its types are of two kinds of modules, which the compiler does not bring together.
                const decrypted: { data: unknown } = await openpgp.decrypt({
                    message,
                    decryptionKeys: privateKey,
                });
                return String(decrypted.data);
            },
        });
    }
    const signer = await make("signer", [{ sign: true }]);
    return { holders, signOnly: signer.publicKey.armor(), close: () => undefined };
}
