/** Gives a resource the state of others: as the program has read it or, failing that, from the CLI (docs/adr/0053). */
import { explicitProviderName, type DeployedAccounts } from "../../engine/declarations";
import { toEngineTypes } from "../../engine/engine-names";
import type { ExportedResource } from "../../engine/state/exported-state";
import type { Context } from "../../engine/resource";
import { exportStack } from "../../engine/state/stack-export";
import { RESOURCE_TYPES } from "../../catalogue";
import { filterByToken } from "../../engine/state/stored-resources";
import { getRunState } from "../run-state";
import { PLAN_TOKEN, parsePlans } from "../plan/plan-inputs";

type RunContext = Pick<Context<unknown>, "declared" | "log">;

/** The types of resources in an OUTSCALE account. SdkProfile is excluded because it is a local file. */
export const ACCOUNT_TOKENS = Object.keys(RESOURCE_TYPES).filter(
    (token) => token.startsWith("outscale:") && token !== "outscale:SdkProfile",
);
const ACCOUNT_RESOURCE_TYPES = new Set(ACCOUNT_TOKENS.flatMap(toEngineTypes));

/** Returns the OUTSCALE resources of this process's provider, or enough to show its account. Throws like `readStack`. */
export async function readStackRecords(context: RunContext): Promise<DeployedAccounts["resources"]> {
    const { accounts, provider } = context.declared;
    if (accounts?.providers.includes(explicitProviderName(provider) ?? "") === false) return [];
    if (accounts?.providers.length === 1 || accounts?.resources.length === 0) return accounts.resources;
    return filterByCurrentProvider(await readStack(context), context);
}

/** Exports the state once in a run. Throws if it cannot be read. */
export function readStack(context: RunContext): Promise<readonly ExportedResource[]> {
    return (getRunState(context).stackState ??= exportStack(context));
}

/**
 * Loads the certificates of the plans that `--target` or an import skips. If that fails, a closed account refuses.
 * @param hasPlan whether the resource names a plan. After an unfinished change of provider, another provider has it.
 */
export async function loadStackCertificates(context: RunContext, hasPlan = true): Promise<void> {
    const selectPlans = async (state: Promise<readonly ExportedResource[]>) => {
        const all = filterByToken(await state.catch(() => []), PLAN_TOKEN);
        const own = filterByCurrentProvider(all, context);
        return hasPlan && own.length === 0 ? all : own;
    };
    if ((await selectPlans(readStack(context))).length > 0)
        addStackCertificates(await selectPlans(exportStack(context, { showSecrets: true })), context);
}

export function addStackCertificates(resources: readonly ExportedResource[], context: RunContext): void {
    for (const plan of parsePlans(filterByToken(resources, PLAN_TOKEN).map(({ outputs }) => outputs)))
        getRunState(context).stackCertificates.push(...plan.clientCertificates, ...plan.formerCertificates);
}

export function filterByCurrentProvider(resources: readonly ExportedResource[], { declared }: RunContext) {
    const own = explicitProviderName(declared.provider);
    return resources.filter(
        ({ type, provider }) => ACCOUNT_RESOURCE_TYPES.has(type) && explicitProviderName(provider) === own,
    );
}
