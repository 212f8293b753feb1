/** Decides what a role may be left with halfway, because Pulumi writes its policies and its boundary one by one. */
import { ATTEMPT_TYPE } from "../../../../provider/engine/engine-names";
import { UNKNOWN } from "../../../../provider/engine/resource";
import { parseAttempt } from "../../../../provider/shared/access/attempt";
import { matchesAny } from "../../../../provider/shared/access/patterns";
import type { Removal } from "../../../../provider/shared/access/removals";
import { allowsAction, type Right } from "../../../../provider/shared/access/rights";
import { digestValues } from "../../../shared/drift/grant-values";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { filterRoles } from "../deployed-access";
import {
    describeDeployedRights,
    describeRights,
    filterOwn,
    toObject,
    type Documents,
    type Rights,
} from "../rights";

/** Without these, the role that deploys cannot give itself the rest of the change. The first two act on the role. */
const ROLE_ACTIONS = ["iam:PutRolePolicy", "iam:AttachRolePolicy"];
const WRITING_ACTIONS = [...ROLE_ACTIONS, "iam:CreatePolicyVersion"];
const IAM_FULL_ACCESS = /^arn:[\w-]+:iam::aws:policy\/IAMFullAccess$/;

/** What a role must have at every moment of an update. */
interface Need {
    readonly name: string;
    readonly isMet: (rights: Rights) => boolean;
}

const ANY_RIGHT: Need = { name: "all of its rights", isMet: ({ role }) => role.rights?.length !== 0 };

/**
 * Lists what a role has today, and may lack once some of the stack's policies are written, in any order.
 * @param other a boundary in place of the deployed one
 */
export function listEndangered(
    children: readonly DeployedChild[],
    role: string,
    stored: Documents,
    written: Documents,
    other?: { readonly boundary: unknown },
): readonly Need[] {
    const arns = filterOwn(children, role).map(
        ({ outputs }) => outputs.policyArn ?? outputs.permissionsBoundary,
    );
    const changes = written.filter(({ arn }) => arn !== undefined && arns.includes(arn));
    if (changes.length === 0 && other === undefined) return [];
    const describe = (documents: Documents, boundary?: typeof other): Rights =>
        describeDeployedRights(children, role, [...stored, ...documents], boundary);
    const limit = written.filter(({ arn }) => arn === other?.boundary);
    return listNeeds(children, role).filter((need) => {
        const narrowed = changes.filter(({ document }) => !meets(document, need));
        const moments = [[], changes, narrowed, ...changes.map((one) => [one])].flatMap((documents) => [
            describe(documents),
            ...(other ? [describe([...documents, ...limit], other)] : []),
        ]);
        return need.isMet(describe([])) && !moments.every(need.isMet);
    });
}

/** Returns whether the policies leave the deployer's role without rights, or every role. */
export function locksOut(children: readonly DeployedChild[], documents: Documents): boolean {
    const isEmpty = (role: string): boolean =>
        !ANY_RIGHT.isMet(describeDeployedRights(children, role, documents));
    const roles = filterRoles(children).map(({ suffix }) => suffix);
    return (
        roles.every(isEmpty) || listDeployers(children).some((role) => roles.includes(role) && isEmpty(role))
    );
}

/**
 * Finds the roles that have something before and after the update, and may lack it in between. No table shows that
 * loss, and it stays if the update fails.
 * @param planned by role, its `PolicyInputs` as far as they are known
 */
export function findStrandedRoles(
    children: readonly DeployedChild[],
    stored: Documents,
    planned: Readonly<Record<string, unknown>>,
): Removal[] {
    // A policy that a role gives up may be rewritten for another one.
    const known = [
        ...new Map(
            Object.values(planned)
                .flatMap(listDocuments)
                .map((each) => [each.arn, each]),
        ).values(),
    ];
    const written = known.filter(({ arn, document }) =>
        stored.some((last) => last.arn === arn && digestValues(last.document) !== digestValues(document)),
    );
    return filterRoles(children).flatMap(({ suffix: role, outputs }) => {
        const { boundary, documents } = toObject(planned[role]);
        if (planned[role] === undefined || documents === UNKNOWN) return [];
        const isReplaced = boundary !== undefined && boundary !== outputs.permissionsBoundary;
        const all = [
            ...written,
            ...(isReplaced ? [{ arn: boundary, document: toObject(documents).boundary }] : []),
        ];
        const lacked = [
            ...listEndangered(children, role, stored, all, isReplaced ? { boundary } : undefined),
            ...listMovedInline(children, role, [...stored, ...written], planned[role]),
        ].filter((need) => {
            const after = describeRights(planned[role]);
            const attached = filterOwn(children, role).map((child) => child.outputs.policyArn);
            // What has left may be in a new policy that is only known by its ARN.
            return (
                need.isMet(after) ||
                after.role.rights?.some((right) => "name" in right && !attached.includes(right.name))
            );
        });
        return {
            kind: "halfway",
            from: `the role "${role}"`,
            items: [...new Set(lacked.includes(ANY_RIGHT) ? [ANY_RIGHT] : lacked)].map(({ name }) => name),
            fix: `add the new statements beside the old ones${outputs.permissionsBoundary ? ", also in today's boundary" : ""}, and deploy. Remove the old ones in a later deployment`,
        };
    });
}

/** Deployed inline policies are written after the new policies and those of the stack, and before any is removed. */
function listMovedInline(
    children: readonly DeployedChild[],
    role: string,
    documents: Documents,
    planned: unknown,
): readonly Need[] {
    const inline = toObject(toObject(planned).inline);
    if (Object.keys(inline).length < 2) return [];
    const changed = filterOwn(children, role).filter(({ outputs: { name, policy } }) => {
        const next = policy === undefined ? undefined : inline[String(name)];
        return next !== undefined && digestValues(next) !== digestValues(policy);
    });
    if (changed.length < 2) return [];
    const others = children.filter((child) => !changed.includes(child));
    return listNeeds(children, role).filter((need) => {
        const waiting = changed.filter(({ outputs }) => !meets(outputs.policy, need));
        const old = Object.fromEntries(waiting.map(({ outputs }) => [String(outputs.name), outputs.policy]));
        return (
            waiting.length < changed.length &&
            !need.isMet(describeRights({ ...toObject(planned), inline: { ...inline, ...old } })) &&
            !need.isMet(describeDeployedRights(others, role, documents))
        );
    });
}

/** @param policies as for `describeRights` */
function listDocuments(policies: unknown): Documents {
    const { managed, boundary, documents } = toObject(policies);
    const { managed: byLabel, boundary: limit, others } = toObject(documents);
    return [
        ...Object.entries(toObject(others)).map(([arn, document]) => ({ arn, document })),
        ...Object.entries(toObject(byLabel)).map(([label, document]) => ({
            arn: toObject(managed)[label],
            document,
        })),
        { arn: boundary, document: limit },
    ].filter(({ document }) => document !== undefined);
}

function meets(document: unknown, need: Need): boolean {
    return need.isMet(describeRights({ inline: { document } }));
}

function listNeeds(children: readonly DeployedChild[], role: string): readonly Need[] {
    if (!listDeployers(children).includes(role)) return [ANY_RIGHT];
    const arn = filterRoles(children).find(({ suffix }) => suffix === role)?.outputs.arn;
    const allows = (right: Right, action: string): boolean => {
        if ("name" in right) return right.unknown !== undefined || IAM_FULL_ACCESS.test(right.name);
        const isOnRole = typeof arn === "string" && ROLE_ACTIONS.includes(action);
        return allowsAction(right, action) && (!isOnRole || matchesAny(right.resources, arn));
    };
    const writing = WRITING_ACTIONS.map((action): Need => ({
        name: `${action}, with which Pulumi finishes the update`,
        isMet: ({ role: { rights = [] }, hasAllRights }) =>
            hasAllRights === true || rights.some((right) => allows(right, action)),
    }));
    return [ANY_RIGHT, ...writing];
}

function listDeployers(children: readonly DeployedChild[]): readonly string[] {
    const attempt = children.find(({ type }) => type === ATTEMPT_TYPE);
    const { own, last } = parseAttempt(attempt?.outputs ?? {})?.deployers ?? {};
    return [...new Set([own?.identity, own?.former, last?.identity])].filter((role) => role !== undefined);
}
