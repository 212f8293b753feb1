/**
 * Lists the claims that a trust policy can test, and decides the conditions on any other, which AWS treats as missing.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_iam-condition-keys.html#condition-keys-wif
 * @see https://docs.aws.amazon.com/service-authorization/latest/reference/list_awssecuritytokenservice.html
 */
import type { Clause as PolicyCondition } from "../shared/access/statements/conditions";
import type { Clause } from "../shared/iam/clauses";

/** Names of claims, with spaces between them. */
interface Claims {
    /** They name the token's owner, and every token has them. */
    readonly owner?: string;
    /** They name the owner too, but a stranger can get a token without them. */
    readonly optionalOwner?: string;
    readonly other?: string;
}

const CLAIMS_BY_ISSUER: readonly (readonly [host: RegExp, claims: Claims])[] = [
    [
        /^(token\.actions\.(githubusercontent|.+\.ghe)\.com|github\.com\/enterprises)(\/|$)/,
        {
            owner: "repository repository_id repository_owner_id",
            optionalOwner: "enterprise_id",
            // Anyone can call a public reusable workflow, or make another user the actor.
            other: "actor actor_id environment job_workflow_ref ref workflow",
        },
    ],
    [
        /^gitlab\.com$/,
        {
            owner: "namespace_id project_id",
            other: "pipeline_source ref_protected runner_environment user_access_level user_email user_id user_login",
        },
    ],
    [
        /^agent\.(.+\.)?buildkite\.(com|dev|site)$/,
        {
            owner: "organization_slug",
            optionalOwner: "cluster_id organization_id pipeline_id",
            other: "build_branch cluster_name pipeline_slug",
        },
    ],
    [/^oidc\.circleci\.com\/org\//, { other: "oidc.circleci.com/project-id" }],
    [/^accounts\.google\.com$/, { optionalOwner: "google/organization_number" }],
    [/\.identity\.oraclecloud\.com$/, { other: "rpst_id" }],
    [/./, { other: "amr email oaud sub" }],
];

const SAML_KEY =
    /^saml:(aud|cn|commonname|doc|edu(org|person)\w+|givenname|iss|mail|name|namequalifier|organizationstatus|primarygroupsid|sub|sub_type|surname|uid|x500uniqueidentifier)$/;
/** AWS takes these from the request, and not from the token. */
const REQUEST_KEY = /^(aws|iam|sts):/;

/** @param host the issuer's URL without its scheme */
export function listClaims(
    host: string,
    kinds: readonly (keyof Claims)[] = ["owner", "optionalOwner", "other"],
): string[] {
    return CLAIMS_BY_ISSUER.filter(([hosts]) => hosts.test(host))
        .flatMap(([, claims]) => kinds.flatMap((kind) => claims[kind]?.split(" ") ?? []))
        .sort();
}

/**
 * Returns whether the sign-ins through a provider have a value for a condition key.
 * @param host the issuer's URL without its scheme, in lower case like the key. Undefined for SAML.
 */
export function findPresence(host: string | undefined, key: string): "always" | "sometimes" | "never" {
    if (REQUEST_KEY.test(key)) return key === "sts:rolesessionname" ? "always" : "sometimes";
    if (host === undefined) {
        if (key === "saml:aud") return "always";
        return SAML_KEY.test(key) ? "sometimes" : "never";
    }
    const isAmong = (claims: readonly string[]): boolean => claims.some((each) => key === `${host}:${each}`);
    if (isAmong(["aud", "iss", "sub", ...listClaims(host, ["owner"])])) return "always";
    return isAmong(listClaims(host)) ? "sometimes" : "never";
}

/**
 * Returns whether a condition holds for a request that lacks its key.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-single-vs-multi-valued-context-keys.html
 */
export function holdsIfMissing(
    { operator, values }: Omit<PolicyCondition, "key">,
    effect = "Allow",
): boolean {
    if (operator.endsWith("Null")) return values.some((value) => value.toLowerCase() === "true");
    if (operator.startsWith("ForAllValues:")) return true;
    // With `IfExists`, the two pages contradict each other. The answer that admits more reassures nobody falsely.
    if (operator.startsWith("ForAnyValue:")) return operator.endsWith("IfExists") && effect === "Allow";
    return operator.endsWith("IfExists") || operator.includes("Not");
}

/** Leaves out the conditions that hold for every sign-in, and the whole statement if one holds for none. */
export function dropConstantConditions(clause: Clause, host: string | undefined): Clause | [] {
    const results = clause.conditions.map((condition) => {
        const presence = findPresence(host, condition.key);
        if (presence === "never") return holdsIfMissing(condition, clause.effect);
        return presence === "always" && condition.operator === "Null"
            ? condition.values.some((value) => value.toLowerCase() === "false")
            : undefined;
    });
    const conditions = clause.conditions.filter((_condition, index) => results[index] === undefined);
    return results.includes(false) ? [] : { ...clause, conditions };
}
