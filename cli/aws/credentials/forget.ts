/** Implements `portcullis credentials forget`, which removes cached sessions, saved sign-ins and stored passwords. */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { legacyKeyringAccount, findSessionFolder } from "../session/cache";
import { keyAccountName, keyIdFile, listKeyIds } from "../session/cipher";
import { readPrivateFile } from "../session/private-file";
import { toSessionKey } from "../session/request";
import { SignInFailed } from "../sign-in/failure";
import { tryParseJson } from "../../../provider/shared/json";
import { KeyringUnavailable, listAccounts, removeSecret } from "../../shared/keyring";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import { readEndpointOverride } from "../session/endpoint-override";
import { buildRequest, type ParsedArgs, type ParsedRequest } from "./flags";
import { printSync } from "./output";
import { listPasswordAccounts } from "./stored-password";

/** A file, a keyring entry (`account`), or both. If the entry cannot be removed, the file is left for a retry. */
interface StoredItem {
    readonly file?: string;
    readonly account?: string | undefined;
}

/** Matches `<request hash>.<extension>`; `.json` is a cached session. A `.draft` is an interrupted write. */
const STORED_FILE = /^([0-9a-f]{32})\.(json|sign-in|password-note|renewal|cancelled)(\.draft)?$/;

/** `for` is the request as JSON. `place` is "keyring" for a legacy session. `username` is a password's owner. */
const fileSchema = z.object({
    for: z.string(),
    place: z.string().optional(),
    username: z.string().optional(),
});
const requestSchema = z.object({
    provider: z.object({ url: z.url() }).catchall(z.string()),
    role: z.string().optional(),
});

export async function runForget(args: ParsedArgs): Promise<void> {
    if (!(await removeStoredData(args)) && Object.keys(args.flags).length > 0)
        printSync(
            2,
            "portcullis: Nothing saved matches these options. Without options, `forget` removes everything.\n",
        );
}

/** Removes the stored data that matches the options, or all of it without options. Returns whether there was any. */
export async function removeStoredData(args: ParsedArgs): Promise<boolean> {
    const folder = findSessionFolder();
    const shouldForgetAll = Object.keys(args.flags).length === 0;
    const request = shouldForgetAll ? undefined : buildRequest(args, readEndpointOverride());
    const files = listFiles(folder);
    const items = files.flatMap((file) => matchFile(folder, file, request));
    // Also remove the keys that encrypt the files.
    if (shouldForgetAll && files.length > 0) {
        for (const id of listKeyIds(folder))
            items.push({ file: keyIdFile(folder, id), account: keyAccountName(id) });
    }
    const fileErrors: string[] = [];
    // After one failure, stop calling the keyring: each call could show a dialog or run into its timeout.
    let keyringFailure: KeyringUnavailable | undefined;
    const recordKeyringFailure = (error: unknown): readonly string[] => {
        if (!(error instanceof KeyringUnavailable)) throw error;
        keyringFailure = error;
        return [];
    };
    // Earlier versions stored passwords in the keyring without a file that points to them.
    const keyringAccounts = await listAccounts().catch(recordKeyringFailure);
    const keyringOnlyItems: StoredItem[] = keyringAccounts
        .filter((account) => matchesAccount(account, request))
        .map((account) => ({ account }));
    const unremoved: StoredItem[] = [];
    for (const item of [...items, ...keyringOnlyItems]) {
        const { file, account } = item;
        if (account !== undefined && keyringFailure === undefined)
            await removeSecret(account).catch(recordKeyringFailure);
        if (account !== undefined && keyringFailure !== undefined) unremoved.push(item);
        else if (file !== undefined) fileErrors.push(...removeFile(file));
    }
    if (keyringFailure !== undefined && (unremoved.length > 0 || !keyringFailure.isAbsent)) {
        throw keyringNotClearedError(keyringFailure, unremoved, fileErrors, folder);
    }
    if (fileErrors.length > 0)
        throw new SignInFailed("settings", describeFileProblems(fileErrors), "Then run this again.");
    return items.length + keyringOnlyItems.length > 0;
}

function listFiles(folder: string): readonly string[] {
    try {
        return readdirSync(folder);
    } catch (error) {
        if (errorCode(error) === "ENOENT") return [];
        throw new SignInFailed(
            "settings",
            `Nothing was removed: ${folder} cannot be read (${errorCode(error)}).`,
            `${adviseOnFile(error)} PORTCULLIS_SESSIONS sets the folder.`,
        );
    }
}

/** Returns the file as an item if it matches the request. An omitted option, such as `--role`, matches any value. */
function matchFile(folder: string, fileName: string, request: ParsedRequest | undefined): StoredItem[] {
    const [, hash, extension] = STORED_FILE.exec(fileName) ?? [];
    if (hash === undefined) return [];
    const file = join(folder, fileName);
    const fields = readFields(file);
    const storedRequest = requestSchema.safeParse(tryParseJson(fields?.for ?? "")).data;
    if (request !== undefined) {
        const { provider, role } = request;
        const isSameProvider = Object.entries(provider).every(([field, value]) => {
            const storedValue =
                storedRequest?.provider[field] ?? (field === "user" ? fields?.username : undefined);
            // Data that was stored without a user name may belong to any user, so it matches any `--user`.
            if (value === undefined || (field === "user" && storedValue === undefined)) return true;
            return field === "url" ? trimSlash(value) === trimSlash(storedValue) : value === storedValue;
        });
        const passesRoleFilter = extension !== "json" || role === undefined || role === storedRequest?.role;
        const isSameHash = hash === toSessionKey(request).name || hash === toSessionKey({ provider }).name;
        if (!isSameHash && !(isSameProvider && passesRoleFilter)) return [];
    }
    if (fields?.place === "keyring") return [{ file, account: legacyKeyringAccount(hash) }];
    if (fields?.username === undefined || storedRequest === undefined) return [{ file }];
    return [{ file, account: listPasswordAccounts(storedRequest.provider.url, fields.username)[0] }];
}

function trimSlash(url = ""): string {
    return url.replace(/\/$/, "");
}

/** Returns undefined for a damaged file or a link instead of throwing, so that `forget` can still remove it. */
function readFields(file: string): z.infer<typeof fileSchema> | undefined {
    try {
        return fileSchema.safeParse(tryParseJson(readPrivateFile(file) ?? "")).data;
    } catch {
        return undefined;
    }
}

function matchesAccount(account: string, request: ParsedRequest | undefined): boolean {
    if (request === undefined)
        return account.startsWith("password of ") || account.startsWith(legacyKeyringAccount(""));
    const { kind, url, user } = request.provider;
    const owner = /^password of (.*) at \S+$/.exec(account)?.[1];
    if (kind === "oidc" || owner === undefined) return false;
    return listPasswordAccounts(url, user ?? owner).includes(account);
}

/** Removes the file, and returns a list with the problem if that fails. */
function removeFile(file: string): readonly string[] {
    try {
        rmSync(file, { force: true });
        return [];
    } catch (error) {
        return [
            `${file} (${errorCode(error)}). ${errorCode(error).endsWith("EISDIR") ? "Remove that folder yourself." : adviseOnFile(error)}`,
        ];
    }
}

function describeFileProblems([first, ...others]: readonly string[]): string {
    return `Could not remove ${others.length > 0 ? `${others.length + 1} files, such as ` : ""}${first ?? ""}`;
}

function keyringNotClearedError(
    failure: KeyringUnavailable,
    unremoved: readonly StoredItem[],
    fileErrors: readonly string[],
    folder: string,
): SignInFailed {
    const accounts = [...new Set(unremoved.map(({ account }) => `"${account ?? ""}"`))].sort();
    const overflow = accounts.length > 3 ? ` and ${accounts.length - 3} more` : "";
    const entries =
        accounts.length === 0 ? "stored passwords, if any," : `${accounts.slice(0, 3).join(", ")}${overflow}`;
    const fileSummary =
        fileErrors.length > 0 ? describeFileProblems(fileErrors) : "Everything else was removed.";
    return new SignInFailed(
        "settings",
        `Could not remove ${entries} from the keyring: ${failure.message}. ${fileSummary}`,
        `Run this again in a session where the keyring is unlocked. If that keyring no longer exists, delete ${folder}.`,
    );
}
