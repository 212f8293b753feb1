/**
 * Serves a test provider as a Pulumi plugin over gRPC. The provider server in Pulumi's SDK is not enough: it neither
 * passes the configuration to the provider, nor returns the inputs of an import or a refresh to the engine.
 */
import {
    credentials,
    Metadata,
    Server,
    ServerCredentials,
    status,
    type sendUnaryData,
    type ServerUnaryCall,
} from "@grpc/grpc-js";
import { EngineClient } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { LogRequest, LogSeverity } from "@pulumi/pulumi/proto/engine_pb";
import { ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import * as protocol from "@pulumi/pulumi/proto/provider_pb";
import { Status } from "@pulumi/pulumi/proto/status_pb";
import { PluginInfo, type PluginAttach } from "@pulumi/pulumi/proto/plugin_pb";
import { Any } from "google-protobuf/google/protobuf/any_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { Struct, type JavaScriptValue } from "google-protobuf/google/protobuf/struct_pb";
import { asProperties, unwrapSecrets, type Properties } from "./values";

type MaybePromise<T> = T | Promise<T>;

/** The operations of a provider. Unless noted otherwise, secrets arrive in Pulumi's wrapper objects. */
interface ServedProvider {
    /** The version of the real provider that this one replaces. */
    readonly version: string;
    /** If false, the engine sends secret inputs unwrapped, and marks outputs with the same names as secret. */
    readonly acceptsSecrets?: boolean;
    /** Receives the provider's settings, with secrets unwrapped. */
    configure(settings: Properties): MaybePromise<void>;
    check(urn: string, news: Properties, context: CheckContext): MaybePromise<CheckResult>;
    diff(
        urn: string,
        olds: Properties,
        oldInputs: Properties,
        news: Properties,
        context: ChangeContext,
    ): MaybePromise<DiffResult>;
    /** Returns the outputs for a preview of a creation, or of an update if `olds` is passed. */
    preview(
        urn: string,
        news: Properties,
        olds?: Properties,
        context?: ChangeContext,
    ): MaybePromise<Properties>;
    /** @param timeoutSeconds the resource's `customTimeouts` value, or 0 if it has none */
    create(
        urn: string,
        inputs: Properties,
        timeoutSeconds: number,
    ): Promise<{ readonly id: string; readonly outs: Properties }>;
    /** Returns the resource's current state, or undefined if it no longer exists. */
    read(
        urn: string,
        id: string,
        state: Properties,
        inputs: Properties,
    ): Promise<{ readonly outs: Properties; readonly inputs: Properties } | undefined>;
    update(
        urn: string,
        id: string,
        olds: Properties,
        news: Properties,
        context: ChangeContext,
        timeoutSeconds: number,
    ): Promise<Properties>;
    remove(urn: string, id: string, state: Properties): Promise<void>;
    /** Calls one of the provider's functions. */
    invoke?(token: string, inputs: Properties): Promise<Properties>;
    /** Frees what `configure` started. */
    close?(): void;
}

export interface CheckContext {
    /** The previous inputs. Empty for a new resource or a replacement. */
    readonly olds: Properties;
    /** Random bytes for generating a name. */
    readonly seed: Uint8Array;
}

export interface ChangeContext {
    readonly id: string;
    readonly ignoreChanges: readonly string[];
}

/** Thrown if a creation or an update failed but left a resource. The engine saves its state, marked as failed. */
export class PartialFailure extends Error {
    constructor(
        message: string,
        readonly saved: { readonly id: string; readonly outs: Properties; readonly inputs: Properties },
    ) {
        super(message);
    }
}

export interface CheckResult {
    readonly inputs: Properties;
    readonly failures: readonly { readonly property: string; readonly reason: string }[];
}

export interface DiffResult {
    readonly changes: boolean;
    readonly changedProperties: readonly string[];
    readonly replaces: readonly string[];
    readonly deleteBeforeReplace?: boolean;
}

/** Returns the type in a URN: "urn:pulumi:<stack>::<project>::<parent type>$<type>::<name>". */
export function parseUrnType(urn: string): string {
    return urn.split("::")[2]?.split("$").at(-1) ?? "";
}

/** An engine that starts a plugin passes its address as the last argument. One that attaches sends it in a call. */
let engineAddress = process.argv.at(-1) ?? "";

/**
 * Listens on a free loopback port, and prints the port, which the engine reads from the first line of stdout.
 *
 * An engine that attaches opens one connection for each provider of the program, so each connection gets a provider
 * with its own configuration. A line on stdin says that the run is over.
 */
export function servePlugin(createProvider: () => ServedProvider): void {
    const providers = new Map<string, ServedProvider>();
    const getProvider = (peer: string): ServedProvider => {
        const provider = providers.get(peer) ?? createProvider();
        providers.set(peer, provider);
        return provider;
    };
    process.stdin.on("data", () => {
        for (const provider of providers.values()) provider.close?.();
        providers.clear();
    });
    // Lift gRPC's limit on message size, which the inline code of a Lambda function would exceed.
    const server = new Server({ "grpc.max_receive_message_length": -1 });
    server.addService(ResourceProviderService, createHandlers(getProvider));
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) => {
        if (error) throw error;
        process.stdout.write(`${port}\n`);
    });
}

/** Logs a warning in the engine's diagnostics. */
export function warn(message: string, urn = ""): Promise<void> {
    const request = new LogRequest().setSeverity(LogSeverity.WARNING).setMessage(message).setUrn(urn);
    const engine = new EngineClient(engineAddress, credentials.createInsecure());
    return new Promise((resolve) => {
        engine.log(request, () => {
            engine.close();
            resolve();
        });
    });
}

function createHandlers(getProvider: (peer: string) => ServedProvider) {
    const handle = <Request, Response>(
        respond: (request: Request, provider: ServedProvider) => MaybePromise<Response>,
    ) => toGrpcHandler<Request, Response>((call) => respond(call.request, getProvider(call.getPeer())));
    return {
        attach: handle<PluginAttach, Empty>((request) => {
            engineAddress = request.getAddress();
            return new Empty();
        }),
        getPluginInfo: handle<Empty, PluginInfo>((_request, provider) =>
            new PluginInfo().setVersion(provider.version),
        ),
        // No setting replaces a provider. In pulumi-aws 7, each resource has a region of its own.
        diffConfig: handle<protocol.DiffRequest, protocol.DiffResponse>(() => new protocol.DiffResponse()),
        configure: handle<protocol.ConfigureRequest, protocol.ConfigureResponse>(
            async (request, provider) => {
                await provider.configure(asProperties(unwrapSecrets(fromStruct(request.getArgs()))));
                return new protocol.ConfigureResponse()
                    .setAcceptsecrets(provider.acceptsSecrets ?? true)
                    .setSupportspreview(true);
            },
        ),
        check: handle<protocol.CheckRequest, protocol.CheckResponse>(async (request, provider) => {
            const [urn, news] = [request.getUrn(), fromStruct(request.getNews())];
            const context = { olds: fromStruct(request.getOlds()), seed: request.getRandomseed_asU8() };
            const { inputs, failures } = await provider.check(urn, news, context);
            const checkFailures = failures.map(({ property, reason }) =>
                new protocol.CheckFailure().setProperty(property).setReason(reason),
            );
            return new protocol.CheckResponse().setInputs(toStruct(inputs)).setFailuresList(checkFailures);
        }),
        diff: handle<protocol.DiffRequest, protocol.DiffResponse>(async (request, provider) => {
            const diff = await provider.diff(
                request.getUrn(),
                fromStruct(request.getOlds()),
                fromStruct(request.getOldInputs()),
                fromStruct(request.getNews()),
                readChangeContext(request),
            );
            const { DIFF_SOME, DIFF_NONE } = protocol.DiffResponse.DiffChanges;
            return new protocol.DiffResponse()
                .setChanges(diff.changes ? DIFF_SOME : DIFF_NONE)
                .setDiffsList([...diff.changedProperties])
                .setReplacesList([...diff.replaces])
                .setDeletebeforereplace(diff.replaces.length > 0 && diff.deleteBeforeReplace === true);
        }),
        create: handle<protocol.CreateRequest, protocol.CreateResponse>(async (request, provider) => {
            const [urn, inputs] = [request.getUrn(), fromStruct(request.getProperties())];
            const created = request.getPreview()
                ? { id: "", outs: await provider.preview(urn, inputs) }
                : await provider.create(urn, inputs, request.getTimeout());
            return new protocol.CreateResponse().setId(created.id).setProperties(toStruct(created.outs));
        }),
        read: handle<protocol.ReadRequest, protocol.ReadResponse>(async (request, provider) => {
            const id = request.getId();
            const state = fromStruct(request.getProperties());
            const current = await provider.read(request.getUrn(), id, state, fromStruct(request.getInputs()));
            if (current === undefined) return new protocol.ReadResponse();
            return new protocol.ReadResponse()
                .setId(id)
                .setProperties(toStruct(current.outs))
                .setInputs(toStruct(current.inputs));
        }),
        update: handle<protocol.UpdateRequest, protocol.UpdateResponse>(async (request, provider) => {
            const [urn, context] = [request.getUrn(), readChangeContext(request)];
            const [olds, news] = [fromStruct(request.getOlds()), fromStruct(request.getNews())];
            const outs = request.getPreview()
                ? await provider.preview(urn, news, olds, context)
                : await provider.update(urn, context.id, olds, news, context, request.getTimeout());
            return new protocol.UpdateResponse().setProperties(toStruct(outs));
        }),
        delete: handle<protocol.DeleteRequest, Empty>(async (request, provider) => {
            await provider.remove(request.getUrn(), request.getId(), fromStruct(request.getProperties()));
            return new Empty();
        }),
        invoke: handle<protocol.InvokeRequest, protocol.InvokeResponse>(async (request, provider) => {
            const token = request.getTok();
            const outputs = await provider.invoke?.(token, fromStruct(request.getArgs()));
            if (outputs === undefined) throw new Error(`This test plugin has no function ${token}.`);
            return new protocol.InvokeResponse().setReturn(toStruct(outputs));
        }),
        cancel: handle<Empty, Empty>(() => new Empty()),
    };
}

/** Turns a function into a gRPC handler. An error that it throws is sent to the engine as the call's error. */
function toGrpcHandler<Request, Response>(
    respond: (call: ServerUnaryCall<Request, Response>) => MaybePromise<Response>,
) {
    return (call: ServerUnaryCall<Request, Response>, callback: sendUnaryData<Response>): void => {
        Promise.resolve(call)
            .then(respond)
            .then(
                (response) => {
                    callback(null, response);
                },
                (error: unknown) => {
                    const details = error instanceof Error ? error.message : String(error);
                    const metadata =
                        error instanceof PartialFailure ? encodePartialFailure(error) : new Metadata();
                    callback({ code: status.UNKNOWN, details, metadata }, null);
                },
            );
    };
}

/** Encodes a partial failure's state in the details of the gRPC status, where the engine expects it. */
function encodePartialFailure({ message, saved }: PartialFailure): Metadata {
    const failure = new protocol.ErrorResourceInitFailed()
        .setId(saved.id)
        .setProperties(toStruct(saved.outs))
        .setInputs(toStruct(saved.inputs))
        .setReasonsList([message]);
    const detail = new Any();
    detail.pack(failure.serializeBinary(), "pulumirpc.ErrorResourceInitFailed");
    const metadata = new Metadata();
    const grpcStatus = new Status().setCode(status.UNKNOWN).setMessage(message).setDetailsList([detail]);
    metadata.set("grpc-status-details-bin", Buffer.from(grpcStatus.serializeBinary()));
    return metadata;
}

function readChangeContext(request: protocol.DiffRequest | protocol.UpdateRequest): ChangeContext {
    return { id: request.getId(), ignoreChanges: request.getIgnorechangesList() };
}

function fromStruct(struct: Struct | undefined): Properties {
    return struct?.toJavaScript() ?? {};
}

function toStruct(value: Properties): Struct {
    // A Struct holds only JSON values. The round trip drops undefined properties.
    return Struct.fromJavaScript(JSON.parse(JSON.stringify(value)) as Record<string, JavaScriptValue>);
}
