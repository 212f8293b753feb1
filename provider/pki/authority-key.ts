/** Creates and loads a CA's private key, and moves it between Pulumi state and an encrypted file. */
import { createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import { requireKeyFile, readKeyFile, writeKeyFile, type KeyFile } from "./key-file";
import { generatePrivateKey, detectKeyAlgorithm, type KeyAlgorithm } from "./x509/keys";
import { invalidInput } from "../shared/errors";
import { spellArgument } from "../shared/text/naming";

/** The input property that errors are reported for. */
const PROPERTY = "privateKeyFile";

/**
 * Returns the key for a new CA. If the key file already exists, its key is used, provided that the passphrase decrypts
 * it and its algorithm matches. This lets an interrupted run resume, and lets users bring their own key.
 */
export async function createOrAdoptKey(algorithm: KeyAlgorithm, file: KeyFile | undefined): Promise<string> {
    if (file === undefined) return generatePrivateKey(algorithm);
    const existing = await readKeyFile(file, PROPERTY);
    if (existing !== undefined) return requireAlgorithm(existing, algorithm, file);
    const newKey = await generatePrivateKey(algorithm);
    if (await writeKeyFile(file, newKey, PROPERTY)) return newKey;
    // Another run created the file in the meantime.
    return requireAlgorithm(await requireKeyFile(file, PROPERTY), algorithm, file);
}

function requireAlgorithm(key: string, algorithm: KeyAlgorithm, file: KeyFile): string {
    const actualAlgorithm = detectKeyAlgorithm(createPrivateKey(key)) ?? "of another type";
    if (actualAlgorithm === algorithm) return key;
    throw invalidInput(
        PROPERTY,
        `The key in ${file.path} is ${actualAlgorithm}, but ${spellArgument("keyAlgorithm")} is ${algorithm}. The file is never overwritten.`,
        `Give a path where no file exists yet, or set ${spellArgument("keyAlgorithm")} to match the key.`,
    );
}

/** A CA's public key, and the location of its private key. */
export interface KeyState {
    readonly publicKey: KeyObject;
    readonly privateKeyPem?: string | undefined;
    readonly privateKeyFile?: KeyFile | undefined;
}

/**
 * Returns the key of an existing CA, and writes it to `targetFile` if that file does not exist yet. If `targetFile`
 * exists, it must contain the CA's key. The previous key file is left in place.
 */
export async function loadOrMoveKey(state: KeyState, targetFile: KeyFile | undefined): Promise<string> {
    if (targetFile === undefined) return requireMatchingKey(await loadCurrentKey(state), state);
    const keyInTarget = await readKeyFile(targetFile, PROPERTY);
    if (keyInTarget !== undefined) return requireMatchingKey(keyInTarget, state, targetFile);
    // The missing target is the CA's own key file, so there is nothing to copy. `requireKeyFile` reports the missing
    // file.
    if (state.privateKeyFile?.path === targetFile.path) return requireKeyFile(targetFile, PROPERTY);
    const key = requireMatchingKey(await loadCurrentKey(state), state);
    if (await writeKeyFile(targetFile, key, PROPERTY)) return key;
    // Another run created the file in the meantime.
    return requireMatchingKey(await requireKeyFile(targetFile, PROPERTY), state, targetFile);
}

async function loadCurrentKey(state: KeyState): Promise<string> {
    if (state.privateKeyPem !== undefined) return state.privateKeyPem;
    if (state.privateKeyFile !== undefined) return requireKeyFile(state.privateKeyFile, PROPERTY);
    throw invalidInput(
        PROPERTY,
        "The state of this CA does not say where its key is.",
        "Restore the state from a backup, or replace the CA.",
    );
}

function requireMatchingKey(key: string, state: KeyState, file = state.privateKeyFile): string {
    if (createPublicKey(key).equals(state.publicKey)) return key;
    throw invalidInput(
        PROPERTY,
        `The key in ${file?.path ?? "the state"} is not this CA's key.`,
        "Give the file with this CA's key, or a path where no file exists yet.",
    );
}
