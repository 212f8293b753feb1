/** A server as a process of its own: started on loopback, asked until it answers, ended by its process id. */
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { createServer } from "node:net";
import { isRunning } from "../../pulumi/processes";
import { until } from "./until";

export interface ServerOptions {
    readonly command: string;
    readonly args: readonly string[];
    /** The whole environment but PATH, HOME and LANG: nothing of the caller's own reaches a server under test. */
    readonly environment?: Readonly<Record<string, string>>;
    readonly cwd?: string;
    /** As whom it runs, where that is not this process's own user: only root can tell. */
    readonly owner?: { readonly uid: number; readonly gid: number };
    /** Whether it is ready; asked every 50 ms at first, then less often. A rejection counts as no. */
    readonly isReady: () => Promise<boolean>;
    /** Milliseconds that it may take to be ready; 60,000 unless given. */
    readonly limit?: number;
}

export interface RunningServer {
    readonly pid: number;
    /** What it has written to standard output and standard error so far. */
    readonly log: () => string;
    readonly isRunning: () => boolean;
    /** Sends a signal and waits until the process is gone; SIGTERM unless given, and SIGKILL after 20 seconds. */
    readonly end: (signal?: NodeJS.Signals) => Promise<void>;
    /** Sends a signal and waits for nothing. */
    readonly signal: (signal: NodeJS.Signals) => void;
}

/** Starts it and waits until it is ready; rejects, with what it wrote, where it ends before or takes too long. */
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
    const gone = new Promise<void>((resolve) => {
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
        await gone;
        throw new Error(`${options.command} could not be started: ${log}`);
    }
    const server: RunningServer = {
        pid,
        log: () => log,
        isRunning: () => child.exitCode === null && child.signalCode === null && isRunning(pid),
        signal: (signal) => void child.kill(signal),
        end: async (signal = "SIGTERM") => {
            child.kill(signal);
            const last = setTimeout(() => child.kill("SIGKILL"), 20_000);
            await gone;
            clearTimeout(last);
        },
    };
    await untilReady(server, options);
    return server;
}

async function untilReady(server: RunningServer, { command, isReady, limit = 60_000 }: ServerOptions) {
    const seen = { isReady: false };
    await until("it is ready, or has ended", limit, async () => {
        if (!server.isRunning()) return true;
        seen.isReady = await isReady();
        return seen.isReady;
    }).catch(async () => {
        await server.end("SIGKILL");
        throw new Error(`${command} was not ready after ${limit} ms:\n${server.log()}`);
    });
    if (!seen.isReady) throw new Error(`${command} ended by itself:\n${server.log()}`);
}

/** Below those that the system gives to connections, which could take one before its server is there. */
const [FIRST_PORT, LAST_PORT] = [10_000, 32_000];
/** Begun at another place in each process, since several look for ports at once. */
let lastTried = randomInt(FIRST_PORT, LAST_PORT);

/** Ports of loopback that nothing listens on now, all different, also from those given before. */
export async function freePorts(count: number): Promise<readonly number[]> {
    const ports: number[] = [];
    while (ports.length < count) {
        // Kept here, for others ask while this one waits.
        const port = lastTried < LAST_PORT ? lastTried + 1 : FIRST_PORT;
        lastTried = port;
        if (await isFree(port)) ports.push(port);
    }
    return ports;
}

function isFree(port: number): Promise<boolean> {
    const server = createServer();
    return new Promise((resolve) => {
        server.once("error", () => {
            resolve(false);
        });
        server.listen(port, "127.0.0.1", () => {
            server.close(() => {
                resolve(true);
            });
        });
    });
}
