/** Checks a role's new boundary before the role gets it, because the policies are only reviewed afterwards (docs/adr/0089). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../../provider/engine/classes/engine";
import { mapValues } from "../../../../provider/shared/group-by";
import type { AccessCheck } from "../../../shared/access/check-access";
import { isPlain } from "../../../shared/arguments/plain-values";
import { resolvePlanned } from "../../../shared/arguments/planned-values";
import { mayBeStackPolicy, type PolicyReader } from "../../../shared/state/stack-policies";
import { toDocumentInput } from "../attachments";
import type { CheckContext } from "../context";
import { filterRoles } from "../deployed-access";
import { listDeployedInputs, selectPolicies } from "../rights";
import { listRoles, type FederationSettings } from "../schema";
import { listEndangered } from "./stranded-roles";

/** Returns what a role must wait for. A policy that is an output may depend on the role, so it counts as deployed. */
export function createBoundaryCheck(
    { readChildren }: CheckContext,
    args: FederationSettings,
    reader: PolicyReader,
    passed: AccessCheck["passed"],
): (role: string) => Promise<unknown> {
    const byRole = Object.fromEntries(listRoles(args).map((role) => [role.name, selectPolicies(role, args)]));
    return async (role) => {
        const { boundary } = byRole[role] ?? {};
        if (!canRunProviders() || pulumi.runtime.isDryRun() || !mayBeStackPolicy(boundary)) return;
        const [{ all: arn }, children] = await Promise.all([resolvePlanned(boundary), readChildren()]);
        const deployed = filterRoles(children).find(({ suffix }) => suffix === role);
        if (deployed === undefined || deployed.outputs.permissionsBoundary === arn) return;
        const [stored, [limit]] = await Promise.all([reader.listStored(), reader.findPlanned([boundary])]);
        if (listEndangered(children, role, stored, limit ? [limit] : [], { boundary: arn }).length === 0)
            return;

        const findDocument = async (input: unknown): Promise<unknown> => {
            const all: unknown = (await resolvePlanned(input)).all;
            return toDocumentInput(all === arn ? limit : stored.find((policy) => policy.arn === all));
        };
        const roles = mapValues(byRole, (policies, name) => {
            const complete = (inputs: readonly unknown[], output: string): Record<string, unknown> => {
                const known = inputs.filter((input) => isPlain(input) || input === boundary);
                const others = known.length < inputs.length ? listDeployedInputs(children, name, output) : [];
                return Object.fromEntries([...known, ...others].entries());
            };
            const managed = complete(Object.values(policies.managed), "policyArn");
            const own = complete([policies.boundary], "permissionsBoundary")[0];
            return {
                ...policies,
                managed,
                inline: complete(Object.values(policies.inline), "policy"),
                boundary: own,
                documents: { managed: mapValues(managed, findDocument), boundary: findDocument(own) },
            };
        });
        await (await passed).reviewRights({ roles, isPending: true }, `The role "${role}" is unchanged`);
    };
}
