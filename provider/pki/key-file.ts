/** Reads and writes the encrypted file that stores a CA's key outside Pulumi state. The file is never overwritten. */
import { AsyncLocalStorage } from "node:async_hooks";
import { invalidInput, PortcullisError } from "../shared/errors";
import { writeNewFile } from "../shared/files/new-file";
import { adviseOnFile, errorCode } from "../shared/error-code";
import { decryptPrivateKey, encryptPrivateKey } from "./x509/keys";
import { readFileTextAsync } from "../shared/input/file-text";
import { LIMITS } from "../shared/input/limits";
import { nameProperty, quoteArgument } from "../shared/text/naming";

/** The location of an AES-256 encrypted private key, and of its passphrase. */
export interface KeyFile {
    /** Absolute, or relative to the directory that Pulumi runs in. Its directory must exist. */
    readonly path: string;
    /**
     * The name of the environment variable with the passphrase. A new file's passphrase needs 12 characters or more.
     */
    readonly passphraseVariable: string;
}

/** Keys by path. Users' unit tests run with such a map in place of the files, so that they touch no real key. */
export const keyFilesInMemory = new AsyncLocalStorage<Map<string, string>>();

/**
 * Returns the decrypted key as PKCS#8 PEM, or undefined if the file does not exist.
 *
 * @param property the input property to name in errors
 * @throws PortcullisError if the file cannot be read or decrypted, or the passphrase variable is not set
 */
export async function readKeyFile(file: KeyFile, property: string): Promise<string | undefined> {
    const keys = keyFilesInMemory.getStore();
    if (keys !== undefined) return keys.get(file.path);
    const text = await readTextIfExists(file, property);
    return text === undefined
        ? undefined
        : decryptPrivateKey(text, readPassphrase(file, property), property, file);
}

/** Works like `readKeyFile`, but throws if the file does not exist. */
export async function requireKeyFile(file: KeyFile, property: string): Promise<string> {
    const key = await readKeyFile(file, property);
    if (key !== undefined) return key;
    throw invalidInput(
        `${property}.path`,
        `The key file ${file.path} does not exist.`,
        `Mount or restore the file, or correct the path, and run this update again with ${file.passphraseVariable} set. ` +
            `If only a renewal needs the key, a shorter ${quoteArgument("renewBefore")} postpones it. ` +
            `A lost key cannot be recreated: change to a new CA (in AccountMfa, raise ${quoteArgument("authority.generation")}).`,
    );
}

/**
 * Encrypts the key and writes it to a new file with mode 0600. The write is atomic, even if the process is killed.
 *
 * @returns false if the file already exists, in which case nothing is written
 * @throws PortcullisError if the passphrase is missing or too short, or the file cannot be written
 */
export async function writeKeyFile(file: KeyFile, privateKeyPem: string, property: string): Promise<boolean> {
    const keys = keyFilesInMemory.getStore();
    if (keys !== undefined) {
        if (keys.has(file.path)) return false;
        keys.set(file.path, privateKeyPem);
        return true;
    }
    const text = await encryptPrivateKey(
        privateKeyPem,
        readPassphrase(file, property),
        `${property}.passphraseVariable`,
    );
    try {
        return await writeNewFile(file.path, text, 0o600);
    } catch (error) {
        throw invalidInput(
            `${property}.path`,
            `The key file ${file.path} cannot be written (${errorCode(error)}).`,
            adviseOnFile(error),
            error,
        );
    }
}

async function readTextIfExists(file: KeyFile, property: string): Promise<string | undefined> {
    try {
        return await readFileTextAsync(file.path, LIMITS.pem);
    } catch (error) {
        if (errorCode(error) === "ENOENT") return undefined;
        throw invalidInput(
            `${property}.path`,
            `The key file ${file.path} cannot be read (${errorCode(error)}).`,
            adviseOnFile(error),
            error,
        );
    }
}

function readPassphrase(file: KeyFile, property: string): string {
    const passphrase = process.env[file.passphraseVariable];
    if (passphrase !== undefined && passphrase !== "") return passphrase;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `${nameProperty(`${property}.passphraseVariable`)}: The environment variable ${file.passphraseVariable} is not set.`,
        remedy: "Set it to the passphrase of the key file, in the environment where you run pulumi.",
        property: `${property}.passphraseVariable`,
    });
}
