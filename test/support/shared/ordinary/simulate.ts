/**
 * Runs a program on the engine of sdk/testing with strict providers, and reports every step and fault. No key is
 * generated, so a run takes milliseconds, and every argument of every component can be tried.
 */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { DeploymentError } from "../../../../sdk/testing/deployment-error";
import { startProgram } from "../../../../sdk/testing/program";
import { Run as EngineRun } from "../../../../sdk/testing/run";
import { withLocalStorage } from "../../../../sdk/testing/sdk-internals";
import { EMPTY_STATE, type StoredResource } from "../../../../sdk/testing/state";
import { findProtectionFailure, type Step as EngineStep } from "../../../../sdk/testing/steps";
import type { Properties } from "../../../../sdk/testing/values";
import { createStrictProviders, findFaults, listChanged, type ProviderOptions } from "./providers";

export type Stored = ReturnType<typeof toStored>;
export type State = ReadonlyMap<string, Stored>;

export interface Step extends EngineStep {
    readonly resource: Stored;
    readonly old: Stored | undefined;
    /** The inputs that differ. */
    readonly changed: readonly string[];
}

export interface Run {
    readonly state: State;
    readonly steps: readonly Step[];
    /** The component's own refusal. */
    readonly refusal: string | undefined;
    /** What the engine or a service would refuse. */
    readonly errors: readonly string[];
}

export interface RunOptions extends ProviderOptions {
    /** Whether the program is to take the engine for Pulumi's usual mocks, and so looks nothing up. */
    readonly isMocked?: boolean;
    /** Other answers of functions, including the engine's own. An error makes the call fail. */
    readonly functions?: Readonly<Record<string, Properties | Error>>;
}

const LIMIT_MS = 60_000;

/** Runs a program against a state, which stays as it is. */
export async function simulate(before: State, program: () => void, options: RunOptions = {}): Promise<Run> {
    const run = new EngineRun(
        { ...EMPTY_STATE, resources: [...before.values()] },
        createStrictProviders(options),
    );
    const call = run.call.bind(run);
    run.call = async (args) => {
        const answer = options.functions?.[args.token];
        if (answer instanceof Error) throw answer;
        return answer ?? (await call(args));
    };
    const declare = (): void => {
        if (options.isMocked === true) Object.assign(pulumi.runtime.getMonitor() ?? {}, { mocks: {} });
        program();
    };
    const timer = setTimeout(() => void run.fail(new Error("The program hangs.")), LIMIT_MS);
    const frames = Error.stackTraceLimit;
    // The SDK takes several stack traces for each property, which is most of a run's time.
    Error.stackTraceLimit = 0;
    try {
        const steps = await withLocalStorage(() =>
            run.listSteps(startProgram(run, declare, {}, options.isPreview)),
        );
        return describeRun(run, steps.map(toStep));
    } catch (error) {
        const cause = error instanceof DeploymentError ? error.cause : error;
        if (!(cause instanceof Error) || !["PortcullisError", "Refusal"].includes(cause.name)) throw error;
        return { state: before, steps: [], refusal: cause.message, errors: [] };
    } finally {
        clearTimeout(timer);
        Error.stackTraceLimit = frames;
    }
}

function describeRun({ resources }: EngineRun, steps: readonly Step[]): Run {
    const errors = steps.flatMap((step) =>
        [findProtectionFailure(step) ?? [], step.operation === "delete" ? [] : findFaults(step.resource)]
            .flat()
            .map((fault) => `${step.resource.name}: ${fault}`),
    );
    const state = new Map([...resources].map(([urn, resource]) => [urn, toStored(resource)]));
    return { state, steps, refusal: undefined, errors };
}

function toStep(step: EngineStep): Step {
    const [resource, old] = [toStored(step.resource), step.old && toStored(step.old)];
    return { ...step, resource, old, changed: listChanged(old?.inputs ?? {}, resource.inputs) };
}

/** Returns the resource with the inputs that its provider has seen. */
function toStored({ checkedInputs, inputs, dependencies, propertyDependencies, ...rest }: StoredResource) {
    assert.ok(
        rest.isRead === true || (dependencies && propertyDependencies),
        `The engine has not recorded the dependencies of ${rest.name}.`,
    );
    return {
        ...rest,
        inputs: checkedInputs ?? inputs,
        dependencies: dependencies ?? [],
        propertyDependencies: propertyDependencies ?? {},
        isComponent: !rest.isCustom,
    };
}
