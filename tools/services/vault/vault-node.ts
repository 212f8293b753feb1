/** Runs one node of a test Vault cluster on a separate loopback address, with the production configuration. */
import { mkdirSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { PLACEHOLDERS } from "../../../components/vault/vault-cluster/node/server-config";
import { PORTS } from "../../../components/vault/vault-cluster/node/settings";
import { killTree } from "../../pulumi/processes";
import type { VaultProgram } from "./programs";
import { startServer, type RunningServer } from "../shared/server";
import { sendVaultRequest, getHealthStatus, type VaultHttpResponse, type CallOptions } from "./vault-calls";
import type { ClusterTls } from "./vault-tls";

interface NodeOptions {
    readonly program: VaultProgram;
    /** The Raft node id, in the format of an EC2 instance id. */
    readonly id: string;
    /** A loopback address, such as 127.9.0.1. */
    readonly address: string;
    /** The folder for the node's configuration and data. */
    readonly directory: string;
    /** The server configuration, still with the placeholders for the address and the node id. */
    readonly configuration: string;
    readonly environment: Readonly<Record<string, string>>;
    readonly tls: ClusterTls;
}

export interface NodeRequestOptions extends CallOptions {
    /** Default: the API port. */
    readonly port?: number;
}

/** Sends a request to a path under `/v1/`, verifying TLS against the cluster's CA and server name. */
export type NodeRequester = (
    method: string,
    path: string,
    options?: NodeRequestOptions,
) => Promise<VaultHttpResponse>;

export interface ClusterNode {
    readonly id: string;
    readonly address: string;
    /** `https://<address>:8200`. */
    readonly url: string;
    readonly directory: string;
    /** Returns the server process, or the most recent one if the node is down. */
    readonly process: () => RunningServer;
    readonly isRunning: () => boolean;
    /** Starts the server with its existing data, and waits until it responds, even if it is sealed. */
    readonly start: () => Promise<void>;
    /** Sends SIGKILL, like a power failure. */
    readonly kill: () => Promise<void>;
    /** Sends SIGINT, as the systemd unit does, and waits for the server to exit. */
    readonly stop: () => Promise<void>;
    /** Kills the server and removes its data, like terminating the instance. */
    readonly destroy: () => Promise<void>;
    readonly request: NodeRequester;
    /** Returns the status of `sys/health`: 200 active, 429 standby, 501 not initialised, 503 sealed, 0 unreachable. */
    readonly health: () => Promise<number>;
}

export function createClusterNode(options: NodeOptions): ClusterNode {
    const { program, id, address, directory, tls } = options;
    const configFile = join(directory, "server.hcl");
    mkdirSync(join(directory, "data"), { recursive: true });
    // Fill in the placeholders, as a real node does at boot.
    writeFileSync(
        configFile,
        options.configuration.replaceAll(PLACEHOLDERS.address, address).replaceAll(PLACEHOLDERS.nodeId, id),
    );
    const url = `https://${address}:${PORTS.api}`;
    const tlsOptions = { ca: tls.authorities, servername: tls.serverName };
    const request: NodeRequester = (method, path, { port = PORTS.api, ...callOptions } = {}) =>
        sendVaultRequest(`https://${address}:${port}/v1/${path}`, method, { ...callOptions, ...tlsOptions });
    const health = (): Promise<number> =>
        getHealthStatus(url, { ...tlsOptions, timeoutMs: 2_000 }).catch(() => 0);
    let server: RunningServer | undefined;
    const getProcess = (): RunningServer => {
        if (server === undefined) throw new Error(`${id} has not been started yet`);
        return server;
    };
    const terminate = async (signal: NodeJS.Signals): Promise<void> => {
        if (server?.isRunning() !== true) return;
        // Kill the children too, or a seal plugin would outlive the server.
        if (signal === "SIGKILL") killTree(server.pid);
        await server.end(signal);
    };
    return {
        id,
        address,
        url,
        directory,
        request,
        health,
        process: getProcess,
        isRunning: () => server?.isRunning() === true,
        start: async () => {
            server = await startServer({
                command: program.command,
                args: ["server", `-config=${configFile}`],
                environment: options.environment,
                cwd: directory,
                isReady: async () => (await health()) > 0,
            });
        },
        kill: () => terminate("SIGKILL"),
        stop: () => terminate("SIGINT"),
        destroy: async () => {
            await terminate("SIGKILL");
            await rm(directory, { recursive: true, force: true });
        },
    };
}
