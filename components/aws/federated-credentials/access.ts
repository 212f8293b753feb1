/** Describes who can sign in through FederatedCredentials, and what expires there (docs/adr/0043). */
import { UNKNOWN, type Unknown } from "../../../provider/engine/resource";
import {
    APPLIES,
    listExceptions,
    readCondition,
    type Entry,
    type Gate,
    type Phrase,
} from "../../../provider/shared/access/gate";
import { matchesAny, parsePattern, patternsOverlap } from "../../../provider/shared/access/patterns";
import type { FederatedRoleArgs } from "./args";
import type { SamlConditions, TrustConditions } from "./policies";
import { summarizeMetadata } from "./saml-metadata";
import { nameArgument } from "../../../provider/shared/text/naming";

/** The identity provider in IAM. */
export type TrustedProvider =
    | { readonly oidc: { readonly issuer: string; readonly clientIds: readonly string[] } }
    | {
          readonly samlName: string;
          /** The metadata documents, by the name of their argument. Absent if the provider has another owner. */
          readonly documents?: Readonly<Record<string, string | undefined | Unknown>>;
      };

/** A role in IAM, with all that its trust policy depends on. Each former name is a role of its own. */
export interface TrustingRole
    extends TrustConditions, SamlConditions, Pick<FederatedRoleArgs, "path" | "adopt"> {
    readonly name: string;
    /** Patterns for the provider's clients that it admits. Default: all. */
    readonly clientIds?: readonly string[];
    /** Whom it trusts in place of the provider. */
    readonly principal?: string;
    /** The conditions that are only compared as text. */
    readonly restrictions?: readonly string[];
    /** Whether one of the `restrictions` tests the subject. */
    readonly restrictsSubject?: boolean;
    /** Whether its trust policy is not known, so that it may admit anybody. Default: false. */
    readonly isUnread?: boolean;
}

/** Stands for a provider with another owner in the gate's `unmanaged`. No role can have this name. */
export const SHARED_PROVIDER = "the provider";

/** One alternative for a part of a sign-in, such as one of the client IDs. An entry combines one for each part. */
interface Alternative {
    readonly conditions: Entry["conditions"];
    /** Its words in the table. */
    readonly how?: readonly Phrase[];
}

const ANY: Alternative = { conditions: {} };
/** Limits the entries of a role with several long lists, whose combinations would fill the stack's state. */
export const MAX_COMBINATIONS = 256;
export const SHORT_KEY_LENGTH = 8;

/** @param unknown the arguments of which only the known parts are given */
export function describeGate(
    name: string,
    provider: TrustedProvider,
    roles: readonly TrustingRole[],
    unknown: readonly string[] = [],
): Gate {
    const sortedRoles = [...roles].sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
    const credentials = listCredentials(provider);
    const isOidc = "oidc" in provider;
    const documents = isOidc ? {} : (provider.documents ?? {});
    const hasOwnRole = roles.some(({ adopt = false }) => !adopt);
    return {
        id: "sign-in",
        title: `AWS sign-in "${name}"`,
        entries: sortedRoles.flatMap((role) =>
            listEntries(role, credentials, isOidc).map((entry) =>
                // Nobody may use an adopted role, so it does not make up for the loss of the other roles.
                role.adopt === true && hasOwnRole ? { ...entry, isAuxiliary: true } : entry,
            ),
        ),
        protectBy: ["subject"],
        unknown: [
            ...Object.keys(documents).filter((argument) => documents[argument] === UNKNOWN),
            ...unknown,
        ],
        unchecked: [
            isOidc
                ? "whether the issuer has these subjects and clients"
                : "whom the identity provider gives these roles",
            ...(!isOidc && credentials.length > 1 ? ["which key it signs with"] : []),
            ...sortedRoles.flatMap(listUncheckedConditions),
        ],
        fix: isOidc
            ? "add the new subject, client ID or role beside the old one, deploy, and sign in with it before you remove the old one. For a new issuer, add a second FederatedCredentials with other role names."
            : `check that ${nameArgument("saml.metadata")} is from the right identity provider. Keep an old signing key in ${nameArgument("saml.formerMetadata")}, and a role's old name in ${nameArgument("formerNames")}, until the new one works. For a new provider, add a second FederatedCredentials with other role names.`,
        briefRecovery: "Deploy the last good program as a break-glass identity or root.",
        recovery:
            "Sign in without the identity provider, as a break-glass identity or the account's root user, and deploy the last program that worked.",
    };
}

function listEntries(role: TrustingRole, credentials: readonly Alternative[], isOidc: boolean): Entry[] {
    const { name, principal, clientIds, isUnread = false } = role;
    if (principal !== undefined) {
        const conditions = {
            role: { equals: name },
            protocol: { equals: "other" },
            principal: { equals: principal },
        };
        return [
            {
                who: principal,
                how: [[`as role ${name}`, "role"]],
                groups: [name],
                conditions,
                isAuxiliary: true,
            },
        ];
    }
    const accepted = credentials.filter(({ conditions }) => {
        const id = readCondition(conditions.clientId) ?? "";
        return clientIds === undefined || clientIds.includes(id) || matchesAny(clientIds, id);
    });
    const subjects =
        isOidc && !isUnread
            ? listPatterns("subject", "", role.subjects ?? ["*"], role.excludedClaims?.sub)
            : [ANY];
    const parts = [accepted, ...(isUnread ? [] : listRoleParts(role, isOidc))];
    const combinations = parts.reduce<readonly (readonly Alternative[])[]>(
        (found, part) => found.flatMap((chosen) => part.map((alternative) => [...chosen, alternative])),
        [[]],
    );
    return subjects.flatMap(({ conditions: own }) =>
        combinations.map((chosen) => {
            const subject = readCondition(own.subject)?.replace(/^\?\*$/, "*");
            const caller: Phrase[] =
                subject === undefined
                    ? [[`role ${name}`, "role"]]
                    : [
                          [subject, "subject"],
                          [`as role ${name}`, "role"],
                      ];
            return {
                who: subject ?? `role ${name}`,
                how: [
                    ...caller,
                    ...listExceptions(own.subject).map((each): Phrase => [`except ${each}`, "subject"]),
                    ...chosen.flatMap(({ how = [] }) => how),
                ],
                groups: [role.name],
                conditions: {
                    role: { equals: role.name },
                    ...own,
                    ...Object.fromEntries(chosen.flatMap(({ conditions }) => Object.entries(conditions))),
                },
            };
        }),
    );
}

/** Lists what the provider accepts: a token for one of the clients, or an assertion signed with one of the keys. */
export function listCredentials(
    provider: TrustedProvider,
): readonly (Alternative & { readonly name: string })[] {
    if ("oidc" in provider) {
        const { issuer, clientIds } = provider.oidc;
        return sortDistinct(clientIds).map((clientId) => ({
            conditions: {
                protocol: { equals: "oidc" },
                issuer: { equals: issuer },
                clientId: { equals: clientId },
            },
            how: [
                [`from ${issuer}`, "issuer"],
                [`client ${clientId}`, "clientId"],
            ],
            name: `the client ID ${clientId}`,
        }));
    }
    // The assertion names the provider's ARN, so it fails at a provider with another name.
    const common = { protocol: { equals: "saml" }, providerName: { equals: provider.samlName } };
    if (provider.documents === undefined)
        return [
            {
                conditions: common,
                how: [[`from the provider ${provider.samlName}`, "providerName"]],
                name: "its keys",
            },
        ];
    const summaries = Object.values(provider.documents).flatMap(
        (text) => (typeof text === "string" ? summarizeMetadata(text) : undefined) ?? [],
    );
    // Validation has ensured that all documents have the same entity ID.
    const entityId = summaries[0]?.entityId ?? "";
    // Expired certificates count too: IAM does not evaluate their dates.
    const keyIds = summaries.flatMap(({ certificates }) => certificates.map(({ keyId }) => keyId));
    return sortDistinct(keyIds).map((keyId) => ({
        conditions: { ...common, issuer: { equals: entityId }, signingKey: { equals: keyId } },
        how: [
            [`from ${entityId}`, "issuer"],
            [`key ${keyId.slice(0, SHORT_KEY_LENGTH)}`, "signingKey"],
        ],
        name: `the signing key ${keyId.slice(0, SHORT_KEY_LENGTH)} of ${entityId}`,
    }));
}

/** Returns whether the identity provider of deployed roles would accept other tokens or assertions. */
export function changesIdentityProvider(deployed: readonly Gate[], planned: readonly Gate[]): boolean {
    const listAccepted = (gates: readonly Gate[]): string =>
        sortDistinct(
            gates
                .flatMap(({ entries }) => entries.filter(({ conditions }) => !conditions.principal))
                .map(({ conditions: { issuer, clientId, providerName, signingKey } }) =>
                    JSON.stringify([issuer, clientId, providerName, signingKey]),
                ),
        ).join();
    const before = listAccepted(deployed);
    return before !== "" && before !== listAccepted(planned);
}

/** Lists the alternatives for the role's path and for each condition of its trust policy, except the subject. */
function listRoleParts(role: TrustingRole, isOidc: boolean): readonly (readonly Alternative[])[] {
    const { path = "/", allowSessionTags = false, encryptedAssertions = false, signInRegions } = role;
    const { sessionNames, sourceIdentities } = hasTooManyCombinations(role)
        ? { sessionNames: undefined, sourceIdentities: role.sourceIdentities && ["*"] }
        : role;
    const { claims = {}, excludedClaims = {}, restrictions = [] } = role;
    const restrict = (text: string): Alternative[] => [
        { conditions: { [text]: { equals: APPLIES } }, how: [[text, text]] },
    ];
    const claimParts = sortDistinct(Object.keys({ ...claims, ...excludedClaims }))
        .filter((claim) => claim !== "sub")
        .map((claim) => {
            const alternatives = listPatterns(claim, claim, claims[claim], excludedClaims[claim]);
            return alternatives.length > 1 && hasTooManyCombinations(role)
                ? restrict(alternatives.map(({ how }) => how?.[0]?.[0]).join(" or "))
                : alternatives;
        });
    const allowFeature = (attribute: string, isAllowed: boolean, text: string): Alternative[] => [
        isAllowed
            ? { conditions: {}, how: [[text, attribute]] }
            : { conditions: { [attribute]: { equals: "false" } } },
    ];
    const commonParts: Alternative[][] = [
        [
            {
                conditions: { rolePath: { equals: path } },
                ...(path !== "/" && { how: [[`path ${path}`, "rolePath"]] }),
            },
        ],
        sessionNames === undefined || sessionNames.includes("*")
            ? [ANY]
            : listPatterns("sessionName", "session name", sessionNames),
        sourceIdentities === undefined
            ? [{ conditions: { sourceIdentity: { equals: "" } } }]
            : listPatterns("sourceIdentity", "source identity", sourceIdentities),
        allowFeature("hasSessionTags", allowSessionTags, "session tags allowed"),
        ...claimParts,
        ...restrictions.map(restrict),
    ];
    if (isOidc) return commonParts;
    return [
        ...commonParts,
        signInRegions === undefined
            ? [ANY]
            : listPatterns("signInRegion", "sign-in page", ["global", ...signInRegions]),
        allowFeature("isEncrypted", encryptedAssertions, "encryption allowed"),
    ];
}

function hasTooManyCombinations({
    subjects,
    sessionNames,
    sourceIdentities,
    claims = {},
}: TrustingRole): boolean {
    const lengths = [subjects, sessionNames, sourceIdentities, ...Object.values(claims)].map(
        (list) => list?.length ?? 1,
    );
    return lengths.reduce((product, length) => product * length) > Math.max(MAX_COMBINATIONS, ...lengths);
}

function listUncheckedConditions(role: TrustingRole): readonly string[] {
    if (role.isUnread === true) return [`whom the trust policy of the adopted role ${role.name} admits`];
    return hasTooManyCombinations(role)
        ? [
              `who has which of the many ${role.claims ? "claims, " : ""}session names and source identities of the role ${role.name}`,
          ]
        : [];
}

/**
 * Converts the values of IAM's `StringLike` and `StringNotLike` for one key.
 * @param patterns undefined if the value may also be missing
 */
function listPatterns(
    attribute: string,
    label: string,
    patterns: readonly string[] | undefined,
    excluded: readonly string[] = [],
): Alternative[] {
    return sortDistinct(patterns ?? ["*"]).flatMap((pattern) => {
        const like = patterns ? requirePresence(pattern) : pattern;
        const except = sortDistinct(excluded.map(requirePresence)).filter((each) =>
            patternsOverlap(parsePattern(each), parsePattern(like)),
        );
        if (matchesAny(except, like)) return [];
        const condition = /[*?]/.test(like)
            ? { like, ...(except.length > 0 && { except }) }
            : { equals: like };
        return {
            conditions: { [attribute]: condition },
            how: [[[`${label} ${pattern}`, ...except].join(" except "), attribute]],
        };
    });
}

/** A value that is present is never empty, which keeps "*" apart from a missing one. */
export function requirePresence(pattern: string): string {
    return pattern.replace(/^\*+$/, "?*");
}

function sortDistinct(values: readonly string[]): readonly string[] {
    return [...new Set(values)].sort();
}

/** People sign in by SAML. With OpenID Connect, a subject may be a pipeline's. */
export function listSamlRoles({ conditions, groups = [], isAuxiliary }: Entry): readonly string[] {
    return readCondition(conditions.protocol) === "saml" && isAuxiliary !== true ? groups : [];
}
