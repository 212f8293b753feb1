/**
 * Follows the `vault.Policy` resources of the stack that groups and roles name. Vault accepts the name of a policy that
 * does not exist, and then grants nothing.
 */
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { mapEntries, readCondition, type Gate } from "../../../provider/shared/access/gate";
import type { Context } from "../../shared/component";
import { readRegisteredOutputs } from "../../shared/state/read-state";
import { warn } from "../../shared/warn";
import { listKnown, type PlannedRole, type PlannedSettings } from "./planned";
import { normalizePolicies, type AccessSettings } from "./settings";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { ADMINISTRATOR_POLICY } from "../../../provider/vault/initialization/policies";
import { hideDeferred } from "../../shared/arguments/planned-values";
import { quoteArgument } from "../../../provider/shared/text/naming";

type PolicyContext = Pick<Context, "parent" | "readResources">;

const POLL_MS = 100;
/** The engine does not say when a program has declared everything, so a policy is awaited for this many polls. */
const POLLS = { brief: 30, untilDeployed: 300 };

/** Renames a policy in today's entries if its resource is renamed along with them, which takes no right away. */
export async function followRenamedPolicies(
    context: PolicyContext,
    deployed: readonly Gate[],
    planned: readonly Gate[],
): Promise<readonly Gate[]> {
    const [before, after] = [listPolicies(deployed), listPolicies(planned)];
    if (after.every((name) => before.includes(name))) return deployed;
    const dropped = before.filter((name) => !after.includes(name));
    const newNames = await lookUpNewNames(
        context,
        dropped,
        pulumi.runtime.isDryRun() ? POLLS.brief : POLLS.untilDeployed,
    );
    return mapEntries(deployed, (entry) => {
        const name = newNames.get(readCondition(entry.conditions.policy) ?? "");
        if (name === undefined || !after.includes(name)) return entry;
        return { ...entry, conditions: { ...entry.conditions, policy: { equals: name } } };
    });
}

/** Warns about each policy that is named by a plain string, while its resource is renamed or removed. */
export async function warnOfMissingPolicies(context: PolicyContext, settings: AccessSettings): Promise<void> {
    // The cast is safe: `hideDeferred` keeps the shape, and only replaces inputs.
    const { people, clusters } = hideDeferred(settings) as PlannedSettings;
    const holders = [...(people?.groups ?? []), ...clusters.flatMap(({ roles }) => roles)];
    const names = normalizePolicies(holders.flatMap(({ policies }) => listKnown(policies)));
    for (const [name, newName] of await lookUpNewNames(context, names, POLLS.brief)) {
        // A deployment may take much longer to reach the policy than its preview.
        if (newName === name || (newName === undefined && !pulumi.runtime.isDryRun())) continue;
        const change =
            newName === undefined ? "seems to be removed from the program, or moved" : "gets another name";
        warn(
            `The stack's policy "${name}" ${change}, but groups or roles still name it. Without it, they lose its permissions. Give them the policy's output ${quoteArgument("name")}, which follows a rename.`,
            context.parent,
        );
    }
}

function listPolicies(gates: readonly Gate[]): readonly string[] {
    const entries = gates.flatMap((gate) => gate.entries);
    return entries.flatMap(({ conditions }) => readCondition(conditions.policy) ?? []);
}

/** Maps those names that are of a deployed resource to its name in this run, or to undefined if it does not appear. */
async function lookUpNewNames(
    { readResources }: PolicyContext,
    names: readonly string[],
    polls: number,
): Promise<ReadonlyMap<string, string | undefined>> {
    const lookups = (await readResources("vault:index/policy:Policy")).flatMap(({ urn, outputs }) => {
        const name = String(outputs.name).toLowerCase();
        return names.includes(name) ? awaitName(urn, polls).then((newName) => [name, newName] as const) : [];
    });
    return new Map(await Promise.all(lookups));
}

async function awaitName(urn: string, polls: number): Promise<string | undefined> {
    for (let poll = 0; poll < polls; poll += 1) {
        // The engine answers with an error until the resource is registered.
        const name = (await readRegisteredOutputs(urn).catch(() => undefined))?.outputs.name;
        if (typeof name === "string") return name.toLowerCase();
        await sleep(POLL_MS);
    }
    return undefined;
}

/** Lists the arguments that grant the administrators' policy. */
export function listAdministratorGrants({ people, clusters }: PlannedSettings): readonly string[] {
    const hasPolicy = ({ policies }: Pick<PlannedRole, "policies">): boolean =>
        normalizePolicies(listKnown(policies)).includes(ADMINISTRATOR_POLICY);
    const groups = people?.groups ?? [];
    return [
        ...groups
            .filter((group) => group.administrators)
            .map(({ label }) => `groups["${label}"].administrators`),
        ...groups.filter(hasPolicy).map(({ label }) => `groups["${label}"].policies`),
        ...clusters.flatMap(({ label, roles }) =>
            roles.filter(hasPolicy).map(({ role }) => `workloads["${label}"].roles["${role}"].policies`),
        ),
    ];
}

/**
 * @param namespace the Vault provider's namespace, "" for the root
 * @throws PortcullisError `InvalidInput` if the administrators' policy is granted in a namespace, which lacks it
 */
export function assertPoliciesInNamespace(name: string, settings: PlannedSettings, namespace: string): void {
    if (namespace === "") return;
    const reason = `The administrators' policy is in the root namespace, but the provider works in "${namespace}". Name a policy of that namespace instead.`;
    throwIfFailures(
        "VaultAccess",
        name,
        listAdministratorGrants(settings).map((property) => ({ property, reason })),
    );
}
