/** Makes a test call to find out whether an OUTSCALE account's access rules admit a client. */
import type { Context } from "../../engine/resource";
import type { OutscaleApi } from "../api/client";
import { isRefusedByRules } from "../api/errors";

const ATTEMPTS = 5;
/** The wait before a call that tests whether a change refuses it. OUTSCALE takes a moment to enforce a change. */
export const ENFORCEMENT_DELAY_MS = 10_000;

/**
 * Returns undefined if the call is admitted, or the last error if the rules refuse it. Other errors are thrown. Tries
 * five times within ten seconds, because a rule change takes a moment to be enforced.
 */
export async function probeAccess(
    api: OutscaleApi,
    context: Pick<Context<unknown>, "sleep">,
): Promise<unknown> {
    for (let attempt = 1; ; attempt += 1) {
        try {
            // An account's policy can waive the client certificate for most calls, but never for this call.
            await api.call("ReadApiAccessRules", {});
            return undefined;
        } catch (error) {
            if (!isRefusedByRules(error)) throw error;
            if (attempt >= ATTEMPTS) return error;
            await context.sleep(attempt * 1_000);
        }
    }
}
