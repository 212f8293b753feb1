/** Compares and words the statements of AWS policies: what an identity may do, and whom a role or a resource admits. */
import { compareRoles } from "../../shared/access/entry-rights";
import { isStatement, type Right } from "../../shared/access/rights";
import type { Clause } from "../../shared/access/statements/conditions";
import { formatRight } from "../../shared/access/statements/text";
import type { Grant, Kind } from "../../shared/grants/grant";
import { createStatementKind } from "../../shared/grants/kinds";
import { AWS_POLICY } from "../../shared/iam/arn";
import { describeArn, describeBoundary, readDocument, selectRights } from "../../shared/iam/documents";
import { describeParts, formatAdmission, readAdmissions, splitClauses } from "../../shared/iam/statements";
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
    return isStatement(right) && isOpenTo(splitClauses(right));
}

/** Returns whether strangers meet the conditions. Without `callers`, the statement is about anybody. */
export function isOpenTo({
    callers,
    conditions,
}: {
    readonly callers: readonly string[] | undefined;
    readonly conditions: readonly Clause[];
}): boolean {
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
    read: readAdmissions,
    listTerms: listCallers,
    isOpen,
};

/** The values of both are documents whose statements name principals. */
export const TRUST = createStatementKind({ ...ADMISSION, format: formatTrust });
export const ADMISSIONS = createStatementKind({ ...ADMISSION, format: formatAdmission });
