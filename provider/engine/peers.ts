/** Lets the provider processes of one run ask each other what they know. Pulumi starts one for each provider. */
import { once } from "node:events";
import { lstatSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { errorCode } from "../shared/error-code";
import { PortcullisError } from "../shared/errors";
import { readStream } from "../shared/input/file-text";
import { parseJson } from "../shared/input/json";
import { LIMITS } from "../shared/input/limits";

export interface Peers {
    /** Answers the other processes with this function's result, until this one ends. Only the first call counts. */
    offer(describe: () => object): Promise<void>;
    /** Returns the answers of all others that have made an offer. */
    ask(): Promise<readonly unknown[]>;
}

export const NO_PEERS: Peers = { offer: () => Promise.resolve(), ask: () => Promise.resolve([]) };

const IS_WINDOWS = process.platform === "win32";
/** A socket's whole path is limited to 104 bytes on macOS. */
const MAX_ROOT_BYTES = 64;

/**
 * Answers have private keys, so they are never stored: each process listens on a socket in a folder that only its user
 * may enter. The folder is named after the engine's port, which all processes of a run share.
 */
export function createPeers(getEngineAddress: () => string | undefined): Peers {
    const root = IS_WINDOWS || Buffer.byteLength(tmpdir()) <= MAX_ROOT_BYTES ? tmpdir() : "/tmp";
    const getPrefix = () => getEngineAddress()?.replace(/.*:(\d+)$/, "portcullis-run-$1-");
    let own: Promise<string> | undefined;
    return {
        async offer(describe) {
            const prefix = getPrefix();
            if (prefix !== undefined) await (own ??= listen(mkdtempSync(join(root, prefix)), describe));
        },
        async ask() {
            const [prefix, ownFolder] = [getPrefix(), await own];
            if (prefix === undefined) throw unknownEngineError();
            const folders = readdirSync(root)
                .filter((name) => name.startsWith(prefix))
                .map((name) => join(root, name))
                .filter((folder) => folder !== ownFolder && belongsToUser(folder));
            return (await Promise.all(folders.map(askPeer))).filter((answer) => answer !== undefined);
        },
    };
}

async function listen(folder: string, describe: () => object): Promise<string> {
    process.once("exit", () => {
        rmSync(folder, { recursive: true, force: true });
    });
    // Pulumi ends a provider with one of these signals, which would otherwise skip the listener above.
    for (const signal of ["SIGINT", "SIGBREAK"]) process.once(signal, () => process.exit());
    const server = createServer((socket) => {
        // On Windows, everybody may read a pipe, but only its owner may write to it. So the caller speaks first.
        socket.on("error", () => undefined).once("data", () => socket.end(JSON.stringify(describe())));
    });
    await once(server.listen(locateSocket(folder)).unref(), "listening");
    return folder;
}

/** Returns undefined for the folder of a process that was killed. */
async function askPeer(folder: string): Promise<unknown> {
    const socket = connect(locateSocket(folder));
    socket.write("?");
    try {
        const subject = "The answer of another provider";
        const answer = await readStream(socket, subject, LIMITS.state);
        return parseJson(String(answer), subject, { hideKeys: true, remedy: "Run `pulumi up` again." });
    } catch (error) {
        if (["ECONNREFUSED", "ENOENT"].includes(errorCode(error))) return undefined;
        throw error;
    }
}

function locateSocket(folder: string): string {
    return IS_WINDOWS ? `\\\\.\\pipe\\${basename(folder)}` : join(folder, "socket");
}

/** Anybody can create a folder in /tmp. Windows has a temporary folder for each user, and reports the owner 0. */
function belongsToUser(folder: string): boolean {
    return lstatSync(folder, { throwIfNoEntry: false })?.uid === (process.geteuid?.() ?? 0);
}

function unknownEngineError(): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem: "The deletion cannot be checked, because the address of Pulumi's engine is unknown.",
        remedy: "Upgrade pulumi-portcullis. This change was not made.",
    });
}
