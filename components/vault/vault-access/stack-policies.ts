/**
 * Follows the `vault.Policy` resources of the stack that groups and roles name. Vault accepts the name of a policy that
 * does not exist, and then grants nothing.
 */
import type * as pulumi from "@pulumi/pulumi";
import { mapEntries, readCondition, type Gate } from "../../../provider/shared/access/gate";
import type { Context } from "../../shared/component";
import { findDependencies } from "../../shared/output-dependencies";
import { readRegistered, watchNeighbours } from "../../shared/state/stack-policies";
import { warn } from "../../shared/warn";
import { listKnown, type PlannedRole, type PlannedSettings } from "./planned";
import { normalizePolicies, type AccessSettings } from "./settings";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { ADMINISTRATOR_POLICY } from "../../../provider/vault/initialization/policies";
import { hideDeferred } from "../../shared/arguments/planned-values";
import { quoteArgument } from "../../../provider/shared/text/naming";

const POLICY_TYPE = "vault:index/policy:Policy";

/** Maps those of the names whose resource is deployed, and has another name in this run, to that name. */
export type FindRenamed = (names: readonly string[]) => Promise<ReadonlyMap<string, string>>;

/** Call it in the component's constructor. It only sees the policies that the component can wait for. */
export function watchPolicies(
    { parent, readResources }: Pick<Context, "parent" | "readResources">,
    settings: AccessSettings,
    dependsOn: pulumi.ResourceOptions["dependsOn"],
): FindRenamed {
    const readNeighbours = watchNeighbours(parent, [POLICY_TYPE], dependsOn);
    const readName = ({ outputs }: { readonly outputs: Readonly<Record<string, unknown>> }): string =>
        String(outputs.name).toLowerCase();
    return async (names) => {
        const deployed = (await readResources(POLICY_TYPE)).filter((each) => names.includes(readName(each)));
        if (deployed.length === 0) return new Map();
        const sources = await readRegistered(await findDependencies(settings), [POLICY_TYPE]);
        const registered = [...sources, ...(await readNeighbours())];
        const pairs = deployed.flatMap((last) => {
            const next = registered.find(
                ({ urn, outputs }) => urn === last.urn && typeof outputs.name === "string",
            );
            return next && readName(next) !== readName(last)
                ? [[readName(last), readName(next)] as const]
                : [];
        });
        return new Map(pairs);
    };
}

/** Renames a policy in today's entries if its resource is renamed along with them, which takes no right away. */
export async function followRenamedPolicies(
    findRenamed: FindRenamed,
    deployed: readonly Gate[],
    planned: readonly Gate[],
): Promise<readonly Gate[]> {
    const [before, after] = [listPolicies(deployed), listPolicies(planned)];
    if (after.every((name) => before.includes(name))) return deployed;
    const dropped = before.filter((name) => !after.includes(name));
    const newNames = await findRenamed(dropped);
    return mapEntries(deployed, (entry) => {
        const name = newNames.get(readCondition(entry.conditions.policy) ?? "");
        if (name === undefined || !after.includes(name)) return entry;
        return { ...entry, conditions: { ...entry.conditions, policy: { equals: name } } };
    });
}

/** Warns about each policy that is named by a plain string, while its resource is renamed. */
export async function warnOfMissingPolicies(
    parent: pulumi.Resource,
    findRenamed: FindRenamed,
    settings: AccessSettings,
): Promise<void> {
    // The cast is safe: `hideDeferred` keeps the shape, and only replaces inputs.
    const { people, clusters } = hideDeferred(settings) as PlannedSettings;
    const holders = [...(people?.groups ?? []), ...clusters.flatMap(({ roles }) => roles)];
    const names = normalizePolicies(holders.flatMap(({ policies }) => listKnown(policies)));
    for (const name of (await findRenamed(names)).keys())
        warn(
            `The stack's policy "${name}" gets another name, but groups or roles still name it. Without it, they lose its permissions. Give them the policy's output ${quoteArgument("name")}, which follows a rename.`,
            parent,
        );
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
