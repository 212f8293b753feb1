/**
 * Lists the claims of ID tokens that a trust policy can test. AWS treats any other as missing, so requiring it would
 * admit nobody, and excluding it would exclude nobody.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_iam-condition-keys.html#condition-keys-wif
 * @see https://docs.aws.amazon.com/service-authorization/latest/reference/list_awssecuritytokenservice.html
 */
import { joinNames } from "../../../provider/shared/text/join-names";

const CLAIMS_BY_ISSUER: readonly (readonly [RegExp, string])[] = [
    [
        /^(token\.actions\.(githubusercontent|.+\.ghe)\.com|github\.com\/enterprises)(\/|$)/,
        "actor actor_id enterprise_id environment job_workflow_ref ref repository repository_id repository_owner_id workflow",
    ],
    [
        /^gitlab\.com$/,
        "namespace_id pipeline_source project_id ref_protected runner_environment user_access_level user_email user_id user_login",
    ],
    [
        /^agent\.(.+\.)?buildkite\.(com|dev|site)$/,
        "build_branch cluster_id cluster_name organization_id organization_slug pipeline_id pipeline_slug",
    ],
    [/^oidc\.circleci\.com\/org\//, "oidc.circleci.com/project-id"],
    [/^accounts\.google\.com$/, "google/organization_number"],
    [/\.identity\.oraclecloud\.com$/, "rpst_id"],
    [/./, "amr email oaud sub"],
];

/** @param key a claim's name, or its whole condition key */
export function toClaimName(key: string): string {
    return key.slice(key.lastIndexOf(":") + 1).toLowerCase();
}

/** Returns why AWS could not test the claim. A whole condition key is taken on trust: AWS keeps adding claims. */
export function findClaimProblem(issuer: string, key: string): string | undefined {
    const host = issuer.slice("https://".length);
    const known = CLAIMS_BY_ISSUER.flatMap(([hosts, names]) => (hosts.test(host) ? names.split(" ") : []));
    if (known.includes(key) || key === `${host}:${toClaimName(key)}`) return undefined;
    return `AWS would treat this claim as missing. For this issuer, it knows ${joinNames(known)}. If it has added this one since, write the whole key: "${host}:${toClaimName(key)}".`;
}
