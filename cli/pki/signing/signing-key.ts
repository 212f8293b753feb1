/** Opens or creates the signing key that the flags select: an encrypted key file, or a key on a PKCS#11 token. */
import { createPrivateKey, createPublicKey, sign } from "node:crypto";
import { existsSync } from "node:fs";
import type { Command } from "commander";
import { PortcullisError } from "../../../provider/shared/errors";
import {
    decryptPrivateKey,
    encryptPrivateKey,
    generatePrivateKey,
    isEncrypted,
    normalisePrivateKey,
    validateNewPassphrase,
    type KeyAlgorithm,
} from "../../../provider/pki/x509/keys";
import { writeNewFile } from "../../../provider/shared/files/new-file";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import type { Signer } from "../sign/create-certificate";
import { readText, invalidFlagError } from "../../shared/files";
import { openPkcs11Signer } from "./pkcs11";
import { ask } from "../../shared/terminal/questions";
import { withWaitIndicator } from "../../shared/terminal/waiting";
import { withNamedCurve } from "../../../provider/pki/x509/key-encoding";
import { LIMITS } from "../../../provider/shared/input/limits";

export interface KeyFlags {
    readonly key?: string;
    readonly passphraseVariable?: string;
    readonly pkcs11Uri?: string;
    readonly pkcs11Module?: string;
}

export const KEY_HELP_GROUP = "Key (--key or --pkcs11-uri):";

/** Adds the flags of `KeyFlags` to a command. `help` holds the help texts that differ between commands. */
export function withKeyFlags(command: Command, help: { key: string; passphrase: string }): Command {
    return command
        .optionsGroup(KEY_HELP_GROUP)
        .option("--key <file>", help.key)
        .option("--passphrase-variable <name>", help.passphrase)
        .option("--pkcs11-uri <uri>", "key in an HSM or smart card (PKCS#11, RFC 7512), through openssl")
        .option("--pkcs11-module <file>", "PKCS#11 module (default: openssl's)");
}

/**
 * Opens the signer that the flags select.
 *
 * @param allowUnencrypted whether to accept an unencrypted key file, for which no passphrase is requested
 * @throws PortcullisError if the key cannot be read, decrypted or reached
 */
export async function openSigner(flags: KeyFlags, allowUnencrypted = false): Promise<Signer> {
    const tokenSigner = openTokenIfSelected(flags);
    if (tokenSigner !== undefined) return tokenSigner;
    const { key = "" } = flags;
    const text = await readText(key, "--key", LIMITS.pem);
    if (allowUnencrypted && !/-----BEGIN (?!OPENSSH)(?:[A-Z]+ )?PRIVATE KEY-----/.test(text)) {
        // The pattern also matches encrypted keys, so the remedy tells the user that there is no need to decrypt.
        throw invalidFlagError(
            "--key",
            `The file ${key} contains no PEM private key; nothing was signed.`,
            "Use the file of your private key, encrypted or not; a .pub file contains only the public key.",
        );
    }
    if (allowUnencrypted && !isEncrypted(text)) return createKeySigner(normalisePrivateKey(text, "--key"));
    // Any other file is refused, and has no passphrase to ask for.
    const passphrase = isEncrypted(text) ? await readPassphrase(flags, `Passphrase of ${key}: `) : "";
    return createKeySigner(decryptPrivateKey(text, passphrase, "--key"));
}

/**
 * Opens the signer that the flags select, and creates the key file if it does not exist (PKCS#8, AES-256, mode 0600).
 * An existing file is never overwritten.
 *
 * @throws PortcullisError like `openSigner`, and if the passphrase of a new key has fewer than 12 characters
 */
export async function openOrCreateSigner(
    flags: KeyFlags,
    algorithm: KeyAlgorithm,
): Promise<Signer & { readonly created: boolean }> {
    const tokenSigner = openTokenIfSelected(flags);
    if (tokenSigner !== undefined) return { ...(await tokenSigner), created: false };
    const { key = "" } = flags;
    if (existsSync(key)) return { ...(await openSigner(flags)), created: false };
    const passphrase = await readNewPassphrase(flags, key);
    const [privateKeyPem, encryptedPem] = await withWaitIndicator("Generating the key", async () => {
        const pem = await generatePrivateKey(algorithm);
        return [pem, await encryptPrivateKey(pem, passphrase)] as const;
    });
    const wasCreated = await writeNewFile(key, encryptedPem, 0o600).catch((error: unknown) => {
        const problem = `The key file ${key} cannot be written (${errorCode(error)}).`;
        throw invalidFlagError("--key", problem, adviseOnFile(error));
    });
    if (!wasCreated)
        throw invalidFlagError("--key", `Another command has just written ${key}.`, "Try again.");
    return { ...createKeySigner(privateKeyPem), created: true };
}

/** Opens the PKCS#11 signer, or returns undefined for `--key`. Throws unless exactly one key is selected. */
function openTokenIfSelected(flags: KeyFlags): Promise<Signer> | undefined {
    const { key, pkcs11Uri: uri, pkcs11Module: module } = flags;
    if ((key === undefined) === (uri === undefined)) {
        const problem = key === undefined ? "Missing key." : "Two keys are set.";
        const flag = key === undefined ? "--key" : "--pkcs11-uri";
        throw invalidFlagError(flag, problem, "Give exactly one of --key and --pkcs11-uri.");
    }
    return uri === undefined ? undefined : openPkcs11Signer({ uri, module });
}

function createKeySigner(privateKeyPem: string): Signer {
    const key = createPrivateKey(privateKeyPem);
    return {
        publicKey: withNamedCurve(createPublicKey(key)),
        sign: (data, digest) => Promise.resolve(sign(digest, data, key)),
    };
}

/** Prompts on the terminal without echoing the input. */
function askHidden(question: string): Promise<string> {
    const noTerminalRemedy =
        "Put the passphrase in an environment variable, and set its name with --passphrase-variable.";
    return ask(question, true, noTerminalRemedy);
}

async function readNewPassphrase(flags: KeyFlags, path: string): Promise<string> {
    const passphrase = await readPassphrase(flags, `New passphrase for ${path}: `);
    validateNewPassphrase(
        passphrase,
        flags.passphraseVariable === undefined ? "--key" : "--passphrase-variable",
    );
    if (flags.passphraseVariable !== undefined) return passphrase;
    if ((await askHidden("The same passphrase again: ")) === passphrase) return passphrase;
    throw invalidFlagError(
        "--key",
        "The two passphrases differ; no key was created.",
        "Run the command again.",
    );
}

async function readPassphrase({ passphraseVariable: name }: KeyFlags, question: string): Promise<string> {
    if (name === undefined) return askHidden(question);
    const passphrase = process.env[name];
    if (passphrase !== undefined && passphrase !== "") return passphrase;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        property: "--passphrase-variable",
        problem: `The environment variable ${JSON.stringify(name)} is not set.`,
        remedy: "Set it to the passphrase of the key file; --passphrase-variable expects the variable's name, never the passphrase.",
    });
}
