/** Starts a Terraform provider as Terraform does, and calls it over gRPC. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Client, credentials } from "@grpc/grpc-js";
import {
    decodeResponse,
    encodeMessage,
    listPathSteps,
    type Diagnostic,
    type Method,
    type Request,
    type Response,
} from "./protocol";

export type Environment = Readonly<Record<string, string | undefined>>;

/** Calls a method of the provider. It resolves even if the response reports errors in its `diagnostics`. */
export type ProviderCall = <M extends Method>(method: M, request: Request<M>) => Promise<Response<M>>;

const HANDSHAKE_ENV = {
    // A provider refuses to start without this public constant of the protocol.
    TF_PLUGIN_MAGIC_COOKIE: "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2",
    PLUGIN_PROTOCOL_VERSIONS: "5",
};
const NO_LOGGING_ENV = {
    TF_LOG_SDK: "off",
    TF_LOG_SDK_PROTO: "off",
    TF_LOG_PROVIDER: "off",
    CHECKPOINT_DISABLE: "1",
};
const SEVERITY_CODES = { error: 1, warning: 2 };

/**
 * A shell script that runs the provider (`$0`) until the script's stdin closes, which happens when this process exits.
 * The script then kills the provider and removes the socket's folder. It is needed because Pulumi ends this process
 * with SIGKILL, and a Terraform provider does not notice that its parent died.
 */
const SUPERVISOR_SCRIPT = `trap '' INT; "$0" </dev/null & exec >/dev/null; read -r _; kill -9 $!; rm -rf "$PLUGIN_UNIX_SOCKET_DIR"`;

/** Starts the provider, which then runs until `signal` aborts or this process exits. */
export async function startTerraformProvider(
    binary: string,
    environment: Environment,
    signal?: AbortSignal,
): Promise<ProviderCall> {
    const socketFolder = mkdtempSync(join(tmpdir(), "tf-"));
    const child = spawn("/bin/sh", ["-c", SUPERVISOR_SCRIPT, binary], {
        env: { ...environment, ...HANDSHAKE_ENV, ...NO_LOGGING_ENV, PLUGIN_UNIX_SOCKET_DIR: socketFolder },
        stdio: ["pipe", "pipe", "ignore"],
        // The Pulumi engine kills this process's whole group. The supervisor must survive that to clean up.
        detached: true,
    });
    const handshake = await new Promise<string>((resolve, reject) => {
        child.once("error", reject);
        createInterface(child.stdout)
            .once("line", resolve)
            .once("close", () => {
                resolve("");
            });
    });
    // The provider's first line is "<core version>|<protocol version>|unix|<socket>|grpc|".
    const socket = /^\d+\|5\|unix\|([^|]+)\|/.exec(handshake)?.[1];
    if (socket === undefined) {
        child.stdin.end();
        rmSync(socketFolder, { recursive: true, force: true });
        throw new Error(`${binary} did not start as a Terraform provider. Delete its folder, and run again.`);
    }
    const client = new Client(`unix:${socket}`, credentials.createInsecure(), {
        "grpc.max_receive_message_length": -1,
        "grpc.enable_http_proxy": 0,
    });
    signal?.addEventListener("abort", () => {
        client.close();
        child.stdin.end();
    });
    return (method, request) =>
        new Promise((resolve, reject) => {
            client.makeUnaryRequest(
                `/tfplugin5.Provider/${method}`,
                (message: object) => encodeMessage(`${method}.Request`, message),
                (bytes) => decodeResponse(method, bytes),
                request,
                (error, response) => {
                    if (response === undefined) reject(error ?? new Error(`${method} has no response.`));
                    else resolve(response);
                },
            );
        });
}

export function formatDiagnostics(diagnostics: readonly Diagnostic[], level: "error" | "warning"): string[] {
    return diagnostics.filter(({ severity }) => severity === SEVERITY_CODES[level]).map(formatDiagnostic);
}

function formatDiagnostic({ path, summary, detail }: Diagnostic): string {
    return [listPathSteps(path).join("."), summary, detail].filter((part) => part !== "").join(": ");
}
