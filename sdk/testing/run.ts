/** Carries out one mocked deployment or preview: passes each resource to its provider, and stops at the first failure. */
import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { DYNAMIC_PACKAGE } from "../../provider/engine/engine-names";
import { parseTypeToken } from "./resource-types";
import { DeploymentError } from "./deployment-error";
import type { Providers } from "./providers/contract";
import type { Registration, StackState, StoredResource } from "./state";
import { findProtectionFailure, type Step } from "./steps";
import { markSecrets, type Properties } from "./values";

/**
 * After a failure, the program gets no more answers, as if Pulumi had ended it. An error as the answer would reject
 * every output that depends on the resource, and the test runner would report each as an unhandled rejection.
 */
export class Run {
    /** The resources that the program has declared so far, by URN. */
    readonly resources = new Map<string, StoredResource>();
    readonly #steps: Step[] = [];
    /** The deployed resources that the program has not declared again. */
    readonly #undeclared: Set<StoredResource>;
    /** The deployed resources that were replaced, and must still be deleted. */
    readonly #replaced = new Set<StoredResource>();
    readonly #failure = Promise.withResolvers<never>();
    #hasFailed = false;
    #requests = 0;

    constructor(
        readonly before: StackState,
        private readonly providers: Providers,
        private readonly onFailure: (error: unknown) => void = () => undefined,
    ) {
        this.#undeclared = new Set(before.resources);

        // Avoid an unhandled rejection: `finish` reports the failure.
        this.#failure.promise.catch(() => undefined);
    }

    /** Fails the run. The returned promise never settles. */
    fail(error: unknown): Promise<never> {
        if (!this.#hasFailed) this.onFailure(error);
        this.#hasFailed = true;
        this.#failure.reject(error);
        return new Promise(() => undefined);
    }

    /** @param old what the last deployment stored of the resource, perhaps under an alias */
    async register(declared: Registration, old?: StoredResource): Promise<StoredResource> {
        const resource = old === undefined ? declared : keepIgnoredInputs(declared, old);
        this.#requests += 1;
        if (this.#hasFailed) return this.fail(undefined);
        const {
            operation,
            replaces = [],
            leavesOld,
            ...result
        } = await this.providers
            .apply(resource, old)
            .catch((error: unknown) => this.fail(new DeploymentError(resource.name, error)));
        if (old !== undefined) this.#undeclared.delete(old);
        if (old !== undefined && leavesOld === true) this.#replaced.add(old);
        // A component keeps its last outputs until it registers new ones.
        const outputs = resource.isCustom
            ? markSecrets(result.outputs, {}, resource.secretOutputs ?? [])
            : (old?.outputs ?? {});
        const stored = { ...resource, ...result, outputs, firstName: old?.firstName ?? resource.name };
        this.resources.set(resource.urn, stored);
        if (operation !== "same") this.#steps.push({ operation, resource: stored, old, replaces });
        return resource.isCustom ? stored : { ...stored, outputs: result.outputs };
    }

    isReplaced(urn: string): boolean {
        return this.#steps.some(({ operation, resource }) => operation === "replace" && resource.urn === urn);
    }

    async call(args: pulumi.runtime.MockCallArgs): Promise<Properties> {
        this.#requests += 1;
        if (args.token === "pulumi:pulumi:readStackResourceOutputs") {
            const entries = this.before.resources.map(
                ({ urn, type, outputs }) => [urn, { type, outputs }] as const,
            );
            // The engine also stores a default provider, once a resource has used it.
            const type = `pulumi:providers:${DYNAMIC_PACKAGE}`;
            const isUsed = this.before.resources.some((each) => parseTypeToken(each.type) && !each.provider);
            const provider = { [`urn:pulumi:stack::project::${type}::default`]: { type } };
            return { outputs: { ...Object.fromEntries(entries), ...(isUsed && provider) } };
        }
        const reason = "No mock answers this function. Return its result from `call` in the option `mocks`.";
        return (await this.providers.call(args)) ?? this.fail(new DeploymentError(args.token, reason));
    }

    /** Waits for the program, and lists its steps and the deletions that would follow. Rejects with the first failure. */
    async listSteps(program?: Promise<unknown>): Promise<readonly Step[]> {
        await Promise.race([this.#failure.promise, this.#waitUntilIdle(program)]);
        const deletions = [...this.#undeclared]
            .reverse()
            .map((old): Step => ({ operation: "delete", resource: old, old, replaces: [] }));
        return [...this.#steps, ...deletions].filter(({ resource }) => resource.isRead !== true);
    }

    /** Like `listSteps`, but also rejects if `protect` forbids a step. A preview ends here. */
    async checkSteps(program?: Promise<unknown>): Promise<readonly Step[]> {
        const steps = await this.listSteps(program);
        for (const step of steps) {
            const failure = findProtectionFailure(step);
            if (failure !== undefined) throw new DeploymentError(step.resource.name, failure);
        }
        return steps;
    }

    /** Waits for the program, then deletes what it no longer declares. Rejects with the run's first failure. */
    async finish(program?: Promise<unknown>): Promise<StackState> {
        await this.checkSteps(program);
        const removed = this.before.resources
            .filter((old) => this.#undeclared.has(old) || this.#replaced.has(old))
            .reverse();
        const removedUrns = new Set(removed.map(({ urn }) => urn));
        for (const old of removed) {
            if (old.isRetained || removedUrns.has(old.deletedWith ?? "")) continue;
            await this.providers.delete(old).catch((error: unknown) => {
                throw new DeploymentError(old.name, error);
            });
        }
        return { resources: [...this.resources.values()], ...this.providers.snapshot() };
    }

    /** The SDK waits only for resources that are declared already, but an answer can lead to more. */
    async #waitUntilIdle(program: Promise<unknown> | undefined): Promise<void> {
        await program;
        let requests: number;
        do {
            requests = this.#requests;
            await pulumi.runtime.disconnect();
            await nextTurn();
        } while (requests !== this.#requests);
    }
}

/** Applies `ignoreChanges` to whole inputs. A path into an input, such as `tags.team`, has no effect. */
function keepIgnoredInputs(resource: Registration, old: StoredResource): Registration {
    const { inputs, ignoredInputs = [] } = resource;
    const oldInputs = markSecrets(old.checkedInputs ?? old.inputs, old.inputs, []);
    const kept = Object.entries(oldInputs).filter(([name]) => ignoredInputs.includes(name));
    const others = Object.entries(inputs).filter(([name]) => !ignoredInputs.includes(name));
    return { ...resource, inputs: Object.fromEntries([...others, ...kept]) };
}
