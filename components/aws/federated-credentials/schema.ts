/** Defines the defaults and limits of FederatedCredentials' arguments. */
import { z } from "zod";
import { listClaims } from "../../../provider/aws/claims";
import { isRoleArn, isSamlProviderArn } from "../../../provider/shared/iam/arn";
import { joinNames } from "../../../provider/shared/text/join-names";
import { isPlainObject } from "../../../provider/shared/text/mask-arguments";
import {
    oidcProviderArnField,
    policyArnField,
    regionField,
    tagsField,
} from "../../shared/arguments/aws-fields";
import { protectField, checkedText, durationBetween, textField } from "../../shared/arguments/fields";
import { isPlain } from "../../shared/arguments/plain-values";
import { ifKnown, isGiven, knownEntries, refuseIf, rule } from "../../shared/arguments/rules";
import { mapOf, schemaFor, type Settings } from "../../shared/arguments/schema";
import type {
    FederatedCredentialsArgs,
    FederatedRoleArgs,
    LongLivedKeysGuardArgs,
    OidcTrustArgs,
    SamlTrustArgs,
} from "./args";
import { buildGuardPolicy } from "./policies";
import { findFormerMetadataProblem, findMetadataProblem } from "./saml-metadata";
import { CLAIM_MAPS, estimateTrustLengths, listKnownTexts } from "./trust";
import { findJsonProblem } from "../../../provider/shared/input/json";
import { nameArgument, quoteArgument, spellArgument } from "../../../provider/shared/text/naming";

export type FederationSettings = Settings<FederatedCredentialsArgs, typeof createFederationSchema>;
export type RoleSettings = FederationSettings["roles"][string];

/**
 * The hard limits, which AWS would enforce in the middle of an update. All but the first are lengths of policies.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
 * @see https://docs.aws.amazon.com/organizations/latest/userguide/orgs_reference_limits.html
 */
const LIMITS = { managedPolicies: 25, trust: 8_192, inline: 10_240, guard: 5_120 } as const;
const PRINCIPAL_ARN = /^arn:(?:aws[a-z-]*|\*):iam::(?:[0-9]{12}|\*):(?:root|(?:role|user)\/[\w+=,.@/*?-]+)$/;
const CLIENTS_REMEDY = "Use one or more client IDs, without spaces, * or ?";
const PATTERNS_REMEDY = "Use patterns of letters, digits and _ + = , . @ - with * and ?, or remove it.";
const CLAIM_REMEDY = "List one or more patterns, or remove the claim.";
const NOT_OWNED = `It has no effect with ${quoteArgument("existingArn")}, which leaves the provider as it is. Remove one of the two.`;
const ANY_SUBJECT =
    "Anyone with an account at the issuer could assume the role. List the token subjects that may assume it.";

const OWN_CONDITIONS = [...CLAIM_MAPS, "sessionNames", "sourceIdentities", "allowSessionTags"] as const;
const NO_OWN_STATEMENT = `Without it, the role's other conditions have no effect: they do not apply to ${quoteArgument("trust.statements")}. List the subjects, or move the conditions into those statements.`;

/** IAM also allows a comma, which would split the SAML attribute. */
const nameField = textField(
    /^[\w+=.@-]{1,64}$/,
    "Invalid role name. Use 1 to 64 letters, digits and _ + = . @ -",
);
const patternsField = z.array(textField(/^[\w+=,.@*?-]{1,64}$/, PATTERNS_REMEDY)).min(1, PATTERNS_REMEDY);
const claimsField = z.record(z.string(), z.array(textField(/./, CLAIM_REMEDY)).min(1, CLAIM_REMEDY));
const policyNameField = textField(
    /^[\w+=,.@-]{1,128}$/,
    "Invalid key: each key becomes a policy name in IAM. Use 1 to 128 letters, digits and _ + = , . @ -",
);
const principalField = textField(
    (arn) => PRINCIPAL_ARN.test(arn) && !/:(?:role|user)\/[*?/]+$/.test(arn),
    'Each entry must be the ARN of a role or user, and its name must not consist only of wildcards. Use the form "arn:aws:iam::*:role/break-glass".',
);

const createSamlSchema = (componentName: string) =>
    schemaFor<SamlTrustArgs>()
        .fields({
            metadata: checkedText(findMetadataProblem),
            formerMetadata: z.string(),
            existingArn: textField(
                isSamlProviderArn,
                'Use the form "arn:aws:iam::123456789012:saml-provider/…".',
            ),
            signInRegions: z.array(regionField),
        })
        .check(
            rule((saml, refuse) => {
                if (!isGiven(saml, "existingArn") && !isGiven(saml, "metadata"))
                    refuse(
                        "metadata",
                        "It is missing. Set it to the text of the identity provider's metadata.",
                    );
                for (const key of ["metadata", "formerMetadata", "name", "adoptArn"] as const)
                    if (isGiven(saml, "existingArn") && isGiven(saml, key)) refuse(key, NOT_OWNED);
                const former = saml.formerMetadata;
                const problem = former && findFormerMetadataProblem(ifKnown(saml, "metadata") ?? "", former);
                if (problem) refuse("formerMetadata", problem);
            }),
            rule(({ name = componentName, adoptArn }, refuse) => {
                if (!/^[\w.-]{1,128}$/.test(name))
                    refuse("name", "Invalid provider name. Use 1 to 128 letters, digits and . _ -");
                const reason = `Not the ARN of a SAML provider named ${JSON.stringify(name)}. Set ${spellArgument("saml.name")} to the provider's name as well.`;
                if (adoptArn !== undefined && !(isSamlProviderArn(adoptArn) && adoptArn.endsWith(`/${name}`)))
                    refuse("adoptArn", reason);
            }),
        );

const oidcSchema = schemaFor<OidcTrustArgs>()
    .fields({
        issuer: textField(
            isIssuerUrl,
            "AWS only accepts https URLs on port 443, without a user, query or fragment. Use such a URL, or use saml for a provider in a private network.",
        ),
        clientIds: z.array(textField(/^[^\s*?]{1,255}$/, CLIENTS_REMEDY)).min(1, CLIENTS_REMEDY),
        adoptArn: oidcProviderArnField,
        existingArn: oidcProviderArnField,
    })
    .check(
        refuseIf((oidc) => isGiven(oidc, "existingArn") && isGiven(oidc, "adoptArn"), "adoptArn", NOT_OWNED),
        refuseIf(
            ({ existingArn, issuer }) =>
                existingArn?.endsWith(`:oidc-provider/${issuer.slice("https://".length)}`) === false,
            "existingArn",
            `This is the provider of another issuer. The ARN must end with ${quoteArgument("issuer")}, without https://.`,
        ),
    );

const roleSchema = schemaFor<FederatedRoleArgs>()
    .fields({
        description: z.string().max(1_000, "Use at most 1,000 characters."),
        managedPolicies: z.record(z.string(), z.unknown()).default({}),
        inlinePolicies: mapOf(policyNameField, z.unknown()).default({}),
        adopt: z.boolean().default(false),
        maxSessionDuration: durationBetween("1h", "12h", 'Use "1h" to "12h".').default("1h"),
        path: textField(/^\/(?:[\w+=.@-]+\/)*$/, 'Use the form "/platform/".'),
        sessionNames: patternsField,
        sourceIdentities: patternsField,
        subjects: z.array(textField(/[^*?]/, ANY_SUBJECT)).min(1, ANY_SUBJECT),
        claims: claimsField,
        excludedClaims: claimsField,
        tags: tagsField,
        formerNames: z.array(nameField).default([]),
    })
    .check(
        rule((role, refuse) => {
            const count = Object.keys(ifKnown(role, "managedPolicies") ?? {}).length;
            const tooMany = `The role has ${count} managed policies, and IAM allows at most ${LIMITS.managedPolicies}. Combine some of them.`;
            if (count > LIMITS.managedPolicies) refuse("managedPolicies", tooMany);
            for (const [name, policy] of knownEntries(role.inlinePolicies)) {
                const problem = typeof policy === "string" && findJsonProblem(policy, `The policy "${name}"`);
                if (problem) refuse("inlinePolicies", problem);
            }
            // IAM does not count white space.
            const { length } = knownEntries(role.inlinePolicies)
                .filter(([, policy]) => isComplete(policy))
                .map(([, policy]) => (typeof policy === "string" ? policy : JSON.stringify(policy)))
                .join("")
                .replaceAll(/\s/g, "");
            const tooLong = `The inline policies total ${length} characters, and IAM allows at most ${LIMITS.inline}. Use managed policies instead.`;
            if (length > LIMITS.inline) refuse("inlinePolicies", tooLong);
        }),
    );

const guardSchema = schemaFor<LongLivedKeysGuardArgs>()
    .fields({ breakGlass: z.array(principalField), targets: z.record(z.string(), z.unknown()).default({}) })
    .check(
        refuseIf(
            ({ breakGlass }) =>
                JSON.stringify(buildGuardPolicy(listKnownTexts(breakGlass))).length > LIMITS.guard,
            "breakGlass",
            `The policy would have more than the ${LIMITS.guard} characters that AWS Organizations allows. Use patterns with *.`,
        ),
    );

/** @param given the program's arguments, which show whether a value is plain */
export const createFederationSchema = (name: string, given: FederatedCredentialsArgs) =>
    schemaFor<FederatedCredentialsArgs>()
        .fields({
            saml: createSamlSchema(name),
            oidc: oidcSchema,
            roles: mapOf(nameField, roleSchema),
            roleNamePrefix: textField(/^[\w+=.@-]*$/, "Use letters, digits and _ + = . @ -"),
            guard: guardSchema,
            permissionsBoundary: policyArnField,
            tags: tagsField,
            protect: protectField,
        })
        .check(
            refuseIf(
                (args) => isGiven(args, "saml") === isGiven(args, "oidc"),
                "saml",
                `Set exactly one of saml: { ${spellArgument("metadata")} } and oidc: { ${spellArgument("issuer")}, ${spellArgument("clientIds")} }.`,
            ),
            rule((args, refuse) => {
                const names = listRoleNames(args).map((role) => role.toLowerCase());
                if (new Set(names).size < names.length)
                    refuse(
                        "roles",
                        `Two roles have the same name, including ${spellArgument("formerNames")}; IAM ignores case. Rename one.`,
                    );
                if (args.roleNamePrefix && names.some(({ length }) => length > 64))
                    refuse(
                        "roleNamePrefix",
                        "With it, a role's name has more than the 64 characters that IAM allows. Shorten it.",
                    );
                const isOidc = isGiven(args, "oidc");
                const reason = isOidc
                    ? ANY_SUBJECT
                    : `Only OpenID Connect tokens have a subject. Use ${spellArgument("sessionNames")} instead.`;
                for (const [label, role] of knownEntries(args.roles)) {
                    const trust = ifKnown(role, "trust");
                    const hasOwnStatement = !isOidc || isGiven(role, "subjects");
                    if (
                        isGiven(role, "subjects")
                            ? !isOidc
                            : isOidc && !(trust && isGiven(trust, "statements"))
                    )
                        refuse(`roles["${label}"].subjects`, reason);
                    else if (
                        !hasOwnStatement &&
                        (OWN_CONDITIONS.some((key) => isGiven(role, key)) ||
                            (trust && isGiven(trust, "conditions")))
                    )
                        refuse(`roles["${label}"].subjects`, NO_OWN_STATEMENT);
                    if (
                        ifKnown(role, "permissionsBoundary") === "" &&
                        !isPlain(given.roles[label]?.permissionsBoundary)
                    )
                        refuse(
                            `roles["${label}"].permissionsBoundary`,
                            "The output is empty, which would remove the permissions boundary. Give a policy's ARN, or leave it out.",
                        );
                }
            }),
            rule(({ oidc, roles }, refuse) => {
                for (const [label, role] of knownEntries(roles))
                    for (const map of CLAIM_MAPS)
                        for (const claim of Object.keys(ifKnown(role, map) ?? {})) {
                            const problem = findClaimProblem(oidc, map, claim);
                            if (problem) refuse(`roles["${label}"].${map}["${claim}"]`, problem);
                        }
            }),
            rule((args, refuse) => {
                for (const [role, length] of estimateTrustLengths(name, args)) {
                    const reason = `The role's trust policy would have ${length} characters, and IAM allows at most ${LIMITS.trust}. Use patterns with * in ${spellArgument("sessionNames")}, ${spellArgument("sourceIdentities")} or subjects.`;
                    if (length > LIMITS.trust) refuse(`roles["${role}"]`, reason);
                }
            }),
            refuseIf(
                (args) =>
                    args.guard?.breakGlass.every((arn) => isArnOfAny(arn, listRoleNames(args))) === true,
                "guard.breakGlass",
                "If the identity provider fails, nobody could restore access. Add a role or user that does not depend on the identity provider.",
            ),
        );

/** Requiring a claim that AWS cannot test would admit nobody, and excluding it would exclude nobody. */
function findClaimProblem(
    oidc: { readonly issuer: string } | undefined,
    map: (typeof CLAIM_MAPS)[number],
    claim: string,
): string | undefined {
    if (oidc === undefined) return "Only OpenID Connect tokens have claims. Remove it.";
    if (claim === "aud" || (claim === "sub" && map === "claims"))
        return `Use ${nameArgument("subjects")} for the subject, and ${nameArgument("oidc.clientIds")} for the audience.`;
    const known = listClaims(oidc.issuer.slice("https://".length));
    if (known.includes(claim)) return undefined;
    return `AWS would treat this claim as missing. Remove it, or use one that AWS knows for this issuer: ${joinNames(known)}.`;
}

/** Lists the roles' current and former names. */
function listRoleNames({
    roles,
    roleNamePrefix = "",
}: {
    readonly roles: Readonly<Record<string, { formerNames: string[] }>>;
    readonly roleNamePrefix?: string | undefined;
}): string[] {
    const formerNames = knownEntries(roles).flatMap(([, role]) =>
        listKnownTexts(ifKnown(role, "formerNames")),
    );
    return [...Object.keys(roles).map((key) => roleNamePrefix + key), ...formerNames];
}

/** Lists the roles in IAM. A former name is a role of its own, with the arguments under `label`. */
export function listRoles({
    roles,
    roleNamePrefix = "",
}: FederationSettings): (RoleSettings & Record<"name" | "label", string>)[] {
    return Object.entries(roles).flatMap(([label, role]) =>
        [roleNamePrefix + label, ...role.formerNames].map((name) => ({ ...role, label, name })),
    );
}

function isArnOfAny(arn: string, roleNames: readonly string[]): boolean {
    // `isRoleArn` needs an account ID, so a placeholder replaces the wildcard.
    return (
        isRoleArn(arn.replace("::*:", "::000000000000:")) && roleNames.includes(arn.split("/").at(-1) ?? "")
    );
}

function isIssuerUrl(issuer: string): boolean {
    if (!URL.canParse(issuer)) return false;
    // Rebuilding the URL drops any port, user, query or fragment, so the two match only if there is none.
    const { hostname, pathname } = new URL(issuer);
    return issuer.replace(/\/$/, "") === `https://${hostname}${pathname}`.replace(/\/$/, "");
}

/** Returns whether a rule can read all of a value. */
function isComplete(value: unknown): boolean {
    if (!Array.isArray(value) && !isPlainObject(value)) return isPlain(value);
    const parts = knownEntries<unknown>(value);
    return parts.length === Object.keys(value).length && parts.every(([, part]) => isComplete(part));
}
