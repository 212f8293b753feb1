/** Deploys a program to mocks, and then changes to it, each against the state of the one before. */
import { describeDeployment, type Deployment } from "./deployment";
import type { DeployOptions } from "./options";
import { previewChange, type Preview } from "./preview";
import { startProgram, verifyProgram, type Program } from "./program";
import { createProviders } from "./providers/create-providers";
import { Run } from "./run";
import { withLocalStorage } from "./sdk-internals";
import { EMPTY_STATE, type StackState } from "./state";
import { asProperties, revealSecrets } from "./values";

export type { DeployOptions, Program };

/** A mocked stack. It always shows its last successful deployment. */
export interface TestStack extends Deployment {
    /** What the program returned, with its outputs resolved and secrets in plaintext. */
    readonly outputs: Readonly<Record<string, unknown>>;
    /**
     * Deploys a changed program, as the next `pulumi up` would. If that fails, it rejects and the stack stays as it was.
     * @param options replace those of `deploy`, for this update
     */
    update(program: Program, options?: Omit<DeployOptions, "project" | "stack">): Promise<void>;
    /**
     * Previews a changed program, as `pulumi preview` would. It rejects like `update`, and changes nothing.
     * @param options replace those of `deploy`, for this preview
     */
    preview(program: Program, options?: Omit<DeployOptions, "project" | "stack">): Promise<Preview>;
}

/**
 * Deploys a program to a new mocked stack. Stacks share nothing, so tests may run concurrently. Rejects with what the
 * program throws, or with a `DeploymentError` if a resource is refused.
 */
export async function deploy(program: Program, options: DeployOptions = {}): Promise<TestStack> {
    let last = await runProgram(program, EMPTY_STATE, options);
    const mergeOptions = ({ project: _project, stack: _stack, ...changed }: DeployOptions = {}) => ({
        ...options,
        ...changed,
    });
    return {
        get outputs() {
            return last.outputs;
        },
        get resources() {
            return last.deployment.resources;
        },
        admits: (...args) => last.deployment.admits(...args),
        preview: (changedProgram, changedOptions) =>
            previewChange(changedProgram, last.state, mergeOptions(changedOptions)),
        async update(changedProgram, changedOptions) {
            last = await runProgram(changedProgram, last.state, mergeOptions(changedOptions));
        },
    };
}

function runProgram(program: Program, before: StackState, options: DeployOptions) {
    return withLocalStorage(async () => {
        const run = new Run(before, createProviders(before, options));
        const returned = startProgram(run, program, options);
        const state = await run.finish(returned);
        verifyProgram(run);
        const outputs = revealSecrets(asProperties(await returned));
        return { state, outputs, deployment: describeDeployment(state) };
    });
}
