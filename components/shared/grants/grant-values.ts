/** Compares the values that a program gives a grant with those that the grant has (docs/adr/0083). */
import { hash } from "node:crypto";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { normalizeLists } from "../../../provider/shared/iam/policy";
import { tryParseJson } from "../../../provider/shared/json";
import { memoize } from "../../../provider/shared/memo";

/** The properties that decide who gets in, at AWS and in Vault. */
export const ACCESS_PROPERTIES =
    `url clientIdLists samlMetadataDocument assumeRolePolicy permissionsBoundary role policy
    policyArn cidrIpv4 referencedSecurityGroupId environment input content
    name path backend roleName policies dataJson groupsClaim oidcScopes boundAudiences boundClaims boundSubject
    tokenPolicies tokenBoundCidrs secretIdBoundCidrs allowedUsers defaultCriticalOptions`.split(/\s+/);

/** Returns a digest that does not depend on how a service spells the values. */
export function digestValues(...values: readonly unknown[]): string {
    return hash("sha256", canonicalJson(values.map(normalize)), "base64").slice(0, 12);
}

/** A refresh fills in zero or false for what has no value. */
export function digestValue(value: unknown): string {
    if (typeof value === "string") return digestText(value);
    return digestValues(value === 0 || value === false ? undefined : value);
}

/** A check digests each policy about eight times. The cache holds those of a few thousand roles. */
const digestText = memoize(digestValues, 16_384);

function normalize(value: unknown): unknown[] {
    return normalizeLists(respell(value) ?? []);
}

/** The comment that VaultPki's own transform appends to a policy. */
const OWNER_MARK = /^# managed by "urn:.*$/m;

/** Services reformat JSON, and drop what is empty or implied. */
function respell(value: unknown): unknown {
    if (typeof value === "string") {
        const document = /^\s*[[{]/.test(value) ? tryParseJson(value) : undefined;
        if (document !== undefined) return respell(document);
        return value.replace(OWNER_MARK, "").replaceAll(/\s|^https:\/\/|\/(32|128)?$/g, "") || undefined;
    }
    if (typeof value !== "object" || value === null) return value ?? undefined;
    const parts = Object.entries(value)
        .map(([key, part]) => [key, respell(part)] as const)
        .filter(([, part]) => part !== undefined);
    if (parts.length === 0) return undefined;
    return Array.isArray(value) ? parts.map(([, item]) => item) : Object.fromEntries(parts);
}
