/** Reads the stack's exported state, for OUTSCALE resources that need data from the state of other resources. */
import { explicitProviderName } from "../../engine/declarations";
import { toEngineTypes } from "../../engine/engine-names";
import type { ExportedResource } from "../../engine/exported-state";
import type { Context } from "../../engine/resource";
import { exportStack } from "../../engine/stack-export";
import { RESOURCE_TYPES } from "../../catalogue";
import { filterByToken } from "../../engine/stored-resources";
import { getRunState } from "../run-state";
import { PLAN_TOKEN, parsePlans } from "../plan/plan-inputs";

type RunContext = Pick<Context<unknown>, "declared">;

/** The types of resources in an OUTSCALE account. SdkProfile is excluded because it is a local file. */
export const ACCOUNT_TOKENS = Object.keys(RESOURCE_TYPES).filter(
    (token) => token.startsWith("outscale:") && token !== "outscale:SdkProfile",
);
const ACCOUNT_RESOURCE_TYPES = new Set(ACCOUNT_TOKENS.flatMap(toEngineTypes));

/** Returns the stack's OUTSCALE resources that use this process's provider, or none if the state is unreadable. */
export async function readStackRecords(context: RunContext): Promise<readonly ExportedResource[]> {
    return filterByCurrentProvider(await readStack(context), context);
}

/** Returns all custom resources of the stack. The state is exported once per run, and then cached. */
export async function readStack(context: RunContext): Promise<readonly ExportedResource[]> {
    const { stack } = context.declared;
    const runState = getRunState(context);
    if (stack !== undefined) runState.stackState ??= exportStack(stack);
    return (await runState.stackState) ?? [];
}

/**
 * Loads the client certificates of the ApiAccessPlans in state, which Pulumi skips on `--target` and imports.
 * @param hasPlan whether the resource names a plan. After an unfinished change of provider, another provider has it.
 */
export async function loadStackCertificates(context: RunContext, hasPlan = true): Promise<void> {
    const stack = (context.declared.stack ??= await context.declared.findRunningStack());
    const selectPlans = (resources: readonly ExportedResource[] = []): readonly ExportedResource[] => {
        const all = filterByToken(resources, PLAN_TOKEN);
        const own = filterByCurrentProvider(all, context);
        return hasPlan && own.length === 0 ? all : own;
    };
    if (stack === undefined || selectPlans(await readStack(context)).length === 0) return;
    // The cached export hides secrets, so export again to get the certificates' private keys.
    const plans = selectPlans(await exportStack(stack, { showSecrets: true }));
    const planStates = parsePlans(plans.map(({ outputs }) => outputs));
    getRunState(context).stackCertificates.push(
        ...planStates.flatMap((plan) => [...plan.clientCertificates, ...plan.formerCertificates]),
    );
}

export function filterByCurrentProvider(
    resources: readonly ExportedResource[] | undefined,
    { declared }: RunContext,
): readonly ExportedResource[] {
    return (resources ?? []).filter(
        ({ type, provider }) =>
            ACCOUNT_RESOURCE_TYPES.has(type) &&
            explicitProviderName(provider) === explicitProviderName(declared.provider),
    );
}
