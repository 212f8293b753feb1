/** Parses the AWS roles in a SAML assertion, and chooses the one to assume. */
import { SignInFailed } from "../sign-in/failure";

/** The ARNs of a role and of the SAML provider (`idp`) that it trusts. */
export interface RolePair {
    readonly role: string;
    readonly idp: string;
}

type RequestedRole = Partial<Record<keyof RolePair, string | undefined>>;

const ROLE_ARN = /^arn:[a-z-]+:iam::\d{12}:role\/./;
const IDP_ARN = /^arn:[a-z-]+:iam::\d{12}:saml-provider\/./;

/**
 * Returns the distinct pairs in the values of the SAML attribute `Role`. Each value has two comma-separated ARNs, in
 * either order and possibly with spaces.
 */
export function parseRolePairs(values: readonly string[]): readonly RolePair[] {
    const pairs = values.flatMap((value) => {
        // A role's name may contain a comma, so split only before "arn:".
        const arns = value.trim().split(/\s*,\s*(?=arn:)/);
        const [role, idp] = [ROLE_ARN, IDP_ARN].map((pattern) => arns.find((arn) => pattern.test(arn)));
        return arns.length === 2 && role !== undefined && idp !== undefined ? [{ role, idp }] : [];
    });
    return pairs.filter(
        (pair, index) => pairs.findIndex(({ role, idp }) => role === pair.role && idp === pair.idp) === index,
    );
}

/** Returns the pair that matches `--role` and `--idp`. @throws SignInFailed unless exactly one matches */
export function chooseRole(pairs: readonly RolePair[], requested: RequestedRole): RolePair {
    const matches = pairs.filter(
        // A flag that was not given matches every pair.
        ({ role, idp }) => (requested.role ?? role) === role && (requested.idp ?? idp) === idp,
    );
    const [first, ...others] = matches;
    if (first !== undefined && others.length === 0) return first;
    if (pairs.length === 0) throw noRolesError();
    if (first === undefined) {
        const withRole = pairs.filter(({ role }) => (requested.role ?? role) === role);
        const [flag, choices] =
            withRole.length === 0 ? (["role", pairs] as const) : (["idp", withRole] as const);
        throw roleError(
            `The identity provider does not list ${requested[flag] ?? ""} for this user.`,
            `Set \`--${flag}\` to one of ${formatArns(choices.map((pair) => pair[flag]))}.`,
        );
    }
    if (matches.some(({ role }) => role !== first.role)) {
        throw roleError(
            "The identity provider lists several roles for this user.",
            `Choose one with \`--role\`: ${formatArns(matches.map(({ role }) => role))}.`,
        );
    }
    throw roleError(
        `The identity provider lists ${first.role} with several providers.`,
        `Choose one with \`--idp\`: ${formatArns(matches.map(({ idp }) => idp))}.`,
    );
}

export function noRolesError(): SignInFailed {
    return roleError(
        "The identity provider lists no AWS role for this user.",
        "Configure it to send the attribute `https://aws.amazon.com/SAML/Attributes/Role` with the ARNs of the role and the provider.",
    );
}

const MAX_LISTED_ARNS = 10;

function formatArns(arns: readonly string[]): string {
    const sorted = [...new Set(arns)].sort();
    const listed = sorted.slice(0, MAX_LISTED_ARNS).join(", ");
    if (sorted.length <= MAX_LISTED_ARNS) return listed;
    return `${listed}, and ${sorted.length - MAX_LISTED_ARNS} more, which \`portcullis credentials roles\` lists`;
}

function roleError(problem: string, remedy: string): SignInFailed {
    return new SignInFailed("role", problem, remedy);
}
