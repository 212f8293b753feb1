/** Describes what callers may do once they are in, and compares it. Nothing here evaluates a policy. */
import { z } from "zod";
import { canonicalJson, digestValue } from "../canonical-json";
import { groupBy, sortBy, sortDistinct } from "../group-by";
import { normalizeLists } from "../iam/policy";
import { memoizeWeak } from "../memo";
import { matchesAny } from "./patterns";
import { parseClauses, valuesSchema, type Clause } from "./statements/conditions";

/** A statement of an IAM policy: each of the actions on each of the resources. */
const statementSchema = z.object({
    actions: z.array(z.string()),
    resources: z.array(z.string()),
    /** Its further parts, such as `Condition`. Records of releases up to 0.6.0 have only their digest. */
    proviso: z.object({ digest: z.string(), parts: z.record(z.string(), z.unknown()) }).optional(),
});
export type Statement = z.output<typeof statementSchema>;

/** What is only known by its name, such as a managed policy or a boundary. */
const namedSchema = z.object({
    name: z.string(),
    /** The argument that it comes from, if its value is not known yet, or secret. */
    unknown: z.string().optional(),
    /** The statements outside which a boundary allows nothing, if its document was read. */
    allows: z.array(statementSchema).optional(),
});

const rightSchema = z.union([statementSchema, namedSchema]);
export type Right = z.output<typeof rightSchema>;

export const roleSchema = z.object({
    /** What its callers may do. Losing the last right is losing the way in. Undefined if the gate does not tell. */
    rights: z.array(rightSchema).optional(),
    /** Rights that something else has given. The program does not lose them by leaving them out. */
    otherRights: z.array(rightSchema).optional(),
    /** What takes rights away again, such as a denial or a permissions boundary. */
    limits: z.array(rightSchema).optional(),
    /** The rights and limits that may be printed, if the others are secret and the role's callers are not. */
    nonSecret: z.object({ rights: z.array(rightSchema), limits: z.array(rightSchema) }).optional(),
});
/** What callers get. All entries of one role refer to the same object, so it is held and compared once. */
export type Role = z.output<typeof roleSchema>;

/**
 * Returns the rights in a form that does not depend on their order, or on how they are divided into statements: each
 * action has all its resources in one statement.
 */
export function normalizeRights(rights: readonly Right[]): Right[] {
    const named = new Map(
        rights.flatMap((right) => ("name" in right ? [[identifyRight(right), right] as const] : [])),
    );
    const statements = [...groupBy(rights.filter(isStatement), identifyProviso).values()].flatMap((group) => {
        const merged = splitActions(
            group.flatMap(({ actions }) => actions),
            group,
            (statement) => {
                const own = new Set(statement.actions);
                return (action) => own.has(action);
            },
        ).map(({ actions, matches }) => ({
            actions,
            resources: sortDistinct(matches.flatMap(({ resources }) => resources)),
        }));
        return [...groupBy(merged, ({ resources }) => canonicalJson(resources)).values()].map((same) => ({
            actions: sortDistinct(same.flatMap(({ actions }) => actions)),
            resources: same[0].resources,
            ...(group[0].proviso && { proviso: group[0].proviso }),
        }));
    });
    return sortBy<Right>([...named.values(), ...statements], (right) =>
        "name" in right ? [right.name] : [String(right.actions), identifyProviso(right)],
    );
}

/** Groups actions by the statements that they match. */
export function splitActions(
    actions: readonly string[],
    statements: readonly Statement[],
    createTest: (statement: Statement) => (action: string) => boolean,
): readonly { readonly actions: readonly string[]; readonly matches: readonly Statement[] }[] {
    const tests = statements.map(createTest);
    const byMatches = groupBy([...new Set(actions)], (action) =>
        tests.map((test) => Number(test(action))).join(""),
    );
    return [...byMatches].map(([flags, own]) => ({
        actions: own,
        matches: statements.filter((_statement, index) => flags[index] === "1"),
    }));
}

/** Returns the parts of `rights` that `others` does not have as they are written. */
export function subtractRights(rights: readonly Right[] = [], others: readonly Right[] = []): Right[] {
    const known = new Set(others.map(identifyRight));
    // IAM ignores the case of actions.
    const testActions = ({ actions }: Statement) => {
        const own = new Set(actions.map((action) => action.toLowerCase()));
        return (action: string) => own.has(action.toLowerCase());
    };
    const rest = rights.flatMap((right): Right[] => {
        if (known.has(identifyRight(right))) return [];
        if ("name" in right) return [right];
        const candidates = others
            .filter(isStatement)
            .filter(
                (other) =>
                    other.proviso?.digest === right.proviso?.digest ||
                    identifyProviso(other) === identifyProviso(right),
            );
        return splitActions(right.actions, candidates, testActions).flatMap(({ actions, matches }) => {
            const covered = new Set(matches.flatMap(({ resources }) => resources));
            const resources = right.resources.filter((resource) => !covered.has(resource));
            return resources.length === 0 ? [] : { ...right, actions: [...actions], resources };
        });
    });
    return normalizeRights(rest);
}

export function isStatement(right: Right): right is Statement {
    return "actions" in right;
}

/** Returns whether a statement has the action, for any resource and under any condition. */
export function allowsAction(right: Right, action: string): boolean {
    const patterns = isStatement(right) ? right.actions.map((each) => each.toLowerCase()) : [];
    return matchesAny(patterns, action.toLowerCase());
}

function identifyRight(right: Right): string {
    return canonicalJson(
        "name" in right
            ? [right.name, right.unknown !== undefined, ...(right.allows ?? []).map(identifyRight)]
            : [right.actions, right.resources, identifyProviso(right)],
    );
}

/** Returns whether the parts of a statement's proviso are missing, as in records of releases up to 0.6.0. */
export function hasOnlyDigest({ proviso }: Statement): boolean {
    return Object.values(proviso?.parts ?? {}).includes(null);
}

/** IAM ignores the order of a condition's values, and takes a single value as a list of one. The digest does neither. */
export function identifyProviso(statement: Statement): string {
    const { proviso } = statement;
    if (proviso === undefined) return "";
    return hasOnlyDigest(statement) ? proviso.digest : canonicalJson(normalizeLists(proviso.parts));
}

/** The further parts of a statement, as far as they can be compared. */
export interface Proviso {
    readonly clauses: readonly Clause[];
    /** Its `NotAction` and `NotResource`. */
    readonly excluded: Readonly<Record<"actions" | "resources", readonly string[]>>;
    /** The parts that have another form, or of which only a digest is known. */
    readonly unread: Readonly<Record<string, unknown>>;
}

const NO_PARTS = {};

export function readProviso({ proviso }: Statement): Proviso {
    return parseParts(proviso?.parts ?? NO_PARTS);
}

const parseParts = memoizeWeak((parts: Readonly<Record<string, unknown>>): Proviso => {
    const { Condition, NotAction = [], NotResource = [], ...unread } = parts;
    const clauses = parseClauses(Condition);
    const [actions, resources] = [NotAction, NotResource].map((list) => valuesSchema.safeParse(list).data);
    return clauses && actions && resources
        ? { clauses, excluded: { actions, resources }, unread }
        : { clauses: [], excluded: { actions: [], resources: [] }, unread: parts };
});

/** Returns a text that is equal for roles with the same rights and limits. */
export function identifyRole(role: Role | undefined): string {
    return role?.rights?.length || role?.limits?.length ? digestRole(role) : "";
}

const digestRole = memoizeWeak(({ rights = [], limits = [] }: Role) =>
    digestValue([rights.map(identifyRight), limits.map(identifyRight)]),
);

export function isAboutEverything({ actions, resources, proviso }: Statement, everyAction = ["*"]): boolean {
    return (
        proviso === undefined &&
        resources.includes("*") &&
        actions.some((action) => everyAction.includes(action))
    );
}
