/** Decides what roles are left with once Pulumi has written the stack's policies, and none of the component's yet. */
import { ATTEMPT_TYPE } from "../../../../provider/engine/engine-names";
import { parseAttempt } from "../../../../provider/shared/access/attempt";
import type { Removal } from "../../../../provider/shared/access/removals";
import { allowsAction } from "../../../../provider/shared/access/rights";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { filterRoles } from "../deployed-access";
import {
    describeDeployedRights,
    describeRights,
    listDocuments,
    type Documents,
    type Rights,
} from "../rights";

/** Without these, the role that deploys cannot give itself the rest of the change. */
const WRITING_ACTIONS = ["iam:PutRolePolicy", "iam:AttachRolePolicy"];

/**
 * Returns whether the written policies leave a role without rights, or the deployer's unable to write policies.
 * @param other a boundary in place of the deployed one
 */
export function isEndangered(
    children: readonly DeployedChild[],
    role: string,
    stored: Documents,
    written: Documents,
    other?: { readonly boundary: unknown },
): boolean {
    const before = describeDeployedRights(children, role, stored);
    const after = describeDeployedRights(children, role, [...stored, ...written], other);
    if (hasRights(before) && !hasRights(after)) return true;
    return listLostActions(before, after).length > 0 && listDeployers(children).includes(role);
}

/** Returns whether the policies leave the deployer's role without rights, or every role. */
export function locksOut(children: readonly DeployedChild[], documents: Documents): boolean {
    const isEmpty = (role: string): boolean => !hasRights(describeDeployedRights(children, role, documents));
    const roles = filterRoles(children).map(({ suffix }) => suffix);
    return (
        roles.every(isEmpty) || listDeployers(children).some((role) => roles.includes(role) && isEmpty(role))
    );
}

/**
 * Finds the deployer's role if its right to write policies moves out of a policy of the stack.
 * @param planned by role, its `PolicyInputs` as far as they are known
 */
export function findStrandedDeployers(
    children: readonly DeployedChild[],
    stored: Documents,
    planned: Readonly<Record<string, unknown>>,
): Removal[] {
    return listDeployers(children).map((role) => {
        const before = describeDeployedRights(children, role, stored);
        const halfway = describeDeployedRights(children, role, [...stored, ...listDocuments(planned[role])]);
        const lostForGood = listLostActions(before, describeRights(planned[role]));
        const isMoving = listLostActions(before, halfway).some((action) => !lostForGood.includes(action));
        return {
            kind: "halfway",
            from: `the role "${role}"`,
            items: isMoving ? ["the right to give itself a policy"] : [],
            fix: "add the statements in their new place, and deploy. Remove them from the old policy in a later deployment",
        };
    });
}

function listDeployers(children: readonly DeployedChild[]): readonly string[] {
    const attempt = children.find(({ type }) => type === ATTEMPT_TYPE);
    const { own, last } = parseAttempt(attempt?.outputs ?? {})?.deployers ?? {};
    return [...new Set([own?.identity, own?.former, last?.identity])].filter((role) => role !== undefined);
}

function hasRights({ role }: Rights): boolean {
    return role.rights?.length !== 0;
}

function listLostActions(before: Rights, after: Rights): readonly string[] {
    const mayCall = ({ role: { rights = [] }, hasAllRights }: Rights, action: string): boolean =>
        hasAllRights === true ||
        rights.some((right) => ("name" in right ? right.unknown !== undefined : allowsAction(right, action)));
    return WRITING_ACTIONS.filter((action) => mayCall(before, action) && !mayCall(after, action));
}
