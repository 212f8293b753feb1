/** Relates the keys of `roles` to the roles' names and paths in IAM, which make up the ARNs that callers send. */
import * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../../provider/engine/resource";
import { nameArgument, quoteArgument } from "../../../provider/shared/text/naming";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { filterRoles } from "./deployed-access";
import { listRoles, type FederationSettings } from "./schema";

const OVERRIDE_HINT = `If this change is intended, set ${quoteArgument("deletionProtection", "false")} for this deployment.`;

/** Replaces each role's key in `protect` with its name. Each item stays as known and as secret as it was. */
export function spellOutProtected({
    protect,
    roles,
    roleNamePrefix,
}: FederationSettings): FederationSettings["protect"] {
    if (protect === undefined || !roleNamePrefix) return protect;
    const spellOut = (item: string): string => (Object.hasOwn(roles, item) ? roleNamePrefix + item : item);
    return Array.isArray(protect)
        ? protect.map((item) => pulumi.output(item).apply(spellOut))
        : pulumi.output(protect).apply((items) => items.map(spellOut));
}

/**
 * Refuses to rename deployed roles by a prefix that was meant for the program's other stacks. A role whose new name is
 * deployed too has been moved on purpose, so its old name goes like any former name.
 */
export function checkNewPrefix(
    children: readonly DeployedChild[],
    args: FederationSettings,
): readonly CheckFailure[] {
    const names = listRoles(args).map(({ name }) => name);
    const deployed = filterRoles(children).map(({ suffix }) => suffix);
    return deployed
        .filter((suffix) => Object.hasOwn(args.roles, suffix) && !names.includes(suffix))
        .filter((suffix) => !deployed.includes(`${args.roleNamePrefix ?? ""}${suffix}`))
        .map((suffix) => ({
            property: "roleNamePrefix",
            reason: `It would replace the deployed role "${suffix}", whose ARN its callers send. Give this stack no prefix, or keep that name in the role's ${nameArgument("formerNames")} until they send the new one.`,
        }));
}

/** Refuses to change the ARN of a role while the identity provider still sends the old one, even if other roles remain. */
export function checkRolePaths(
    children: readonly DeployedChild[],
    { roles, roleNamePrefix = "" }: FederationSettings,
): readonly CheckFailure[] {
    const deployedPaths = new Map(
        filterRoles(children).map(({ suffix, outputs: { path = "/" } }) => [suffix, path]),
    );
    return Object.entries(roles).flatMap(([label, { formerNames, path = "/", adopt }]): CheckFailure[] => {
        const paths = [roleNamePrefix + label, ...formerNames].flatMap(
            (name) => deployedPaths.get(name) ?? [],
        );
        const oldPath = paths.find((deployedPath) => deployedPath !== path);
        if (oldPath === undefined || adopt) return [];
        const reason = `The role has the path ${JSON.stringify(oldPath)}. Changing the path would recreate the role under a new ARN. Nobody could assume the role until the identity provider sends the new ARN. Keep the path, or add a role with another name. ${OVERRIDE_HINT}`;
        return [{ property: `roles["${label}"].path`, reason }];
    });
}
