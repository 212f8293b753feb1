/** Runs a program with Pulumi's SDK connected to a mocked run. */
import * as pulumi from "@pulumi/pulumi";
import { TESTING_MOCKS } from "../../provider/engine/classes/engine";
import { PortcullisError } from "../../provider/shared/errors";
import { createMonitorMethods } from "./monitor";
import type { DeployOptions } from "./options";
import type { Run } from "./run";
import type { Properties } from "./values";

/** A function that declares resources. It may be asynchronous, and may return the stack's outputs. */
export type Program = () => unknown;

/** Resolves to the program's outputs, and may never settle if the run fails. Call it inside `withLocalStorage`. */
export async function startProgram(
    run: Run,
    program: Program,
    { project = "project", stack = "stack", config = {} }: DeployOptions,
    isPreview = false,
): Promise<unknown> {
    // These two methods are never called, because the monitor's own methods are replaced.
    const unused = () => run.fail(new Error("This version of @pulumi/pulumi is not supported."));
    const mocks = { newResource: unused, call: unused, [TESTING_MOCKS]: true };
    await pulumi.runtime.setMocks(mocks, project, stack, isPreview, "organization");
    Object.assign(pulumi.runtime.getMonitor() ?? {}, createMonitorMethods(run));
    pulumi.runtime.setAllConfig(toRuntimeConfig(config, project));
    return pulumi.runtime.runInPulumiStack(async () => {
        try {
            return await program();
        } catch (error) {
            return run.fail(error);
        }
    });
}

/** Throws if the program, which has ended, logged an error or declared nothing. */
export function verifyProgram({ resources }: Run): void {
    if (pulumi.log.hasErrors()) throw new Error("The program logged an error, which fails a deployment.");
    // The one resource is the stack itself.
    if (resources.size <= 1) throw emptyProgramError();
}

/** Pulumi's engine gives a program full keys, and structured values as JSON. */
function toRuntimeConfig(config: Properties, project: string): Record<string, string> {
    return Object.fromEntries(
        Object.entries(config)
            .filter(([, value]) => value !== undefined)
            .map(([key, value]) => [
                key.includes(":") ? key : `${project}:${key}`,
                typeof value === "string" ? value : JSON.stringify(value),
            ]),
    );
}

function emptyProgramError(): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        problem: "The program declared no resources. A module runs only the first time that it is imported.",
        remedy: "In jest, call `jest.resetModules()` before the import. Otherwise export the program as a function, and call that.",
    });
}
