/** Compares the values that a program gives a grant with those that the grant has (docs/adr/0083). */
import { canonicalJson } from "../canonical-json";
import { normalizeLists } from "../iam-policy";
import { tryParseJson } from "../json";
import { isPlainObject } from "../text/mask-arguments";
import type { Gate } from "./gate";

type Properties = Readonly<Record<string, unknown>>;

/** The properties that decide who gets in, at AWS and in Vault. */
export const ACCESS_PROPERTIES =
    `url clientIdLists samlMetadataDocument assumeRolePolicy permissionsBoundary role policy
    policyArn cidrIpv4 referencedSecurityGroupId environment input content
    name path backend roleName policies dataJson groupsClaim oidcScopes boundAudiences boundClaims boundSubject
    tokenPolicies tokenBoundCidrs secretIdBoundCidrs allowedUsers defaultCriticalOptions`.split(/\s+/);

/**
 * Lists the properties in which `actual` is not as planned, apart from spelling. Teams add to IAM's documents with
 * transforms, which a component cannot see. So more than is planned only counts there if the change removes it.
 * @param removed the entries that the change removes
 */
export function listDifferences(planned: Properties, actual: Properties, removed: readonly Gate[]): string[] {
    return Object.keys(planned).filter((property) => {
        if (planned[property] === actual[property]) return false;
        const [wanted = [], found = []] = [planned, actual].map((each) =>
            normalizeLists(respell(selectOwn(property, each[property])) ?? []),
        );
        const listParts = PARTS[property];
        if (listParts === undefined) return canonicalJson(wanted) !== canonicalJson(found);
        const [needed, present] = [listParts(wanted), listParts(found)];
        const extra = [...present].flatMap(([key, words]) =>
            needed.has(key) ? [] : [...words, ...(ROLE_FEATURES.test(key) ? [String(planned.name)] : [])],
        );
        return [...needed.keys()].some((key) => !present.has(key)) || mentionsAny(removed, extra);
    });
}

/** An entry does not spell these parts of a trust policy, but it names their role. */
const ROLE_FEATURES = /\.Action=sts:TagSession$|\.SAML:aud=/;

/** Splits a document into parts, each with the words by which a gate's entries would mention it. */
const PARTS: Readonly<Record<string, ((document: unknown[]) => ReadonlyMap<string, string[]>) | undefined>> =
    {
        assumeRolePolicy: listValues,
        permissionsBoundary: listValues,
        policy: listStatements,
    };

/** A statement without actions is mentioned as `*`. A policy of Vault is a single part. */
function listStatements([policy]: unknown[]): ReadonlyMap<string, string[]> {
    const { Statement = [policy] } = Object(policy) as { Statement?: unknown[] };
    return new Map(
        Statement.map((each) => [
            canonicalJson(each),
            (Object(each) as { Action?: string[] }).Action ?? ["*"],
        ]),
    );
}

/** Monitoring tools add their own variables to every Lambda function. */
function selectOwn(property: string, value: unknown): unknown {
    if (property !== "environment" || !isPlainObject(value)) return value;
    const variables = Object.entries(isPlainObject(value.variables) ? value.variables : {});
    return Object.fromEntries(variables.filter(([name]) => name.startsWith("PORTCULLIS_")));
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
function listValues(document: unknown, path = ""): ReadonlyMap<string, string[]> {
    if (typeof document === "string") return new Map([[`${path}=${document}`, [document]]]);
    const parts = Object.entries(Object(document) as Properties);
    return new Map(
        parts.flatMap(([key, part]) => [
            ...listValues(part, Array.isArray(document) ? path : `${path}.${key}`),
        ]),
    );
}

function mentionsAny(gates: readonly Gate[], values: readonly string[]): boolean {
    if (values.length === 0) return false;
    const texts = gates.flatMap(({ entries }) =>
        entries.flatMap(({ conditions, rights, limits }) =>
            [...listValues([conditions, rights, limits]).values()].flat(),
        ),
    );
    const words = new Set(texts.flatMap((text) => [text, ...text.split(" ")]).map(respell));
    return values.some((value) => words.has(value));
}
