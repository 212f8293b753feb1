/** Encrypts cached AWS sessions with the system keyring, as `--cache` selects. Loads the keyring's code lazily. */
import { SignInFailed } from "../sign-in/failure";
import type { Cipher, Encrypted } from "./cipher";

/** The value of `--cache`: "keyring" requires encryption, "file" stores plaintext. Unset: encrypt if possible. */
export type CacheMode = "keyring" | "file" | undefined;

export class SessionStore {
    #cipher: Promise<Cipher> | undefined;
    #avoidsKeyring = false;

    constructor(
        public readonly folder: string,
        public readonly mode: CacheMode,
    ) {}

    /** Leaves the keyring alone, unless it is already in use: a locked one would show a dialog. */
    public avoidDialogs(): void {
        this.#avoidsKeyring = this.#cipher === undefined;
    }

    /** @throws SignInFailed if the keyring is unavailable. The error names `option` as the flag that needs it. */
    public async requireKeyring(option: string): Promise<void> {
        try {
            await (await this.#loadCipher()).loadKey();
        } catch (error) {
            if (!isKeyringFailure(error)) throw error;
            throw new SignInFailed(
                "settings",
                `${option} needs an unlocked keyring, but ${error.message}.`,
                `Unlock the keyring and run this again, or remove ${option}.`,
            );
        }
    }

    /**
     * Encrypts the text, or returns undefined if it should be stored as plaintext.
     *
     * @param wasEncrypted whether the text replaces encrypted data, which stays encrypted even with `--cache file`
     * @throws SignInFailed if the keyring is required but unavailable
     */
    public async encrypt(text: string, wasEncrypted = false): Promise<Encrypted | undefined> {
        if ((this.mode === "file" || this.#avoidsKeyring) && !wasEncrypted) return undefined;
        if (this.mode === "keyring" || wasEncrypted) await this.requireKeyring("--cache keyring");
        try {
            return await (await this.#loadCipher()).encrypt(text);
        } catch (error) {
            if (isKeyringFailure(error)) return undefined;
            throw error;
        }
    }

    /** Returns undefined if the data cannot be decrypted. */
    public async decrypt(encrypted: Encrypted): Promise<string | undefined> {
        return this.#avoidsKeyring ? undefined : (await this.#loadCipher()).decrypt(encrypted);
    }

    #loadCipher(): Promise<Cipher> {
        this.#cipher ??= import("./cipher.js").then(({ Cipher }) => new Cipher(this.folder));
        return this.#cipher;
    }
}

/** Compares the error's name, because importing the error's class would load the keyring's code at every start. */
function isKeyringFailure(error: unknown): error is Error {
    return error instanceof Error && error.name === "KeyringUnavailable";
}
