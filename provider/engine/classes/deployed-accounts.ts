/** Tells the provider of an OUTSCALE resource which accounts the stack is deployed to (docs/adr/0053). */
import { explicitProviderName, type DeployedAccounts } from "../declarations";
import { DYNAMIC_PACKAGE, OTHER_OUTSCALE_TYPES, PACKAGE, toEngineTypes } from "../engine-names";
import { oncePerRun } from "./engine";
import { readStackState, type DeployedResource } from "./stack-state";

const ACCOUNT_OUTPUTS = ["accountId", "markedProfile", "caId", "ruleId", "accessKeyId", "userName", "found"];
/** Every resource is sent the summary, so it must not grow with the stack. One object is enough to show an account. */
const MAX_ALIKE = 5;
const CRITERIA = ["caIds", "cns", "ipRanges"];
const TYPE_PREFIXES = toEngineTypes("outscale:");
const PROVIDER_TYPES = [PACKAGE, DYNAMIC_PACKAGE].map((name) => `pulumi:providers:${name}`);

const readSummary = oncePerRun(async () => {
    const state = await readStackState();
    if (!("resources" in state)) return undefined;
    const rules = state.resources.filter(({ type }) => type.endsWith(":ApiAccessRule"));
    const singleRules = rules
        .filter(({ types }) => !types.includes(":AccountMfa$"))
        .filter(({ secretNames = [] }) => !secretNames.some((name) => CRITERIA.includes(name)))
        .map(({ outputs }) => Object.fromEntries(CRITERIA.map((name) => [name, outputs[name]])));
    const accounts = summarizeState(state.resources);
    return {
        names: new Set(rules.map(({ name }) => name)),
        brief: JSON.stringify(accounts),
        whole: JSON.stringify({ ...accounts, singleRules }),
    };
});

/**
 * Resolves to JSON, or to undefined if the state cannot be read. The provider then asks the CLI, or refuses.
 * @param ruleName given by an ApiAccessRule. Only a new one is told of the others, one of which it may succeed.
 */
export async function describeAccounts(ruleName?: string): Promise<string | undefined> {
    const summary = await readSummary();
    return ruleName === undefined || summary?.names.has(ruleName) ? summary?.brief : summary?.whole;
}

function summarizeState(resources: readonly DeployedResource[]): DeployedAccounts {
    const groups = new Map<string, DeployedAccounts["resources"]>();
    for (const { type, name, outputs, secretNames = [] } of resources) {
        if (!TYPE_PREFIXES.some((prefix) => type.startsWith(prefix))) continue;
        // A profile is a local file, and its key may be any account's.
        if (type.endsWith(":SdkProfile")) continue;
        const names = ACCOUNT_OUTPUTS.filter((output) => !secretNames.includes(output));
        const shown = Object.fromEntries(names.map((output) => [output, outputs[output]]));
        const key = JSON.stringify([type, shown.accountId, shown.markedProfile]);
        groups.set(key, [...(groups.get(key) ?? []), { type, name, outputs: shown }].slice(0, MAX_ALIKE));
    }
    const providers = resources
        .filter(({ type }) => PROVIDER_TYPES.includes(type))
        .map(({ name }) => explicitProviderName(name) ?? "");
    const hasOtherHolders = resources.some(({ type }) => OTHER_OUTSCALE_TYPES.test(type));
    return { resources: [...groups.values()].flat(), providers: [...new Set(providers)], hasOtherHolders };
}
