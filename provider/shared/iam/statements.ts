/** Compares and words IAM statements that may name principals. Nothing here evaluates a policy. */
import { isStatement, readProviso, type Right, type Statement } from "../access/rights";
import { formatClause, includesClauses, type Clause } from "../access/statements/conditions";
import { subtractIncluded } from "../access/statements/difference";
import { formatRight, formatStatement } from "../access/statements/text";
import { toProperties, type Properties } from "../grants/stack";
import { joinNames } from "../text/join-names";
import { listPrincipals, readDocument, selectRights, type Permission } from "./documents";

/** The key of the condition that stands for a statement's principals, so that they are compared as conditions are. */
const CALLER = "the caller";

export function readAdmissions(policy: unknown): readonly Permission[] | undefined {
    return readDocument(policy, toCondition);
}

function toCondition({ Principal, NotPrincipal, Condition, ...rest }: Properties): Properties {
    const [named, excluded] = [namePrincipals(Principal), namePrincipals(NotPrincipal)];
    const all = {
        ...(named.length > 0 && !named.includes("*") && { is: { [CALLER]: named } }),
        ...(excluded.length > 0 && { isNot: { [CALLER]: excluded } }),
        ...toProperties(Condition),
    };
    return { ...rest, ...(Object.keys(all).length > 0 && { Condition: all }) };
}

function namePrincipals(principal: unknown): readonly string[] {
    return listPrincipals(principal).map(namePrincipal);
}

/** The name is the same for an account's ID and its ARN, to which IAM rewrites the ID. */
export function namePrincipal(principal: string): string {
    return principal
        .replace(/^(?:arn:[\w-]+:iam::)?(\d{12})(?::root)?$/, "account $1")
        .replace(/^arn:[\w-]+:iam::\d+:oidc-provider\//, "");
}

export function splitClauses(statement: Statement) {
    const { clauses } = readProviso(statement);
    const find = (wanted: string) =>
        clauses.find(({ operator, key }) => key === CALLER && operator === wanted);
    return {
        callers: find("is")?.values,
        excluded: find("isNot")?.values,
        conditions: clauses.filter(({ key }) => key !== CALLER),
    };
}

/** Returns whom a statement is about, its conditions, and the statement without either. */
export function describeParts(statement: Statement) {
    const { callers = ["anybody"], excluded, conditions } = splitClauses(statement);
    const { Condition: _condition, ...parts } = statement.proviso?.parts ?? {};
    const shorten = (clause: Clause): Clause => ({
        ...clause,
        key: callers.reduce((key, issuer) => key.replace(`${issuer}:`, ""), clause.key),
    });
    return {
        who: joinNames(callers) + (excluded ? ` but ${joinNames(excluded)}` : ""),
        proviso:
            conditions.length === 0 ? "" : ` if ${conditions.map(shorten).map(formatClause).join(" and ")}`,
        rest: { ...statement, proviso: { digest: "", parts } },
    };
}

export function formatAdmission(right: Right): string {
    if (!isStatement(right)) return right.name;
    const { who, proviso, rest } = describeParts(right);
    return `${formatStatement(rest)} for ${who}${proviso}`;
}

export function namesPrincipals(policy: unknown): boolean {
    return /Principal\\?"\s*:/.test(JSON.stringify(policy));
}

/**
 * Names what the first policy says and the second does not, by the comparison of the review.
 * @param mayCover whether a statement of the second policy can stand for an `Allow` of the first
 */
export function listStatementsBeyond(
    first: unknown,
    second: unknown,
    mayCover: (own: Right, other: Right) => boolean = () => true,
): string[] {
    const [own, others = []] = [first, second].map((policy) => (policy ? readAdmissions(policy) : []));
    if (own === undefined) return ["statements that could not be read"];
    const format = namesPrincipals([first, second]) ? formatAdmission : formatRight;
    return [false, true].flatMap((isDenial) => {
        const rest = selectRights(others, isDenial);
        return selectRights(own, isDenial)
            .flatMap((right) =>
                subtractIncluded(
                    [right],
                    rest.filter((other) => isDenial || mayCover(right, other)),
                ),
            )
            .map((part) => `the statement ${isDenial ? "Deny" : "Allow"} ${format(part)}`);
    });
}

/** Names what a policy would lose to the one that replaces it. A statement that loses its conditions is lost. */
export function listLostStatements(before: unknown, after: unknown): string[] {
    return listStatementsBeyond(before, after, (own, other) => {
        if (!isStatement(own) || !isStatement(other)) return true;
        const [last, next] = [splitClauses(own), splitClauses(other)];
        return (
            Boolean(last.callers) === Boolean(next.callers) &&
            includesClauses(last.conditions, next.conditions)
        );
    });
}
