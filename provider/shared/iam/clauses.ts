/** Splits the statements of an IAM policy by principal and action, for code that asks who may do one thing. */
import { isStatement, readProviso } from "../access/rights";
import type { Clause as PolicyCondition } from "../access/statements/conditions";
import { sortDistinct } from "../group-by";
import { listPrincipals, readDocument } from "./documents";

/** The principal is empty if the statement has none. The conditions' keys are in lower case. */
export interface Clause extends Readonly<Record<"effect" | "principal" | "action", string>> {
    readonly conditions: readonly PolicyCondition[];
}

/** @param policy JSON text or an object. One that cannot be read whole has no clauses. */
export function listClauses(policy: unknown): readonly Clause[] {
    const statements = (readDocument(policy) ?? []).flatMap(({ right, isDenial }) =>
        isStatement(right) ? { ...right, ...readProviso(right), effect: isDenial ? "Deny" : "Allow" } : [],
    );
    if (statements.some(({ unread }) => "Condition" in unread)) return [];
    const list = (named: readonly string[], excluded: readonly string[]): readonly string[] =>
        excluded.length > 0 ? [`all but ${sortDistinct(excluded).join(" ")}`] : sortDistinct(named);
    return statements.flatMap(
        ({ effect, actions, excluded, clauses, unread: { Principal = "", NotPrincipal } }) => {
            const conditions = clauses.map(({ operator, key, values }) => ({
                operator,
                key: key.toLowerCase(),
                values: sortDistinct(values),
            }));
            return list(listPrincipals(Principal), listPrincipals(NotPrincipal)).flatMap((principal) =>
                list(actions, excluded.actions).map((action) => ({ effect, principal, action, conditions })),
            );
        },
    );
}

export function formatClause({ effect, principal, action, conditions }: Clause): string {
    const provisos = conditions.map(formatCondition).sort().join(" and ");
    return `the statement ${effect} ${action}${principal && ` for ${principal}`}${provisos && ` if ${provisos}`}`;
}

export function formatCondition({ operator, key, values }: PolicyCondition): string {
    return `${operator} ${key} ${values.join(" or ")}`;
}
