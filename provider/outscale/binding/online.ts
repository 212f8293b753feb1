/** Runs optional read-only checks against the OUTSCALE account, and skips them if the account is unavailable. */
import { PortcullisError, tryOrUndefined } from "../../shared/errors";
import type { Context } from "../../engine/resource";
import type { OutscaleApi } from "../api/client";
import { getRunState } from "../run-state";

/**
 * Runs the read-only `work` and returns its result. Returns undefined if there are no credentials.
 * In a deployment, every error from `work` is thrown. In a preview, a service failure is thrown only if `isFatal`
 * returns true for it. Otherwise this call and all later calls in that preview return undefined.
 */
export async function runIfOnline<T>(
    context: Context<OutscaleApi>,
    work: (context: Context<OutscaleApi>) => Promise<T>,
    isFatal: (error: PortcullisError) => boolean = () => false,
): Promise<T | undefined> {
    const runState = getRunState(context);
    const client = runState.isOffline ? undefined : connectIfPossible(context);
    if (client === undefined) return undefined;
    if (context.declared.isDeployment) return work(context);
    try {
        return await work({ ...context, client: client.withoutRetries() });
    } catch (error) {
        if (!isServiceFailure(error) || isFatal(error)) throw error;
        if (!runState.isOffline) context.log?.(`The live account was not checked. ${error.problem}`);
        runState.isOffline = true;
        return undefined;
    }
}

export function isServiceFailure(error: unknown): error is PortcullisError {
    return error instanceof PortcullisError && ["ServiceError", "Unreachable"].includes(error.code);
}

/** Returns undefined if the `client` getter cannot create a client, for example because credentials are missing. */
export function connectIfPossible(context: Context<OutscaleApi>): OutscaleApi | undefined {
    return tryOrUndefined(() => context.client);
}
