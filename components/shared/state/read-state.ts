/** Reads what Pulumi has stored: the last outputs of one resource, or the whole state of the running stack. */
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { getFullStackName } from "../../../provider/engine/classes/engine";
import { fetchResource, fetchStackResources } from "../../../provider/engine/classes/internals";
import { listStackNames, parseUrn } from "../../../provider/engine/engine-names";
import { PortcullisError } from "../../../provider/shared/errors";
import { isObject } from "../arguments/type-guards";

export interface StoredOutputs {
    /** The outputs, with secrets in plaintext. */
    readonly outputs: Readonly<Record<string, unknown>>;
    /** The names of the outputs that contain a secret. Default: none. */
    readonly secretNames?: readonly string[];
}

export interface DeployedResource extends StoredOutputs {
    readonly urn: string;
    readonly type: string;
    /** The types of its parents and its own, joined by `$`. */
    readonly types: string;
    readonly name: string;
}

/** The stack's resources, or why they cannot be read. */
export type StackState = { readonly resources: readonly DeployedResource[] } | { readonly problem: string };

const RETRY_DELAY_MS = 1_000;
const stateSchema = z.object({
    outputs: z.record(z.string(), z.object({ type: z.string(), outputs: z.unknown().optional() })),
});

/** The key is the run's root resource, because one process may run several programs. The plugin has none. */
const stateByRun = new WeakMap<pulumi.Resource, Promise<StackState>>();

/** Reads the state once in a run. Never rejects. */
export function readStackState(): Promise<StackState> {
    const root = pulumi.runtime.getStackResource();
    const state =
        (root && stateByRun.get(root)) ??
        fetchState()
            .catch(() => sleep(RETRY_DELAY_MS).then(fetchState))
            .catch((error: unknown) => ({ problem: error instanceof Error ? error.message : String(error) }));
    if (root !== undefined) stateByRun.set(root, state);
    return state;
}

async function fetchState(): Promise<StackState> {
    const errors: unknown[] = [];
    for (const stackName of listStackNames(getFullStackName())) {
        try {
            const state = stateSchema.safeParse(await fetchStackResources(stackName)).data;
            if (state === undefined) throw new Error("The engine's answer has an unfamiliar form.");
            const entries = Object.entries(state.outputs);
            return {
                resources: entries.map(([urn, { type, outputs }]) => ({
                    urn,
                    type,
                    ...parseUrn(urn),
                    ...parseOutputs(outputs),
                })),
            };
        } catch (error) {
            errors.push(error);
        }
    }
    throw errors[0];
}

/** Returns what the engine has for a resource of this run. It has found a component's last outputs by any alias. */
export async function readRegisteredOutputs(urn: string): Promise<StoredOutputs> {
    const response = await fetchResource(urn).catch((error: unknown) => {
        if (!String(error).includes("unknown resource")) throw error;
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem:
                "Pulumi has skipped this component, because a resource that it depends on has failed. The update stops before it deletes anything.",
            remedy: "Fix the other error, and run `pulumi up` again.",
        });
    });
    return parseOutputs(isObject(response) ? response.state : undefined);
}

/** Returns the outputs with secrets in plaintext. The result is empty until the first update completes. */
export async function readLastOutputs(component: pulumi.Resource): Promise<StoredOutputs["outputs"]> {
    return (await readRegisteredOutputs(await resolveUrn(component.urn))).outputs;
}

function parseOutputs(stored: unknown): StoredOutputs {
    const secretNames = new Set<string>();
    const unwrap = (value: unknown, output?: string): unknown => {
        const plain: unknown = pulumi.runtime.unwrapRpcSecret(value);
        if (plain !== value && output !== undefined) secretNames.add(output);
        if (Array.isArray(plain)) return plain.map((item) => unwrap(item, output));
        if (!isObject(plain)) return plain;
        return Object.fromEntries(
            Object.entries(plain).map(([name, part]) => [name, unwrap(part, output ?? name)]),
        );
    };
    const outputs = unwrap(stored);
    return { outputs: isObject(outputs) ? outputs : {}, secretNames: [...secretNames] };
}

/** Resolves a URN to a plain string. An Output's dependencies would make a component's children wait for each other. */
export function resolveUrn(urn: pulumi.Output<string>): Promise<string> {
    return new Promise((resolve) => void urn.apply(resolve));
}
