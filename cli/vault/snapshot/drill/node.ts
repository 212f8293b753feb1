/** Runs the temporary Vault server of a drill (a test restore) on loopback, and always removes it and its data. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { adviseOnFile, errorCode } from "../../../../provider/shared/error-code";
import { closeAfter, pollUntil } from "../../../../provider/vault/client/calls";
import { createVaultClient, type VaultTarget } from "../../../../provider/vault/client/client";
import { VaultUnreachable } from "../../../../provider/vault/client/errors";
import { readSealStatus } from "../../../../provider/vault/client/node-status";
import { invalidSettingError, SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { createNodeCertificate } from "./certificate";
import { startWatchdog, type Watchdog } from "./watchdog";
import { formatNodeConfig, getNodePaths } from "./node-config";
import { buildNodeEnvironment, buildProxyEnvironment, readTrustedCas } from "./node-environment";
import { DrillFailed } from "./failed";
import { killedError } from "./memory";
import { createNodeLog, type NodeLog } from "./node-log";
import { listSealSecrets, type SealBlock } from "./seal-block";
import { preparePlugin, type PluginFile, type SealPlugin } from "./seal-plugin";
import { resolveProgram } from "../../../../provider/shared/files/find-program";

const EXIT_DELAY_MS = 2_000;

export interface NodeOptions {
    /** The Vault or OpenBao executable: a path, or a name on PATH. */
    readonly program: string;
    readonly seal: SealBlock;
    readonly plugin?: SealPlugin | undefined;
    /** Parent of the server's folder. Default: the system's temporary folder. */
    readonly workDir?: string | undefined;
    /** This process's environment. Only a few variables are passed on to the server. */
    readonly environment: Readonly<Record<string, string | undefined>>;
    /** Whether the proxy variables, such as HTTPS_PROXY, are passed on to the server. Default: false. */
    readonly usesProxy?: boolean;
    /** Time limit for the server to start responding, in ms. Default: 120000. */
    readonly startTimeoutMs?: number | undefined;
    /** Grace period between SIGTERM and SIGKILL, in ms. Default: 10000. */
    readonly stopTimeoutMs?: number | undefined;
}

/** A server that responds to requests, but is not initialised yet. */
export interface DrillNode {
    readonly target: VaultTarget;
    readonly log: NodeLog;
    readonly exited: AbortSignal;
}

interface RunningNode extends DrillNode {
    /** Rejects if the server exits unexpectedly or logs a failed restore. Never resolves. */
    readonly failed: Promise<never>;
    readonly stop: () => Promise<void>;
}

/**
 * Starts a server and passes it to `work`. When `work` finishes or the server fails, stops the server and deletes its
 * folder. A watchdog process does both if this process is killed.
 * @param aborted a promise that rejects when the caller cancels the run
 * @throws PortcullisError `InvalidConfiguration` if the program or the folder is unusable; SnapshotRefused if the
 * server does not start or exits unexpectedly; any error of `work` or `aborted`
 */
export async function withNode<T>(
    options: NodeOptions,
    work: (node: DrillNode) => Promise<T>,
    aborted: Promise<never>,
): Promise<T> {
    const folder = await createWorkFolder(options.workDir ?? tmpdir());
    const watchdog = startWatchdog(folder);
    try {
        const plugin =
            options.plugin && (await Promise.race([preparePlugin(options.plugin, folder), aborted]));
        const node = await launchServer(folder, watchdog, options, plugin);
        try {
            const interruptions = [node.failed, aborted] as const;
            await Promise.race([
                waitUntilResponding(node, options.startTimeoutMs ?? 120_000),
                ...interruptions,
            ]);
            return await Promise.race([work(node), ...interruptions]);
        } catch (error) {
            // A dying server's connections close before its exit is reported, which says more.
            const cause = error instanceof Error ? (error.cause ?? error) : error;
            if (cause instanceof VaultUnreachable) await Promise.race([node.failed, sleep(EXIT_DELAY_MS)]);
            throw error;
        } finally {
            await node.stop();
        }
    } finally {
        await rm(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
        await watchdog.dismiss();
    }
}

async function createWorkFolder(parent: string): Promise<string> {
    try {
        // mkdtemp creates the folder with mode 0700, so other users cannot read it.
        return await mkdtemp(join(resolve(parent), "portcullis-drill-"));
    } catch (error) {
        throw invalidSettingError(
            "--work-dir",
            `Cannot create a folder for the drill's server in ${parent} (${errorCode(error)}).`,
            `${adviseOnFile(error)} The folder needs room for several times the size of the data.`,
        );
    }
}

async function launchServer(
    folder: string,
    watchdog: Watchdog,
    options: NodeOptions,
    plugin: PluginFile | undefined,
): Promise<RunningNode> {
    const { program, seal, environment, stopTimeoutMs = 10_000 } = options;
    const paths = getNodePaths(folder);
    const ports = await findFreePorts();
    const { certificatePem, privateKeyPem } = createNodeCertificate(new Date());
    await mkdir(paths.data, { mode: 0o700 });
    const ownerOnly = { mode: 0o600 };
    await writeFile(paths.certificate, certificatePem, ownerOnly);
    await writeFile(paths.privateKey, privateKeyPem, ownerOnly);
    await writeFile(paths.authorities, readTrustedCas(environment), ownerOnly);
    await writeFile(paths.config, formatNodeConfig({ folder, seal, plugin, ports }), ownerOnly);
    const executable = resolve(resolveProgram(program, environment.PATH));
    const proxyVariables = options.usesProxy === true ? buildProxyEnvironment(environment) : {};
    const child = spawn(executable, ["server", `-config=${paths.config}`], {
        cwd: folder,
        env: { ...buildNodeEnvironment(folder, environment), ...proxyVariables },
        stdio: ["ignore", "pipe", "pipe"],
    });
    const log = createNodeLog(listSealSecrets(seal));
    const state = { isStopping: false };
    const exit = new AbortController();
    const exited = new Promise((done) => {
        child.once("exit", done).once("error", done);
    }).then(() => {
        exit.abort();
    });
    const failed = new Promise<never>((_, reject) => {
        child.once("error", (error) => {
            reject(spawnError(program, error));
        });
        // Unlike "exit", "close" fires after the last output was read, so the error can quote it.
        child.once("close", (code, signal) => {
            if (!state.isStopping) reject(unexpectedExitError(`${code ?? signal ?? "unknown"}`, log));
        });
        for (const stream of [child.stdout, child.stderr]) {
            stream.setEncoding("utf8").on("data", (text: string) => {
                log.add(text);
                if (log.hasFailedRestore()) reject(restoreFailedError(log));
            });
        }
    });
    // Avoid an unhandled rejection if the server fails while nothing awaits this promise.
    failed.catch(() => undefined);
    if (child.pid !== undefined) watchdog.watch(child.pid);
    return {
        target: { address: `https://127.0.0.1:${ports.api}`, caCertificatePem: certificatePem },
        log,
        exited: exit.signal,
        failed,
        stop: async () => {
            state.isStopping = true;
            if (child.pid === undefined || exit.signal.aborted) return;
            child.kill("SIGTERM");
            const killTimer = setTimeout(() => child.kill("SIGKILL"), stopTimeoutMs);
            await exited;
            clearTimeout(killTimer);
        },
    };
}

/** Waits until the server responds with its own TLS certificate, which rules out another process on the same port. */
async function waitUntilResponding({ target, log, exited }: RunningNode, timeoutMs: number): Promise<void> {
    const isResponding = async (): Promise<boolean> => {
        const server = createVaultClient(target, undefined, { retryWindowMs: 0, timeoutMs: 5_000 });
        return (await closeAfter(server, readSealStatus).catch(() => undefined)) !== undefined;
    };
    if ((await pollUntil(async () => exited.aborted || isResponding(), timeoutMs)) && !exited.aborted) return;
    if (exited.aborted) {
        // The server has exited. Let the caller see `failed` reject first: that error has the exit status.
        await sleep(5_000);
    }
    throw new SnapshotRefused(
        `The drill's server did not answer within ${timeoutMs} ms.${quoteLog(log)}`,
        "Check that the binary in --server is Vault or OpenBao, and that it can reach what its seal needs. The snapshot was not tested.",
    );
}

/** Finds two unused ports on 127.0.0.1. */
async function findFreePorts(): Promise<{ api: number; cluster: number }> {
    const servers = [createServer(), createServer()] as const;
    const [api = 0, cluster = 0] = await Promise.all(
        servers.map(async (server) => {
            server.listen(0, "127.0.0.1");
            await once(server, "listening");
            const address = server.address();
            return typeof address === "object" && address !== null ? address.port : 0;
        }),
    );
    await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
    return { api, cluster };
}

function spawnError(program: string, error: Error): Error {
    return invalidSettingError(
        "--server",
        `Cannot start the binary ${program} in --server (${errorCode(error)}).`,
        "Give the path of a Vault or OpenBao binary built for this system, or the name of one on PATH.",
    );
}

function unexpectedExitError(exitStatus: string, log: NodeLog): Error {
    if (exitStatus === "SIGKILL") return killedError();
    if (log.hasBegunRestore()) return restoreFailedError(log);
    return new SnapshotRefused(
        `The drill's server exited unexpectedly (${exitStatus}).${quoteLog(log)}`,
        "Check the server's log. Usually the server cannot use its seal key: the key is missing, access is denied, or the key service is unreachable. From 2.7 on, OpenBao also needs the seal's plugin: set --seal-plugin, or `drill.sealPlugin` of VaultBackup.",
    );
}

function restoreFailedError(log: NodeLog): Error {
    if (log.lacksRoom())
        return new SnapshotRefused(
            `The drill's server ran out of disk space or memory. The snapshot is untested.${quoteLog(log)}`,
            "Raise `drill.storage` or `drill.memory` of VaultBackup, or make room on this machine.",
        );
    return new DrillFailed(
        `The drill's server accepted the snapshot, but cannot decrypt or load its data.${quoteLog(log)}`,
        "Check the server's log, and that the drill runs the same product and version as the cluster.",
    );
}

function quoteLog(log: NodeLog): string {
    const excerpt = log.excerpt();
    return excerpt === "" ? "" : ` Its log says: ${excerpt}`;
}
