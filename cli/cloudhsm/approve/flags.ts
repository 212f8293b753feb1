/**
 * Defines the flags of `portcullis approve`, and loads the approval policy, ledger (operation log) and key they name.
 * The command signs manifests (files that describe an HSM operation) and CloudHSM quorum tokens.
 */
import type { Signer } from "../../pki/sign/create-certificate";
import { readLedger } from "../../../provider/cloudhsm/ledger/ledger";
import { readPolicy } from "../../../provider/cloudhsm/quorum/policy";
import { findKeyOwner, type SigningContext } from "./signing-check";
import { LIMITS, type Limit } from "../../../provider/shared/input/limits";
import { readText, invalidFlagError } from "../../shared/files";
import { openSigner, type KeyFlags } from "../../pki/signing/signing-key";
import { withSubject } from "../../../provider/shared/errors";

export interface ApproveFlags extends KeyFlags {
    readonly sshKey?: string;
    readonly policy?: string;
    readonly manifest?: string;
    readonly ledger?: string;
    readonly username?: string;
    readonly out?: string;
    readonly yes?: true;
    readonly json?: true;
    /** The folder or bucket in which to wait for tokens. */
    readonly watch?: string;
    readonly unattended?: true;
    /** How many tokens to sign per manifest without prompting. */
    readonly tokens?: number;
    /** The file that records what the approver has accepted and signed. */
    readonly record?: string;
    /** Whether to approve an operation that already has enough approvals. */
    readonly additional?: true;
    /** The digest of a changed policy that the approver accepts. */
    readonly trustPolicy?: string;
    /** How long `--watch` runs, in milliseconds. */
    readonly for?: number;
    /** How long the HSMs accept a token, in milliseconds. */
    readonly tokenLife?: number;
    /** Names of the deviations from AWS's documented token format that the approver accepts. */
    readonly accept?: readonly string[];
}

export function shouldPrompt({ yes, unattended }: ApproveFlags): boolean {
    return yes !== true && unattended !== true;
}

/** Reads the policy and the ledger. Nothing is cached, because the files may change between calls. */
export async function loadSigningContext(flags: ApproveFlags): Promise<SigningContext> {
    if (flags.policy === undefined) {
        const remedy = "Set the file that lists the approvers: --policy FILE.";
        throw invalidFlagError("--policy", "Missing approval policy.", remedy);
    }
    const policy = await parseFlagFile(flags.policy, "--policy", readPolicy);
    const ledger =
        flags.ledger === undefined
            ? undefined
            : await parseFlagFile(flags.ledger, "--ledger", readLedger, LIMITS.ledger);
    return { policy, ledger, now: new Date(), tokenLifetimeMs: flags.tokenLife, accepted: flags.accept };
}

/** Loads the RSA key that signs tokens and manifests, and finds its owner in the policy. */
export async function loadApproverKey(
    flags: ApproveFlags,
    { policy }: SigningContext,
): Promise<{ readonly signer: Signer; readonly approver: string }> {
    const keyText = flags.key === undefined ? "" : await readText(flags.key, "--key", LIMITS.pem);
    if (keyText.includes("BEGIN OPENSSH PRIVATE KEY")) {
        const remedy =
            "Approve a manifest with --ssh-key, and a token with the key that is registered with the HSMs.";
        throw invalidFlagError("--key", `${flags.key} is an SSH key; nothing was signed.`, remedy);
    }
    // `true` also accepts an unencrypted key file.
    const signer = await openSigner(flags, true);
    const approver = findKeyOwner(signer.publicKey, policy);
    if (approver !== undefined) return { signer, approver };
    throw invalidFlagError(
        flags.key === undefined ? "--pkcs11-uri" : "--key",
        `No approver in the policy has this key (${flags.key ?? "--pkcs11-uri"}); nothing was signed.`,
        `Use your own key, or have it added to ${flags.policy ?? "the policy"}.`,
    );
}

export function wrongKeyError({ key }: KeyFlags): Error {
    const flag = key === undefined ? "--pkcs11-uri" : "--key";
    const problem = `The key in ${key ?? flag} is not your registered key; nothing was signed. The HSMs accept only 2048-bit RSA keys.`;
    return invalidFlagError(
        flag,
        problem,
        `Set ${flag} to the RSA key that you registered, or are registering.`,
    );
}

/** Reads the file of a flag, and names it in the errors of `parse`. */
export async function parseFlagFile<T>(
    path: string,
    flag: string,
    parse: (text: string) => T,
    limit?: Limit,
): Promise<T> {
    const text = await readText(path, flag, limit);
    return withSubject(path, () => parse(text));
}
