/** Compares the statements of IAM policies, however they are spelt. Nothing here evaluates a policy. */
import { z } from "zod";
import { parseStatements } from "./policy";
import { matchesAny } from "../access/patterns";
import { canonicalJson } from "../canonical-json";

export interface PolicyCondition {
    readonly operator: string;
    /** In lower case. */
    readonly key: string;
    readonly values: readonly string[];
}

/** What a statement says about one principal, action and resource. Each is empty if the statement has none. */
export interface Clause extends Readonly<Record<"effect" | "principal" | "action" | "resource", string>> {
    readonly conditions: readonly PolicyCondition[];
}

const texts = z.array(z.string());
const principals = z
    .array(z.union([z.string(), z.record(z.string(), texts)]))
    .transform((all) =>
        all.flatMap((each) => (typeof each === "string" ? each : Object.values(each).flat())),
    );
const statementSchema = z
    .object({
        Principal: principals,
        NotPrincipal: principals,
        Condition: z.array(z.record(z.string(), z.array(z.record(z.string(), texts)))),
    })
    .partial()
    .catchall(texts);

/** @param policy JSON text or an object. One that is no policy has no clauses. */
export function listClauses(policy: unknown): readonly Clause[] {
    return (z.array(statementSchema).safeParse(parseStatements(policy)).data ?? []).flatMap((statement) => {
        const list = (name: string): readonly string[] => {
            const excluded = statement[`Not${name}`];
            return statement[name] ?? [excluded ? `all but ${excluded.join(" ")}` : ""];
        };
        const conditions = Object.entries(statement.Condition?.[0] ?? {}).flatMap(([operator, [keys = {}]]) =>
            Object.entries(keys).map(([key, values]) => ({ operator, key: key.toLowerCase(), values })),
        );
        const effect = String(statement.Effect);
        return list("Principal").flatMap((principal) =>
            list("Action").flatMap((action) =>
                list("Resource").map((resource) => ({ effect, principal, action, resource, conditions })),
            ),
        );
    });
}

/** Names what the first policy says and the second does not. A wider pattern includes an action or a resource. */
export function listLostStatements(before: unknown, after: unknown): string[] {
    if (!z.array(statementSchema).safeParse(parseStatements(before)).success)
        return ["statements that could not be read"];
    const identify = ({ effect, principal, conditions }: Clause): string =>
        canonicalJson([
            effect,
            principal.replace(/^arn:[\w-]+:iam::(\d+):root$/, "$1"),
            conditions.map(canonicalJson).sort(),
        ]);
    const includes = (outer: string, inner: string): boolean =>
        outer === inner || (!inner.startsWith("all but ") && matchesAny([outer], inner));
    const kept = listClauses(after).map((clause) => ({ ...clause, id: identify(clause) }));
    const lost = listClauses(before).filter((clause) => {
        const [id, action] = [identify(clause), clause.action.toLowerCase()];
        return !kept.some(
            (each) =>
                each.id === id &&
                includes(each.action.toLowerCase(), action) &&
                includes(each.resource, clause.resource),
        );
    });
    return [...new Set(lost.map(formatClause))];
}

export function formatClause({ effect, principal, action, resource, conditions }: Clause): string {
    const provisos = conditions.map(formatCondition).sort().join(" and ");
    return `the statement ${effect} ${action}${resource && ` on ${resource}`}${principal && ` for ${principal}`}${provisos && ` if ${provisos}`}`;
}

export function formatCondition({ operator, key, values }: PolicyCondition): string {
    return `${operator} ${key} ${values.join(" or ")}`;
}
