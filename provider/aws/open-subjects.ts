/**
 * Finds the subjects of roles, at AWS or Vault, that strangers can meet, at issuers that give tokens to anyone with an account.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/id_roles_providers_oidc_secure-by-default.html
 */
import { restrictEntry } from "../shared/access/alternatives";
import { canonicalJson } from "../shared/canonical-json";
import { createCoverageCheck, splitEntries } from "../shared/access/coverage";
import { APPLIES, listAlternatives, readCondition, type Entry, type Gate } from "../shared/access/gate";
import type { Removal } from "../shared/access/removals";
import type { ReviewRequest } from "../shared/access/review";
import type { Clause } from "../shared/access/statements/conditions";
import { OPEN_TO_STRANGERS } from "../shared/access/table";
import { formatItems } from "../shared/access/text";
import { locatePage } from "../shared/manual";
import { nameArgument } from "../shared/text/naming";
import { findPresence, holdsIfMissing, listClaims } from "./claims";

/** Pairs of a standard claim and of the patterns for it that the tokens of at most one owner match. */
type Pins = readonly (readonly [claim: string, patterns: RegExp])[];

/** A whole name or ID, which a path may follow. */
const OWNER = /^[^*?/]+(\/|$)/;
/** GitHub's and GitLab's claims for the owner that only Vault can test. */
const OWNER_NAMES = ["repository_owner", "namespace_path", "project_path"];
/** One subject, or a pattern whose first field is whole, as in `organization:example:*`. */
const FIRST_FIELD: Pins[number] = ["sub", /^[^*?]+$|^\w+:[^*?:/]+[:/]/];

/**
 * The caller chooses the audience, so it only counts where listed. Pulumi Cloud is absent because its audience is always
 * the organisation. So are the issuers with the owner in their URL, such as that of a GitHub enterprise.
 */
const PUBLIC_ISSUERS: readonly (readonly [issuer: RegExp, pins: Pins])[] = [
    [
        /^(vs)?token\.actions\.githubusercontent\.com$/,
        [
            // A template may put the owner anywhere, or leave it out. GitHub escapes the colons in values.
            ["sub", /(^|:)(repo|repository(_owner)?(_id)?|enterprise(_id)?|workflow_ref):[^*?:/@]+([:/@]|$)/],
            // No token matches a subject that does not begin with the name of a claim.
            [
                "sub",
                /^(?!re[fp]|actor|aud|base_|check_|en[tv]|event|head_|iss|job_|pull_|run|sha|workflow)[^*?:]+(:|$)/,
            ],
        ],
    ],
    [/^oidc\.vercel\.com$/, [FIRST_FIELD, ["aud", /^https:\/\/vercel\.com\/./]]],
    [
        /^(gitlab\.com|agent\.buildkite\.com|app(\.eu)?\.terraform\.io|oidc\.codefresh\.io|scalr\.io|proidc\.upbound\.io|tokens\.cloud\.shisho\.dev|studio\.datachain\.ai\/api|oidc-configuration\.audit-log\.githubusercontent\.com)$/,
        [FIRST_FIELD],
    ],
    [
        /^accounts\.google\.com$/,
        [
            ["sub", OWNER],
            // For a service account, AWS takes its numeric ID as the audience.
            ["aud", /^\d+$/],
            ["email", /^[^*?]+$|@(?!(gmail|googlemail|(developer|appspot)\.gserviceaccount)\.com$)[^*?]+$/],
        ],
    ],
];

/** The attribute that an entry for a further principal has, unless strangers can meet its conditions. */
export const TIED = "the limit to known callers";

/** The attribute of a condition that is only compared as text, with its operator, key and values. */
const CONDITION_TEXT = /^the condition (\S*String(?:Equals|Like)\w*) (\S+) (.*)$/;

/** Returns what to report if a subject leaves the owner open and no claim pins it. It has no secret. */
export function findOpenSubjects({
    title,
    entries,
}: Pick<Gate, "title" | "entries">): Record<"text" | "remedy", string> | undefined {
    const open = entries.flatMap(selectOpen);
    const subjects = open.map(({ who, conditions, isSecret }) =>
        isSecret === true ? "[secret]" : `${who} (role ${readCondition(conditions.role) ?? ""})`,
    );
    if (open.length === 0) return undefined;
    const hasPrincipal = open.some(({ conditions }) => conditions.principal);
    const cause = hasPrincipal
        ? "nothing limits the callers to yours"
        : "anyone can get a token from the issuer, and the owner is left open";
    return {
        text: `${OPEN_TO_STRANGERS} at ${title}: ${cause} in ${formatItems(subjects)}.`,
        remedy: `Put ${hasPrincipal ? TYING : formatPinning()}.`,
    };
}

const TYING =
    "the callers' ARNs in the statement's Principal, or a condition such as aws:PrincipalOrgID in it";

function formatPinning(): string {
    return `the owner's whole name in each subject, as in GitHub's "repo:example/*", or require the owner in ${nameArgument("claims")}: see "Public issuers" in ${locatePage("docs/reference/federated-credentials.md")}`;
}

/** A stranger chooses these freely, or they are not in the token. */
const CHOSEN_ATTRIBUTES = ["clientId", "sessionName", "sourceIdentity", "hasSessionTags", "rolePath"];

/** Lists the open subjects that admit a stranger whom their role does not admit today. Each is confirmed by itself. */
export function listOpenings({ deployed, planned, secretRevision = 0 }: ReviewRequest): readonly Removal[] {
    const listOpen = (gates: readonly Gate[]): Entry[] =>
        gates
            .flatMap(({ entries }) => entries.flatMap(selectOpen))
            .map((entry) => {
                const own = Object.entries(entry.conditions).filter(
                    ([name]) => !CHOSEN_ATTRIBUTES.includes(name),
                );
                return { ...entry, conditions: Object.fromEntries(own) };
            });
    const before = listOpen(deployed);
    const coverage = createCoverageCheck(before);
    const opened = splitEntries(listOpen(planned), before).filter(
        ({ conditions }) => coverage(conditions) !== "all",
    );
    const distinct = new Map(opened.map((entry) => [canonicalJson(entry.conditions), entry]));
    return [...distinct.values()].map(({ who, conditions, isSecret = false }, index) => ({
        kind: conditions.principal ? "openPrincipal" : "opening",
        from: `the role "${readCondition(conditions.role) ?? ""}"`,
        items: [isSecret ? "[secret]" : who],
        // A short digest of a secret subject could be reversed by trying names, so its position stands for it.
        identity: isSecret ? [secretRevision, before.length, index] : conditions,
        fix: `put ${conditions.principal ? TYING : formatPinning()}`,
    }));
}

/** Lists what pins the owner at an issuer. Returns undefined unless it gives tokens to anyone. */
function listPins(issuer: string): Pins | undefined {
    const [, pins] = PUBLIC_ISSUERS.find(([pattern]) => pattern.test(issuer)) ?? [];
    return (
        pins && [
            ...pins,
            ...OWNER_NAMES.map((claim) => [claim, OWNER] as const),
            ...listClaims(issuer, ["owner", "optionalOwner"]).map((claim) => [claim, OWNER] as const),
        ]
    );
}

function toHost(issuer: string): string {
    return issuer.toLowerCase().replaceAll(/^https:\/\/|[./]+$/g, "");
}

/** @param required the conditions that a token must meet. A key is a claim, which may follow the issuer. */
export function admitsStrangers(issuer: string, required: readonly Clause[]): boolean {
    const host = toHost(issuer);
    const isPinned = ([claim, pin]: Pins[number]): boolean =>
        required.some(
            ({ key, values }) =>
                key.toLowerCase().replace(`${host}:`, "") === claim &&
                values.every((value) => pin.test(value)),
        );
    return listPins(host)?.some(isPinned) === false;
}

/** Returns the part of an entry in which no value pins the owner, if there is one. */
function selectOpen(entry: Entry): Entry | [] {
    const { conditions } = entry;
    // Releases up to 0.7.0 recorded a further principal without its conditions, and without the role's path.
    if (conditions.principal) return conditions.rolePath && !conditions[TIED] ? entry : [];
    const issuer = toHost(readCondition(conditions.issuer) ?? "");
    const pins = listPins(issuer);
    // An entry has no subject if its role's trust policy could not be read. The gate lists that as unchecked.
    if (pins === undefined || conditions.subject === undefined) return [];
    let open = entry;
    for (const [attribute, condition] of Object.entries(conditions)) {
        const unpinned = listAlternatives(condition).filter((alternative) => {
            const [claim, patterns] = readClaim(issuer, attribute, readCondition(alternative) ?? "");
            return !pins.some(([name, pin]) => name === claim && patterns.every((each) => pin.test(each)));
        });
        if (unpinned.length === 0) return [];
        open = restrictEntry(open, attribute, unpinned);
    }
    return open;
}

/** Returns the claim that a condition requires, if any, and the patterns of which one must match. */
function readClaim(
    issuer: string,
    attribute: string,
    value: string,
): readonly [claim: string, patterns: readonly string[]] {
    if (value !== APPLIES)
        return [{ subject: "sub", clientId: "aud", audience: "aud" }[attribute] ?? attribute, [value]];
    const [, operator = "", key = "", text = ""] = CONDITION_TEXT.exec(attribute) ?? [];
    const values = text.split(" or ");
    const isRequired = findPresence(issuer, key) === "always" || !holdsIfMissing({ operator, values });
    return [isRequired ? key.replace(`${issuer}:`, "") : "", values];
}
