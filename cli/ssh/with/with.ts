/**
 * Implements `portcullis ssh with`, which runs a command such as ssh, scp, rsync or Ansible with a temporary SSH agent
 * and ssh config. The command can then log in to the workers (the machines that accept the managed key).
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { constants as osConstants } from "node:os";
import { delimiter, join } from "node:path";
import { invalidInput, PortcullisError } from "../../../provider/shared/errors";
import { readValidityMs } from "../../../workloads/ssh/certificates/certificate";
import { errorCode } from "../../../provider/shared/error-code";
import { findProgram, resolveProgram } from "../../../provider/shared/files/find-program";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { openCluster, type Cluster } from "../access/cluster";
import type { SshFlags } from "../workers/on-each-worker";
import { parseRoute, type Route } from "../jump/route";
import { createPrivateFolder, isSshSafePath } from "../private-folder";
import { preferEd25519, startAgent, type AgentKey } from "./agent";
import {
    buildAnsibleInventory,
    buildKnownHosts,
    filterReachable,
    buildSshConfig,
    buildWrapperScript,
    needsEd25519First,
} from "./client-files";
import { readFileText } from "../../../provider/shared/input/file-text";

/** How often the key is reloaded. A replaced key keeps working for much longer than this. */
const RELOAD_INTERVAL_MS = 5 * 60_000;

/** The sockets of the agents. ssh logs in to a worker with one of the first two. The last also has the user's own keys. */
const [WORKER_AGENT, ED25519_AGENT, COMMAND_AGENT] = ["workers-agent", "ed25519-agent", "agent"];

export async function runWith(secretId: string, argv: readonly string[], flags: SshFlags): Promise<void> {
    rejectWindows(process.platform);
    const cluster = await openCluster(secretId, flags);
    const route = parseRoute(flags, cluster.workers);
    const folder = createPrivateFolder();
    const getKeys = createKeyLoader(cluster);
    const getEd25519First = () => getKeys().then(preferEd25519);
    // A client that does not read the ssh config gets one order for all workers.
    const getCommandKeys = needsEd25519First(cluster.workers.map(({ login }) => login))
        ? getEd25519First
        : getKeys;
    const agents = [
        await startAgent(join(folder, WORKER_AGENT), getKeys),
        await startAgent(join(folder, ED25519_AGENT), getEd25519First),
        await startAgent(join(folder, COMMAND_AGENT), getCommandKeys, findUserAgent()),
    ];
    try {
        const code = await runCommand(argv, prepareEnv(folder, cluster, route));
        // Ansible reports success for a play that the inventory's script gave no hosts.
        process.exitCode = code === 0 && existsSync(join(folder, "no-hosts")) ? 1 : code;
    } finally {
        for (const agent of agents) agent.close();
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

/** Follows links, because a shell's setup for tmux may point them at this command's own agent. */
function findUserAgent(): string | undefined {
    const { SSH_AUTH_SOCK: path = "" } = process.env;
    return existsSync(path) ? realpathSync(path) : undefined;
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
function prepareEnv(folder: string, { workers }: Cluster, route: Route): NodeJS.ProcessEnv {
    const reachable = filterReachable(workers);
    const reachableIds = new Set(reachable.map(({ id }) => id));
    for (const { id } of workers.filter((worker) => !reachableIds.has(worker.id)))
        process.stderr.write(`${id} is skipped: no usable login is recorded for it yet\n`);
    const socket = join(folder, COMMAND_AGENT);
    const { PATH = "" } = process.env;
    const knownHosts = writeFile(folder, "known_hosts", buildKnownHosts(reachable));
    const ssh = join(folder, "bin", "ssh");
    const paths = {
        ssh,
        agent: join(folder, WORKER_AGENT),
        ed25519Agent: join(folder, ED25519_AGENT),
        knownHosts,
    };
    const config = writeFile(folder, "config", buildSshConfig(reachable, paths, route));
    mkdirSync(join(folder, "bin"));
    for (const name of ["ssh", "scp", "sftp"]) {
        const program = findProgram(name);
        if (program === undefined) continue;
        // For a ProxyJump in the user's config, ssh runs itself again through a shell, without quoting its own path. If
        // that path has special characters, start ssh through a symlink that has none.
        const needsLink = name === "ssh" && !isSshSafePath(program);
        const executable = needsLink ? join(folder, name) : program;
        if (needsLink) symlinkSync(program, executable);
        writeFile(
            folder,
            `bin/${name}`,
            buildWrapperScript(executable, config, socket, findUserAgent()),
            0o700,
        );
    }
    return {
        ...process.env,
        ...offerInventory(folder, buildAnsibleInventory(reachable)),
        SSH_AUTH_SOCK: socket,
        PATH: `${join(folder, "bin")}${delimiter}${PATH}`,
    };
}

/** Writes what gives Ansible this inventory wherever the user has none, and returns the variables for it. */
export function offerInventory(folder: string, inventory: string): NodeJS.ProcessEnv {
    const scriptName = "ansible-inventory.sh";
    const script = writeFile(folder, scriptName, readFileText(join(__dirname, scriptName)));
    // Ansible runs this file. To other readers, its first line is a comment.
    const defaultInventory = writeFile(
        folder,
        "default-inventory",
        `#!/bin/sh ${script}\n${inventory}`,
        0o700,
    );
    for (const name of ["ansible", "ansible-playbook", "ansible-inventory", "ansible-console"]) {
        const program = findProgram(name);
        if (program === undefined) continue;
        const words = ["/bin/sh", script, "run", defaultInventory, program].map(shellQuote);
        writeFile(folder, `bin/${name}`, `#!/bin/sh\nexec ${words.join(" ")} "$@"\n`, 0o700);
    }
    const hasNone =
        process.env.ANSIBLE_INVENTORY === undefined && spawnSync("/bin/sh", [script, "check"]).status === 1;
    return {
        PORTCULLIS_INVENTORY: writeFile(folder, "workers", inventory),
        ...(hasNone && { ANSIBLE_INVENTORY: defaultInventory }),
    };
}

function writeFile(folder: string, name: string, text: string, mode = 0o600): string {
    const path = join(folder, name);
    writeFileSync(path, text, { mode });
    return path;
}

/** Runs the command on this terminal. Returns its exit code, or 128 plus the signal number, as shells do. */
async function runCommand(
    [command = "", ...args]: readonly string[],
    env: NodeJS.ProcessEnv,
): Promise<number> {
    const child = spawn(resolveProgram(command, env.PATH), args, { stdio: "inherit", env });
    const forwardSignal = (signal: NodeJS.Signals): boolean => child.kill(signal);
    // The terminal sends SIGINT to the child too, so it is not forwarded.
    const ignoreSignal = (): void => undefined;
    process.on("SIGINT", ignoreSignal).on("SIGTERM", forwardSignal).on("SIGHUP", forwardSignal);
    try {
        await once(child, "close");
        return (
            child.exitCode ?? 128 + (child.signalCode === null ? 0 : osConstants.signals[child.signalCode])
        );
    } catch (error) {
        const problem = `The program ${command} cannot be run (${errorCode(error)}).`;
        const remedy = "Check that it is executable and on PATH, and that it is the first word after `--`.";
        throw invalidInput(undefined, problem, remedy);
    } finally {
        process.off("SIGINT", ignoreSignal).off("SIGTERM", forwardSignal).off("SIGHUP", forwardSignal);
    }
}
