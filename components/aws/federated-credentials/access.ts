/** Describes who can sign in through FederatedCredentials, and what expires there (docs/adr/0043). */
import { UNKNOWN, type Unknown } from "../../../provider/engine/resource";
import type { Condition, Entry, Expiry, Gate } from "../../../provider/shared/access/gate";
import type { FederatedRoleArgs } from "./args";
import type { SamlConditions, TrustConditions } from "./policies";
import { summarizeMetadata } from "./saml-metadata";
import { readDuration, readList, type UncheckedArguments } from "../../shared/access/unchecked-arguments";
import type { Setting } from "../../../provider/shared/access/unchecked";
import { isObject } from "../../shared/arguments/type-guards";

/** The identity provider in IAM. */
export type TrustedProvider =
    | { readonly oidc: { readonly issuer: string; readonly clientIds: readonly string[] } }
    | {
          readonly samlName: string;
          /** The metadata documents, by the name of their argument. */
          readonly documents: Readonly<Record<string, string | undefined | Unknown>>;
      };

/** A role in IAM, with all that its trust policy depends on. Each former name is a role of its own. */
export type TrustingRole = { readonly name: string } & TrustConditions &
    Pick<FederatedRoleArgs, "path" | "adopt"> &
    SamlConditions;

/** One alternative for a part of a sign-in, such as one of the client IDs. An entry combines one for each part. */
interface Alternative {
    readonly conditions: Entry["conditions"];
    /** Its words in the table. */
    readonly text?: string;
}

const ANY: Alternative = { conditions: {} };
/** Limits the entries of a role with several long lists, whose combinations would fill the stack's state. */
const MAX_COMBINATIONS = 256;
const SHORT_KEY_LENGTH = 8;

/** @param unknown the arguments of which only the known parts are given */
export function describeGate(
    name: string,
    provider: TrustedProvider,
    roles: readonly TrustingRole[],
    unknown: readonly string[] = [],
): Gate {
    const sortedRoles = [...roles].sort((a, b) => (a.name < b.name ? -1 : 1));
    const credentials = listCredentials(provider);
    const isOidc = "oidc" in provider;
    const documents = isOidc ? {} : provider.documents;
    const hasOwnRole = roles.some(({ adopt = false }) => !adopt);
    return {
        id: "sign-in",
        title: `AWS sign-in "${name}"`,
        entries: sortedRoles.flatMap((role) =>
            listEntries(role, credentials, isOidc).map((entry) =>
                // An adopted role may admit nobody, so it does not make up for the loss of the other roles.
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
            : "check that `saml.metadata` is from the right identity provider. Keep an old signing key in `saml.formerMetadata`, and a role's old name in `formerNames`, until the new one works. For a new provider, add a second FederatedCredentials with other role names.",
        briefRecovery: "Deploy the last good program as a break-glass identity or root.",
        recovery:
            "Sign in without the identity provider, as a break-glass identity or the account's root user, and deploy the last program that worked.",
    };
}

function listEntries(role: TrustingRole, credentials: readonly Alternative[], isOidc: boolean): Entry[] {
    // An adopted role keeps its path and its trust policy, so the program's conditions do not apply to it.
    const isAdopted = role.adopt === true;
    const parts = [credentials, ...(isAdopted ? [] : listRoleParts(role, isOidc))];
    const combinations = parts.reduce<readonly (readonly Alternative[])[]>(
        (found, part) => found.flatMap((chosen) => part.map((alternative) => [...chosen, alternative])),
        [[]],
    );
    const subjects = isOidc && !isAdopted ? sortDistinct(role.subjects ?? []) : [undefined];
    return subjects.flatMap((subject) =>
        combinations.map((chosen) => {
            const texts = chosen.flatMap(({ text }) => text ?? []);
            return {
                who: subject ?? `role ${role.name}`,
                how: (subject === undefined ? texts : [`as role ${role.name}`, ...texts]).join(", "),
                groups: [role.name],
                conditions: {
                    role: { equals: role.name },
                    ...(subject !== undefined && { subject: toPatternCondition(subject) }),
                    ...Object.fromEntries(chosen.flatMap(({ conditions }) => Object.entries(conditions))),
                },
            };
        }),
    );
}

/** Lists what the provider accepts: a token for one of the clients, or an assertion signed with one of the keys. */
function listCredentials(provider: TrustedProvider): readonly Alternative[] {
    if ("oidc" in provider) {
        const { issuer, clientIds } = provider.oidc;
        return sortDistinct(clientIds).map((clientId) => ({
            conditions: {
                protocol: { equals: "oidc" },
                issuer: { equals: issuer },
                clientId: { equals: clientId },
            },
            text: `from ${issuer}, client ${clientId}`,
        }));
    }
    const summaries = Object.values(provider.documents).flatMap(
        (text) => (typeof text === "string" ? summarizeMetadata(text) : undefined) ?? [],
    );
    // Validation has ensured that all documents have the same entity ID.
    const entityId = summaries[0]?.entityId ?? "";
    // Expired certificates count too: IAM does not evaluate their dates.
    const keyIds = summaries.flatMap(({ certificates }) => certificates.map(({ keyId }) => keyId));
    return sortDistinct(keyIds).map((keyId) => ({
        conditions: {
            protocol: { equals: "saml" },
            // The assertion names the provider's ARN, so it fails at a provider with another name.
            providerName: { equals: provider.samlName },
            issuer: { equals: entityId },
            signingKey: { equals: keyId },
        },
        text: `from ${entityId}, key ${keyId.slice(0, SHORT_KEY_LENGTH)}`,
    }));
}

/** Returns whether the identity provider of deployed roles would accept other tokens or assertions. */
export function changesIdentityProvider(deployed: readonly Gate[], planned: readonly Gate[]): boolean {
    const listAccepted = (gates: readonly Gate[]): string =>
        sortDistinct(
            gates
                .flatMap(({ entries }) => entries)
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
    const listPatterns = (attribute: string, label: string, patterns: readonly string[]): Alternative[] =>
        sortDistinct(patterns).map((pattern) => ({
            // A value that is present is never empty, which keeps "*" apart from a missing source identity.
            conditions: { [attribute]: toPatternCondition(pattern.replace(/^\*+$/, "?*")) },
            text: `${label} ${pattern}`,
        }));
    const allowFeature = (attribute: string, isAllowed: boolean, text: string): Alternative[] => [
        isAllowed ? { conditions: {}, text } : { conditions: { [attribute]: { equals: "false" } } },
    ];
    const commonParts = [
        [{ conditions: { rolePath: { equals: path } }, ...(path !== "/" && { text: `path ${path}` }) }],
        sessionNames === undefined || sessionNames.includes("*")
            ? [ANY]
            : listPatterns("sessionName", "session name", sessionNames),
        sourceIdentities === undefined
            ? [{ conditions: { sourceIdentity: { equals: "" } } }]
            : listPatterns("sourceIdentity", "source identity", sourceIdentities),
        allowFeature("hasSessionTags", allowSessionTags, "session tags allowed"),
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

function hasTooManyCombinations({ subjects, sessionNames, sourceIdentities }: TrustingRole): boolean {
    const lengths = [subjects, sessionNames, sourceIdentities].map((list) => list?.length ?? 1);
    return lengths.reduce((product, length) => product * length) > Math.max(MAX_COMBINATIONS, ...lengths);
}

function listUncheckedConditions(role: TrustingRole): readonly string[] {
    if (role.adopt === true) return [`whom the trust policy of the adopted role ${role.name} admits`];
    return hasTooManyCombinations(role)
        ? [`who has which of the many session names and source identities of the role ${role.name}`]
        : [];
}

/** Converts a value of IAM's `StringLike`. */
function toPatternCondition(pattern: string): Condition {
    return /[*?]/.test(pattern) ? { like: pattern } : { equals: pattern };
}

function sortDistinct(values: readonly string[]): readonly string[] {
    return [...new Set(values)].sort();
}

/**
 * Lists the dates in the SAML metadata. AWS does not enforce them, but an identity provider usually changes its key by
 * then, and AWS refuses the new key until it has the new metadata.
 */
export function listExpiries(name: string, metadata: string, formerMetadata: string | undefined): Expiry[] {
    const { certificates = [], validUntil } = summarizeMetadata(metadata) ?? {};
    const formerCertificates = (summarizeMetadata(formerMetadata ?? "")?.certificates ?? []).filter(
        (former) => !certificates.some(({ keyId }) => keyId === former.keyId),
    );
    const toExpiry = ({ keyId, notAfter }: (typeof certificates)[number], renewal: string): Expiry => ({
        what: `the SAML signing certificate of "${name}" (key ${keyId.slice(0, SHORT_KEY_LENGTH)})`,
        at: notAfter,
        renewal,
    });
    return [
        ...certificates.map((certificate) =>
            toExpiry(
                certificate,
                "Add a new certificate at the identity provider, and deploy its new metadata with the old in `saml.formerMetadata` before it signs with the new key.",
            ),
        ),
        ...formerCertificates.map((certificate) =>
            toExpiry(
                certificate,
                "Switch the identity provider to its new key, then remove `saml.formerMetadata` and deploy.",
            ),
        ),
        ...(validUntil === undefined
            ? []
            : [
                  {
                      what: `the SAML metadata of "${name}"`,
                      at: validUntil,
                      renewal: "Download the metadata again from the identity provider, and deploy it.",
                  },
              ]),
    ];
}

export const FEDERATION_UNCHECKED: UncheckedArguments = {
    "roles.*.maxSessionDuration": [
        readDuration(),
        "whether a profile or the identity provider asks for a longer session, which AWS refuses",
    ],
    guard: [readGuardTargets, "whether anyone in these accounts still needs to create long-lived keys"],
    "guard.breakGlass": [readList(), "whether the remaining break-glass identities exist and can sign in"],
};

/** A further target takes rights away, and one fewer gives them back, so every change counts. */
function readGuardTargets(guard: unknown): Setting {
    const targets = isObject(guard) && isObject(guard.targets) ? Object.values(guard.targets) : [];
    return { value: targets.map(String).sort().join(", ") };
}
