/** Describes what a role must keep during an update: some right, and its right to write its own policies if it deploys. */
import { matchesAny } from "../../../../provider/shared/access/patterns";
import {
    allowsAction,
    isStatement,
    readProviso,
    type Right,
} from "../../../../provider/shared/access/rights";
import { AWS_POLICY } from "../../../../provider/shared/iam/arn";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { mayBeStackPolicy } from "../../../shared/state/stack-policies";
import { filterOwn, ROLE_TYPE, type Rights } from "../rights";

const FULL_ACCESS = /:iam::aws:policy\/(IAMFull|Administrator)Access$/;

export interface Need {
    readonly name: string;
    readonly isMet: (rights: Rights) => boolean;
}

export const ANY_RIGHT: Need = { name: "all of its rights", isMet: ({ role }) => role.rights?.length !== 0 };

/** Lists the ways in which a role may give itself the rest of a change. */
export function listWriteNeeds(children: readonly DeployedChild[], role: string): readonly Need[] {
    return [true, false].flatMap((isFavoured) => listWays(children, role, isFavoured).policies);
}

/** Lists the ways that a role has today to write its policies, or else to lift its boundary, if it keeps none. */
export function listEndedWays(
    children: readonly DeployedChild[],
    role: string,
    deployed: Rights,
    planned: Rights,
): readonly Need[] {
    const [today, after] = [trustForeignPolicies(deployed), trustForeignPolicies(planned)];
    for (const isFavoured of [true, false]) {
        const { policies, boundary } = listWays(children, role, isFavoured);
        const lifts = (rights: Rights): boolean =>
            (rights.role.limits ?? []).every(isStatement) || boundary.some(({ isMet }) => isMet(rights));
        const listKept = (rights: Rights): readonly Need[] => {
            const limits = rights.role.limits?.filter((limit) => isStatement(limit) || !lifts(rights));
            return policies.filter(({ isMet }) => isMet({ role: { ...rights.role, limits } }));
        };
        const before = listKept(today);
        if (before.length > 0 && lifts(today) && !lifts(after)) return boundary;
        if (before.length > 0 && listKept(after).length === 0) return before;
    }
    return [];
}

/** Lists the policies whose statements are not read, other than AWS's own. */
export function listForeignPolicies({ role: { rights = [] } }: Rights): readonly string[] {
    return rights.flatMap((right) => ("name" in right ? right.name : [])).filter(mayBeStackPolicy);
}

/** Such a policy may allow anything, like one that is not known yet. A boundary and a denial still limit it. */
function trustForeignPolicies(described: Rights): Rights {
    const unknown = listForeignPolicies(described).map((name) => ({ name, unknown: name }));
    return { role: { ...described.role, rights: [...(described.role.rights ?? []), ...unknown] } };
}

/** @param isFavoured whether each condition counts in the role's favour, or against it. Nothing evaluates one. */
function listWays(
    children: readonly DeployedChild[],
    role: string,
    isFavoured: boolean,
): Readonly<Record<"policies" | "boundary", readonly Need[]>> {
    const own = filterOwn(children, role);
    const { arn, permissionsBoundary } = own.find(({ type }) => type === ROLE_TYPE)?.outputs ?? {};
    const toNeed = (action: string, target = String(arn), arns: readonly unknown[] = [arn]): Need => ({
        name: `${action} on ${target}`,
        isMet: (rights) => arns.some((each) => allows(rights, action, String(each), isFavoured)),
    });
    const toVersion = (target: string, arns: readonly unknown[]): Need =>
        toNeed("iam:CreatePolicyVersion", target, arns.filter(mayBeStackPolicy));
    const anyPolicy = String(arn).replace(/:role\/.*/, ":policy/*");
    return {
        policies: [
            toNeed("iam:PutRolePolicy"),
            toNeed("iam:AttachRolePolicy"),
            toVersion(
                "one of its managed policies",
                own.map(({ outputs }) => outputs.policyArn),
            ),
        ],
        boundary: [
            toNeed("iam:PutRolePermissionsBoundary"),
            toNeed("iam:DeleteRolePermissionsBoundary"),
            toVersion("its boundary", [permissionsBoundary || anyPolicy]),
        ],
    };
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
    const passes = (limit: Right): boolean =>
        "name" in limit
            ? (limit.allows?.some(grants) ?? (!AWS_POLICY.test(limit.name) || grants(limit)))
            : !covers(limit, !isFavoured);
    return rights.some(grants) && limits.every(passes);
}
