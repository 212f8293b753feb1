/** Forwards Pulumi's `construct` calls to the host: a child process, started on demand, that builds components. */
import type { sendUnaryData, ServerUnaryCall, UntypedHandleCall } from "@grpc/grpc-js";
import { ResourceProviderClient } from "@pulumi/pulumi/proto/provider_grpc_pb";
import type { ConstructRequest, ConstructResponse } from "@pulumi/pulumi/proto/provider_pb";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { buildRunMetadata } from "../../provider/engine/classes/root-resource";
import { grpc } from "./protocol";
import { containsOutput } from "./values";

const HOST_EXITED_ERROR = {
    code: grpc.status.UNKNOWN,
    details:
        "The process that constructs components ended too early. Run again. If it happens again, check that this machine has enough memory.",
};

export function createComponentHandlers(
    engineAddress: string | undefined,
): Readonly<Record<string, UntypedHandleCall>> {
    let hostClient: Promise<ResourceProviderClient> | undefined;
    return {
        construct(
            { request }: ServerUnaryCall<ConstructRequest, ConstructResponse>,
            callback: sendUnaryData<ConstructResponse>,
        ) {
            dropRepeatedDependencies(request);
            hostClient ??= startHost(engineAddress);
            hostClient.then(
                (client) => {
                    client.construct(request, buildRunMetadata(), (error, response) => {
                        if (error === null) callback(null, response);
                        else if (error.code === grpc.status.UNAVAILABLE) callback(HOST_EXITED_ERROR);
                        else callback({ code: error.code, metadata: error.metadata, details: error.details });
                    });
                },
                (error: unknown) => {
                    const message = error instanceof Error ? error.message : String(error);
                    callback({ code: grpc.status.UNKNOWN, details: message, message });
                },
            );
        },
    };
}

/**
 * Drops the list of dependencies of each argument whose outputs carry their own. Given such a list, Pulumi's SDK
 * searches the argument for outputs, and throws a TypeError at a null, such as Python's `None` for an omitted option.
 */
export function dropRepeatedDependencies(request: ConstructRequest): void {
    for (const [name, value] of Object.entries(request.getInputs()?.toJavaScript() ?? {}))
        if (containsOutput(value)) request.getInputdependenciesMap().del(name);
}

async function startHost(engineAddress: string | undefined): Promise<ResourceProviderClient> {
    const args = [join(__dirname, "host.js"), ...(engineAddress ? [engineAddress] : [])];
    const child = spawn(process.execPath, args, { stdio: ["pipe", "pipe", "inherit"] });
    process.once("exit", () => child.kill());
    const lines = createInterface(child.stdout);
    const port = await new Promise<string>((resolve, reject) => {
        lines.once("line", resolve);
        child.once("error", reject);
        child.once("exit", (code) => {
            const cause = code ?? "a signal";
            reject(
                new Error(`The process that constructs components ended with ${cause} before it was ready.`),
            );
        });
    });
    // The first line was the port. Forward the rest, which Pulumi shows only with --debug or after an early exit.
    lines.on("line", (line) => process.stdout.write(`${line}\n`));
    return new ResourceProviderClient(`127.0.0.1:${port}`, grpc.credentials.createInsecure(), {
        // Otherwise gRPC would route even this loopback connection through `https_proxy`.
        "grpc.enable_http_proxy": 0,
        "grpc.max_receive_message_length": -1,
        "grpc.max_send_message_length": -1,
    });
}
