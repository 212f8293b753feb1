/** Prints what groups and workloads gain and lose if the stack edits a `vault.Policy` that they have. */
import type * as pulumi from "@pulumi/pulumi";
import { listDeclared } from "../../../../provider/engine/classes/internals";
import type { Comparison } from "../../../../provider/shared/access/settings";
import { grantInputs, type Reader } from "../../../../provider/shared/grants/grant";
import { toText } from "../../../../provider/shared/grants/stack";
import { POLICIES } from "../../../../provider/vault/access/policies";
import { compareObjects } from "../../../shared/grants/differences";
import { resolvePlanned } from "../../../shared/arguments/planned-values";
import type { Context } from "../../../shared/children/context";
import { findDependencies } from "../../../shared/pulumi/output-dependencies";
import { readRegistered, watchNeighbours } from "../../../shared/state/stack-policies";
import { listKnown, type PlannedSettings } from "../planned";
import { normalizePolicies, toServiceAccount, type AccessSettings } from "../settings";
import { POLICY_TYPE } from "./stack-policies";

/** Call it in the component's constructor. Nothing may wait for the comparison: a policy may depend on the component. */
export function watchPolicyEdits(
    { parent, readResources }: Pick<Context, "parent" | "readResources">,
    settings: AccessSettings,
    dependsOn: pulumi.ResourceOptions["dependsOn"],
): () => Promise<Comparison> {
    const readNeighbours = watchNeighbours(parent, [POLICY_TYPE], dependsOn);
    return async () => {
        const deployed = await readResources(POLICY_TYPE);
        if (deployed.length === 0) return {};
        // The cast is safe: only the settings' inputs can be unknown, or secret.
        const holders = listHolders((await resolvePlanned(settings)).nonSecret as PlannedSettings);
        const listOf = (name: unknown) =>
            holders.filter(({ policies }) => policies.includes(toText(name).toLowerCase()));
        const before = deployed.filter(({ outputs }) => listOf(outputs.name).length > 0);
        if (before.length === 0) return {};
        const sources = [...(await findDependencies(settings)), ...listDeclared(parent, POLICY_TYPE)];
        const planned = [
            ...(await readNeighbours()),
            ...(await readRegistered([...new Set(sources)], [POLICY_TYPE])),
        ];
        const after = before.map(
            (last) =>
                planned.find(({ urn, outputs }) => urn === last.urn && outputs.name === last.outputs.name) ??
                last,
        );
        const read: Reader = (policy) =>
            listOf(policy.inputs.name)
                .flatMap(({ label }) =>
                    grantInputs({ place: "", key: label, label }, policy)(POLICIES, "policy"),
                )
                .map((grant) => ({ ...grant, policy: toText(policy.inputs.name) }));
        return compareObjects({ before, after }, ["name", "policy"], read);
    };
}

function listHolders({ people, clusters }: PlannedSettings) {
    const callers = clusters.flatMap(({ label, roles }) =>
        roles.flatMap((role) => {
            const names = listKnown(role.subjects).map((subject) => toServiceAccount(subject) ?? subject);
            return (names.length > 0 ? names : [`role ${role.role}`]).map((name) => ({
                ...role,
                label: clusters.length > 1 ? `${name} of ${label}` : name,
            }));
        }),
    );
    return [...(people?.groups ?? []), ...callers].map(({ label, policies }) => ({
        label,
        policies: normalizePolicies(listKnown(policies)),
    }));
}
