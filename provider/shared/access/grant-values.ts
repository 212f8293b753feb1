/** Compares the values that a program gives a grant with those that the grant has (docs/adr/0083). */
import { createHash } from "node:crypto";
import { canonicalJson } from "../canonical-json";
import { normalizeLists } from "../iam-policy";
import { tryParseJson } from "../json";

/** The properties that decide who gets in, at AWS and in Vault. */
export const ACCESS_PROPERTIES =
    `url clientIdLists samlMetadataDocument assumeRolePolicy permissionsBoundary role policy
    policyArn cidrIpv4 referencedSecurityGroupId environment input content
    name path backend roleName policies dataJson groupsClaim oidcScopes boundAudiences boundClaims boundSubject
    tokenPolicies tokenBoundCidrs secretIdBoundCidrs allowedUsers defaultCriticalOptions`.split(/\s+/);

/** Returns a digest that does not depend on how a service spells the values. */
export function digestValues(...values: readonly unknown[]): string {
    return createHash("sha256")
        .update(canonicalJson(values.map(normalize)))
        .digest("base64")
        .slice(0, 12);
}

/** What a change adds and removes, in any form that has the values. */
export interface ChangedValues {
    readonly added: unknown;
    readonly removed: unknown;
}

/**
 * Tells from the values alone whether a grant is as it was before a change. What it has beyond the plan must all be
 * something that the change removes: anything else shows that a transform rewrites the grant.
 */
export function predatesChange(planned: unknown, actual: unknown, change: ChangedValues): boolean {
    const [wanted, found] = [listValues(normalize(planned)), listValues(normalize(actual))];
    const extra = [...found].filter(([path]) => !wanted.has(path));
    const missing = [...wanted].filter(([path]) => !found.has(path));
    const words = listWords(extra.length > 0 ? change.removed : change.added);
    const isMentioned = ([, value]: [string, string]): boolean => words.has(value);
    return extra.length > 0 ? extra.every(isMentioned) : missing.some(isMentioned);
}

function normalize(value: unknown): unknown[] {
    return normalizeLists(respell(value) ?? []);
}

/** Services reformat JSON, and drop what is empty or implied. */
function respell(value: unknown): unknown {
    if (typeof value === "string") {
        const document = /^\s*[[{]/.test(value) ? tryParseJson(value) : undefined;
        if (document !== undefined) return respell(document);
        return value.replaceAll(/\s|^https:\/\/|\/(32|128)?$/g, "") || undefined;
    }
    if (typeof value !== "object" || value === null) return value ?? undefined;
    const parts = Object.entries(value)
        .map(([key, part]) => [key, respell(part)] as const)
        .filter(([, part]) => part !== undefined);
    if (parts.length === 0) return undefined;
    return Array.isArray(value) ? parts.map(([, item]) => item) : Object.fromEntries(parts);
}

/** Returns each text in a document, by a key that also has its path. Positions in lists do not count. */
function listValues(document: unknown, path = ""): ReadonlyMap<string, string> {
    if (typeof document === "string") return new Map([[`${path}=${document}`, document]]);
    const parts = Object.entries(Object(document) as Readonly<Record<string, unknown>>);
    return new Map(
        parts.flatMap(([key, part]) => [
            ...listValues(part, Array.isArray(document) ? path : `${path}.${key}`),
        ]),
    );
}

function listWords(document: unknown): ReadonlySet<string> {
    const words = [...listValues(document).values()].flatMap((text) => [text, ...text.split(" ")]);
    return new Set(listValues(normalize(words)).values());
}
