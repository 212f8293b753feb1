/** Gives Pulumi's mock monitor what an update needs and `setMocks` lacks: true URNs, aliases and resource options. */
import * as pulumi from "@pulumi/pulumi";
import type {
    ReadResourceRequest,
    RegisterResourceOutputsRequest,
    RegisterResourceRequest,
    ResourceInvokeRequest,
} from "@pulumi/pulumi/proto/resource_pb";
import { formatUrn, listAliases } from "../../provider/engine/classes/urns";
import { findHoldings } from "../../provider/engine/state/stack-export";
import { DeploymentError, isError } from "./deployment-error";
import type { Run } from "./run";
import { messages, Struct } from "./sdk-internals";
import type { Registration, StoredResource } from "./state";
import { asText, encodeUnknowns, serializeValues, type Properties } from "./values";

type Reply = (error: unknown, response?: object) => void;
type WireProperties = ReturnType<RegisterResourceRequest["getObject"]>;

/** Returns the methods that replace those of the SDK's mock monitor. */
export function createMonitorMethods(run: Run): object {
    const deployed = new Map(run.before.resources.map((resource) => [resource.urn, resource]));
    /** The URN under which each declared resource was deployed, or else its new URN. */
    const formerUrns = new Map<string, string>();
    const claimed = new Set<StoredResource>();

    const register = (resource: Registration, aliases: readonly string[]): Promise<StoredResource> => {
        const { urn, name } = resource;
        const refuse = (reason: string) => run.fail(new DeploymentError(name, reason));
        if (formerUrns.has(urn)) return refuse(`It is declared twice, as ${urn}. Rename one of the two.`);
        const old = [urn, ...aliases].map((candidate) => deployed.get(candidate)).find(Boolean);
        if (old !== undefined && claimed.has(old))
            return refuse(`It is declared twice, through an alias of ${old.urn}. Remove that alias.`);
        if (old !== undefined) claimed.add(old);
        formerUrns.set(urn, old?.urn ?? urn);
        return run.register(resource, old);
    };

    return {
        registerResource: serve(async (request: RegisterResourceRequest) => {
            const parent = run.resources.get(request.getParent());
            const resource: Registration = {
                ...parseRequest(request, request.getObject()),
                isCustom: request.getCustom(),
                existingId: emptyToUndefined(request.getImportid()),
                ignoredInputs: request.getIgnorechangesList(),
                replacingInputs: request.getReplaceonchangesList(),
                dependencies: request.getDependenciesList(),
                propertyDependencies: parsePropertyDependencies(request),
                isProtected: (request.hasProtect() ? request.getProtect() : parent?.isProtected) === true,
                isRetained:
                    (request.hasRetainondelete() ? request.getRetainondelete() : parent?.isRetained) === true,
                deletedWith: emptyToUndefined(request.getDeletedwith()) ?? parent?.deletedWith,
            };
            const { urn, id, outputs } = await register(resource, listAliases(request, formerUrns));
            // Of the option `replaceWith`, only the unknown id in a preview is imitated.
            const isReplaced = request.getReplaceWithList().some((other) => run.isReplaced(other));
            return new messages.RegisterResourceResponse()
                .setUrn(urn)
                .setId(isReplaced && pulumi.runtime.isDryRun() ? "" : id)
                .setObject(await toWire(outputs));
        }),
        readResource: serve(async (request: ReadResourceRequest) => {
            const resource = parseRequest(request, request.getProperties());
            if (resource.type.endsWith("shared:StateLookup")) {
                // The engine stores each step of an update at once.
                const reads = [...run.resources.values()].filter(
                    ({ urn, isRead }) => isRead === true && !deployed.has(urn),
                );
                const exported = [...run.before.resources, ...reads].map((each) => ({
                    ...each,
                    dependencies: each.dependencies?.slice(),
                    external: each.isRead,
                    retainOnDelete: each.isRetained,
                }));
                const answer = await toWire({
                    holdings: JSON.stringify(
                        findHoldings([...deployed.keys(), ...run.resources.keys()], exported),
                    ),
                });
                return new messages.ReadResourceResponse().setUrn(resource.urn).setProperties(answer);
            }
            const { urn, outputs } = await register(
                { ...resource, isCustom: true, isRead: true, existingId: request.getId() },
                [],
            );
            return new messages.ReadResourceResponse().setUrn(urn).setProperties(await toWire(outputs));
        }),
        registerResourceOutputs: serve((request: RegisterResourceOutputsRequest) => {
            const resource = run.resources.get(request.getUrn());
            const outputs = request.getOutputs()?.toJavaScript() ?? {};
            if (resource !== undefined) run.resources.set(resource.urn, { ...resource, outputs });
            return Promise.resolve({});
        }),
        invoke: serve(async (request: ResourceInvokeRequest) => {
            const [token, inputs] = [request.getTok(), fromWire(request.getArgs())];
            const resource = run.resources.get(asText(inputs.urn) ?? "");
            const result = await toWire(
                token === "pulumi:pulumi:getResource"
                    ? { urn: inputs.urn, id: resource?.id ?? "", state: resource?.outputs ?? {} }
                    : await run
                          .call({ token, inputs, provider: request.getProvider() })
                          .catch(rethrowWithDetails),
            );
            return { getFailuresList: () => [], getReturn: () => result, getUnknown: () => false };
        }),
    };
}

/** The SDK takes the text of a failed call from `details`, where gRPC puts it. */
function rethrowWithDetails(error: unknown): never {
    const details = isError(error) ? error.message : String(error);
    // An error that imitates gRPC keeps its own `details` and `code`.
    throw Object.assign(new Error(details, { cause: error }), { details }, isError(error) ? error : {});
}

/** Turns an asynchronous function into a method of a gRPC client. */
function serve<Request>(handle: (request: Request) => Promise<object>) {
    return (request: Request, reply: Reply): void => {
        handle(request).then((response) => {
            reply(null, response);
        }, reply);
    };
}

function parseRequest(request: RegisterResourceRequest | ReadResourceRequest, inputs: WireProperties) {
    const [type, name, parent] = [request.getType(), request.getName(), request.getParent()];
    return {
        urn: formatUrn(parent, type, name),
        type,
        name,
        inputs: fromWire(inputs),
        parent: emptyToUndefined(parent),
        provider: emptyToUndefined(request.getProvider()),
        secretOutputs: request.getAdditionalsecretoutputsList(),
    };
}

function parsePropertyDependencies(request: RegisterResourceRequest): Record<string, readonly string[]> {
    const byProperty: Record<string, readonly string[]> = {};
    request.getPropertydependenciesMap().forEach((dependencies, name) => {
        byProperty[name] = dependencies.getUrnsList();
    });
    return byProperty;
}

function fromWire(properties: WireProperties): Properties {
    return properties === undefined ? {} : encodeUnknowns(pulumi.runtime.deserializeProperties(properties));
}

async function toWire(properties: Properties): Promise<WireProperties> {
    return Struct.fromJavaScript(await serializeValues(properties));
}

/** Protocol buffers have an empty string for a field that is not set. */
function emptyToUndefined(text: string): string | undefined {
    return text === "" ? undefined : text;
}
