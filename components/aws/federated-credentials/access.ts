/** Describes who can sign in through FederatedCredentials, and what expires there (docs/adr/0043). */
import { AWS_SIGN_IN_RECOVERY } from "../../../provider/shared/access/stored/record";
import { isDeepStrictEqual } from "node:util";
import { describeCondition, SHORT_KEY_LENGTH, toAnyOf } from "../../../provider/shared/access/alternatives";
import { UNKNOWN, type Unknown } from "../../../provider/engine/resource";
import {
    APPLIES,
    isFullyKnown,
    listAlternatives,
    listExceptions,
    listValues,
    readCondition,
    type Alternative,
    type Entry,
    type Gate,
    type Phrase,
} from "../../../provider/shared/access/gate";
import { matchesAny, parsePattern, patternsOverlap } from "../../../provider/shared/access/patterns";
import type { Removal } from "../../../provider/shared/access/removals";
import type { ReviewRequest } from "../../../provider/shared/access/review";
import { TIED } from "../../../provider/aws/open-subjects";
import { namePrincipal } from "../../../provider/shared/iam/statements";
import { sortBy, sortDistinct } from "../../../provider/shared/group-by";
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
    extends Omit<TrustConditions, "trust">, SamlConditions, Pick<FederatedRoleArgs, "path" | "adopt"> {
    readonly name: string;
    /** Patterns for the provider's clients that it admits. Default: all. */
    readonly clientIds?: readonly string[];
    /** Another identity provider, which it trusts in place of the component's. */
    readonly provider?: TrustedProvider;
    /** Whom else it trusts in place of the provider, such as an account or a service. */
    readonly principal?: string;
    /** Whether strangers can get in as that principal. Default: false. */
    readonly isOpen?: boolean;
    /** The ranges from which callers must come. Default: any. */
    readonly addresses?: readonly string[];
    /** The conditions that are only compared as text. */
    readonly restrictions?: readonly string[];
    /** Whether one of the `restrictions` tests the subject. */
    readonly restrictsSubject?: boolean;
    /** Whether its trust policy is not known, so that it may admit anybody. Default: false. */
    readonly isUnread?: boolean;
}

/** Stands for a provider with another owner in the gate's `unmanaged`. No role can have this name. */
export const SHARED_PROVIDER = "the provider";

/** What a sign-in must meet in one respect, such as its client ID, with the words for the table. */
type Requirement = Pick<Entry, "conditions" | "how">;

/** @param unknown the arguments of which only the known parts are given */
export function describeGate(
    name: string,
    provider: TrustedProvider,
    roles: readonly TrustingRole[],
    unknown: readonly string[] = [],
): Gate {
    const sortedRoles = sortBy(roles, (role) => [role.name]);
    const isOidc = "oidc" in provider;
    const documents = isOidc ? {} : (provider.documents ?? {});
    const hasOwnRole = roles.some(({ adopt = false }) => !adopt);
    return {
        id: "sign-in",
        title: `AWS sign-in "${name}"`,
        entries: sortedRoles.flatMap((role) =>
            listEntries(role, role.provider ?? provider).map((entry) =>
                // Nobody may use an adopted role, so it does not make up for the loss of the other roles.
                role.adopt === true && hasOwnRole ? { ...entry, isAuxiliary: true } : entry,
            ),
        ),
        protectBy: ["subject", ...(roles.some(({ addresses }) => addresses) ? ["address"] : [])],
        unknown: [
            ...Object.keys(documents).filter((argument) => documents[argument] === UNKNOWN),
            ...unknown,
        ],
        unchecked: [
            isOidc
                ? "whether the issuer has these subjects and clients"
                : "whom the identity provider gives these roles",
            ...(!isOidc && listCredentials(provider).length > 1 ? ["which key it signs with"] : []),
            ...sortedRoles
                .filter(({ isUnread }) => isUnread)
                .map((role) => `whom the trust policy of the adopted role ${role.name} admits`),
        ],
        fix: isOidc
            ? `add the new subject, client ID or role beside the old one, deploy, and sign in with it before you remove the old one. For a new issuer, first add it to each role's ${nameArgument("trust.statements")}.`
            : `check that ${nameArgument("saml.metadata")} is from the right identity provider. Keep an old signing key in ${nameArgument("saml.formerMetadata")}, and a role's old name in ${nameArgument("formerNames")}, until the new one works. For a new provider, add a second FederatedCredentials with other role names.`,
        ...AWS_SIGN_IN_RECOVERY,
    };
}

function listEntries(role: TrustingRole, provider: TrustedProvider): Entry[] {
    const { name, principal, clientIds, isUnread = false } = role;
    const isOidc = "oidc" in provider;
    const parts = [
        principal === undefined ? requireProvider(provider, clientIds) : requirePrincipal(principal, role),
        ...(isUnread ? [] : listRequirements(role, !isOidc && principal === undefined)),
    ];
    const conditions = Object.fromEntries(parts.flatMap((part) => Object.entries(part.conditions)));
    if (Object.values(conditions).some((condition) => listAlternatives(condition).length === 0)) return [];
    const toEntry = (who: string, caller: Requirement): Entry => ({
        who,
        how: [...caller.how, ...parts.flatMap(({ how }) => how)],
        groups: [name],
        conditions: { role: { equals: name }, ...caller.conditions, ...conditions },
    });
    if (principal !== undefined)
        return [
            {
                ...toEntry(principal, { conditions: {}, how: [[`as role ${name}`, "role"]] }),
                isAuxiliary: true,
            },
        ];
    if (!isOidc || isUnread) {
        const doubt: Phrase[] = isUnread ? [["by a trust policy that could not be read"]] : [];
        return [toEntry(`role ${name}`, { conditions: {}, how: [[`role ${name}`, "role"], ...doubt] })];
    }
    return listPatterns(role.subjects ?? ["*"], role.excludedClaims?.sub).map((subject) => {
        const who = readCondition(subject)?.replace(/^\?\*$/, "*") ?? "";
        const exceptions = listExceptions(subject).map((each): Phrase => [`except ${each}`, "subject"]);
        return toEntry(who, {
            conditions: { subject },
            how: [[who, "subject"], [`as role ${name}`, "role"], ...exceptions],
        });
    });
}

function requirePrincipal(principal: string, { isOpen = false }: TrustingRole): Requirement {
    const conditions = {
        protocol: { equals: "other" },
        principal: principal === "*" ? { like: "*" } : { equals: namePrincipal(principal) },
        ...(!isOpen && { [TIED]: { equals: APPLIES } }),
    };
    return { conditions, how: [[principal, "principal"]] };
}

/**
 * Describes what the provider accepts: a token for one of the clients, or an assertion signed with one of the keys.
 * @param clientIds patterns for the clients that a role admits. Default: all.
 */
function requireProvider(provider: TrustedProvider, clientIds?: readonly string[]): Requirement {
    const requireAny = (
        issuer: string,
        attribute: string,
        ids: readonly string[],
        common: Entry["conditions"],
    ): Requirement => {
        const { conditions, how } = requireOneOf(attribute, listPatterns(ids));
        return {
            conditions: { ...common, issuer: { equals: issuer }, ...conditions },
            how: [[`from ${issuer}`, "issuer"], ...how],
        };
    };
    if ("oidc" in provider) {
        const accepted = provider.oidc.clientIds.filter(
            (id) => clientIds === undefined || clientIds.includes(id) || matchesAny(clientIds, id),
        );
        return requireAny(provider.oidc.issuer, "clientId", accepted, { protocol: { equals: "oidc" } });
    }
    // The assertion names the provider's ARN, so it fails at a provider with another name.
    const common = { protocol: { equals: "saml" }, providerName: { equals: provider.samlName } };
    if (provider.documents === undefined)
        return { conditions: common, how: [[`from the provider ${provider.samlName}`, "providerName"]] };
    const summaries = Object.values(provider.documents).flatMap(
        (text) => (typeof text === "string" ? summarizeMetadata(text) : undefined) ?? [],
    );
    // Expired certificates count too: IAM does not evaluate their dates.
    const keyIds = summaries.flatMap(({ certificates }) => certificates.map(({ keyId }) => keyId));
    // Validation has ensured that all documents have the same entity ID.
    return requireAny(summaries[0]?.entityId ?? "", "signingKey", keyIds, common);
}

/** Names the provider's client IDs or signing keys. */
export function listCredentials(provider: TrustedProvider): readonly string[] {
    const { issuer, clientId, signingKey } = requireProvider(provider).conditions;
    if (issuer === undefined) return ["its keys"];
    return [
        ...listValues(clientId).map((id) => `the client ID ${id}`),
        ...listValues(signingKey).map(
            (id) => `the signing key ${id.slice(0, SHORT_KEY_LENGTH)} of ${readCondition(issuer) ?? ""}`,
        ),
    ];
}

/** Returns whether two providers accept the same tokens or assertions. */
export function acceptsSame(provider: TrustedProvider, other: TrustedProvider): boolean {
    return isDeepStrictEqual(requireProvider(provider), requireProvider(other));
}

/** Returns whether the identity provider of deployed roles would accept other tokens or assertions. */
export function changesIdentityProvider(deployed: readonly Gate[], planned: readonly Gate[]): boolean {
    const listAccepted = (gates: readonly Gate[]): string =>
        sortDistinct(
            gates
                .flatMap(({ entries }) => entries.filter(({ conditions }) => !conditions.principal))
                .flatMap(({ conditions: { issuer, clientId, providerName, signingKey } }) =>
                    listValues(clientId ?? signingKey ?? providerName).map((id) =>
                        JSON.stringify([issuer, providerName, id]),
                    ),
                ),
        ).join();
    const before = listAccepted(deployed);
    return before !== "" && before !== listAccepted(planned);
}

/** Lists the role's path and each condition of its trust policy, except the subject. */
function listRequirements(role: TrustingRole, isSaml: boolean): readonly Requirement[] {
    const { path = "/", allowSessionTags = false, encryptedAssertions = false, signInRegions } = role;
    const {
        sessionNames = ["*"],
        sourceIdentities,
        claims = {},
        excludedClaims = {},
        restrictions = [],
    } = role;
    const allowFeature = (attribute: string, isAllowed: boolean, text: string): Requirement =>
        isAllowed
            ? { conditions: {}, how: [[text, attribute]] }
            : { conditions: { [attribute]: { equals: "false" } }, how: [] };
    const common: Requirement[] = [
        {
            conditions: { rolePath: { equals: path } },
            how: path === "/" ? [] : [[`path ${path}`, "rolePath"]],
        },
        ...(sessionNames.includes("*") ? [] : [requireOneOf("sessionName", listPatterns(sessionNames))]),
        sourceIdentities === undefined
            ? { conditions: { sourceIdentity: { equals: "" } }, how: [] }
            : requireOneOf("sourceIdentity", listPatterns(sourceIdentities)),
        allowFeature("hasSessionTags", allowSessionTags, "session tags allowed"),
        ...sortDistinct(Object.keys({ ...claims, ...excludedClaims }))
            .filter((claim) => claim !== "sub")
            .map((claim) => requireOneOf(claim, listPatterns(claims[claim], excludedClaims[claim]))),
        ...(role.addresses
            ? [
                  requireOneOf(
                      "address",
                      role.addresses.map((within) => ({ within })),
                  ),
              ]
            : []),
        ...restrictions.map((text): Requirement => ({
            conditions: { [text]: { equals: APPLIES } },
            how: [[text.replace(/^the statement Deny /, "limited by $&"), text]],
        })),
    ];
    if (!isSaml) return common;
    return [
        ...common,
        ...(signInRegions ? [requireOneOf("signInRegion", listPatterns(["global", ...signInRegions]))] : []),
        allowFeature("isEncrypted", encryptedAssertions, "encryption allowed"),
    ];
}

function requireOneOf(attribute: string, alternatives: readonly Alternative[]): Requirement {
    const condition = toAnyOf(alternatives);
    return { conditions: { [attribute]: condition }, how: [describeCondition(attribute, condition)] };
}

/**
 * Converts the values of IAM's `StringLike` and `StringNotLike` for one key.
 * @param patterns undefined if the value may also be missing
 */
function listPatterns(
    patterns: readonly string[] | undefined,
    excluded: readonly string[] = [],
): Alternative[] {
    return sortDistinct(patterns ?? ["*"]).flatMap((pattern) => {
        const like = patterns ? requirePresence(pattern) : pattern;
        const except = sortDistinct(excluded.map(requirePresence)).filter((each) =>
            patternsOverlap(parsePattern(each), parsePattern(like)),
        );
        if (matchesAny(except, like)) return [];
        return /[*?]/.test(like) ? { like, ...(except.length > 0 && { except }) } : { equals: like };
    });
}

/** A value that is present is never empty, which keeps "*" apart from a missing one. */
export function requirePresence(pattern: string): string {
    return pattern.replace(/^\*+$/, "?*");
}

/**
 * Lists the roles whose exclusions newly rule out every token. They have no entry that the review could find fault with.
 * @param roles the argument that has the exclusions, by role
 * @param existing the roles that are deployed
 */
export function listClosedRoles(
    { deployed, planned }: ReviewRequest,
    roles: ReadonlyMap<string, string>,
    existing: readonly string[],
): readonly Removal[] {
    const listOpen = (gates: readonly Gate[]) =>
        new Set(gates.flatMap(({ entries }) => entries.flatMap(({ groups = [] }) => groups)));
    const [before, after] = [listOpen(deployed), listOpen(planned)];
    return (planned.every(isFullyKnown) ? [...roles.keys()] : [])
        .filter((role) => !after.has(role) && (before.has(role) || !existing.includes(role)))
        .map((role) => ({
            kind: "subject",
            from: `the role "${role}"`,
            items: [`each of its subjects: ${nameArgument(roles.get(role) ?? "")} rules out every token`],
            identity: [],
            fix: `take what the role is to admit out of ${nameArgument(roles.get(role) ?? "")}`,
        }));
}

/** People sign in by SAML. With OpenID Connect, a subject may be a pipeline's. */
export function listSamlRoles({ conditions, groups = [], isAuxiliary }: Entry): readonly string[] {
    return readCondition(conditions.protocol) === "saml" && isAuxiliary !== true ? groups : [];
}
