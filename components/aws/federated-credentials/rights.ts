/** Describes what the roles of FederatedCredentials may do. Policies are listed and compared, but not evaluated. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { hasUnknown } from "../../../provider/engine/inputs";
import {
    isHidden,
    listEntryRoles,
    mapEntries,
    readCondition,
    type Entry,
    type Gate,
} from "../../../provider/shared/access/gate";
import {
    hasOnlyDigest,
    identifyRole,
    isStatement,
    normalizeRights,
    type Right,
    type Role,
} from "../../../provider/shared/access/rights";
import { applyTotalDenial } from "../../../provider/shared/access/statements/difference";
import { groupBy, mapValues } from "../../../provider/shared/group-by";
import {
    allowsEverything,
    describeArn,
    describeBoundary,
    describeDocument,
    nameBoundary,
    selectRights,
    type Permission,
} from "../../../provider/shared/iam/documents";
import { memoizeWeak } from "../../../provider/shared/memo";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { isPlain } from "../../shared/arguments/plain-values";
import { isObject } from "../../shared/arguments/type-guards";
import type { DeployedContext } from "../../shared/children/context";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { StackPolicy } from "../../shared/state/stack-policies";
import type { RoleSettings } from "./schema";

export type Rights = Pick<Entry, "hasAllRights" | "isSecret"> & { readonly role: Role };

/** Policies of the stack. Of several with one ARN, the last counts. */
export type Documents = readonly { readonly arn: unknown; readonly document: unknown }[];

export interface PolicyInputs {
    readonly managed: RoleSettings["managedPolicies"];
    readonly inline: RoleSettings["inlinePolicies"];
    readonly boundary: pulumi.Input<string> | undefined;
    /** The documents of the managed policies and of the boundary, as far as the stack declares them. */
    readonly documents?: Promise<{
        readonly managed: Readonly<Record<string, unknown>>;
        readonly boundary: unknown;
    }>;
    /** Where the program has the role and its boundary. */
    readonly paths: Readonly<Record<"role" | "boundary", string>>;
}

export const ROLE_TYPE = "aws:iam/role:Role";

type Bounded = Pick<RoleSettings, "permissionsBoundary">;

/** IAM allows one boundary for a role, so the role's replaces the component's. */
export function selectBoundary(role: Bounded, component: Bounded): pulumi.Input<string> | undefined {
    return role.permissionsBoundary ?? component.permissionsBoundary;
}

/** An adopted role keeps its own boundary. */
export function selectPolicies(
    role: RoleSettings & { readonly label: string },
    component: Bounded,
): PolicyInputs {
    const { managedPolicies: managed, inlinePolicies: inline, adopt, permissionsBoundary } = role;
    const path = `roles["${role.label}"]`;
    const paths = {
        role: path,
        boundary: `${permissionsBoundary === undefined ? "" : `${path}.`}permissionsBoundary`,
    };
    return { managed, inline, boundary: adopt ? undefined : selectBoundary(role, component), paths };
}

/**
 * In an update, a policy is unknown if a resource that it names has failed. Pulumi then skips it, so the role keeps the
 * deployed one.
 */
export function orDeployedPolicies(
    { readChildren }: Pick<DeployedContext, "readChildren">,
    role: string,
    policies: PolicyInputs,
): PolicyInputs {
    if (pulumi.runtime.isDryRun() || !canRunProviders()) return policies;
    const orDeployed = <T>(input: T, output: string, suffix: string): T => {
        if (isPlain(input)) return input;
        const chosen = Promise.all([resolvePlanned(input), readChildren()]).then(([{ all }, children]) => {
            const child = children.find(
                (each) => each.suffix.replace(/#\d+$/, "") === suffix && each.outputs[output],
            );
            return hasUnknown(all) && child !== undefined ? toInput(child, output) : input;
        });
        // The cast is safe: each policy is an `Input`, which may be a promise of a string.
        return chosen as T;
    };
    const map = <T>(byLabel: Readonly<Record<string, T>>, output: string, end: string): Record<string, T> =>
        mapValues(byLabel, (input, label) => orDeployed(input, output, `${role}-${label}${end}`));
    return {
        ...policies,
        managed: map(policies.managed, "policyArn", ""),
        inline: map(policies.inline, "policy", "-policy"),
        boundary: orDeployed(policies.boundary, "permissionsBoundary", role),
    };
}

/** @param policies the `PolicyInputs` of a role, with `UNKNOWN` for what is unknown or secret */
export function describeRights(policies: unknown, adoptedBoundary?: unknown): Rights {
    const { managed, inline, boundary = adoptedBoundary, documents, paths } = toObject(policies);
    const { role: path = "", boundary: boundaryPath = "" } = toObject(paths);
    const { managed: managedDocuments, boundary: boundaryDocument } = toObject(documents);
    const list = (byLabel: unknown) =>
        Object.entries(toObject(byLabel)).filter(([, value]) => (value ?? "") !== "");
    const toUnknown = (argument: string, label: string, name = `the policy "${label}"`): Permission => ({
        right: { name, unknown: `${String(path)}.${argument}["${label}"]` },
        isDenial: false,
    });
    return toRights([
        ...list(managed).flatMap(([label, arn]) => {
            const document = toObject(managedDocuments)[label];
            const name = typeof arn === "string" ? arn : undefined;
            if (hasUnknown(document ?? arn)) return toUnknown("managedPolicies", label, name);
            if (document !== undefined) return describeDocument(document);
            return describeArn(String(arn));
        }),
        ...list(inline).flatMap(([label, document]) =>
            hasUnknown(document) ? toUnknown("inlinePolicies", label) : describeDocument(document),
        ),
        ...((boundary ?? "") === ""
            ? []
            : describeKnownBoundary(boundary, boundaryDocument, String(boundaryPath))),
    ]);
}

export function toObject(value: unknown): Readonly<Record<string, unknown>> {
    return isObject(value) ? value : {};
}

function toRights(permissions: readonly Permission[]): Rights {
    const limits = selectRights(permissions, true);
    const role = applyTotalDenial({
        rights: selectRights(permissions, false),
        ...(limits.length > 0 && { limits }),
    });
    return { role, ...(role.rights?.some(allowsEverything) === true && { hasAllRights: true }) };
}

function describeKnownBoundary(arn: unknown, document: unknown, path: string): readonly Permission[] {
    if (!hasUnknown(document ?? arn)) return describeBoundary(arn, document);
    return [{ right: { name: nameBoundary(arn), unknown: path }, isDenial: true }];
}

/** Returns whether a role has the policy by its ARN, and so without its statements. */
export function hasPolicyByArn(gates: readonly Gate[], arn: string): boolean {
    return listEntryRoles(gates.flatMap(({ entries }) => entries))
        .flatMap(({ rights = [], otherRights = [], limits = [] }) => [...rights, ...otherRights, ...limits])
        .some((right) => "name" in right && [arn, nameBoundary(arn)].includes(right.name));
}

/**
 * Replaces the ARNs of the stack's own policies with their deployed statements. Releases up to 0.6.0 recorded only the
 * ARN, and so does a run that cannot read the policy.
 */
export function spellOutPolicies(gates: readonly Gate[], policies: readonly StackPolicy[]): Gate[] {
    const spellOut = (rights: readonly Right[], isDenial: boolean, known: readonly StackPolicy[]) =>
        rights.flatMap((right): readonly Permission[] => {
            if (!("name" in right) || right.allows) return [{ right, isDenial }];
            const policy = known.find(({ arn }) => right.name === (isDenial ? nameBoundary(arn) : arn));
            // The run that could not read a policy may have dropped it from the stack.
            if (policy === undefined) return [{ right: { name: right.name }, isDenial }];
            return isDenial
                ? describeKnownBoundary(policy.arn, policy.document, "")
                : describeDocument(policy.document);
        });
    const describe = ({ rights = [], limits = [] }: Role, known: readonly StackPolicy[]): Rights =>
        toRights([...spellOut(rights, false, known), ...spellOut(limits, true, known)]);
    const readable = policies.filter(({ document }) => !hasUnknown(document));
    const plain = readable.filter(({ isSecret }) => !isSecret);
    const spellOutRole = memoizeWeak((role: Role) => {
        const { role: spelt, ...flags } = describe(role, readable);
        const { rights = [], limits = [] } = describe(role.nonSecret ?? role, plain).role;
        const otherRights =
            role.otherRights && selectRights(spellOut(role.otherRights, false, readable), false);
        const whole = { ...spelt, ...(otherRights && { otherRights }) };
        const isSecret =
            role.nonSecret !== undefined || identifyRole(spelt) !== identifyRole({ rights, limits });
        return { flags, whole, marked: isSecret ? { ...whole, nonSecret: { rights, limits } } : undefined };
    });
    return mapEntries(gates, (entry) => {
        if (entry.role === undefined) return entry;
        const { flags, whole, marked } = spellOutRole(entry.role);
        if (isHidden(entry)) return { ...entry, ...flags, role: whole };
        return { ...entry, ...flags, role: marked ?? whole, ...(marked && { isSecret: true }) };
    });
}

/** Gives each entry that has no rights yet those of its role. */
export function withRights(gates: readonly Gate[], describe: (role: string) => Rights): Gate[] {
    const byRole = new Map<string, Rights>();
    return mapEntries(gates, (entry) => {
        if (entry.role?.rights !== undefined) return entry;
        const name = readCondition(entry.conditions.role) ?? "";
        const known = byRole.get(name);
        if (known !== undefined) return { ...entry, ...known };
        const { role, ...flags } = describe(name);
        const rights = { ...flags, role: { ...entry.role, ...role } };
        byRole.set(name, rights);
        return { ...entry, ...rights };
    });
}

const inlinePoliciesSchema = z.array(z.object({ name: z.string(), policy: z.string() }).partial()).catch([]);

/** Reads the documents in a role's properties, by name. */
export function readInlinePolicies(
    role: DeployedChild["outputs"] | undefined,
): ReadonlyMap<unknown, string | undefined> {
    return new Map(
        inlinePoliciesSchema.parse(role?.inlinePolicies ?? []).map(({ name, policy }) => [name, policy]),
    );
}

/** Records of releases up to 0.6.0 have only a digest of each condition. The deployed policies have the rest. */
function spellOutProvisos(gates: readonly Gate[], children: readonly DeployedChild[]): Gate[] {
    const isDigest = (right: Right): boolean => isStatement(right) && hasOnlyDigest(right);
    const roles = listEntryRoles(gates.flatMap(({ entries }) => entries));
    const outdated = roles.filter(({ rights = [], limits = [] }) => [...rights, ...limits].some(isDigest));
    const provisos = new Map(
        (outdated.length === 0 ? [] : children)
            .filter(({ outputs, secretNames = [] }) => outputs.policy && !secretNames.includes("policy"))
            .flatMap(({ outputs }) => describeDocument(outputs.policy))
            .flatMap(({ right }) =>
                isStatement(right) && right.proviso ? [[right.proviso.digest, right.proviso] as const] : [],
            ),
    );
    const spellOut = (right: Right): Right =>
        isStatement(right) && right.proviso
            ? { ...right, proviso: provisos.get(right.proviso.digest) ?? right.proviso }
            : right;
    const spellOutRole = memoizeWeak((role: Role): Role => ({
        ...role,
        rights: role.rights && normalizeRights(role.rights.map(spellOut)),
        limits: role.limits && normalizeRights(role.limits.map(spellOut)),
    }));
    return mapEntries(gates, (entry) =>
        entry.role && outdated.includes(entry.role) ? { ...entry, role: spellOutRole(entry.role) } : entry,
    );
}

/**
 * Completes entries that have no rights, as those of releases up to 0.3.0, from the deployed policies.
 * @param readAdopted returns a role's boundary in IAM, and the policies that the update takes over
 */
export function addDeployedRights(
    gates: readonly Gate[],
    children: readonly DeployedChild[],
    readAdopted?: (
        role: string,
    ) => (Record<"managed" | "inline", unknown[]> & { boundary: unknown }) | undefined,
): Gate[] {
    return withRights(spellOutProvisos(gates, children), (role) =>
        describeDeployedRights(children, role, [], readAdopted?.(role)),
    );
}

/** @param other policies besides the deployed ones, and a boundary in place of the deployed one */
export function describeDeployedRights(
    children: readonly DeployedChild[],
    role: string,
    documents: Documents,
    other: Partial<Record<"managed" | "inline", unknown[]> & { boundary: unknown }> = {},
): Rights {
    const own = filterOwn(children, role);
    const read = (output: string, more: unknown[] = []): Record<string, unknown> =>
        Object.fromEntries([...own.flatMap(({ outputs }) => outputs[output] ?? []), ...more].entries());
    const [managed, inline] = [read("policyArn", other.managed), read("policy", other.inline)];
    const boundary = "boundary" in other ? other.boundary : read("permissionsBoundary")[0];
    const find = (wanted: unknown): unknown => documents.findLast(({ arn }) => arn === wanted)?.document;
    const found = { managed: mapValues(managed, find), boundary: find(boundary) };
    const isSecret = own.some(({ secretNames = [] }) =>
        secretNames.some((output) => ["policyArn", "policy", "permissionsBoundary"].includes(output)),
    );
    return {
        ...describeRights({ managed, inline, boundary, documents: found }),
        ...(isSecret && { isSecret }),
    };
}

/** Returns one output of a role and its policies, as inputs that keep their secrecy. */
export function listDeployedInputs(
    children: readonly DeployedChild[],
    role: string,
    output: string,
): unknown[] {
    return filterOwn(children, role).flatMap((child) =>
        child.outputs[output] ? toInput(child, output) : [],
    );
}

function toInput({ outputs, secretNames = [] }: DeployedChild, output: string): unknown {
    return secretNames.includes(output) ? pulumi.secret(outputs[output]) : outputs[output];
}

/** Leaves out the children that the program has added. */
export function filterOwn(children: readonly DeployedChild[], role: string): readonly DeployedChild[] {
    return (groupByRole(children).get(role) ?? []).filter(
        ({ urn, type, suffix }) =>
            type === ROLE_TYPE || (suffix.startsWith(`${role}-`) && urn.includes(`$${ROLE_TYPE}$`)),
    );
}

const groupByRole = memoizeWeak((children: readonly DeployedChild[]) =>
    groupBy(children, ({ type, suffix, outputs }) => (type === ROLE_TYPE ? suffix : outputs.role)),
);
