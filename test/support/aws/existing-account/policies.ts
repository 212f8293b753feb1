/** Eight trust policies of pipelines, each spelt as a public guide or Terraform module spells it. */
import type { FederatedRoleArgs } from "../../../../sdk/aws";
import { AUDIENCE, GITHUB, GITLAB, toProviderArn } from "./iam";

export const REPOSITORY = "repo:example@12/shop@34";
export const MAIN = `${REPOSITORY}:ref:refs/heads/main`;
export const OLDER_MAIN = "repo:example/shop:ref:refs/heads/main";
export const PULL_REQUEST = `${REPOSITORY}:pull_request`;
export const GITLAB_MAIN = "project_path:example/shop:ref_type:branch:ref:main";
export const WORKFLOW = "example/ci/.github/workflows/deploy.yml";
export const OTHER_ACCOUNT = "arn:aws:iam::210987654321:root";
export const SIGN_IN = "sts:AssumeRoleWithWebIdentity";

export interface ExistingTrust {
    /** The account's providers. The program declares the first. Default: GitHub's. */
    readonly hosts?: readonly [string, ...string[]];
    readonly statements: readonly object[];
    /** A first attempt, in place of the page's arguments. */
    readonly attempt: FederatedRoleArgs;
    /** What the refusal of that attempt must name. */
    readonly named: readonly string[];
    /** The faithful declaration. */
    readonly outcome: { readonly declared: FederatedRoleArgs };
}

const [SUB, AUD] = [`${GITHUB}:sub`, `${GITHUB}:aud`];
const FOR_STS = { StringEquals: { [AUD]: AUDIENCE } };
const WITH_TAGS = { Action: ["sts:TagSession", SIGN_IN] };

function trustTokens(Condition: object, more = {}, host = GITHUB): object {
    return {
        Effect: "Allow",
        Principal: { Federated: toProviderArn(host) },
        Action: SIGN_IN,
        Condition,
        ...more,
    };
}

/** As in the README of aws-actions/configure-aws-credentials. */
export const IMMUTABLE_SUBJECT: ExistingTrust = {
    statements: [trustTokens({ StringEquals: { [AUD]: AUDIENCE, [SUB]: MAIN } })],
    attempt: { subjects: [OLDER_MAIN] },
    named: [MAIN],
    outcome: { declared: { subjects: [MAIN] } },
};

/** As in early versions of unfunco/terraform-aws-oidc-github, which leave the audience to the provider. */
export const WILDCARD_SUBJECTS: ExistingTrust = {
    statements: [
        trustTokens({ StringLike: { [SUB]: ["repo:example/shop:*", `${REPOSITORY}:*`] } }, { Sid: "" }),
    ],
    attempt: { subjects: [`${REPOSITORY}:*`] },
    named: ["repo:example/shop:*"],
    outcome: { declared: { subjects: [`${REPOSITORY}:*`, "repo:example/shop:*"] } },
};

/** As in terraform-aws-modules/terraform-aws-iam, with `enable_github_oidc`. */
export const SESSION_TAGS: ExistingTrust = {
    statements: [
        trustTokens(
            {
                "ForAllValues:StringEquals": { [AUD]: AUDIENCE, [`${GITHUB}:iss`]: `https://${GITHUB}` },
                StringLike: { [SUB]: MAIN },
            },
            { Sid: "GithubOidcAuth", ...WITH_TAGS },
        ),
    ],
    attempt: {},
    named: ["sts:TagSession"],
    outcome: { declared: { allowSessionTags: true } },
};

/** As in philips-labs/terraform-aws-github-oidc, with `allow_all` and `deny_pull_request`. */
export const NO_PULL_REQUESTS: ExistingTrust = {
    statements: [
        trustTokens({
            ...FOR_STS,
            StringLike: { [SUB]: `${REPOSITORY}:*` },
            StringNotLike: { [SUB]: PULL_REQUEST },
        }),
    ],
    attempt: { subjects: [`${REPOSITORY}:*`] },
    named: [PULL_REQUEST],
    outcome: { declared: { subjects: [`${REPOSITORY}:*`], excludedClaims: { sub: [PULL_REQUEST] } } },
};

/** The statement of chanzuckerberg/cztack, for one reusable workflow. The page shows this role, and declares it. */
export const ONE_WORKFLOW: ExistingTrust = {
    statements: [
        trustTokens(
            { ...FOR_STS, StringLike: { [`${GITHUB}:job_workflow_ref`]: `${WORKFLOW}@*`, [SUB]: MAIN } },
            { Sid: "AllowexampleToAssumeRole", ...WITH_TAGS },
        ),
    ],
    attempt: {},
    named: ["job_workflow_ref", "sts:TagSession"],
    outcome: { declared: {} },
};

/** As in GitLab's guide to AWS, which has no condition on the audience. */
export const GITLAB_IDS: ExistingTrust = {
    hosts: [GITLAB],
    statements: [
        trustTokens(
            {
                StringEquals: {
                    [`${GITLAB}:sub`]: GITLAB_MAIN,
                    [`${GITLAB}:namespace_id`]: "12",
                    [`${GITLAB}:project_id`]: "34",
                },
            },
            {},
            GITLAB,
        ),
    ],
    attempt: { subjects: [GITLAB_MAIN], claims: { namespace_id: ["12"] } },
    named: ["project_id"],
    outcome: { declared: { subjects: [GITLAB_MAIN], claims: { namespace_id: ["12"], project_id: ["34"] } } },
};

const FROM_ACCOUNT = { Effect: "Allow", Principal: { AWS: OTHER_ACCOUNT }, Action: "sts:AssumeRole" };

/** As in philips-labs/terraform-aws-github-oidc, with `account_ids`. */
export const AWS_PRINCIPAL: ExistingTrust = {
    statements: [FROM_ACCOUNT, trustTokens({ ...FOR_STS, StringLike: { [SUB]: MAIN } })],
    attempt: {},
    named: [OTHER_ACCOUNT, "trust.statements"],
    outcome: { declared: { trust: { statements: [FROM_ACCOUNT] } } },
};

const trustBoth = (host: string): object =>
    trustTokens(
        { StringEquals: { [`${host}:aud`]: AUDIENCE, [`${host}:sub`]: [MAIN, GITLAB_MAIN] } },
        WITH_TAGS,
        host,
    );

/** As in terraform-aws-modules/terraform-aws-iam, which gives each of `oidc_provider_urls` the same subjects. */
export const TWO_PROVIDERS: ExistingTrust = {
    hosts: [GITHUB, GITLAB],
    statements: [GITHUB, GITLAB].map(trustBoth),
    attempt: { subjects: [MAIN, GITLAB_MAIN], allowSessionTags: true },
    named: [`oidc-provider/${GITLAB}`, "trust.statements"],
    outcome: {
        declared: {
            subjects: [MAIN, GITLAB_MAIN],
            allowSessionTags: true,
            trust: { statements: [trustBoth(GITLAB)] },
        },
    },
};
