/** Caches a role's latest AWS session in a file, which is encrypted if a keyring is available to hold the key. */
import { homedir } from "node:os";
import { join } from "node:path";
import type { Credentials } from "./credentials";
import { parseCacheEntry, serializeCacheEntry, type CacheEntry } from "./cache-entry";
import { lacksFileModes, createPrivateFolder, readPrivateFile, writePrivateFile } from "./private-file";
import type { SessionKey } from "./request";
import type { SessionStore } from "./store";

export interface SessionCache {
    readonly read: () => Promise<Credentials | undefined>;
    /** Saves the credentials. The caller must hold the session's lock. */
    readonly save: (credentials: Credentials) => Promise<void>;
    /** Encrypts a plaintext file left by an earlier call, because `--cache keyring` ignores plaintext files. */
    readonly encryptPlaintextFile: () => Promise<void>;
}

/**
 * Returns the folder for sessions, locks and failure records, which all of the user's tools share. If `~/.aws` is on a
 * file system without permissions, the folder is in the XDG state directory instead.
 */
export function findSessionFolder(): string {
    const { PORTCULLIS_SESSIONS: configured = "", XDG_STATE_HOME: stateHome = "" } = process.env;
    if (configured !== "") return configured;
    const folder = join(homedir(), ".aws", "portcullis");
    if (!lacksFileModes(folder)) return folder;
    return join(stateHome === "" ? join(homedir(), ".local", "state") : stateHome, "portcullis");
}

/** Creates the session folder, or the fallback folder if the first attempt reveals that permissions are unsupported. */
export function createSessionFolder(): string {
    const folder = findSessionFolder();
    try {
        createPrivateFolder(folder);
        return folder;
    } catch (error) {
        const fallback = findSessionFolder();
        if (fallback === folder) throw error;
        createPrivateFolder(fallback);
        return fallback;
    }
}

/** Creates one request's cache. An entry's `place` is "here" (plaintext), "encrypted" or "keyring" (legacy). */
export function createSessionCache(store: SessionStore, key: SessionKey): SessionCache {
    const file = join(store.folder, `${key.name}.json`);
    const parse = (text: string | undefined) =>
        text === undefined ? undefined : parseCacheEntry(key.text, text);
    const readProtectedText = async (entry: Exclude<CacheEntry, { place: "here" }>) => {
        if (entry.place === "encrypted") return store.decrypt(entry);
        const { readSecret } = await import("../../shared/keyring.js");
        return readSecret(legacyKeyringAccount(key.name)).catch(() => undefined);
    };
    const save = async (credentials: Credentials): Promise<void> => {
        const plaintext = serializeCacheEntry(key.text, { place: "here", credentials });
        const encrypted = await store.encrypt(plaintext);
        const previous = parse(readPrivateFile(file));
        const { expiration } = credentials;
        const encryptedEntry =
            encrypted &&
            serializeCacheEntry(key.text, { place: "encrypted", version: 1, expiration, ...encrypted });
        writePrivateFile(file, encryptedEntry ?? plaintext);
        if (previous?.place !== "keyring") return;
        const { removeSecret } = await import("../../shared/keyring.js");
        // A failure is harmless: the legacy keyring entry expires soon, and `credentials forget` removes it.
        await removeSecret(legacyKeyringAccount(key.name)).catch(() => undefined);
    };
    return {
        read: async () => {
            const entry = parse(readPrivateFile(file));
            if (entry?.place === "here") return store.mode === "keyring" ? undefined : entry.credentials;
            // Keyring calls are slow, so skip them for an expired session.
            if (entry === undefined || entry.expiration <= new Date()) return undefined;
            const decrypted = parse(await readProtectedText(entry));
            return decrypted?.place === "here" ? decrypted.credentials : undefined;
        },
        save,
        encryptPlaintextFile: async () => {
            const entry = parse(readPrivateFile(file));
            if (entry?.place === "here") await save(entry.credentials);
        },
    };
}

/** Returns the name of the keyring entry in which earlier versions stored a session. */
export function legacyKeyringAccount(name: string): string {
    return `aws session ${name}`;
}
