/** Compares the values that a program gives a grant with those that the grant has (docs/adr/0083). */
import { hash } from "node:crypto";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { normalizeLists } from "../../../provider/shared/iam/policy";
import { tryParseJson } from "../../../provider/shared/json";
import type { Entry } from "../../../provider/shared/access/gate";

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

export interface GrantChange {
    readonly deployed: readonly Entry[];
    /** The entries that an unfinished update may have added. */
    readonly unsettled: readonly Entry[];
    readonly planned: readonly Entry[];
    /** The outputs of the grants that the change deletes. */
    readonly deleted: readonly Readonly<Record<string, unknown>>[];
}

export interface GrantValue {
    /** The name of the grant or its role, by which entries may refer to it. */
    readonly name: unknown;
    readonly planned: unknown;
    readonly actual: unknown;
    /** Whether it has changed in this run, which a refresh can also do. */
    readonly isWritten: boolean;
}

/** A transform may well add these, so they show nothing by themselves. */
const COMMON_WORDS = /^(\*|true|false)$/;

/** Tells from the values alone whether a grant is as it was before a change, although a transform may rewrite it. */
export function predatesChange(
    { name, planned, actual, isWritten }: GrantValue,
    change: GrantChange,
): boolean {
    const [wanted, found] = [listValues(normalize(planned)), listValues(normalize(actual))];
    const extra = [...found].flatMap(([path, word]) => (wanted.has(path) ? [] : word));
    const missing = [...wanted].flatMap(([path, word]) => (found.has(path) ? [] : word));
    const isOwn = ({ conditions }: Entry): boolean =>
        Object.values(conditions).some((condition) => "equals" in condition && condition.equals === name);
    const isNamed = [change.deployed, change.unsettled, change.planned].some((entries) =>
        entries.some(isOwn),
    );
    const listOnlyIn = (
        one: readonly Entry[],
        other: readonly Entry[],
        select: (entry: Entry) => unknown[],
    ): string[] => {
        const read = (entries: readonly Entry[]): ReadonlySet<string> =>
            listWords([...new Set(entries.filter((entry) => !isNamed || isOwn(entry)).flatMap(select))]);
        const others = read(other);
        return [...read(one)].filter((word) => !others.has(word));
    };
    const hasCaller = (words: string[], callers: string[]): boolean =>
        callers.some((word) => words.includes(word) && !COMMON_WORDS.test(word));
    const selectConditions = ({ conditions }: Entry): unknown[] => [conditions];
    const before = [...change.deployed, ...change.unsettled];
    if (hasCaller(extra, listOnlyIn(before, change.planned, selectConditions))) return true;
    if (isWritten) return false;
    // A single value that differs has been replaced, as a name is by a transform.
    if (wanted.size > 1 && hasCaller(missing, listOnlyIn(change.planned, change.deployed, selectConditions)))
        return true;
    if (extra.length > 0) {
        const removed = listOnlyIn(before, change.planned, ({ role }) => [role?.rights, role?.limits]);
        return extra.every((word) => removed.includes(word));
    }
    // What a deleted grant allows may be moving to this one, even within an unchanged gate.
    const moving =
        change.deleted.length === 0
            ? []
            : listOnlyIn(change.planned, change.deployed, ({ role }) => [role?.rights]);
    const deleted = listWords(change.deleted.map(({ policy }) => policy));
    return missing.some((word) => moving.includes(word) || deleted.has(word));
}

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
