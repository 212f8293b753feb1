/** Creates mocks for `pulumi.runtime.setMocks`, for tests in the style of Pulumi's guide. */
import { clearTimeout, setTimeout } from "node:timers";
import * as pulumi from "@pulumi/pulumi";
import { TESTING_MOCKS } from "../../provider/engine/classes/engine";
import { PortcullisError } from "../../provider/shared/errors";
import { describeDeployment, type Deployment } from "./deployment";
import type { MockOptions } from "./options";
import { createLocator } from "./parents";
import { createProviders } from "./providers/create-providers";
import { Run } from "./run";
import { EMPTY_STATE } from "./state";

export interface PortcullisMocks extends pulumi.runtime.Mocks {
    /** Waits until all declared resources are deployed. Rejects with a `DeploymentError` if one is refused. */
    finish(): Promise<Deployment>;
    /**
     * Returns the value of an output, or of an object or array of outputs, with secrets in plaintext. Rejects like
     * `finish`. Use it in place of `apply`, which Pulumi never calls after a refusal.
     */
    resolve<T>(value: pulumi.Input<T>): Promise<pulumi.Unwrap<T>>;
}

/** How long a test has to ask for a refusal, before the refusal is thrown as an uncaught error. */
const UNHANDLED_REFUSAL_MS = 1000;

/** Creates mocks for the first deployment of one program. */
export function createMocks(options: MockOptions = {}): PortcullisMocks {
    let timer: NodeJS.Timeout | undefined;
    const run = new Run(EMPTY_STATE, createProviders(EMPTY_STATE, options), (error) => {
        // This also keeps the SDK from reporting the unresolved outputs as leaked promises when the process exits.
        void pulumi.log.error(String(error));
        // A test that waits inside `apply` has no promise that could reject. Only an uncaught error reaches it.
        timer = setTimeout(throwUnhandled, UNHANDLED_REFUSAL_MS, error).unref();
    });
    const finish = async (): Promise<Deployment> => {
        try {
            return describeDeployment(await run.finish());
        } finally {
            clearTimeout(timer);
        }
    };
    const locate = createLocator();
    const mocks = {
        [TESTING_MOCKS]: true,
        async newResource({ type, name, inputs, custom, provider, id }: pulumi.runtime.MockResourceArgs) {
            if (pulumi.runtime.isDryRun()) return run.fail(previewError());
            const stored = await run.register({
                ...locate(type, name),
                type,
                name,
                // The SDK types the inputs as `any`. They are always an object.
                inputs: inputs as Record<string, unknown>,
                isCustom: custom === true,
                provider: provider === "" ? undefined : provider,
                existingId: id === "" ? undefined : id,
            });
            return { id: stored.id, state: stored.outputs };
        },
        call: (args: pulumi.runtime.MockCallArgs) => run.call(args),
        finish,
        async resolve<T>(value: pulumi.Input<T>) {
            await finish();
            return new Promise<pulumi.Unwrap<T>>((resolve) => pulumi.output(value).apply(resolve));
        },
    };
    return mocks;
}

function throwUnhandled(error: unknown): never {
    const hint =
        "The deployment failed, so its outputs never resolve. To get this error as a rejection, await `mocks.resolve(output)` or `mocks.finish()`.";
    throw new Error(`${error instanceof Error ? error.message : String(error)}\n\n${hint}`);
}

function previewError(): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        problem:
            "These mocks cannot run a preview, because Pulumi does not tell mocks which inputs are unknown.",
        remedy: "Use the function `preview` of pulumi-portcullis/testing, or pass false as the argument `preview` of `setMocks`.",
    });
}
