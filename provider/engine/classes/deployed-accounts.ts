/** Tells the provider of an OUTSCALE resource which accounts the stack is deployed to (docs/adr/0053). */
import * as pulumi from "@pulumi/pulumi";
import { explicitProviderName, type DeployedAccounts } from "../declarations";
import { DYNAMIC_PACKAGE, OTHER_OUTSCALE_TYPES, PACKAGE, toEngineTypes } from "../engine-names";
import { oncePerRun } from "./engine";
import { readStackState, type DeployedResource } from "./stack-state";

const ACCOUNT_OUTPUTS = ["accountId", "markedProfile", "caId", "ruleId", "accessKeyId", "userName", "found"];
/** Every resource is sent the summary, so it must not grow with the stack. One object is enough to show an account. */
const MAX_ALIKE = 5;
const TYPE_PREFIXES = toEngineTypes("outscale:");
const PROVIDER_TYPES = [PACKAGE, DYNAMIC_PACKAGE].map((name) => `pulumi:providers:${name}`);

const getRun = oncePerRun(() => ({
    summary: readStackState().then((read) =>
        "resources" in read ? summarizeState(read.resources) : undefined,
    ),
    providersInUse: new Set<pulumi.ProviderResource | undefined>(),
}));

/** Resolves to undefined if the state cannot be read. The provider then asks the CLI, or refuses. */
export async function describeAccounts(
    provider: pulumi.ProviderResource | undefined,
): Promise<string | undefined> {
    const { summary, providersInUse } = getRun();
    providersInUse.add(provider);
    // The plugin sees one component of a program at a time.
    const seesProgram = pulumi.runtime.getStackResource() !== undefined;
    const deployed = await summary;
    const isOnlyProvider = seesProgram && providersInUse.size === 1;
    return deployed && JSON.stringify({ ...deployed, isOnlyProvider } satisfies DeployedAccounts);
}

function summarizeState(resources: readonly DeployedResource[]): Omit<DeployedAccounts, "isOnlyProvider"> {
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
