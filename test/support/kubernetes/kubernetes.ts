/** Starts a real Kubernetes API server with the definitions and namespaces that a test needs. */
import { parse } from "yaml";
import { KubernetesClient } from "../../../tools/pulumi/plugins/kubernetes/client";
import { parseKubeconfig } from "../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import {
    findKubernetes,
    startKubernetes,
    type RunningKubernetes,
} from "../../../tools/services/kubernetes/kubernetes";
import type { Definitions } from "./crds";
import { foundOrSkip, type Skippable } from "../shared/skip";

export interface KubernetesGround extends RunningKubernetes {
    readonly client: KubernetesClient;
}

/** Milliseconds that mocha gives what opens one: a new machine builds the server first. */
export const BUILDING = 45 * 60_000;

/** Whose fields those objects are that a test applies. */
export const TEST = { fieldManager: "test" };

/** Starts it in the folder; where a part is missing, what the hook is for is skipped. */
export async function openKubernetes(
    hook: Skippable,
    directory: string,
    definitions: readonly Definitions[] = [],
    namespaces: readonly string[] = [],
    issuer?: string,
): Promise<KubernetesGround> {
    const programs = foundOrSkip(hook, await findKubernetes(), "no Kubernetes API server: ");
    const texts = definitions.flatMap(
        (each) => foundOrSkip(hook, each, "no definitions of these kinds: ").texts,
    );
    const running = await startKubernetes(programs, directory, issuer);
    const client = new KubernetesClient(parseKubeconfig(running.kubeconfig));
    try {
        for (const text of new Set(texts)) {
            // Some definitions are longer than an annotation may be, so that only server-side apply takes them.
            const { status: _status, ...definition } = asProperties(parse(text));
            await client.apply(definition, TEST);
        }
        for (const name of namespaces) {
            await client.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name } }, TEST);
        }
    } catch (error) {
        await running.end();
        throw error;
    }
    return { ...running, client };
}
