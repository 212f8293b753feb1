/** Stores the identity provider's password in the system's keyring, and answers password prompts with it. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { readPrivateFile, writePrivateFile } from "../session/private-file";
import { toSessionKey } from "../session/request";
import type { SessionStore } from "../session/store";
import { SignInFailed } from "../sign-in/failure";
import type { IdentityProvider, Question } from "../sign-in/identity-provider";
import { tryParseJson } from "../../../provider/shared/json";
import { KeyringUnavailable, readSecret, removeSecret, writeSecret } from "../../shared/keyring";
import type { ParsedRequest } from "./flags";

const KEYRING = { read: readSecret, write: writeSecret, remove: removeSecret };

/** The note is a file with the stored password's user name, and no secret. `for` is the provider's settings. */
const passwordNoteSchema = z.object({ version: z.literal(1), for: z.string(), username: z.string() });

/** Lists the keyring accounts (entry names) for a password: current, then legacy (without the Keycloak realm). */
export function listPasswordAccounts(
    url: string,
    username: string,
): readonly [current: string, ...former: string[]] {
    const { host, pathname } = new URL(url);
    const hostAccount = `password of ${username} at ${host}`;
    const realm = /^.*?\/realms\/[^/]+/.exec(pathname)?.[0];
    return realm === undefined ? [hostAccount] : [`${hostAccount}${realm}`, hostAccount];
}

export interface PasswordOptions {
    readonly identity: ParsedRequest["provider"];
    readonly store: Pick<SessionStore, "folder" | "requireKeyring">;
    /** Whether to store a typed password once the provider has accepted it (`--store-password`). */
    readonly shouldSave: boolean;
}

/** Wraps the provider to use the stored password. A rejected password is removed, to avoid an account lock. */
export function withStoredPassword(
    provider: IdentityProvider,
    { identity, store, shouldSave }: PasswordOptions,
    keyring = KEYRING,
): IdentityProvider {
    const providerKey = toSessionKey({ provider: identity });
    const noteFile = join(store.folder, `${providerKey.name}.password-note`);
    return {
        signIn: async (prompter, signal, session) => {
            // A password could be wrong, or make the provider send a push notification or a text message.
            if (session?.isSilent === true) return provider.signIn(prompter, signal, session);
            const note = passwordNoteSchema.safeParse(tryParseJson(readPrivateFile(noteFile) ?? "")).data;
            const knownUsername = identity.user ?? note?.username;
            // `username` and `password` are what the user typed. `usedAccount` is set if a stored password was sent.
            const answers: { username?: string; password?: string; usedAccount?: string } = {};
            const readStored = async () => {
                if (knownUsername === undefined) return undefined;
                // If the keyring cannot be read, the user is prompted instead.
                for (const account of listPasswordAccounts(identity.url, knownUsername)) {
                    try {
                        const password = await keyring.read(account);
                        if (password !== undefined) return { account, password };
                    } catch {
                        break;
                    }
                }
                return undefined;
            };
            let storedLookup: ReturnType<typeof readStored> | undefined;
            const ask = async (question: Question): Promise<string> => {
                if (question.kind !== "username" && question.kind !== "password")
                    return prompter.ask(question);
                const stored = await (storedLookup ??= readStored());
                if (stored !== undefined && knownUsername !== undefined) {
                    if (question.kind === "username") return knownUsername;
                    answers.usedAccount = stored.account;
                    return stored.password;
                }
                if (shouldSave) await store.requireKeyring("--store-password");
                const answer = await prompter.ask(question);
                answers[question.kind] = answer;
                return answer;
            };
            const assertionOrToken = await provider
                .signIn({ ...prompter, ask }, signal, session)
                .catch(async (error: unknown) => {
                    const isRejected = error instanceof SignInFailed && error.reason === "wrongPassword";
                    if (!isRejected || answers.usedAccount === undefined) throw error;
                    await keyring
                        .remove(answers.usedAccount)
                        .catch(
                            rethrowKeyringError("The stored password was rejected, and could not be removed"),
                        );
                    rmSync(noteFile, { force: true });
                    throw new SignInFailed(
                        error.reason,
                        error.problem,
                        "The password came from the keyring and was removed from it. Run this again and enter the correct password.",
                    );
                });
            const username = answers.username ?? knownUsername;
            if (shouldSave && answers.password !== undefined && username !== undefined) {
                await keyring
                    .write(listPasswordAccounts(identity.url, username)[0], answers.password)
                    .catch(rethrowKeyringError("The password could not be stored"));
                writePrivateFile(noteFile, JSON.stringify({ version: 1, for: providerKey.text, username }));
            }
            return assertionOrToken;
        },
    };
}

function rethrowKeyringError(problem: string): (error: unknown) => never {
    return (error) => {
        if (!(error instanceof KeyringUnavailable)) throw error;
        throw new SignInFailed(
            "settings",
            `${problem}: ${error.message}.`,
            "Unlock the keyring, run `portcullis credentials forget`, and sign in again.",
        );
    };
}
