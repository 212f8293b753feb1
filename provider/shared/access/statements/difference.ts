/** Finds what some statements allow or deny beyond others. Where that cannot be told, a statement counts whole. */
import { canonicalJson } from "../../canonical-json";
import { groupBy } from "../../group-by";
import { parsePattern, patternsOverlap } from "../patterns";
import {
    identifyProviso,
    isAboutEverything,
    isStatement,
    normalizeRights,
    readProviso,
    splitActions,
    subtractRights,
    type Proviso,
    type Right,
    type Role,
    type Statement,
} from "../rights";
import { createPatternTest, includesClauses, isDivisible, toIamCondition } from "./conditions";

const FIELDS = ["actions", "resources"] as const;
type Field = (typeof FIELDS)[number];

/** Returns the parts of `rights` that `others` neither has, nor includes by a wider pattern or condition. */
export function subtractIncluded(rights: readonly Right[] = [], others: readonly Right[] = []): Right[] {
    const statements = others.filter(isStatement);
    return normalizeRights(
        subtractRights(rights, others).flatMap((right): Right[] =>
            "name" in right
                ? [right]
                : subtractPatterns(right, statements)
                      .flatMap((part) => subtractValues(part, statements))
                      .flatMap((part) => subtractExclusions(part, statements)),
        ),
    );
}

/** Returns the statements that a role's boundary allows, if its document was read. */
export function findBoundary(limits: readonly Right[] = []): readonly Statement[] | undefined {
    return limits.flatMap((limit) => ("name" in limit && limit.allows ? [limit.allows] : []))[0];
}

const DENYING_NAME = /^(the boundary )?arn:[\w-]+:iam::aws:policy\/AWSDenyAll$/;

/** A role has no rights if each of them is denied, or lies outside its boundary. */
export function applyTotalDenial(role: Role): Role {
    const { rights = [], limits = [] } = role;
    const deniesAll = (limit: Right): boolean =>
        "name" in limit
            ? DENYING_NAME.test(limit.name) || limit.allows?.length === 0
            : isAboutEverything(limit, ["*", "*:*"]);
    const boundary = findBoundary(limits);
    const isOutside = (right: Right): boolean =>
        isStatement(right) && boundary?.some((allowed) => statementsOverlap(right, allowed)) === false;
    const isVoid = (right: Right): boolean =>
        subtractIncluded([right], limits.filter(isStatement)).every(isOutside);
    return limits.some(deniesAll) || (limits.length > 0 && rights.length > 0 && rights.every(isVoid))
        ? { ...role, rights: [] }
        : role;
}

function statementsOverlap(a: Statement, b: Statement): boolean {
    return FIELDS.every((field) =>
        a[field].some((one) => b[field].some((other) => overlaps(one, other, field))),
    );
}

/** Takes away the actions and resources that others have under a condition that is at least as wide. */
function subtractPatterns(statement: Statement, others: readonly Statement[]): Statement[] {
    const candidates = others.filter((other) => includesCondition(other, statement));
    const tests = new Map(candidates.map((other) => [other, createTest(other, statement, "resources")]));
    return splitActions(statement.actions, candidates, (other) =>
        createTest(other, statement, "actions"),
    ).flatMap(({ actions, matches }) => {
        const resources = statement.resources.filter(
            (resource) => !matches.some((other) => tests.get(other)?.(resource)),
        );
        return resources.length === 0 ? [] : { ...statement, actions: [...actions], resources };
    });
}

/** Takes away the values of a condition that others have, so that one more value is the whole difference. */
function subtractValues(statement: Statement, others: readonly Statement[]): Statement[] {
    const divide = (part: Statement, position: number): Statement[] => {
        const { clauses } = readProviso(part);
        const clause = clauses[position];
        if (clause === undefined || clause.values.length < 2 || !isDivisible(clause)) return [part];
        const withValues = (each: Statement, values: readonly string[]): Statement =>
            withProviso(each, { clauses: clauses.with(position, { ...clause, values }) });
        const rests = clause.values.flatMap((value) =>
            subtractPatterns(withValues(part, [value]), others).map((rest) => ({ rest, value })),
        );
        const groups = groupBy(rests, ({ rest }) => canonicalJson([rest.actions, rest.resources]));
        return [...groups.values()].map((same) =>
            withValues(
                same[0].rest,
                same.map(({ value }) => value),
            ),
        );
    };
    return readProviso(statement).clauses.reduce(
        (parts, _clause, position) => parts.flatMap((part) => divide(part, position)),
        [statement],
    );
}

/** If another has all but its `NotAction` or `NotResource`, only what it lists there is left. */
function subtractExclusions(statement: Statement, others: readonly Statement[]): Statement[] {
    const { excluded } = readProviso(statement);
    for (const field of FIELDS.filter((each) => statement[each].includes("*")))
        for (const other of others) {
            const listed = readProviso(other).excluded[field];
            const exclude = (items: readonly string[]): Statement =>
                withProviso(statement, { excluded: { ...excluded, [field]: items } });
            if (listed.length === 0) continue;
            if (subtractPatterns(exclude([...excluded[field], ...listed]), [other]).length > 0) continue;
            const isExcluded = createPatternTest(excluded[field], field);
            const items = listed.filter((item) => !isExcluded(item));
            const holes = excluded[field].filter((hole) => items.some((item) => overlaps(hole, item, field)));
            return subtractPatterns({ ...exclude(holes), [field]: items }, others);
        }
    return [statement];
}

/** Lists what others have of a statement that none of them includes: some of its actions, resources or requests. */
export function listSharedParts(statement: Statement, others: readonly Right[]): Statement[] {
    const parts = others.filter(isStatement).flatMap((other) => {
        const isNarrower = includesCondition(statement, other);
        if (!isNarrower && !includesCondition(other, statement)) return [];
        const [actions = [], resources = []] = FIELDS.map((field) => [
            ...statement[field].filter(createTest(other, statement, field)),
            ...other[field].filter(createTest(statement, other, field)),
        ]);
        if (actions.length === 0 || resources.length === 0) return [];
        const own = readProviso(statement).clauses;
        const { clauses, excluded } = readProviso(other);
        const keep = (field: Field, items: readonly string[]) => (items.includes("*") ? excluded[field] : []);
        return withProviso(
            { ...other, actions, resources },
            {
                clauses: clauses.filter((clause) => !includesClauses([clause], own)),
                excluded: { actions: keep("actions", actions), resources: keep("resources", resources) },
            },
        );
    });
    return normalizeRights(parts).filter(isStatement);
}

function includesCondition(wide: Statement, narrow: Statement): boolean {
    if (wide.proviso === undefined || wide.proviso.digest === narrow.proviso?.digest) return true;
    const [outer, inner] = [readProviso(wide), readProviso(narrow)];
    return Object.keys(outer.unread).length === 0
        ? includesClauses(outer.clauses, inner.clauses)
        : identifyProviso(wide) === identifyProviso(narrow);
}

/** Returns a test of whether `wide` has all that one of the actions or resources of `narrow` stands for. */
function createTest(wide: Statement, narrow: Statement, field: Field): (item: string) => boolean {
    const isListed = createPatternTest(wide[field], field);
    const isExcluded = createPatternTest(readProviso(narrow).excluded[field], field);
    const holes = readProviso(wide).excluded[field].filter((hole) => !isExcluded(hole));
    return (item) => isListed(item) && !holes.some((hole) => overlaps(hole, item, field));
}

function overlaps(a: string, b: string, field: Field): boolean {
    // A policy variable may stand for any text.
    const parse = (text: string) =>
        parsePattern((field === "actions" ? text.toLowerCase() : text).replaceAll(/\$\{.*?\}/g, "*"));
    return patternsOverlap(parse(a), parse(b));
}

function withProviso(statement: Statement, changes: Partial<Proviso>): Statement {
    const { clauses, excluded, unread } = { ...readProviso(statement), ...changes };
    const parts = {
        ...(excluded.actions.length > 0 && { NotAction: excluded.actions }),
        ...(excluded.resources.length > 0 && { NotResource: excluded.resources }),
        ...(clauses.length > 0 && { Condition: toIamCondition(clauses) }),
        ...unread,
    };
    const { actions, resources, proviso } = statement;
    if (Object.keys(parts).length === 0) return { actions, resources };
    const digest = Object.values(unread).includes(null) ? proviso?.digest : undefined;
    return { actions, resources, proviso: { digest: digest ?? canonicalJson(parts), parts } };
}
