/**
 * Implements `portcullis ssh with`, which runs a command such as ssh, scp, rsync or Ansible with a temporary SSH agent
 * and ssh config. The command can then log in to the workers (the machines that accept the managed key).
 */
import { spawn } from "node:child_process";
import { accessSync, constants, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { constants as osConstants } from "node:os";
import { delimiter, join, resolve as resolvePath } from "node:path";
import { PortcullisError } from "../../../provider/shared/errors";
import { readValidityMs } from "../../../workloads/ssh/certificates/certificate";
import { errorCode } from "../../../provider/shared/error-code";
import { openCluster, type Cluster } from "../access/cluster";
import type { SshFlags } from "../workers/on-each-worker";
import { parseRoute, type Route } from "../jump/route";
import { createPrivateFolder, isSshSafePath } from "../private-folder";
import { startAgent, type AgentKey } from "./agent";
import {
    buildAnsibleInventory,
    buildKnownHosts,
    filterReachable,
    buildSshConfig,
    buildWrapperScript,
} from "./client-files";

/** How often the key is reloaded. A replaced key keeps working for much longer than this. */
const RELOAD_INTERVAL_MS = 5 * 60_000;

export async function runWith(secretId: string, argv: readonly string[], flags: SshFlags): Promise<void> {
    rejectWindows(process.platform);
    const cluster = await openCluster(secretId, flags);
    const route = parseRoute(flags, cluster.workers);
    const folder = createPrivateFolder();
    const socket = join(folder, "agent");
    const agent = await startAgent(socket, createKeyLoader(cluster));
    try {
        process.exitCode = await runCommand(argv, prepareEnv(folder, socket, cluster, route));
    } finally {
        agent.close();
        rmSync(folder, { recursive: true, force: true });
    }
}

/** @throws PortcullisError `InvalidInput` on Windows */
export function rejectWindows(platform: NodeJS.Platform): void {
    if (platform !== "win32") return;
    throw new PortcullisError({
        code: "InvalidInput",
        problem: "`portcullis ssh with` does not work on Windows: it needs Unix sockets and a POSIX shell.",
        remedy: "Run it in WSL, or use `portcullis ssh exec` and `portcullis ssh copy`.",
    });
}

/** Returns a function that lists the keys, newest first. Older keys still work on workers that missed a rotation. */
function createKeyLoader(cluster: Cluster): () => Promise<readonly AgentKey[]> {
    const keys: AgentKey[] = [cluster.currentKey()];
    let loadedAt = Date.now();
    return async () => {
        if (Date.now() - loadedAt > getReloadIntervalMs(cluster.currentKey())) {
            loadedAt = Date.now();
            const key = await cluster.reloadKey().catch(() => cluster.currentKey());
            if (keys.every(({ privateKey }) => privateKey !== key.privateKey)) keys.unshift(key);
            // With certificates, keep the newest two keys: a client may have just listed the previous one.
            if (key.certificates !== undefined) keys.splice(2);
        }
        return keys;
    };
}

/** Caps the interval at a quarter of a certificate's lifetime. Unlike the expiry time, this needs no correct clock. */
function getReloadIntervalMs({ certificates = [] }: AgentKey): number {
    const lifetimesMs = certificates.map((certificate) => readValidityMs(certificate));
    return Math.min(RELOAD_INTERVAL_MS, Math.min(...lifetimesMs) / 4);
}

/** Writes the client files into `folder`, and returns the environment for the command. */
function prepareEnv(folder: string, socket: string, { workers }: Cluster, route: Route): NodeJS.ProcessEnv {
    const reachable = filterReachable(workers);
    const reachableIds = new Set(reachable.map(({ id }) => id));
    for (const { id } of workers.filter((worker) => !reachableIds.has(worker.id)))
        process.stderr.write(`${id} is skipped: no usable login is recorded for it yet\n`);
    const write = (name: string, text: string, mode = 0o600): string => {
        const path = join(folder, name);
        writeFileSync(path, text, { mode });
        return path;
    };
    const { SSH_AUTH_SOCK: userAgentSocket, PATH = "" } = process.env;
    const knownHosts = write("known_hosts", buildKnownHosts(reachable));
    const ssh = join(folder, "bin", "ssh");
    const paths = { ssh, agent: socket, knownHosts, userAgent: userAgentSocket };
    const config = write("config", buildSshConfig(reachable, paths, route));
    mkdirSync(join(folder, "bin"));
    for (const name of ["ssh", "scp", "sftp"]) {
        const program = findInPath(PATH, name);
        if (program === undefined) continue;
        // For a ProxyJump in the user's config, ssh runs itself again through a shell, without quoting its own path. If
        // that path has special characters, start ssh through a symlink that has none.
        const needsLink = name === "ssh" && !isSshSafePath(program);
        const executable = needsLink ? join(folder, name) : program;
        if (needsLink) symlinkSync(resolvePath(program), executable);
        write(join("bin", name), buildWrapperScript(executable, config, userAgentSocket), 0o700);
    }
    return {
        ANSIBLE_INVENTORY: write("workers", buildAnsibleInventory(reachable)),
        ...process.env,
        SSH_AUTH_SOCK: socket,
        PATH: `${join(folder, "bin")}${delimiter}${PATH}`,
    };
}

function findInPath(path: string, name: string): string | undefined {
    return path
        .split(delimiter)
        .map((folder) => join(folder, name))
        .find((file) => {
            try {
                accessSync(file, constants.X_OK);
                return true;
            } catch {
                return false;
            }
        });
}

/** Runs the command on this terminal. Returns its exit code, or 128 plus the signal number, as shells do. */
function runCommand([command = "", ...args]: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
    const child = spawn(command, args, { stdio: "inherit", env });
    const forwardSignal = (signal: NodeJS.Signals): boolean => child.kill(signal);
    // The terminal sends SIGINT to the child too, so it is not forwarded.
    const ignoreSignal = (): void => undefined;
    process.on("SIGINT", ignoreSignal).on("SIGTERM", forwardSignal).on("SIGHUP", forwardSignal);
    return new Promise<number>((resolve, reject) => {
        child.once("error", (error) => {
            const problem = `The program ${command} cannot be run (${errorCode(error)}).`;
            const remedy = "Write the command after `--`, starting with the program.";
            reject(new PortcullisError({ code: "InvalidInput", problem, remedy }));
        });
        child.once("close", (code, signal) => {
            resolve(code ?? 128 + (signal === null ? 0 : osConstants.signals[signal]));
        });
    }).finally(() => {
        process.off("SIGINT", ignoreSignal).off("SIGTERM", forwardSignal).off("SIGHUP", forwardSignal);
    });
}
