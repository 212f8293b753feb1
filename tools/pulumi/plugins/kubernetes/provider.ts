/** Implements a simplified `kubernetes` plugin for tests. It applies objects to the configured API server. */
import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { PartialFailure, parseUrnType, type CheckResult, type DiffResult } from "../server";
import {
    asProperties,
    isSecret,
    isSameValue,
    mapValues,
    wrapSecret,
    UNKNOWN,
    unwrapSecrets,
    type Properties,
} from "../values";
import { getObjectName, type KubernetesClient, type ObjectName } from "./client";

/** This plugin only records Helm releases. `test/support/kubernetes/helm-release.ts` installs a recorded one. */
const HELM_RELEASE = "kubernetes:helm.sh/v3:Release";
const DEFAULT_TIMEOUT_SECONDS = 600;
const FIELD_MANAGER = "pulumi-kubernetes";

/** Returns the inputs, adding a name derived from the URN if the program sets none. */
export function check(urn: string, newInputs: Properties): CheckResult {
    if (parseUrnType(urn) === HELM_RELEASE) return { inputs: newInputs, failures: [] };
    const metadata = asProperties(unwrapSecrets(newInputs.metadata));
    if (metadata.name !== undefined) return { inputs: newInputs, failures: [] };
    const suffix = createHash("sha256").update(urn).digest("hex").slice(0, 8);
    const name = `${urn.split("::").at(-1) ?? ""}-${suffix}`;
    return { inputs: { ...newInputs, metadata: { ...metadata, name } }, failures: [] };
}

/** Compares the new inputs with the old ones, which a refresh may have updated. */
export function diff(
    urn: string,
    _oldOutputs: Properties,
    oldInputs: Properties,
    newInputs: Properties,
): DiffResult {
    const names = [...new Set([...Object.keys(oldInputs), ...Object.keys(newInputs)])];
    const changed = names.filter(
        (name) => !name.startsWith("__") && !isSameValue(oldInputs[name], newInputs[name]),
    );
    const replaces = parseUrnType(urn) === HELM_RELEASE ? [] : findIdentityChanges(oldInputs, newInputs);
    return { changes: changed.length > 0, changedProperties: changed, replaces };
}

/** Lists the changes that require a new object: those of its API group, kind, name or namespace. */
function findIdentityChanges(oldInputs: Properties, newInputs: Properties): readonly string[] {
    const getIdentity = (inputs: Properties): Readonly<Record<string, unknown>> => {
        const { name, namespace } = asProperties(unwrapSecrets(inputs.metadata));
        const group = String(inputs.apiVersion).split("/").slice(0, -1).join("/");
        const { kind } = inputs;
        return { apiVersion: group, kind, "metadata.name": name, "metadata.namespace": namespace };
    };
    const [old, next] = [getIdentity(oldInputs), getIdentity(newInputs)];
    return Object.keys(old).filter((name) => !isSameValue(old[name], next[name]));
}

/** Returns the outputs for a preview: the inputs, and the old status or an unknown one. */
export function previewOutputs(urn: string, newInputs: Properties, oldOutputs?: Properties): Properties {
    const serverFields = parseUrnType(urn) === HELM_RELEASE ? {} : { status: oldOutputs?.status ?? UNKNOWN };
    return { ...serverFields, ...newInputs };
}

export async function create(client: KubernetesClient, urn: string, inputs: Properties, timeoutSeconds = 0) {
    if (parseUrnType(urn) === HELM_RELEASE) return { id: formatReleaseId(urn, inputs), outs: inputs };
    const object = asProperties(unwrapSecrets(inputs));
    const name = getObjectName(object);
    // Like the real plugin, this one adopts an existing object if this variable is set.
    const adoptsExisting = process.env.PULUMI_K8S_UPSERT_EXISTING_OBJECTS === "true";
    if (!adoptsExisting && (await client.read(name)) !== undefined) {
        throw new Error(
            `${name.kind} ${formatId(name)} exists already. Import it, or give yours another name.`,
        );
    }
    return { id: formatId(name), outs: await apply(client, inputs, timeoutSeconds) };
}

/** Returns the live object and the inputs that match it, or undefined if the object no longer exists. */
export async function read(
    client: KubernetesClient,
    urn: string,
    id: string,
    state: Properties,
    inputs: Properties,
) {
    if (parseUrnType(urn) === HELM_RELEASE) return { outs: state, inputs };
    // The engine passes the arguments of a resource's `get` as its state.
    const known = Object.keys(inputs).length === 0 ? state : inputs;
    if (known.kind === undefined) throw new Error(`This test plugin cannot import ${id}.`);
    const live = await client.read(getObjectName(asProperties(unwrapSecrets(known))));
    if (live === undefined) return undefined;
    return { outs: buildOutputs(live, inputs), inputs: asProperties(withLiveValues(inputs, live)) };
}

export async function update(
    client: KubernetesClient,
    urn: string,
    _id: string,
    _oldOutputs: Properties,
    newInputs: Properties,
    timeoutSeconds = 0,
): Promise<Properties> {
    return parseUrnType(urn) === HELM_RELEASE ? newInputs : apply(client, newInputs, timeoutSeconds);
}

export async function remove(client: KubernetesClient, urn: string, state: Properties): Promise<void> {
    if (parseUrnType(urn) !== HELM_RELEASE)
        await client.remove(getObjectName(asProperties(unwrapSecrets(state))));
}

/** Applies the object, and waits for the condition in its annotation `pulumi.com/waitFor`, as the real plugin does. */
async function apply(client: KubernetesClient, inputs: Properties, timeoutSeconds: number) {
    const object = withoutInternalProperties(asProperties(unwrapSecrets(inputs)));
    const name = getObjectName(object);
    const deadline = Date.now() + (timeoutSeconds || DEFAULT_TIMEOUT_SECONDS) * 1_000;
    let live = await client.apply(object, { fieldManager: FIELD_MANAGER });
    while (!meetsCondition(live)) {
        if (Date.now() > deadline) {
            const saved = { id: formatId(name), outs: buildOutputs(live, inputs), inputs };
            throw new PartialFailure(`${name.kind} ${formatId(name)} timed out waiting to be ready.`, saved);
        }
        await sleep(100);
        live = (await client.read(name)) ?? live;
    }
    return buildOutputs(live, inputs);
}

/** Supports `condition=Type` and `condition=Type=Status`. A condition about an earlier generation is not met. */
function meetsCondition({ metadata, status }: Properties): boolean {
    const { annotations, generation } = asProperties(metadata);
    const expression = asProperties(annotations)["pulumi.com/waitFor"];
    if (typeof expression !== "string" || expression === "") return true;
    const [form, type, expected = "true"] = expression.toLowerCase().split("=");
    if (form !== "condition") throw new Error(`This test plugin cannot wait for ${expression}.`);
    const { conditions, observedGeneration } = asProperties(status);
    const condition = (Array.isArray(conditions) ? conditions : [])
        .map(asProperties)
        .find((item) => String(item.type).toLowerCase() === type);
    const isStale = Number(condition?.observedGeneration ?? observedGeneration) < Number(generation);
    return !isStale && String(condition?.status).toLowerCase() === expected;
}

/** Builds the outputs from the live object, without `managedFields`. Marks sensitive values as Pulumi secrets. */
function buildOutputs(live: Properties, inputs: Properties): Properties {
    const { managedFields: _managedFields, ...metadata } = asProperties(live.metadata);
    const outputs: Properties = { ...live, metadata };
    const isSensitive = (name: string): boolean =>
        containsSecret(inputs[name]) || (live.kind === "Secret" && ["data", "stringData"].includes(name));
    return mapValues(outputs, (value, name) => (isSensitive(name) ? wrapSecret(value) : value));
}

function containsSecret(value: unknown): boolean {
    if (isSecret(value)) return true;
    if (Array.isArray(value)) return value.some(containsSecret);
    return typeof value === "object" && value !== null && Object.values(value).some(containsSecret);
}

/** Replaces each value in an input with its live value, which is undefined if the field was removed. */
function withLiveValues(input: unknown, live: unknown): unknown {
    // A wrapped secret cannot be compared field by field, so it stays unchanged.
    if (isSecret(input)) return input;
    if (Array.isArray(input) && Array.isArray(live)) {
        return input.length === live.length
            ? input.map((item, index) => withLiveValues(item, live[index]))
            : live;
    }
    if (typeof input !== "object" || input === null || Array.isArray(input)) return live;
    const liveFields = asProperties(live);
    return Object.fromEntries(
        Object.entries(input).map(([name, value]): [string, unknown] =>
            // The server stores `stringData` as `data`, and never sees Pulumi's `__` properties.
            name === "stringData" || name.startsWith("__")
                ? [name, value]
                : [name, withLiveValues(value, liveFields[name])],
        ),
    );
}

function withoutInternalProperties(inputs: Properties): Properties {
    return Object.fromEntries(Object.entries(inputs).filter(([name]) => !name.startsWith("__")));
}

function formatId({ name, namespace }: ObjectName): string {
    return namespace === undefined ? name : `${namespace}/${name}`;
}

function formatReleaseId(urn: string, inputs: Properties): string {
    const { name, namespace } = asProperties(unwrapSecrets(inputs));
    const releaseName = typeof name === "string" ? name : (urn.split("::").at(-1) ?? "");
    return `${typeof namespace === "string" ? namespace : "default"}/${releaseName}`;
}
