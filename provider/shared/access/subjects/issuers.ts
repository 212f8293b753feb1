/**
 * Knows which issuers give tokens to pipelines, which forms their subjects have, and what a subject says of other claims.
 * @see https://docs.github.com/en/actions/reference/security/oidc
 * @see https://docs.gitlab.com/ci/secrets/id_token_authentication/
 * @see https://developer.hashicorp.com/terraform/cloud-docs/dynamic-provider-credentials/workload-identity-tokens
 */
import { conditionsOverlap, toCondition } from "../coverage";
import { listValues, readCondition, type Entry } from "../gate";
import { fitsForm } from "../patterns";

interface Issuer {
    /** Matches its URL, without the scheme. */
    readonly url: RegExp;
    /** Its subjects, as `fitsForm` takes them. */
    readonly forms?: readonly string[];
    /** The fields that a subject's template may list, in any order, with the forms of their values. */
    readonly fields?: readonly (readonly [name: RegExp, values: readonly string[]])[];
    /** What fits a form, although the issuer never sends it. */
    readonly mistake?: RegExp;
    readonly example: string;
}

const ANY_VALUE = ["", "<text>"];
const GITHUB: Issuer = {
    url: /^token\.actions\.(githubusercontent|[^/]+\.ghe)\.com(\/|$)|\/_services\/token$/,
    fields: [
        [/^repo$/, ["<name>/<name>", "<name>@<id>/<name>@<id>"]],
        [/^pull_request$/, []],
        [/^ref$/, ["refs/<path>"]],
        [
            /^((actor|enterprise|repository(_owner)?|check_run|environment(_node)?)(_id)?|(job_)?workflow(_ref|_sha)?|(base|head)_ref|event_name|issuer_scope|ref_(type|protected)|repository_visibility|repo_property_.+|run_(id|number|attempt)|runner_environment|sha)$/,
            ANY_VALUE,
        ],
    ],
    mistake: /^repo:[^:]+\.git:|refs\/(heads|tags)\/refs\/|\$\{[^:]*\}/,
    example:
        '"repo:<owner>/<name>:" and then "ref:refs/heads/<branch>", "ref:refs/tags/<tag>", "environment:<name>" or "pull_request"',
};

const EKS: Issuer = {
    url: /^oidc[.-]eks\.[^/]+\/id\//,
    forms: ["system:serviceaccount:<name>:<name>"],
    example: '"system:serviceaccount:<namespace>:<name>"',
};

const WORKSPACE_OR_STACK = ["workspace:<name>:run_phase", "stack:<text>:deployment:<text>:operation"];
const ISSUERS: readonly Issuer[] = [
    GITHUB,
    EKS,
    {
        url: /^gitlab\.[^/]+$/,
        // People sign in at the same issuer, and have their ID as the subject.
        forms: ["<id>"],
        fields: [
            [/^project_path$/, ["<name>/<path>"]],
            [/^ref_type$/, ["branch", "tag"]],
            [/^(ref|project_id|ref_protected|environment_protected|deployment_tier)$/, ANY_VALUE],
        ],
        mistake: /:ref:refs\/(heads|tags)\//,
        example: '"project_path:<group>/<project>:ref_type:<branch or tag>:ref:<name>"',
    },
    {
        url: /^app(\.eu)?\.terraform\.io$/,
        forms: [
            ...WORKSPACE_OR_STACK.flatMap((run) =>
                ["plan", "apply"].map((phase) => `organization:<name>:project:<text>:${run}:${phase}`),
            ),
            "organization:<name>:module:<text>:operation:test_run",
        ],
        example: '"organization:<name>:project:<name>:workspace:<name>:run_phase:<plan or apply>"',
    },
];

const PIPELINE_ISSUERS =
    /^(agent\.buildkite\.com|oidc\.(circleci\.com|vercel\.com|codefresh\.io)|api\.(bitbucket\.org|pulumi\.com)|vstoken\.dev\.azure\.com|[^/]+\.spacelift\.io|scalr\.io)(\/|$)/;
/** A self-hosted issuer may have any URL. */
const PIPELINE_SUBJECTS = /^(repo|project_path|project_id|organization|system:serviceaccount):/;

/** GitHub's and GitLab's IDs are numbers, which people mistake for names. */
const NUMERIC_CLAIM = /^(actor|enterprise|repository(_owner)?|namespace|project|user)_id$/;

/** The claims that name where a job runs, and so change along with its subject. */
export const JOB_CLAIMS = [
    "repository",
    "repository_id",
    "repository_owner_id",
    "project_id",
    "namespace_id",
    "ref",
    "build_branch",
    "environment",
    "workflow",
    "job_workflow_ref",
];

/** At Vault, a service account stands for its token's subject. */
export const SUBJECT_ATTRIBUTES = ["subject", "serviceAccount"];

export function readSubject({ conditions }: Entry): string | undefined {
    return readCondition(conditions.subject ?? conditions.serviceAccount);
}

function readIssuer({ conditions }: Entry): string {
    return (readCondition(conditions.issuer) ?? "").toLowerCase().replaceAll(/^https:\/\/|\/+$/g, "");
}

/** Any other subject may be a person's. */
export function isPipeline(entry: Entry): boolean {
    const [issuer, subject] = [readIssuer(entry), readSubject(entry)];
    if (subject === undefined) return false;
    if (entry.conditions.serviceAccount !== undefined) return true;
    return GITHUB.url.test(issuer) || PIPELINE_ISSUERS.test(issuer) || PIPELINE_SUBJECTS.test(subject);
}

/** Describes the issuer's subjects, if the entry's matches none of them. */
export function findExpectedForm(entry: Entry): string | undefined {
    const subject = readCondition(entry.conditions.subject);
    const issuer = ISSUERS.find(({ url }) => url.test(readIssuer(entry)));
    if (subject === undefined || issuer === undefined) return undefined;
    const { forms = [], fields, mistake, example } = issuer;
    // A policy variable may stand for any text.
    const pattern = subject.replaceAll(/\$\{.*?\}/g, "*");
    const fits =
        forms.some((form) => fitsForm(pattern, form)) || (fields && fitsFields(pattern.split(":"), fields));
    return fits && mistake?.test(subject) !== true ? undefined : example;
}

/** Returns whether some template gives a subject with these parts. A `*` may stand for further fields. */
function fitsFields(parts: readonly string[], fields: NonNullable<Issuer["fields"]>): boolean {
    // The positions at which a field may begin.
    const starts = new Set([0]);
    for (const start of starts) {
        const [name, value] = parts.slice(start);
        if (name === undefined) return true;
        const values = fields.find(([names]) => names.test(name))?.[1];
        const fitsValue =
            value !== undefined && values?.some((form) => fitsForm(value.replace(/\*.*/, "*"), form));
        if (values?.length === 0 || /[*?]/.test(name)) starts.add(start + 1);
        if (fitsValue === true || /[*?]/.test(name)) starts.add(start + 2);
        if (fitsValue === true && value.includes("*")) starts.add(start + 3);
    }
    return false;
}

/** Returns a claim whose condition no token with the entry's subject meets. */
export function findContradictedClaim(entry: Entry): string | undefined {
    const { conditions } = entry;
    const subject = readCondition(conditions.subject);
    const issuer = ISSUERS.find(({ url }) => url.test(readIssuer(entry)));
    // The parts of a service account's subject are not names of claims.
    if (subject === undefined || issuer === undefined || issuer === EKS) return undefined;
    const isName = (value: string): boolean => /[^\d*?]/.test(value);
    const misnamed = Object.keys(conditions).find(
        (claim) => NUMERIC_CLAIM.test(claim) && listValues(conditions[claim]).every(isName),
    );
    if (misnamed !== undefined) return misnamed;
    const fields = [...subject.matchAll(/([^:]+):([^:]+)/g)].map(([, claim = "", value]) => [claim, value]);
    if (issuer === GITHUB) {
        const hasNoEnvironment = /^repo:[^:]+:pull_request$/.test(subject);
        // Only an exclusion has the pattern "*", which a missing claim meets too.
        const requiresEnvironment =
            conditions.environment && !listValues(conditions.environment).includes("*");
        if (hasNoEnvironment && requiresEnvironment) return "environment";
        const [, repository = "*/*"] = /^repo:([^:]+)/.exec(subject) ?? [];
        fields.push(
            ["ref", "refs/*"],
            ["repository", repository.replaceAll(/@[^/]*/g, (id) => (id.includes("*") ? "*" : ""))],
            ["repository_owner_id", /@([^/]+)\//.exec(repository)?.[1]],
            ["repository_id", /\/.*@(.+)/.exec(repository)?.[1]],
        );
    }
    return fields.find(([claim = "", value]) => {
        // A wildcard may reach into the next field.
        const pattern = value?.replace(/\*.*/, "*").replaceAll("%3A", ":");
        return (
            pattern !== undefined && !conditionsOverlap({ [claim]: toCondition(claim, pattern) }, conditions)
        );
    })?.[0];
}
