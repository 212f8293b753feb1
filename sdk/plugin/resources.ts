/** Handles the Pulumi engine's resource calls in the plugin, using the same functions as the dynamic providers. */
import type { UntypedHandleCall } from "@grpc/grpc-js";
import * as messages from "@pulumi/pulumi/proto/provider_pb";
import { setTimeout as sleep } from "node:timers/promises";
import { PACKAGE, SECRET_INPUTS } from "../../provider/engine/engine-names";
import type { ResourceProvider } from "../../provider/engine/serve";
import {
    RESOURCE_TYPES,
    type TypeToken,
    type TypeDeclaration,
    withDefaultLabel,
} from "../../provider/catalogue";
import { UNKNOWN_STRING } from "../../provider/engine/unknown-sentinels";
import { unaryHandler } from "./responses";
import { Empty, Struct } from "./protocol";
import { unwrapProperties, wrapSecrets, type PropertyMap, type UnwrappedProperties } from "./values";

/** A resource's type declaration and the provider that implements it. */
export interface ResolvedResource {
    readonly declaration: TypeDeclaration;
    readonly provider: ResourceProvider;
    /** `<project>/<stack> <name>`: the default for the input that labels the resource, such as its description. */
    readonly label: string;
}

type ProtoStruct = { toJavaScript(): PropertyMap } | undefined;

/**
 * Creates the gRPC handlers for resources.
 * `onDeclared` is called for each resource that a program declares.
 */
export function createResourceHandlers(
    resolveResource: (urn: string) => Promise<ResolvedResource>,
    onDeclared?: (urn: string) => Promise<void>,
): Readonly<Record<string, UntypedHandleCall>> {
    return {
        check: unaryHandler(async (request: messages.CheckRequest) => {
            const { declaration, provider, label } = await resolveResource(request.getUrn());
            await onDeclared?.(request.getUrn());
            const [oldInputs, newInputs] = [decode(request.getOlds()), decode(request.getNews())];
            const { inputs, failures } = await provider.check(oldInputs.values, {
                ...withDefaultLabel(declaration, newInputs.values, label),
                [SECRET_INPUTS]: [...newInputs.secrets],
            });
            const response = new messages.CheckResponse();
            response.setInputs(encode(inputs, declaration, newInputs.secrets));
            response.setFailuresList(
                failures.map(({ property, reason }) =>
                    new messages.CheckFailure().setProperty(property).setReason(reason),
                ),
            );
            return response;
        }),

        diff: unaryHandler(async (request: messages.DiffRequest) => {
            const { declaration, provider } = await resolveResource(request.getUrn());
            const [state, inputs] = [decode(request.getOlds()).values, decode(request.getNews()).values];
            const diff = await provider.diff(request.getId(), { ...state }, { ...inputs });
            const { changed, replaces, deleteBeforeReplace } = diff;
            const { DiffChanges } = messages.DiffResponse;
            const response = new messages.DiffResponse()
                .setChanges(changed.length > 0 ? DiffChanges.DIFF_SOME : DiffChanges.DIFF_NONE)
                .setReplacesList(replaces)
                .setDiffsList(changed)
                .setDeletebeforereplace(deleteBeforeReplace)
                .setHasdetaileddiff(!declaration.omitsDetailedDiff);
            if (declaration.omitsDetailedDiff) return response;
            for (const name of changed) {
                const kind = getDiffKind(name in state, name in inputs, replaces.includes(name));
                response.getDetaileddiffMap().set(name, new messages.PropertyDiff().setKind(kind));
            }
            return response;
        }),

        create: unaryHandler(async (request: messages.CreateRequest) => {
            const { declaration, provider } = await resolveResource(request.getUrn());
            const { values, secrets } = decode(request.getProperties());
            const response = new messages.CreateResponse();
            if (request.getPreview()) {
                const planned = { ...markOutputsUnknown(declaration.outputs, values), ...values };
                return response.setProperties(encode(planned, declaration, secrets));
            }
            const { id, outs } = await withTimeout(request, provider.create({ ...values })).catch(
                markPartialState(declaration, secrets),
            );
            return response.setId(id).setProperties(encode(outs, declaration, secrets));
        }),

        read: unaryHandler(async (request: messages.ReadRequest) => {
            const { declaration, provider } = await resolveResource(request.getUrn());
            const [state, inputs] = [decode(request.getProperties()), decode(request.getInputs())];
            const secrets = new Set([...state.secrets, ...inputs.secrets]);
            const response = new messages.ReadResponse();
            // Pulumi 3.271.0 to 3.274.0 send only the inputs of a resource that the program reads. An import has neither.
            const known = Object.keys(state.values).length > 0 ? state.values : inputs.values;
            if (Object.keys(known).length === 0) {
                const imported = await provider.import(request.getId());
                if (imported === undefined) return response;
                return response
                    .setId(imported.id)
                    .setProperties(encode(imported.props, declaration, secrets))
                    .setInputs(encode(imported.inputs, declaration, secrets));
            }
            const { id, props } = await provider.read(request.getId(), { ...known });
            // An empty id means that the object no longer exists.
            if (id === "") return response;
            // Leave the inputs unchanged, so that the next diff compares them with the refreshed state.
            return response
                .setId(id)
                .setProperties(encode(props, declaration, secrets))
                .setInputs(encode(inputs.values, declaration, inputs.secrets));
        }),

        update: unaryHandler(async (request: messages.UpdateRequest) => {
            const { declaration, provider } = await resolveResource(request.getUrn());
            const [state, inputs] = [decode(request.getOlds()), decode(request.getNews())];
            const id = request.getId();
            const response = new messages.UpdateResponse();
            if (request.getPreview()) {
                const { changed } = await provider.diff(id, { ...state.values }, { ...inputs.values });
                // An update does not change the outputs declared as `stable`, so the preview can show their values.
                const stableOutputs = (declaration.stable ?? []).filter((name) => !changed.includes(name));
                const planned = {
                    ...markOutputsUnknown(declaration.outputs, inputs.values),
                    ...Object.fromEntries(stableOutputs.map((name) => [name, state.values[name]])),
                    ...inputs.values,
                };
                return response.setProperties(encode(planned, declaration, inputs.secrets));
            }
            const { outs } = await withTimeout(
                request,
                provider.update(id, { ...state.values }, { ...inputs.values }),
            ).catch(markPartialState(declaration, inputs.secrets));
            return response.setProperties(encode(outs, declaration, inputs.secrets));
        }),

        delete: unaryHandler(async (request: messages.DeleteRequest) => {
            const { provider } = await resolveResource(request.getUrn());
            const state = decode(request.getProperties());
            await withTimeout(request, provider.delete(request.getId(), { ...state.values }));
            return new Empty();
        }),
    };
}

/** Parses `urn:pulumi:<stack>::<project>::<parent>$portcullis:<token>::<name>` into a token and a default label. */
export function parseUrn(urn: string): { readonly token: string; readonly label: string } {
    const [head = "", project = "", types = "", ...nameParts] = urn.split("::");
    const stack = head.split(":").slice(2).join(":");
    const type = types.split("$").at(-1) ?? "";
    const prefix = `${PACKAGE}:`;
    return {
        token: type.startsWith(prefix) ? type.slice(prefix.length) : type,
        label: `${project}/${stack} ${nameParts.join("::")}`,
    };
}

export function getTypeDeclaration(token: string): TypeDeclaration {
    if (Object.hasOwn(RESOURCE_TYPES, token)) return RESOURCE_TYPES[token as TypeToken];
    throw new Error(
        `This version of pulumi-portcullis has no resource "${token}". Install the version that the program or the state was made with.`,
    );
}

/** Rejects if the operation exceeds `customTimeouts`, which Pulumi leaves to providers to enforce. 0 means no timeout. */
function withTimeout<T>(request: { getTimeout(): number }, operation: Promise<T>): Promise<T> {
    const seconds = request.getTimeout();
    if (seconds === 0) return operation;
    const timeout = sleep(seconds * 1_000, undefined, { ref: false }).then(() => {
        throw new Error(
            `The operation did not finish within the ${seconds} seconds of \`customTimeouts\`. Run again to continue it.`,
        );
    });
    return Promise.race([operation, timeout]);
}

function getDiffKind(inState: boolean, inInputs: boolean, isReplaced: boolean): messages.PropertyDiff.Kind {
    const { Kind } = messages.PropertyDiff;
    if (!inState && inInputs) return isReplaced ? Kind.ADD_REPLACE : Kind.ADD;
    // Never report DELETE: a property that is missing from the inputs may be an output, such as a rotated key's id.
    return isReplaced ? Kind.UPDATE_REPLACE : Kind.UPDATE;
}

function decode(properties: ProtoStruct): UnwrappedProperties {
    return unwrapProperties(properties?.toJavaScript() ?? {});
}

function encode(values: PropertyMap, { secrets }: TypeDeclaration, extraSecrets: Iterable<string>) {
    return Struct.fromJavaScript(wrapSecrets(values, [...secrets, ...extraSecrets]));
}

function markOutputsUnknown(outputs: readonly string[], inputs: PropertyMap): PropertyMap {
    return Object.fromEntries(
        outputs.filter((name) => !(name in inputs)).map((name) => [name, UNKNOWN_STRING]),
    );
}

/** If the error of a create or an update carries partial state for the engine to store, marks that state's secrets. */
function markPartialState(declaration: TypeDeclaration, secrets: Iterable<string>) {
    return (error: unknown): never => {
        if (error instanceof Error && "properties" in error)
            error.properties = wrapSecrets(error.properties as PropertyMap, [
                ...declaration.secrets,
                ...secrets,
            ]);
        throw error;
    };
}
