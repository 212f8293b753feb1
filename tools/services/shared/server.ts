/** Runs test servers as child processes, and finds free loopback ports for them. */
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { isRunning } from "../../pulumi/processes";
import { pollUntil } from "./poll";

interface ServerOptions {
    readonly command: string;
    readonly args: readonly string[];
    /** The server's environment. Only PATH, HOME and LANG are inherited from this process. */
    readonly environment?: Readonly<Record<string, string>>;
    readonly cwd?: string;
    /** The user to run the server as. Requires root. Default: the current user. */
    readonly owner?: { readonly uid: number; readonly gid: number };
    /** The readiness check, polled every 50 ms at first and then less often. A rejection counts as not ready. */
    readonly isReady: () => Promise<boolean>;
    /** How long to wait for readiness, in milliseconds. Default: 60,000. */
    readonly timeoutMs?: number;
}

export interface RunningServer {
    readonly pid: number;
    /** Returns the server's stdout and stderr so far. */
    readonly log: () => string;
    readonly isRunning: () => boolean;
    /** Sends a signal (SIGTERM by default) and waits for the process to exit. Sends SIGKILL after 20 seconds. */
    readonly end: (signal?: NodeJS.Signals) => Promise<void>;
    /** Sends a signal without waiting. */
    readonly signal: (signal: NodeJS.Signals) => void;
}

/** Starts the server and waits until it is ready. Rejects with its output if it exits early or times out. */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
    const { PATH = "", HOME = "", LANG = "C" } = process.env;
    const child = spawn(options.command, options.args, {
        env: { PATH, HOME, LANG, ...options.environment },
        cwd: options.cwd,
        ...options.owner,
        stdio: ["ignore", "pipe", "pipe"],
    });
    let log = "";
    for (const stream of [child.stdout, child.stderr])
        stream.setEncoding("utf8").on("data", (text: string) => (log += text));
    const exited = new Promise<void>((resolve) => {
        child.once("error", (error) => {
            log += error.message;
            resolve();
        });
        child.once("exit", () => {
            resolve();
        });
    });
    const { pid } = child;
    if (pid === undefined) {
        await exited;
        throw new Error(`${options.command} could not be started: ${log}`);
    }
    const server: RunningServer = {
        pid,
        log: () => log,
        isRunning: () => child.exitCode === null && child.signalCode === null && isRunning(pid),
        signal: (signal) => void child.kill(signal),
        end: async (signal = "SIGTERM") => {
            child.kill(signal);
            const killTimer = setTimeout(() => child.kill("SIGKILL"), 20_000);
            await exited;
            clearTimeout(killTimer);
        },
    };
    await waitUntilReady(server, options);
    return server;
}

async function waitUntilReady(
    server: RunningServer,
    { command, isReady, timeoutMs = 60_000 }: ServerOptions,
) {
    const lastCheck = { isReady: false };
    await pollUntil("the server is ready or has exited", timeoutMs, async () => {
        if (!server.isRunning()) return true;
        lastCheck.isReady = await isReady();
        return lastCheck.isReady;
    }).catch(async () => {
        await server.end("SIGKILL");
        throw new Error(`${command} was not ready after ${timeoutMs} ms:\n${server.log()}`);
    });
    if (!lastCheck.isReady) throw new Error(`${command} exited before it was ready:\n${server.log()}`);
}

/** The ports to try. They are below the ephemeral range, which outgoing connections could occupy at any time. */
const [FIRST_PORT, LAST_PORT] = [10_000, 32_000];
const BLOCK_SIZE = 50;
const BLOCK_COUNT = (LAST_PORT - FIRST_PORT) / BLOCK_SIZE;
/** The ports of this process's blocks that it has not handed out yet. */
const reservedPorts: number[] = [];

/** Returns free loopback ports that no other call gets, in this process or in another one that is running. */
export async function findFreePorts(count: number): Promise<readonly number[]> {
    const ports: number[] = [];
    while (ports.length < count) {
        const port = reservedPorts.shift();
        if (port === undefined) reservedPorts.push(...(await reserveBlock()));
        else if (await isPortFree(port)) ports.push(port);
    }
    return ports;
}

/** Reserves a block of ports by listening on its first one until this process exits. Returns the others. */
async function reserveBlock(): Promise<readonly number[]> {
    const offset = randomInt(BLOCK_COUNT);
    for (let index = 0; index < BLOCK_COUNT; index++) {
        const first = FIRST_PORT + ((offset + index) % BLOCK_COUNT) * BLOCK_SIZE;
        const server = await tryListen(first, "127.0.0.1");
        if (server === undefined) continue;
        server.unref();
        return Array.from({ length: BLOCK_SIZE - 1 }, (_unused, position) => first + 1 + position);
    }
    throw new Error(`No port from ${FIRST_PORT} to ${LAST_PORT} is free. End the other test runs.`);
}

export async function isPortFree(port: number, host = "127.0.0.1"): Promise<boolean> {
    const server = await tryListen(port, host);
    if (server === undefined) return false;
    await once(server.close(), "close");
    return true;
}

function tryListen(port: number, host: string): Promise<Server | undefined> {
    const server = createServer();
    return once(server.listen(port, host), "listening").then(
        () => server,
        () => undefined,
    );
}
