/**
 * Stores secrets in the operating system's keyring: Keychain, Credential Manager or Secret Service. An "account" is the
 * name under which the keyring stores one secret.
 *
 * Each call runs in a child process, because a locked keyring blocks until the user unlocks it. A blocked thread would
 * prevent this process from exiting, whereas a child can be killed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { tryParseJson } from "../../provider/shared/json";
import { toShortLine } from "../../provider/shared/text/one-line";

type KeyringCall = "read" | "write" | "remove" | "list";

const SERVICE_NAME = "pulumi-portcullis";
/** Long enough for an unlocked keyring on a busy machine. */
const UNATTENDED_TIMEOUT_MS = 5_000;
/** Long enough for the user to find the keyring's dialog and type a password. */
const DIALOG_TIMEOUT_MS = 120_000;

/**
 * The script of the child process. Secrets pass through standard input and output, because every user can see a
 * process's arguments. The child prints a space just before it calls the keyring. The parent starts its timeout on that
 * first output, so Node.js's start-up time does not count.
 */
const CHILD_SCRIPT = `
const { readFileSync, writeSync } = require("node:fs");
const [library, call, service, account] = process.argv.slice(1);
let reply;
try {
    const { Entry, findCredentials } = require(library);
    const input = readFileSync(0, "utf8");
    writeSync(1, " ");
    const entry = () => new Entry(service, account, { linux: { store: "secret-service" } });
    const calls = {
        read: () => entry().getPassword(),
        write: () => entry().setPassword(input),
        remove: () => entry().deletePassword(),
        list: () => findCredentials(service).map((found) => found.account),
    };
    reply = { value: calls[call]() };
} catch (error) {
    reply = { error: String(error.message) };
}
process.stdout.write(JSON.stringify(reply));
`;

/** Matches the library's errors on a system that has no keyring. */
const NO_KEYRING = /ServiceUnknown|not provided by any|no secret service|Failed to connect|native binding/i;

/** The keyring cannot be used. The message says why, as a clause without a full stop. */
export class KeyringUnavailable extends Error {
    /** @param isAbsent true if there is no keyring, false if it is locked or denies access */
    constructor(
        message: string,
        public readonly isAbsent: boolean,
    ) {
        super(message);
        this.name = "KeyringUnavailable";
    }
}

/** Returns an account's secret, or undefined if it has none. @throws KeyringUnavailable */
export async function readSecret(account: string): Promise<string | undefined> {
    const secret = await callKeyring("read", account);
    return typeof secret === "string" ? secret : undefined;
}

/** Sets the secret of an account. Windows limits a secret to 1,280 characters. @throws KeyringUnavailable */
export async function writeSecret(account: string, secret: string): Promise<void> {
    await callKeyring("write", account, secret);
}

/** Removes the secret of an account, if it has one. @throws KeyringUnavailable */
export async function removeSecret(account: string): Promise<void> {
    await callKeyring("remove", account);
}

/** Lists the accounts that have a secret. @throws KeyringUnavailable */
export async function listAccounts(): Promise<readonly string[]> {
    const accounts = await callKeyring("list", "");
    return Array.isArray(accounts) ? accounts.filter((account) => typeof account === "string") : [];
}

/** Returns the timeout of a keyring call. It is longer on a desktop, where the keyring may prompt the user. */
export function getKeyringTimeoutMs(
    platform: NodeJS.Platform,
    { DISPLAY, WAYLAND_DISPLAY }: NodeJS.ProcessEnv,
): number {
    const hasDesktop = platform === "darwin" || Boolean(DISPLAY) || Boolean(WAYLAND_DISPLAY);
    return hasDesktop ? DIALOG_TIMEOUT_MS : UNATTENDED_TIMEOUT_MS;
}

/** Checks whether a keyring may exist. Without a D-Bus session bus, Linux has no persistent keyring. */
function mayHaveKeyring(): boolean {
    const { DBUS_SESSION_BUS_ADDRESS: address, XDG_RUNTIME_DIR: folder } = process.env;
    if (process.platform === "darwin" || process.platform === "win32") return true;
    return Boolean(address) || (folder !== undefined && existsSync(join(folder, "bus")));
}

async function callKeyring(call: KeyringCall, account: string, input = ""): Promise<unknown> {
    if (!mayHaveKeyring()) throw new KeyringUnavailable("this session has no keyring", true);
    const library = require.resolve("@napi-rs/keyring");
    const child = spawn(process.execPath, ["-e", CHILD_SCRIPT, library, call, SERVICE_NAME, account], {
        stdio: ["pipe", "pipe", "ignore"],
        windowsHide: true,
    });
    const timeoutMs = getKeyringTimeoutMs(process.platform, process.env);
    const kill = (): void => void child.kill("SIGKILL");
    process.once("exit", kill);
    let timer: NodeJS.Timeout | undefined;
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
        output += text;
        timer ??= setTimeout(kill, timeoutMs);
    });
    // The child may exit before it has read its input.
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
    await once(child, "close").catch(() => {
        throw new KeyringUnavailable("the process that reads the keyring could not be started", false);
    });
    clearTimeout(timer);
    process.off("exit", kill);
    // The child prints JSON of this shape, unless it is killed first.
    const reply = tryParseJson(output) as { readonly value?: unknown; readonly error?: string } | undefined;
    if (reply !== undefined && reply.error === undefined) return reply.value;
    throw keyringError(reply?.error, timeoutMs);
}

/** @param error the library's message, or undefined if the child gave no reply, as when the timeout killed it */
function keyringError(error: string | undefined, timeoutMs: number): KeyringUnavailable {
    if (error === undefined)
        return new KeyringUnavailable(`the keyring did not answer within ${timeoutMs / 1000} seconds`, false);
    if (NO_KEYRING.test(error)) return new KeyringUnavailable("this session has no keyring", true);
    return new KeyringUnavailable(`the keyring reports "${toShortLine(error)}"`, false);
}
