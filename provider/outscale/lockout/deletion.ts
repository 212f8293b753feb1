/** Provides helpers for the `delete` step of OUTSCALE resources. */
import { PortcullisError } from "../../shared/errors";
import type { Context } from "../../engine/resource";
import { withFallbackCertificates } from "./account-access";
import type { OutscaleApi } from "../api/client";
import { listPlanCertificates } from "./fallback-certificates";
import type { ProtectionInputs } from "../schemas";
import { nameArgument } from "../../shared/text/naming";

/**
 * Returns the API client for a deletion. The TLS client certificates in the resource's state may be outdated, so the
 * client also tries the certificates that the stack's ApiAccessPlan and ApiAccessProof resources hold.
 */
export function getApiForDeletion(
    context: Context<OutscaleApi>,
    state: Pick<ProtectionInputs, "clientCertificates">,
): OutscaleApi {
    const clientCertificates = listPlanCertificates(context);
    return withFallbackCertificates(context.client, state, { clientCertificates });
}

/**
 * Builds the error for a deletion that cannot restore an object's original settings: a resource with another name now
 * manages the object, and has no record of them. `conflict` completes the sentence "this program …".
 */
export function notRestoredError(subject: string, conflict: string): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        problem: `${subject} was not restored: this program ${conflict}.`,
        remedy: `If the resource or its component was renamed, deploy once under the old name. Then rename it with the old name in the ${nameArgument("aliases")} option. This change was not made.`,
    });
}

/**
 * Checks whether the object being deleted must stay: the program declares it as it is now, and the account has no
 * second copy. Another resource has then adopted the object, or an interrupted replacement has reused it.
 * @param isSame compares an object of the account with what a resource declares
 */
export function isStillDeclared<Live, Inputs>(
    object: Live | undefined,
    all: readonly Live[],
    declared: readonly Inputs[],
    isSame: (object: Live, inputs: Inputs) => boolean,
): boolean {
    const owner = declared.find((inputs) => object !== undefined && isSame(object, inputs));
    return owner !== undefined && all.filter((each) => isSame(each, owner)).length === 1;
}
