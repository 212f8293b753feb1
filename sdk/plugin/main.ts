/** Starts the plugin `pulumi-resource-portcullis`, a gRPC server for all resources and components in every language. */
import "./language";
import type { UntypedServiceImplementation } from "@grpc/grpc-js";
import { ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import * as messages from "@pulumi/pulumi/proto/provider_pb";
import { PluginInfo } from "@pulumi/pulumi/proto/plugin_pb";
import type { ResourceProvider } from "../../provider/engine/serve";
import { cancelWaits, exitWithEngine, provider } from "../serving";
import { checkRunToken } from "./run-token";
import { unaryHandler } from "./responses";
import { createComponentHandlers } from "./components";
import { createConfiguration } from "./configuration";
import { Empty, grpc } from "./protocol";
import { getTypeDeclaration, parseUrn, createResourceHandlers } from "./resources";
import { setRootResource } from "../../provider/engine/classes/root-resource";
import { buildServedSchema, VERSION } from "./schema";

/** The same message size limit as Pulumi's own. It is large because a resource's state may hold many certificates. */
const MAX_MESSAGE_BYTES = 400 * 1024 * 1024;
/** The engine passes its address as the only positional argument. */
const engineAddress = process.argv.slice(2).find((argument) => /^127\.0\.0\.1:\d{1,5}$/.test(argument));

const configuration = createConfiguration();
const providersByToken = new Map<string, Promise<ResourceProvider>>();

/** Creates the provider for a type token. All resources of the type share it, and so share its in-memory data. */
async function createConfiguredProvider(token: string): Promise<ResourceProvider> {
    const typeProvider = provider(token);
    await typeProvider.configure({ config: configuration });
    return typeProvider;
}

let announced: Promise<unknown> | undefined;

async function announceProgram(urn: string): Promise<void> {
    if (engineAddress === undefined) return;
    await (announced ??= setRootResource(engineAddress, urn));
}

const handlers: UntypedServiceImplementation = {
    ...configuration.handlers,
    ...createResourceHandlers(async (urn) => {
        const { token, label } = parseUrn(urn);
        const declaration = getTypeDeclaration(token);
        const typeProvider = providersByToken.get(token) ?? createConfiguredProvider(token);
        providersByToken.set(token, typeProvider);
        return { declaration, provider: await typeProvider, label };
    }, announceProgram),
    ...createComponentHandlers(engineAddress),
    handshake: unaryHandler(() =>
        new messages.ProviderHandshakeResponse()
            .setAcceptSecrets(true)
            .setAcceptResources(true)
            .setAcceptOutputs(true),
    ),
    getPluginInfo: unaryHandler(() => new PluginInfo().setVersion(VERSION)),
    getSchema: unaryHandler(() => new messages.GetSchemaResponse().setSchema(buildServedSchema())),
    getMapping: unaryHandler(() => new messages.GetMappingResponse()),
    getMappings: unaryHandler(() => new messages.GetMappingsResponse()),
    cancel: unaryHandler(() => {
        // The user has interrupted Pulumi, so operations that are waiting stop early.
        cancelWaits();
        return new Empty();
    }),
    attach: unaryHandler(() => new Empty()),
};

if (engineAddress !== undefined) exitWithEngine(Number(engineAddress.split(":")[1]));
const server = new grpc.Server({
    // The plugin does not use channelz, whose tracing slows down every call.
    "grpc.enable_channelz": 0,
    "grpc.max_receive_message_length": MAX_MESSAGE_BYTES,
    "grpc.max_send_message_length": MAX_MESSAGE_BYTES,
    interceptors: process.env.PULUMI_GRPC_AUTH === "require" ? [checkRunToken] : [],
});
server.addService(ResourceProviderService, handlers);
server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, port) => {
    if (error !== null) throw error;
    // The engine reads the plugin's port from the first line of standard output.
    process.stdout.write(`${port}\n`);
});
