/** Reads the `Condition` of an IAM statement, and tells whether one is at least as wide as another. */
import { z } from "zod";
import { containsRange, isRange, parseRange } from "../../ranges";
import { containsPattern, matchesAny, parsePattern, toLiteralPattern, type Pattern } from "../patterns";

/** One key of a `Condition`, under one operator. A request must meet all of a statement's clauses. */
export interface Clause {
    readonly operator: string;
    readonly key: string;
    readonly values: readonly string[];
}

const valueSchema = z.union([z.string(), z.number(), z.boolean()]).transform(String);
export const valuesSchema = z.union([valueSchema.transform((value) => [value]), z.array(valueSchema)]);
const conditionSchema = z.record(z.string(), z.record(z.string(), valuesSchema));

/** Returns undefined if the condition does not have IAM's form. */
export function parseClauses(condition: unknown = {}): Clause[] | undefined {
    const { data } = conditionSchema.safeParse(condition);
    return (
        data &&
        Object.entries(data).flatMap(([operator, keys]) =>
            Object.entries(keys).map(([key, values]) => ({ operator, key, values })),
        )
    );
}

export function toIamCondition(clauses: readonly Clause[]): object {
    const condition: Record<string, object> = {};
    for (const { operator, key, values } of clauses)
        condition[operator] = { ...condition[operator], [key]: values };
    return condition;
}

export function formatClause({ operator, key, values }: Clause): string {
    return `${key} ${operator} ${values.map((value) => value || '""').join(" or ")}`;
}

/** Returns true only if every request that meets `narrow` meets `wide`. */
export function includesClauses(wide: readonly Clause[], narrow: readonly Clause[]): boolean {
    return wide.every((outer) => narrow.some((inner) => includesClause(outer, inner)));
}

/** Returns whether the clause holds exactly if it holds for one of its values alone. */
export function isDivisible({ operator }: Clause): boolean {
    const { qualifier, isNegated } = parseOperator(operator);
    return !isNegated && qualifier !== "ForAllValues:";
}

function parseOperator(operator: string) {
    const [, qualifier = "", name = "", suffix] = /^(\w+:)?(.*?)(IfExists)?$/s.exec(operator) ?? [];
    return {
        qualifier,
        test: name.replace("Not", ""),
        isNegated: name.includes("Not"),
        mayBeMissing: suffix !== undefined,
    };
}

function includesClause(wide: Clause, narrow: Clause): boolean {
    const [outer, inner] = [parseOperator(wide.operator), parseOperator(narrow.operator)];
    // IAM ignores the case of keys.
    if (wide.key.toLowerCase() !== narrow.key.toLowerCase()) return false;
    if (outer.qualifier !== inner.qualifier || outer.isNegated !== inner.isNegated) return false;
    if (inner.mayBeMissing && !outer.mayBeMissing) return false;
    const toMatches = ({ values }: Clause, test: string) => values.map((value) => ({ test, value }));
    const [own, other] = [toMatches(wide, outer.test), toMatches(narrow, inner.test)];
    // The more that a negated operator lists, the fewer requests meet it.
    const [more, fewer] = outer.isNegated ? [other, own] : [own, other];
    return fewer.every((match) => more.some((each) => includesMatch(each, match)));
}

/** The values that an operator, such as `StringLike`, accepts for one value of the policy. */
interface Match {
    readonly test: string;
    readonly value: string;
}

function includesMatch(wide: Match, narrow: Match): boolean {
    if (wide.test === narrow.test && wide.value === narrow.value) return true;
    const [outer, inner] = [toPattern(wide), toPattern(narrow)];
    if (outer && inner && wide.test.startsWith("Arn") === narrow.test.startsWith("Arn"))
        return containsPattern(outer, inner);
    if (wide.test !== narrow.test) return false;
    const values = [wide.value, narrow.value];
    if (wide.test === "IpAddress")
        return values.every(isRange) && containsRange(parseRange(wide.value), parseRange(narrow.value));
    if (/^Bool$|IgnoreCase$/.test(wide.test)) return wide.value.toLowerCase() === narrow.value.toLowerCase();
    // A date is in ISO 8601, or in seconds since 1970.
    const [limit = NaN, other = NaN] = values.map((value) =>
        /^\d{4}-/.test(value) ? Date.parse(value) / 1000 : Number(value),
    );
    if (wide.test.includes("LessThan")) return limit >= other;
    return wide.test.includes("GreaterThan") && limit <= other;
}

function toPattern({ test, value }: Match): Pattern | undefined {
    if (test === "StringEquals") return toLiteralPattern(value);
    if (!["StringLike", "ArnLike", "ArnEquals"].includes(test)) return undefined;
    return hasWildcard(value) ? parsePattern(value) : toLiteralPattern(value);
}

/** In a policy, `${*}` and `${?}` stand for the characters themselves. */
function hasWildcard(text: string): boolean {
    return /[*?]/.test(text) && !/\$\{[*?]\}/.test(text);
}

/** Returns a test of whether the patterns match all that an action or a resource does. IAM ignores the case of actions. */
export function createPatternTest(
    patterns: readonly string[],
    field: "actions" | "resources",
): (item: string) => boolean {
    const fold = (text: string): string => (field === "actions" ? text.toLowerCase() : text);
    const [exact, wide] = [new Set(patterns.map(fold)), patterns.filter(hasWildcard).map(fold)];
    return (item) => exact.has(fold(item)) || matchesAny(wide, fold(item));
}
