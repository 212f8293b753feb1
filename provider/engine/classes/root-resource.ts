/** Calls the engine from a provider process: for its log, and for its root resource, which shows that a program runs (docs/adr/0053). */
import type * as Grpc from "@grpc/grpc-js";
import type * as Services from "@pulumi/pulumi/proto/engine_grpc_pb";
import type * as Messages from "@pulumi/pulumi/proto/engine_pb";
import { PortcullisError } from "../../shared/errors";
import type { LogEntry } from "../../shared/text/log-entries";
import { mayGoWithoutState, WITHOUT_STATE } from "../engine-names";
import { loadFromSdk } from "./load-from-sdk";

const URN_START = /^urn:pulumi:(.+?)::(.+?)::/;
/** By the engine's address. A connection costs more than a call, and an idle one does not keep the process alive. */
const clients = new Map<string, Grpc.Client>();

/**
 * Returns the name of the stack whose program runs, without its organization. Undefined in a refresh or a destroy.
 * @throws PortcullisError `InvalidConfiguration` if the engine does not answer
 */
export async function readRunningStack(address: string | undefined): Promise<string | undefined> {
    const { EngineService, GetRootResourceRequest } = loadProtocol();
    const response = await callEngine(
        address,
        EngineService.getRootResource,
        new GetRootResourceRequest(),
    ).catch(explainFailure);
    return URN_START.exec(response?.getUrn() ?? "")?.[1];
}

/** Sets the root resource to the stack of a declared resource. Pulumi's SDKs only do so for their older versions. */
export async function setRootResource(address: string, resourceUrn: string): Promise<void> {
    const [start = "", stack = "", project = ""] = URN_START.exec(resourceUrn) ?? [];
    const { EngineService, SetRootResourceRequest } = loadProtocol();
    const request = new SetRootResourceRequest().setUrn(`${start}pulumi:pulumi:Stack::${project}-${stack}`);
    await callEngine(address, EngineService.setRootResource, request).catch(explainFailure);
    // This is a program's only call, and an inline program's process outlives the run.
    clients.get(address)?.close();
    clients.delete(address);
}

/**
 * Logs a message in one piece. The engine hides a plugin's standard output, and mixes the lines of a dynamic provider's
 * with other events.
 */
export async function sendLog(address: string | undefined, entry: LogEntry): Promise<void> {
    const { EngineService, LogRequest, LogSeverity } = loadProtocol();
    const request = new LogRequest()
        .setSeverity(entry.severity === "warning" ? LogSeverity.WARNING : LogSeverity.INFO)
        .setEphemeral(entry.severity === "status")
        .setMessage(entry.text);
    await callEngine(address, EngineService.log, request).catch(() => {
        process.stdout.write(`${entry.severity === "warning" ? "warning: " : ""}${request.getMessage()}\n`);
    });
}

/** Returns the metadata with the run's token, by which Pulumi authenticates gRPC calls from 3.283 on. */
export function buildRunMetadata(): Grpc.Metadata {
    const metadata = new (loadProtocol().Metadata)();
    const token = process.env.PULUMI_RPC_TOKEN;
    if (token) metadata.set("authorization", `Bearer ${token}`);
    return metadata;
}

async function callEngine<Request, Response>(
    address: string | undefined,
    { path, requestSerialize, responseDeserialize }: Grpc.MethodDefinition<Request, Response>,
    request: Request,
): Promise<Response | undefined> {
    const { Client, credentials } = loadProtocol();
    if (address === undefined) throw new Error("Its address is unknown.");
    // The engine is on this machine, but gRPC would otherwise connect through `https_proxy`.
    const options = { "grpc.enable_http_proxy": 0 };
    const engine = clients.get(address) ?? new Client(address, credentials.createInsecure(), options);
    clients.set(address, engine);
    return new Promise((resolve, reject) => {
        engine.makeUnaryRequest(
            path,
            requestSerialize,
            responseDeserialize,
            request,
            buildRunMetadata(),
            (error, response) => {
                if (error) reject(error);
                else resolve(response);
            },
        );
    });
}

function explainFailure(error: unknown): undefined {
    if (mayGoWithoutState()) return undefined;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `Deletions cannot be checked, because Pulumi's engine cannot tell an update from a destroy. ${String(error)}`,
        remedy: `Try again, or upgrade pulumi-portcullis. To skip the check, set ${WITHOUT_STATE}=1 for one run.`,
    });
}

/** Loads the SDK's modules by hand, so that the build leaves them out of the provider's bundle. */
function loadProtocol() {
    // `require` returns `any`, so cast each module to its declared types.
    const { Client, credentials, Metadata } = loadFromSdk("@grpc/grpc-js") as typeof Grpc;
    const { EngineService } = loadFromSdk("./proto/engine_grpc_pb") as typeof Services;
    return {
        Client,
        credentials,
        Metadata,
        EngineService,
        ...(loadFromSdk("./proto/engine_pb") as typeof Messages),
    };
}
