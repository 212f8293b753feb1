/** Gives a program information about the Pulumi engine that runs it. */
import * as pulumi from "@pulumi/pulumi";
import { memoizeWeak } from "../../shared/memo";
import { getMocks, isProgramProcess } from "./internals";

/** Marks the mocks of `pulumi-portcullis/testing`. */
export const TESTING_MOCKS = Symbol.for("pulumi-portcullis.testingMocks");

/**
 * Returns whether this package's providers run, so that outputs are real, a Refusal fails the run, and components can
 * read their last deployment. That is true under Pulumi's engine and `pulumi-portcullis/testing`, but not under other mocks.
 */
export function canRunProviders(): boolean {
    return pulumi.runtime.getMonitor() !== undefined && (getMocks() === undefined || hasTestingMocks());
}

/** Returns whether the program runs under `pulumi-portcullis/testing`, which has no transforms and no imports. */
export function hasTestingMocks(): boolean {
    const mocks = getMocks();
    return typeof mocks === "object" && mocks !== null && TESTING_MOCKS in mocks;
}

export function hasRealEngine(): boolean {
    return pulumi.runtime.getEngine() !== undefined && getMocks() === undefined;
}

/** Returns whether the program runs in its caller's process, and so without its providers' environment and folder. */
export function isInlineProgram(): boolean {
    return pulumi.runtime.getStackResource() !== undefined && !isProgramProcess();
}

/** Returns the running stack's full name, as the Pulumi CLI accepts it. */
export function getFullStackName(): string {
    // `getOrganization` throws under mocks that were set without one.
    const organization = hasTestingMocks() ? "organization" : pulumi.getOrganization();
    return `${organization}/${pulumi.getProject()}/${pulumi.getStack()}`;
}

/**
 * Computes a value once in each run. A process may run many programs, each with its own stack resource or mocks. The
 * plugin has neither, and a new monitor for each component, but its process serves one run.
 */
export function oncePerRun<T>(compute: () => T): () => T {
    const getValue = memoizeWeak<object, T>(compute);
    return () => {
        const monitor = pulumi.runtime.getMonitor();
        const run = pulumi.runtime.getStackResource() ?? (monitor && !getMocks() ? process : monitor);
        return run === undefined ? compute() : getValue(run);
    };
}
