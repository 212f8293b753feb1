/** Compares and words the statements of AWS policies: what an identity may do, and whom a role or a resource admits. */
import { compareRoles } from "../../shared/access/entry-rights";
import { isStatement, readProviso, type Right, type Statement } from "../../shared/access/rights";
import { formatClause, type Clause } from "../../shared/access/statements/conditions";
import { formatRight, formatStatement } from "../../shared/access/statements/text";
import type { Grant, Kind } from "../../shared/grants/grant";
import { createStatementKind } from "../../shared/grants/kinds";
import { toList, toProperties, toText, type Properties } from "../../shared/grants/stack";
import { AWS_POLICY } from "../../shared/iam/arn";
import { describeArn, describeBoundary, readDocument, selectRights } from "../../shared/iam/documents";
import { joinNames } from "../../shared/text/join-names";
import { admitsStrangers } from "../open-subjects";

function isArn(value: unknown): value is string {
    return typeof value === "string" && value.startsWith("arn:");
}

function shortenNames(text: string): string {
    return text.replace(AWS_POLICY, "");
}

/** Its values are documents, and the ARNs of managed policies. */
export const RIGHTS = createStatementKind({
    read: (value) => (isArn(value) ? [describeArn(value)] : readDocument(value)),
    format: (right) => shortenNames(formatRight(right)),
    listTerms: (right) =>
        isStatement(right) ? [...right.actions, ...right.resources] : [shortenNames(right.name)],
});

/** It has the same values. */
export const BOUNDARY: Kind = {
    canRead: (value) => isArn(value) || readDocument(value) !== undefined,
    compare(before, after) {
        const toRole = (grants: readonly Grant[]) => ({
            limits: selectRights(
                grants.flatMap(({ value }) => describeBoundary(value, isArn(value) ? undefined : value)),
                true,
            ),
        });
        const { addedLimits, liftedLimits } = compareRoles(toRole(before), toRole(after));
        return [...after, ...before]
            .slice(0, 1)
            .flatMap((grant) => [
                ...addedLimits.map((how) => ({ sign: "-" as const, how, grant, isLimit: true })),
                ...liftedLimits.map((how) => ({ sign: "+" as const, how, grant, isLimit: true })),
            ]);
    },
};

/** The key of the condition that stands for a statement's principals, so that they are compared as conditions are. */
const CALLER = "the caller";

function toCondition({ Principal, NotPrincipal, Condition, ...rest }: Properties): Properties {
    const [named, excluded] = [listPrincipals(Principal), listPrincipals(NotPrincipal)];
    const all = {
        ...(named.length > 0 && !named.includes("*") && { is: { [CALLER]: named } }),
        ...(excluded.length > 0 && { isNot: { [CALLER]: excluded } }),
        ...toProperties(Condition),
    };
    return { ...rest, ...(Object.keys(all).length > 0 && { Condition: all }) };
}

function listPrincipals(principal: unknown): readonly string[] {
    const all = typeof principal === "string" ? [principal] : Object.values(toProperties(principal));
    return all.flatMap(toList).map((each) =>
        toText(each)
            .replace(/^(?:arn:[\w-]+:iam::)?(\d{12})(?::root)?$/, "account $1")
            .replace(/^arn:[\w-]+:iam::\d+:oidc-provider\//, ""),
    );
}

function splitClauses(statement: Statement) {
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
function describeParts(statement: Statement) {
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

function formatAdmission(right: Right): string {
    if (!isStatement(right)) return right.name;
    const { who, proviso, rest } = describeParts(right);
    return `${formatStatement(rest)} for ${who}${proviso}`;
}

function formatTrust(right: Right, isDenial: boolean): string {
    if (!isStatement(right)) return right.name;
    const { who, proviso } = describeParts(right);
    const others = right.actions.filter((action) => !/^sts:AssumeRole\w*$/i.test(action));
    if (isDenial || others.length === right.actions.length)
        return formatAdmission(right).replace(" on *", "");
    return `can be assumed by ${who}${others.length === 0 ? "" : `, with ${joinNames(others)}`}${proviso}`;
}

/** The keys that tie a request to an account, an organisation, a network or a source. */
const TYING_KEY =
    /^aws:(principal(account|arn|org\w+|servicename\w*)|source(account|arn|org\w+|owner|vpce?|vpcarn|ip)|vpce(account|org\w+)|userid)$|:(calleraccount|dataaccesspointa\w+|callerarn)$/i;

function isOpen(right: Right): boolean {
    if (!isStatement(right)) return false;
    const { callers, conditions } = splitClauses(right);
    const required = conditions.filter(({ operator }) => !/Not|Null|IfExists|ForAll/.test(operator));
    const isTied = ({ key, values }: Clause): boolean =>
        TYING_KEY.test(key) && !values.some((value) => /^(\*|0\.0\.0\.0\/0|::\/0)$/.test(value));
    if (required.some(isTied)) return false;
    return callers === undefined || callers.some((issuer) => admitsStrangers(issuer, required));
}

function listCallers(right: Right): readonly string[] {
    if (!isStatement(right)) return [];
    const { callers = [], conditions } = splitClauses(right);
    const subjects = conditions.filter(({ key, operator }) => key.endsWith(":sub") && operator !== "Null");
    return [
        ...callers
            .filter((caller) => !caller.includes(":saml-provider/"))
            .map((each) => each.replace("account ", "")),
        ...subjects.flatMap(({ values }) => values),
    ];
}

const ADMISSION = {
    read: (value: unknown) => readDocument(value, toCondition),
    listTerms: listCallers,
    isOpen,
};

/** The values of both are documents whose statements name principals. */
export const TRUST = createStatementKind({ ...ADMISSION, format: formatTrust });
export const ADMISSIONS = createStatementKind({ ...ADMISSION, format: formatAdmission });
