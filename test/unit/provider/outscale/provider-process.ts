/** Calls the registered providers on a stack's stored resources, as a preview, a refresh or a destroy does. */
import { Declarations } from "../../../../provider/engine/declarations";
import { DEPLOYING_INPUT, STACK_INPUT } from "../../../../provider/engine/engine-names";
import { createProvider, type ResourceProvider } from "../../../../provider/engine/serve";
import type { OutscaleApi } from "../../../../provider/outscale/api/client";
import { getRunState } from "../../../../provider/outscale/run-state";
import { REGISTRY } from "../../../../provider/registry";
import { PortcullisError } from "../../../../provider/shared/errors";
import { DeploymentError } from "../../../../sdk/testing";
import { parseTypeToken } from "../../../../sdk/testing/resource-types";
import { exportResources, type Registration, type StoredResource } from "../../../../sdk/testing/state";
import { revealSecrets } from "../../../../sdk/testing/values";
import { formatEntry } from "../../../support/shared/results";
import type { LogEntry } from "../../../../provider/shared/text/log-entries";

export type Connect = () => OutscaleApi;

/** A resource as the program declares it, and as the state has it. */
export interface Step {
    readonly resource: Registration;
    readonly old: StoredResource | undefined;
}

export const NO_CREDENTIALS: Connect = () => {
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: "No access key.",
        remedy: "Set one.",
    });
};

const isOwn = ({ type, isCustom }: Registration): boolean => isCustom && parseTypeToken(type) !== undefined;

export class ProviderProcess {
    readonly declared = new Declarations();
    printed = "";
    /** Without an endpoint, a preview that has no credentials is one of a real account. */
    readonly config = new Map([["outscale:endpoint", "https://account.invalid"]]);

    constructor(
        private readonly resources: readonly StoredResource[],
        private readonly connect: Connect,
    ) {
        getRunState(this).stackState = Promise.resolve(exportResources(resources));
    }

    getProvider({ type }: Registration): ResourceProvider {
        const token = parseTypeToken(type);
        if (token === undefined) throw new Error(`${type} is not a type of this package.`);
        const print = (entry: LogEntry): void => {
            if (entry.severity !== "status") this.printed += `${formatEntry(entry)}\n`;
        };
        const provider = createProvider(
            REGISTRY[token].type,
            this.connect,
            this.declared,
            undefined,
            print,
            () => Promise.resolve(),
        );
        void provider.configure({ config: this.config });
        return provider;
    }

    /** Returns the names of the resources to create or change. Unlike in a real preview, all inputs are known. */
    async preview(steps: readonly Step[]): Promise<{ changed: string[]; printed: string }> {
        const changed: string[] = [];
        const refusals: DeploymentError[] = [];
        for (const { resource, old } of steps.filter((step) => isOwn(step.resource))) {
            const provider = this.getProvider(resource);
            const {
                [STACK_INPUT]: _stack,
                [DEPLOYING_INPUT]: _flag,
                ...news
            } = revealSecrets(resource.inputs);
            const { inputs, failures } = await provider.check(old?.checkedInputs ?? {}, news);
            if (failures.length > 0)
                refusals.push(
                    new DeploymentError(resource.name, failures.map(({ reason }) => reason).join("\n")),
                );
            else if (
                old === undefined ||
                (await provider.diff(old.id, revealSecrets(old.outputs), inputs)).changes
            )
                changed.push(resource.name);
        }
        if (refusals.length > 0) throw new Error(refusals.map(({ message }) => message).join("\n"));
        return { changed, printed: this.printed };
    }

    /** Returns the refreshed state, and the names of the resources that are gone or differ from their inputs. */
    async refresh(): Promise<{ resources: StoredResource[]; changed: string[] }> {
        const resources = this.resources.filter((resource) => !isOwn(resource));
        const changed: string[] = [];
        for (const resource of this.resources.filter(isOwn)) {
            const provider = this.getProvider(resource);
            const { id, props } = await provider.read(resource.id, revealSecrets(resource.outputs));
            if (id !== "") resources.push({ ...resource, id, outputs: props });
            if (id === "" || (await provider.diff(id, props, { ...resource.checkedInputs })).changes)
                changed.push(resource.name);
        }
        return { resources, changed };
    }

    async destroy(targets = this.resources): Promise<void> {
        for (const resource of targets.filter(isOwn).reverse())
            if (resource.isRetained !== true)
                await this.getProvider(resource).delete(resource.id, revealSecrets(resource.outputs));
    }
}
