/**
 * Follows the `vault.Policy` resources of the stack that groups and roles name. Vault accepts the name of a policy that
 * does not exist, and then grants nothing.
 */
import * as pulumi from "@pulumi/pulumi";
import { parseUrn } from "../../../../provider/engine/engine-names";
import { canonicalJson } from "../../../../provider/shared/canonical-json";
import { mapEntries, readCondition, type Entry, type Gate } from "../../../../provider/shared/access/gate";
import type { Context } from "../../../shared/children/context";
import { findDependencies } from "../../../shared/pulumi/output-dependencies";
import { readRegistered, watchNeighbours } from "../../../shared/state/stack-policies";
import { warnNow } from "../../../shared/pulumi/warn";
import { listKnown, type PlannedRole, type PlannedSettings } from "../planned";
import { normalizePolicies, type AccessSettings } from "../settings";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import { ADMINISTRATOR_POLICY } from "../../../../provider/vault/initialization/policies";
import { hideDeferred } from "../../../shared/arguments/planned-values";
import { quoteArgument } from "../../../../provider/shared/text/naming";

export const POLICY_TYPE = "vault:index/policy:Policy";

/**
 * Maps the name of each deployed policy that is asked for to its name in this run, or to undefined if that is not
 * known.
 */
export type FindNames = (names: readonly string[]) => Promise<ReadonlyMap<string, string | undefined>>;

/** Call it in the component's constructor. */
export function watchPolicies(
    { parent, readResources }: Pick<Context, "parent" | "readResources">,
    settings: AccessSettings,
    dependsOn: pulumi.ResourceOptions["dependsOn"],
): FindNames {
    const readNeighbours = watchNeighbours(parent, [POLICY_TYPE], dependsOn);
    const later = watchLaterPolicies();
    const toName = (name: unknown) => (typeof name === "string" ? name.toLowerCase() : undefined);
    return async (names) => {
        const deployed = (await readResources(POLICY_TYPE)).flatMap(({ urn, outputs }) => {
            const name = toName(outputs.name) ?? "";
            return names.includes(name) ? { urn, name } : [];
        });
        if (deployed.length === 0) return new Map();
        const sources = await readRegistered(await findDependencies(settings), [POLICY_TYPE]);
        const [registered, inputs] = [[...sources, ...(await readNeighbours())], await later];
        const findName = (wanted: string): unknown =>
            registered.find(({ urn }) => urn === wanted)?.outputs.name ?? inputs.get(parseUrn(wanted).name);
        return new Map(deployed.map(({ urn, name }) => [name, toName(findName(urn))]));
    };
}

/**
 * Notes the input `name` of each policy that a program in Node declares before it next waits. Such a policy may depend
 * on the component, which therefore cannot wait for its outputs.
 */
async function watchLaterPolicies(): Promise<ReadonlyMap<string, unknown>> {
    const names = new Map<string, unknown>();
    if (pulumi.runtime.getStackResource() !== undefined)
        pulumi.runtime.registerStackTransformation(({ type, name, props }) => {
            if (type === POLICY_TYPE) names.set(name, names.has(name) ? undefined : props.name);
            return undefined;
        });
    await Promise.resolve();
    return new Map(names);
}

/**
 * Renames a policy in today's entries if its resource is renamed along with them, which takes no right away. So it does
 * if the resource is out of the component's reach, and its holder gets a name that no policy of the stack has today.
 */
export async function followRenamedPolicies(
    findNames: FindNames,
    deployed: readonly Gate[],
    planned: readonly Gate[],
): Promise<{ readonly gates: readonly Gate[]; readonly unknown: readonly string[] }> {
    const [before, after] = [listPolicies(deployed), listPolicies(planned)];
    const added = after.filter((name) => !before.includes(name));
    if (added.length === 0) return { gates: deployed, unknown: [] };
    const names = await findNames([...before.filter((name) => !after.includes(name)), ...added]);
    const readHolder = ({ conditions }: Entry): string => canonicalJson({ ...conditions, policy: "" });
    const candidates = planned
        .flatMap(({ entries }) => entries)
        .filter((entry) => added.includes(readPolicy(entry)) && !names.has(readPolicy(entry)));
    const unknown = new Set<string>();
    const gates = mapEntries(deployed, (entry) => {
        const last = readPolicy(entry);
        if (!names.has(last)) return entry;
        const successor = candidates.find((each) => readHolder(each) === readHolder(entry));
        const name = names.get(last) ?? (successor && readPolicy(successor));
        if (name === undefined || !after.includes(name)) return entry;
        if (names.get(last) === undefined)
            unknown.add(
                `whether the policy "${last}" is renamed to "${name}", or swapped for it (give its holders its output ${quoteArgument("name")}, or list it in ${quoteArgument("dependsOn")})`,
            );
        return { ...entry, conditions: { ...entry.conditions, policy: { equals: name } } };
    });
    return { gates, unknown: [...unknown] };
}

/** Warns about each policy that is named by a plain string, while its resource is renamed. */
export async function warnOfMissingPolicies(
    parent: pulumi.Resource,
    findNames: FindNames,
    settings: AccessSettings,
): Promise<void> {
    // The cast is safe: `hideDeferred` keeps the shape, and only replaces inputs.
    const { people, clusters } = hideDeferred(settings) as PlannedSettings;
    const holders = [...(people?.groups ?? []), ...clusters.flatMap(({ roles }) => roles)];
    const names = normalizePolicies(holders.flatMap(({ policies }) => listKnown(policies)));
    for (const [name, next = name] of await findNames(names))
        if (next !== name)
            warnNow(
                `The stack's policy "${name}" gets another name, but groups or roles still name it. Without it, they lose its permissions. Give them the policy's output ${quoteArgument("name")}, which follows a rename.`,
                parent,
            );
}

function readPolicy({ conditions }: Entry): string {
    return readCondition(conditions.policy) ?? "";
}

function listPolicies(gates: readonly Gate[]): readonly string[] {
    const entries = gates.flatMap((gate) => gate.entries);
    return entries.flatMap(({ conditions }) => readCondition(conditions.policy) ?? []);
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
