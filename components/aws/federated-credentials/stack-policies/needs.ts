/** Describes what a role must keep during an update: some right, and its right to write its own policies if it deploys. */
import { matchesAny } from "../../../../provider/shared/access/patterns";
import {
    allowsAction,
    isStatement,
    readProviso,
    type Right,
} from "../../../../provider/shared/access/rights";
import { findBoundary } from "../../../../provider/shared/access/statements/difference";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { mayBeStackPolicy } from "../../../shared/state/stack-policies";
import { filterOwn, ROLE_TYPE, type Rights } from "../rights";

const FULL_ACCESS = /^arn:[\w-]+:iam::aws:policy\/(IAMFull|Administrator)Access$/;

export interface Need {
    readonly name: string;
    readonly isMet: (rights: Rights) => boolean;
}

export const ANY_RIGHT: Need = { name: "all of its rights", isMet: ({ role }) => role.rights?.length !== 0 };

/**
 * Lists the ways in which a role may give itself the rest of a change. Nothing evaluates a condition, so each way is
 * listed twice: as if all conditions were in the role's favour, and as if none were.
 */
export function listWriteNeeds(children: readonly DeployedChild[], role: string): readonly Need[] {
    const own = filterOwn(children, role);
    const roleArn = String(own.find(({ type }) => type === ROLE_TYPE)?.outputs.arn);
    const policyArns = own.map(({ outputs }) => outputs.policyArn).filter(mayBeStackPolicy);
    return Object.entries({
        "iam:PutRolePolicy": [roleArn],
        "iam:AttachRolePolicy": [roleArn],
        "iam:CreatePolicyVersion": policyArns.map(String),
    }).flatMap(([action, arns]) =>
        [true, false].map((isFavoured) => ({
            name: action,
            isMet: (rights: Rights) => arns.some((arn) => allows(rights, action, arn, isFavoured)),
        })),
    );
}

/** Lists the policies whose statements are not read, other than AWS's own. */
export function listForeignPolicies({ role: { rights = [] } }: Rights): readonly string[] {
    return rights.flatMap((right) => ("name" in right ? right.name : [])).filter(mayBeStackPolicy);
}

function allows(
    { role: { rights = [], limits = [] } }: Rights,
    action: string,
    arn: string,
    isFavoured: boolean,
): boolean {
    const covers = (right: Right, isConditionTrue: boolean): boolean => {
        if (!isStatement(right) || !allowsAction(right, action) || !matchesAny(right.resources, arn))
            return false;
        const { clauses, excluded } = readProviso(right);
        const isExcluded =
            allowsAction({ ...right, actions: [...excluded.actions] }, action) ||
            matchesAny(excluded.resources, arn);
        return !isExcluded && (isConditionTrue || clauses.length === 0);
    };
    const grants = (right: Right): boolean =>
        "name" in right
            ? right.unknown !== undefined || FULL_ACCESS.test(right.name)
            : covers(right, isFavoured);
    return (
        rights.some(grants) &&
        findBoundary(limits)?.some(grants) !== false &&
        !limits.some((limit) => covers(limit, !isFavoured))
    );
}
