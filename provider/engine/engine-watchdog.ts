/** Exits the provider process once the Pulumi engine that started it is gone, even if the engine was killed. */
import { once } from "node:events";
import { connect } from "node:net";
import { finished, type Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { errorCode } from "../shared/error-code";

const POLL_MS = 2_000;
/** How long calls in flight may still run after the engine is gone. */
const GRACE_MS = 10_000;

const inFlight = new Set<Promise<unknown>>();
let watchedPort: number | undefined;

/** Returns the address of the engine that has started this process, once `exitWithEngine` watches it. */
export function getEngineAddress(): string | undefined {
    return watchedPort === undefined ? undefined : `127.0.0.1:${watchedPort}`;
}

/** Awaits a call, and delays the process's exit while the call is in flight. */
export async function trackInFlight<T>(call: Promise<T>): Promise<T> {
    inFlight.add(call);
    try {
        return await call;
    } finally {
        inFlight.delete(call);
    }
}

/**
 * Exits the process once the engine is gone. `port` is the engine's port; only a dynamic provider may omit it.
 *
 * When the engine exits, standard input closes. It can also close for other reasons, so the engine's port must refuse
 * connections too. The parent process is not watched, because it may be a shell or npm. The watcher never keeps the
 * process alive.
 */
export function exitWithEngine(port = findEnginePort(process.argv)): void {
    if (watchedPort !== undefined || port === undefined || process.stdin.isTTY) return;
    watchedPort = port;
    const input: Readable & { unref?: () => unknown } = process.stdin;
    finished(input, { writable: false }, () => void exitWhenPortCloses(port));
    input.resume();
    input.unref?.();
}

/** Reads the engine's port from the last command-line argument, if this process is Pulumi's dynamic provider. */
function findEnginePort([, script = "", ...args]: readonly string[]): number | undefined {
    if (!/[\\/]cmd[\\/]dynamic-provider([\\/]index\.js)?$/.test(script)) return undefined;
    const port = /^127\.0\.0\.1:(\d{1,5})$/.exec(args.at(-1) ?? "")?.[1];
    return port === undefined ? undefined : Number(port);
}

async function exitWhenPortCloses(port: number): Promise<void> {
    while (!(await isPortClosed(port))) await sleep(POLL_MS, undefined, { ref: false });
    await Promise.race([Promise.allSettled(inFlight), sleep(GRACE_MS)]);
    process.exit();
}

/** Returns whether the port refuses connections. Other failures do not prove that the engine is gone. */
async function isPortClosed(port: number): Promise<boolean> {
    const socket = connect({ host: "127.0.0.1", port, timeout: POLL_MS }).unref();
    try {
        await Promise.race([once(socket, "connect"), once(socket, "timeout")]);
        return false;
    } catch (error) {
        return errorCode(error) === "ECONNREFUSED";
    } finally {
        socket.destroy();
    }
}
