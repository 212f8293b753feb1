/** Describes what the roles of FederatedCredentials may do. Policies are listed and compared, but not evaluated. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { hasUnknown } from "../../../provider/engine/inputs";
import { digestValue } from "../../../provider/shared/access/confirmation";
import { mapEntries, readCondition, type Entry, type Gate } from "../../../provider/shared/access/gate";
import { applyTotalDenial } from "../../../provider/stored-record";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { tryParseJson } from "../../../provider/shared/json";
import { resolvePlanned } from "../../shared/access/planned-values";
import { isPlain } from "../../shared/arguments/plain-values";
import { isObject } from "../../shared/arguments/type-guards";
import type { DeployedContext } from "../../shared/labels";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { RoleSettings } from "./schema";

type Rights = Pick<Entry, "rights" | "limits" | "hasAllRights" | "isSecret">;

export interface PolicyInputs {
    readonly managed: RoleSettings["managedPolicies"];
    readonly inline: RoleSettings["inlinePolicies"];
    readonly boundary: pulumi.Input<string> | undefined;
}

/** A right, or a limit if `isDenial`. */
interface Permission {
    readonly text: string;
    readonly isDenial: boolean;
    /** The conditions and exceptions, of which `text` has only a digest. */
    readonly proviso?: object;
}

export const ROLE_TYPE = "aws:iam/role:Role";
/** A statement with more pairs of actions and resources has one right for each action, to keep the state small. */
const MAX_PAIRS = 512;
const ALL_RIGHTS = /^(\* on \*|arn:[\w-]+:iam::aws:policy\/AdministratorAccess)$/;
const DENYING_POLICY = /^arn:[\w-]+:iam::aws:policy\/(AWSDenyAll|AWSCompromisedKeyQuarantine)/;

const listSchema = z.union([z.string().transform((value) => [value]), z.array(z.string())]);
const statementSchema = z.looseObject({
    Effect: z.string(),
    Action: listSchema.optional(),
    Resource: listSchema.optional(),
});
const documentSchema = z.object({
    Statement: z.union([statementSchema.transform((one) => [one]), z.array(statementSchema)]),
});

type Bounded = Pick<RoleSettings, "permissionsBoundary">;

/** IAM allows one boundary for a role, so the role's replaces the component's. */
export function selectBoundary(role: Bounded, component: Bounded): pulumi.Input<string> | undefined {
    return role.permissionsBoundary ?? component.permissionsBoundary;
}

/** An adopted role keeps its own boundary. */
export function selectPolicies(role: RoleSettings, component: Bounded): PolicyInputs {
    const { managedPolicies: managed, inlinePolicies: inline, adopt } = role;
    return { managed, inline, boundary: adopt ? undefined : selectBoundary(role, component) };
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
        const chosen = Promise.all([resolvePlanned(input), readChildren(true)]).then(
            ([{ all }, children]) => {
                const child = children.find(
                    (each) => each.suffix.replace(/#\d+$/, "") === suffix && each.outputs[output],
                );
                if (!hasUnknown(all) || child === undefined) return input;
                const value = child.outputs[output];
                return child.secretNames?.includes(output) === true ? pulumi.secret(value) : value;
            },
        );
        // The cast is safe: each policy is an `Input`, which may be a promise of a string.
        return chosen as T;
    };
    const map = <T>(byLabel: Readonly<Record<string, T>>, output: string, end: string): Record<string, T> =>
        Object.fromEntries(
            Object.entries(byLabel).map(([label, input]) => [
                label,
                orDeployed(input, output, `${role}-${label}${end}`),
            ]),
        );
    return {
        managed: map(policies.managed, "policyArn", ""),
        inline: map(policies.inline, "policy", "-policy"),
        boundary: orDeployed(policies.boundary, "permissionsBoundary", role),
    };
}

/** @param policies the `PolicyInputs` of a role, with `UNKNOWN` for what is unknown or secret */
export function describeRights(policies: unknown, adoptedBoundary?: unknown): Rights {
    const { managed, inline, boundary = adoptedBoundary } = isObject(policies) ? policies : {};
    const list = (
        byLabel: unknown,
        describe: (value: unknown) => readonly Permission[],
    ): readonly Permission[] =>
        Object.entries(isObject(byLabel) ? byLabel : {})
            .filter(([, value]) => (value ?? "") !== "")
            .flatMap(([label, value]) =>
                hasUnknown(value)
                    ? { text: `the policy "${label}" (an output)`, isDenial: false }
                    : describe(value),
            );
    const permissions = [
        ...list(managed, (arn) => [{ text: String(arn), isDenial: DENYING_POLICY.test(String(arn)) }]),
        ...list(inline, describeDocument),
        ...((boundary ?? "") === ""
            ? []
            : [
                  {
                      text: `the boundary ${typeof boundary === "string" ? boundary : "(an output)"}`,
                      isDenial: true,
                  },
              ]),
    ];
    const select = (wanted: boolean): string[] =>
        [
            ...new Set(permissions.filter(({ isDenial }) => isDenial === wanted).map(({ text }) => text)),
        ].sort();
    const [rights, limits] = [select(false), select(true)];
    return applyTotalDenial({
        rights,
        ...(limits.length > 0 && { limits }),
        ...(rights.some((right) => ALL_RIGHTS.test(right)) && { hasAllRights: true }),
    });
}

/** Lists each action with each resource, so that neither a policy's name nor the order of its parts matters. */
function describeDocument(policy: unknown): readonly Permission[] {
    const document = typeof policy === "string" ? (tryParseJson(policy) ?? policy) : policy;
    const statements = documentSchema.safeParse(document).data?.Statement;
    if (statements === undefined)
        return [{ text: `the inline policy ${abbreviate(document)}`, isDenial: false }];
    return statements.flatMap(({ Sid: _id, Effect, Action = ["*"], Resource = ["*"], ...others }) => {
        const isDenial = Effect === "Deny";
        const keys = Object.keys(others).sort();
        const proviso = keys.length === 0 ? "" : ` with ${keys.join(" and ")} ${abbreviate(others)}`;
        const isLarge = Resource.length > 1 && Action.length * Resource.length > MAX_PAIRS;
        const resources = isLarge
            ? [`${Resource.length} resources (${abbreviate(Resource.toSorted())})`]
            : Resource;
        const texts = Action.flatMap((action) => resources.map((resource) => `${action} on ${resource}`));
        return texts.map((text) => ({
            text: `${isDenial ? "a denial of " : ""}${text}${proviso}`,
            isDenial,
            proviso: others,
        }));
    });
}

/**
 * Returns what each digest in a table's rights stands for, except in secret policies.
 * @param policies each role's `PolicyInputs`, with `UNKNOWN` for what is secret
 */
export function explainDigests(
    table: string,
    policies: unknown,
    children: readonly DeployedChild[],
): string[] {
    const documents = [
        ...children.map(({ outputs, secretNames = [] }) => !secretNames.includes("policy") && outputs.policy),
        ...Object.values(isObject(policies) ? policies : {}).flatMap((role) =>
            isObject(role) && isObject(role.inline) ? Object.values(role.inline) : [],
        ),
    ];
    const provisos = documents
        .filter((each) => each && !hasUnknown(each))
        .flatMap(describeDocument)
        .flatMap(({ proviso }) => proviso ?? []);
    return [...new Set(provisos)]
        .filter((proviso) => table.includes(abbreviate(proviso)))
        .map((proviso) => `${abbreviate(proviso)} is ${canonicalJson(proviso)}`);
}

function abbreviate(value: unknown): string {
    return digestValue(value).slice(0, 8);
}

/** Gives each entry that has no rights yet those of its role. */
export function withRights(gates: readonly Gate[], describe: (role: string) => Rights): Gate[] {
    const byRole = new Map<string, Rights>();
    return mapEntries(gates, (entry) => {
        if (entry.rights !== undefined) return entry;
        const role = readCondition(entry.conditions.role) ?? "";
        const rights = byRole.get(role) ?? describe(role);
        byRole.set(role, rights);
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
    return withRights(gates, (role) => {
        // The children may include those of a sibling with a longer name, and those that the program has added.
        const own = children.filter(({ urn, type, suffix, outputs }) =>
            type === ROLE_TYPE
                ? suffix === role
                : outputs.role === role && suffix.startsWith(`${role}-`) && urn.includes(`$${ROLE_TYPE}$`),
        );
        const read = (output: string, more: unknown[] = []): Record<string, unknown> =>
            Object.fromEntries([...own.flatMap(({ outputs }) => outputs[output] ?? []), ...more].entries());
        const adopted = readAdopted?.(role);
        const boundary = adopted ? adopted.boundary : read("permissionsBoundary")[0];
        const isSecret = own.some(({ secretNames = [] }) =>
            secretNames.some((output) => ["policyArn", "policy", "permissionsBoundary"].includes(output)),
        );
        return {
            ...describeRights({
                managed: read("policyArn", adopted?.managed),
                inline: read("policy", adopted?.inline),
                boundary,
            }),
            ...(isSecret && { isSecret }),
        };
    });
}
