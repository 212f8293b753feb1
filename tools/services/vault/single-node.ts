/** Runs a single Vault or OpenBao server on loopback, with a minimal configuration. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findFreePorts, startServer, type RunningServer } from "../shared/server";
import type { VaultProgram } from "./programs";
import { renderStaticSeal } from "./seals";
import { getHealthStatus } from "./vault-calls";

export interface SingleNodeOptions {
    readonly program: VaultProgram;
    /** The folder for data, configuration and seal key. Reusing a folder restarts the server that it belongs to. */
    readonly directory: string;
    /** The files of the server's certificate and key. Default: plain HTTP. */
    readonly tls?: { readonly certificate: string; readonly privateKey: string };
    /** The HCL `seal` block. Default: a static key in `directory`, which only OpenBao supports. */
    readonly seal?: string;
    /** The Raft node id. Default: `single`. */
    readonly id?: string;
    /** HCL that joins the server to a cluster, such as `retry_join`. It is inserted into the `storage` block. */
    readonly join?: string;
    /** The HCL `storage` block. Default: Raft. */
    readonly storage?: string;
    /** The address that the node advertises. Default: its own. */
    readonly apiAddress?: string;
    /** Extra top-level HCL. */
    readonly extraConfig?: string;
    readonly environment?: Readonly<Record<string, string>>;
}

export interface RunningVault extends RunningServer {
    /** `http://127.0.0.1:<port>`, or `https://…` with TLS. */
    readonly url: string;
}

/** Starts one node with Raft storage and waits until it responds. A new node is not initialised. */
export async function startSingleNode(options: SingleNodeOptions): Promise<RunningVault> {
    const { directory, tls, program } = options;
    const [apiPort = 0, clusterPort = 0] = readPreviousPorts(directory) ?? (await findFreePorts(2));
    const url = `${tls === undefined ? "http" : "https"}://127.0.0.1:${apiPort}`;
    mkdirSync(join(directory, "data"), { recursive: true });
    const raftStorage = `storage "raft" {
  path                   = "${join(directory, "data")}"
  node_id                = "${options.id ?? "single"}"
  performance_multiplier = 1
  ${options.join ?? ""}
}`;
    const configPath = join(directory, "server.hcl");
    writeFileSync(
        configPath,
        `
disable_mlock = true
api_addr      = "${options.apiAddress ?? url}"
cluster_addr  = "https://127.0.0.1:${clusterPort}"
listener "tcp" {
  address         = "127.0.0.1:${apiPort}"
  cluster_address = "127.0.0.1:${clusterPort}"
  ${tls === undefined ? "tls_disable = true" : `tls_cert_file = "${tls.certificate}"\n  tls_key_file = "${tls.privateKey}"`}
}
${options.storage ?? raftStorage}
${options.seal ?? renderStaticSeal(directory)}
${options.extraConfig ?? ""}
`,
    );
    const server = await startServer({
        command: program.command,
        args: ["server", `-config=${configPath}`],
        environment: options.environment ?? {},
        cwd: directory,
        // Any HTTP status means that the server is up.
        isReady: async () => (await getHealthStatus(url)) > 0,
    });
    return { ...server, url };
}

/** Reads the ports from an earlier run's configuration, so that peers and clients find a restarted server. */
function readPreviousPorts(directory: string): readonly number[] | undefined {
    const file = join(directory, "server.hcl");
    if (!existsSync(file)) return undefined;
    const text = readFileSync(file, "utf8");
    const ports = [...text.matchAll(/^\s+(?:cluster_)?address\s*= "127\.0\.0\.1:(\d+)"$/gm)];
    return ports.length === 2 ? ports.map(([, port]) => Number(port)) : undefined;
}
