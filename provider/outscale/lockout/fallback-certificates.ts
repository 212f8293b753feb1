/**
 * Selects the client certificates that a resource presents if OUTSCALE's API access rules refuse the configured
 * credentials. They come from the resource's inputs, and from its "plan": the ApiAccessPlan resource, which checks the
 * account's planned rules before any change.
 */
import { withFallbackCertificates, type ApiContext } from "./account-access";
import type { ClientCertificate, OutscaleApi } from "../api/client";
import { loadStackCertificates } from "../binding/stack-records";
import { getRunState, listRunCertificates, type RunContext } from "../run-state";
import { PLAN_TOKEN, PROOF_TOKEN, parsePlans } from "../plan/plan-inputs";
import type { CertificateInputs } from "../schemas";

/** Returns an API client that falls back on the plan's certificates, then on those in `inputs`, in order. */
export function getResourceApi(context: ApiContext, ...inputs: readonly CertificateInputs[]): OutscaleApi {
    const usesPlan = inputs.some(({ plan }) => plan !== undefined);
    const fromPlans = usesPlan ? [{ clientCertificates: listPlanCertificates(context) }] : [];
    const client = context.client.withFallbackCertificate(getRunState(context).ownCertificate);
    return withFallbackCertificates(client, ...fromPlans, ...inputs);
}

/** Returns the API client for a refresh. No program runs then, so the certificates come from the plan's state. */
export async function getApiForRefresh(context: ApiContext, state: CertificateInputs): Promise<OutscaleApi> {
    if (state.plan === undefined) return getResourceApi(context, state);
    await context.declared.getArrival(PLAN_TOKEN).wait(context.sleep);
    // With `--target`, Pulumi may never pass the plan. Read its certificates from the exported stack instead.
    if (listPlanCertificates(context).length === 0) await loadStackCertificates(context);
    return getResourceApi(context, state);
}

/**
 * Returns the certificate for testing access with a real call: the resource's `probe` input, or else the first
 * certificate of the plan.
 */
export function getProbeCertificate(
    context: ApiContext,
    { probe, plan }: { readonly probe?: ClientCertificate | undefined; readonly plan?: string | undefined },
): ClientCertificate | undefined {
    const hasNone = plan === undefined || getRunState(context).isWithoutCertificates;
    return probe ?? (hasNone ? undefined : listPlanCertificates(context)[0]);
}

/**
 * Lists the certificates of all ApiAccessPlan and ApiAccessProof (lock-out check) resources, in the order to try them.
 * The current inputs come first. The account may not admit a new certificate yet, so the last deployment's inputs and
 * the states follow.
 */
export function listPlanCertificates({ declared }: RunContext): ClientCertificate[] {
    const tokens = [PLAN_TOKEN, PROOF_TOKEN];
    const plans = parsePlans([
        ...tokens.flatMap((token) => declared.listInputs(token)),
        ...tokens.flatMap((token) => declared.list(token).map(({ last }) => last)),
        ...tokens.flatMap((token) => declared.listStates(token)),
    ]);
    return [
        ...plans.flatMap(({ clientCertificates }) => clientCertificates),
        ...plans.flatMap(({ formerCertificates }) => formerCertificates),
        ...listRunCertificates({ declared }),
    ];
}
