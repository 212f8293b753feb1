/** Reads an object's live status through the Kubernetes provider, whose only look-up is a resource's `get`. */
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { createKubernetesLoader } from "../../../shared/pulumi/kubernetes";
import { withoutDependencies } from "../../../shared/pulumi/output-dependencies";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { inform } from "../../../shared/pulumi/warn";
import type { ObjectInputs } from "../inputs";
import { GATEWAY_API, type GatewayContext } from "../resources";
import { liveObjectSchema, type LiveObject, type Problem } from "./conditions";
import { getFirstDelay, getNextDelay, GRACE_MS, type WaitPolicy } from "./schedule";

const kubernetes = createKubernetesLoader("GatewayTls");

const READ_PREFIX = "status-";
const UNREADABLE: Problem = { kind: "deferred", text: "The Kubernetes provider did not return its status" };

export interface ReadTarget {
    /** Ends the Pulumi names of the reads. */
    readonly suffix: string;
    readonly kind: string;
    readonly name: string;
    readonly namespace: string | undefined;
    /** Users' transformations also run on reads, and expect the inputs of a declared object. */
    readonly inputs: ObjectInputs;
}

export function isStatusRead({ suffix }: DeployedChild): boolean {
    return suffix.startsWith(READ_PREFIX);
}

export class StatusReader {
    #count = 0;

    constructor(
        private readonly owner: GatewayContext,
        readonly target: ReadTarget,
    ) {}

    /** Reads until the object has no problems or the policy ends the wait, and returns those that are left. */
    async poll(
        findProblems: (live: LiveObject) => readonly Problem[] | Promise<readonly Problem[]>,
        policy: WaitPolicy,
    ): Promise<readonly Problem[]> {
        const { parent, args } = this.owner;
        let [waitedMs, delayMs] = [0, getFirstDelay(policy)];
        let problems: readonly Problem[];
        do {
            await sleep(delayMs);
            waitedMs += delayMs;
            const live = await this.#read();
            problems = live === undefined ? [UNREADABLE] : await findProblems(live);
            delayMs = getNextDelay(problems, waitedMs, policy);
            if (delayMs > 0 && waitedMs === GRACE_MS)
                inform(
                    `Waiting up to ${args.readyTimeout} for the ${this.target.kind} "${this.target.name}". ${problems[0]?.text ?? ""}.`,
                    parent,
                );
        } while (delayMs > 0);
        return problems;
    }

    /** Repeats the remaining reads of the last deployment, which Pulumi would otherwise count as discarded. */
    async keepReads(children: readonly DeployedChild[]): Promise<void> {
        while (children.some(({ suffix }) => suffix === this.#getNextSuffix())) await this.#read();
    }

    #getNextSuffix(): string {
        return `${READ_PREFIX}${this.#count + 1}-${this.target.suffix}`;
    }

    async #read(): Promise<LiveObject | undefined> {
        const { kind, name, namespace, inputs } = this.target;
        const resourceName = `${this.owner.name}-${this.#getNextSuffix()}`;
        this.#count += 1;
        const hasSecrets = await pulumi.isSecret(pulumi.output(inputs));
        const props = {
            apiVersion: GATEWAY_API,
            kind,
            metadata: { ...inputs.metadata, name: pulumi.output(name), namespace: pulumi.output(namespace) },
            spec: withoutDependencies(inputs.spec),
            status: undefined,
        };
        const resource = new (kubernetes("apiextensions/customResource").CustomResource)(
            resourceName,
            props,
            {
                id: namespace === undefined ? name : `${namespace}/${name}`,
                parent: this.owner.parent,
                additionalSecretOutputs: hasSecrets ? ["metadata", "spec", "status", "__inputs"] : [],
                // The SDK drops the inputs of a read. This puts them back before other transformations run.
                transformations: [({ opts }) => ({ props, opts })],
            },
        );
        // The cast is safe: a CustomResource has an output for each argument.
        const { metadata, spec, status } = resource as typeof resource & Record<keyof LiveObject, unknown>;
        return liveObjectSchema.safeParse(await valueIfKnown(pulumi.output({ metadata, spec, status }))).data;
    }
}
