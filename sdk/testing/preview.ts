/** Previews a program against mocks: what it would change, and what it prints. */
import * as pulumi from "@pulumi/pulumi";
import { describeResource, toPublicType, type DeployedResource } from "./deployment";
import { recordDiagnostics, type Diagnostics } from "./diagnostics";
import type { DeployOptions } from "./options";
import { startProgram, verifyProgram, type Program } from "./program";
import { createProviders } from "./providers/create-providers";
import { Run } from "./run";
import { withLocalStorage } from "./sdk-internals";
import { EMPTY_STATE, type StackState } from "./state";
import type { Operation } from "./steps";
import { asProperties } from "./values";

/** What a deployment would do to a resource or a component. */
export interface PlannedChange extends Pick<DeployedResource, "type" | "name"> {
    readonly operation: Operation;
}

/** Secrets are in plaintext. A value that only the deployment would tell is `pulumi.unknown`. */
export interface Preview extends Diagnostics {
    /** Empty if nothing would change. Deletions come last. */
    readonly changes: readonly PlannedChange[];
    /** All that the program declares. The outputs that a provider has yet to compute are left out. */
    readonly resources: readonly DeployedResource[];
    /** What the program returned, if that is a known object. */
    readonly outputs: Readonly<Record<string, unknown>>;
}

/**
 * Previews a program's first deployment, as `pulumi preview` would on a new stack. Rejects with what the program
 * throws, or with a `DeploymentError` if a resource is refused.
 */
export function preview(program: Program, options: DeployOptions = {}): Promise<Preview> {
    return previewChange(program, EMPTY_STATE, options);
}

export function previewChange(
    program: Program,
    before: StackState,
    options: DeployOptions,
): Promise<Preview> {
    return withLocalStorage(async () => {
        const run = new Run(before, createProviders(before, options, true));
        let returnsObject = false;
        const observedProgram = async (): Promise<unknown> => {
            const result = await program();
            const inspect = (value: unknown) =>
                (returnsObject = typeof value === "object" && !Array.isArray(value));
            if (pulumi.Output.isInstance(result)) result.apply(inspect);
            else inspect(result);
            return result;
        };
        const [steps, diagnostics] = await recordDiagnostics(() =>
            run.checkSteps(startProgram(run, observedProgram, options, true)),
        );
        verifyProgram(run);
        const changes = steps
            .map(({ operation, resource: { type, name } }) => ({ operation, type: toPublicType(type), name }))
            .filter((change) => !isStack(change));
        const resources = [...run.resources.values()].map(describeResource);
        // The SDK's promise of the outputs has no value if any one of them is unknown, so read the stack's. There, the
        // SDK splits a list or a text into numbered properties.
        const stack = resources.find((resource) => returnsObject && isStack(resource));
        const outputs = asProperties(pulumi.runtime.unwrapRpcSecret(stack?.outputs));
        return { ...diagnostics, changes, resources, outputs };
    });
}

function isStack({ type }: { readonly type: string }): boolean {
    return type === pulumi.runtime.rootPulumiStackTypeName;
}
