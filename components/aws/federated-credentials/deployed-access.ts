/** Reads who can sign in from the properties of a provider and of roles, as IAM or the stack's state has them. */
import { z } from "zod";
import { dropConstantConditions, findPresence, holdsIfMissing } from "../../../provider/aws/claims";
import { matchesAny } from "../../../provider/shared/access/patterns";
import {
    formatClause,
    formatCondition,
    listClauses,
    type Clause,
} from "../../../provider/shared/iam/clauses";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { TrustedProvider, TrustingRole } from "./access";

export type Properties = DeployedChild["outputs"];

const samlProviderSchema = z.object({ name: z.string(), samlMetadataDocument: z.string() });
const oidcProviderSchema = z.object({ url: z.string(), clientIdLists: z.array(z.string()) });

const STRING_OPERATOR = /^(?:For(?:All|Any)Values?:)?String(Not)?(Equals|Like)(?:IfExists)?$/;
const SIGN_IN_PAGE = /^https:\/\/(?:([^.]+)\.)?signin\.[\w.-]+\/saml(\/acs\/.+)?$/;

/** Returns the roles that the component has declared, whose suffix is their IAM name. A program may add others. */
export function filterRoles(children: readonly DeployedChild[]): readonly DeployedChild[] {
    return children.filter(
        ({ type, suffix, outputs }) => type === "aws:iam/role:Role" && suffix === outputs.name,
    );
}

export function findProvider(children: readonly DeployedChild[]): DeployedChild | undefined {
    return children.find(({ type, suffix }) => suffix === "provider" && type.endsWith("Provider"));
}

export function readProvider(properties: Properties | undefined): TrustedProvider | undefined {
    const saml = samlProviderSchema.safeParse(properties).data;
    if (saml !== undefined)
        return { samlName: saml.name, documents: { "saml.metadata": saml.samlMetadataDocument } };
    const oidc = oidcProviderSchema.safeParse(properties).data;
    if (oidc === undefined) return undefined;
    // IAM returns the URL without its scheme.
    const issuer = `https://${oidc.url.replace(/^https:\/\//, "")}`;
    return { oidc: { issuer, clientIds: oidc.clientIdLists } };
}

function getHost(provider: TrustedProvider): string | undefined {
    return "oidc" in provider ? provider.oidc.issuer.slice("https://".length).toLowerCase() : undefined;
}

/** Returns whether a statement's principal is the provider, in the role's account. */
function namesProvider({ principal }: Clause, { arn }: Properties, provider: TrustedProvider): boolean {
    const resource =
        "oidc" in provider
            ? `oidc-provider/${provider.oidc.issuer.slice("https://".length)}`
            : `saml-provider/${provider.samlName}`;
    return principal.endsWith(`${String(arn).split(":")[4] ?? ""}:${resource}`);
}

/** Lists the keys that a trust policy tests, although no sign-in through the provider has them. */
export function listMissingKeys(properties: Properties, provider: TrustedProvider): readonly string[] {
    const keys = listClauses(properties.assumeRolePolicy)
        .filter((clause) => clause.principal === "*" || namesProvider(clause, properties, provider))
        .flatMap(({ conditions }) => conditions.map(({ key }) => key));
    return [...new Set(keys)].filter((key) => findPresence(getHost(provider), key) === "never");
}

/** Returns the role once for each way in which its trust policy admits somebody. */
export function readRole(
    name: string,
    properties: Properties,
    provider: TrustedProvider,
): readonly TrustingRole[] {
    const clauses = listClauses(properties.assumeRolePolicy);
    if (clauses.length === 0) return [{ name, isUnread: true }];
    const host = getHost(provider);
    const signIn = host === undefined ? "sts:assumerolewithsaml" : "sts:assumerolewithwebidentity";
    const isOwn = (clause: Clause): boolean =>
        namesProvider(clause, properties, provider) && !clause.action.includes(" ");
    const allowed = clauses.filter(({ effect }) => effect === "Allow");
    const own = allowed.filter(isOwn).flatMap((clause) => dropConstantConditions(clause, host));
    const select = (wanted: string) => own.filter(({ action }) => matchesAny([action.toLowerCase()], wanted));
    const [signIns, tagging, identifying] = [
        select(signIn),
        select("sts:tagsession"),
        select("sts:setsourceidentity"),
    ];
    // A second statement often allows the tags or the source identity, on the same conditions or fewer.
    const appliesTo = (extra: Clause, { conditions }: Clause): boolean =>
        extra.conditions.every((each) => conditions.map(formatCondition).includes(formatCondition(each)));
    const isForProvider = (clause: Clause): boolean => clause.principal === "*" || isOwn(clause);
    const denials = clauses
        .filter((clause) => !allowed.includes(clause))
        .flatMap((clause) => (isForProvider(clause) ? dropConstantConditions(clause, host) : clause));
    const signInDenials = denials.filter(
        (clause) => isForProvider(clause) && matchesAny([clause.action.toLowerCase()], signIn),
    );
    const principals = new Set(allowed.flatMap((clause) => (isOwn(clause) ? [] : clause.principal)));
    const others = [...principals].map((principal) => ({ name, principal }));
    if (signInDenials.some(({ conditions }) => conditions.length === 0)) return others;
    // Denying the sign-in on one condition is the same as allowing it on the opposite one.
    const inverted = signInDenials.filter(
        ({ conditions }) =>
            conditions.length === 1 &&
            conditions.every(({ operator }) => ["StringEquals", "StringLike"].includes(operator)),
    );
    const exclusions = inverted
        .flatMap(({ conditions }) => conditions)
        .map((each) => ({ ...each, operator: each.operator.replace("String", "StringNot") }));
    const restrictions = [
        ...denials.filter((denial) => !inverted.some((each) => appliesTo(each, denial))),
        ...[...tagging, ...identifying].filter((extra) => !signIns.some((each) => appliesTo(extra, each))),
    ].map(formatClause);
    const ways = signIns.flatMap((clause): TrustingRole[] => {
        const role = {
            name,
            ...(typeof properties.path === "string" && { path: properties.path }),
            allowSessionTags: tagging.some((extra) => appliesTo(extra, clause)),
            ...readConditions(host, [...clause.conditions, ...exclusions], restrictions),
        };
        const isIdentityOptional =
            !role.sourceIdentities && identifying.some((extra) => appliesTo(extra, clause));
        return isIdentityOptional ? [role, { ...role, sourceIdentities: ["*"] }] : [role];
    });
    return [...ways, ...others];
}

/** Sorts a statement's conditions into a role's arguments. Those that no argument can express become `restrictions`. */
function readConditions(
    host: string | undefined,
    conditions: Clause["conditions"],
    common: readonly string[],
): Omit<TrustingRole, "name"> {
    const required: Record<string, string[]> = {};
    const excludedClaims: Record<string, string[]> = {};
    const unsorted: Clause["conditions"][number][] = [];
    const demands = conditions.filter(
        (each) => each.operator === "Null" && each.key.startsWith(`${host}:`) && !holdsIfMissing(each),
    );
    const demanded = demands.map(({ key }) => key);
    for (const condition of conditions.filter((each) => !demands.includes(each))) {
        const { operator, key, values } = condition;
        const isClaim = host !== undefined && key.startsWith(`${host}:`);
        const name = isClaim ? key.slice(host.length + 1) : key;
        const [, not, test] = STRING_OPERATOR.exec(operator) ?? [];
        // With one value for the key, an operator's prefix and suffix make no difference.
        const isPresent = findPresence(host, key) === "always" || (name !== "amr" && demanded.includes(key));
        const isPatterns =
            (test === "Like" || (test === "Equals" && !/[*?]/.test(values.join()))) &&
            (isPresent || holdsIfMissing(condition) === (not !== undefined)) &&
            (isClaim || isPresent || name === "sts:sourceidentity") &&
            (name !== "saml:aud" || values.every((page) => SIGN_IN_PAGE.test(page)));
        // The provider only accepts its own issuer anyway.
        if (name === "iss" && !not && values.some((url) => url.toLowerCase().endsWith(`//${host}`))) continue;
        if (isPatterns && not && isClaim) (excludedClaims[name] ??= []).push(...values);
        else if (isPatterns && !not && !(name in required)) required[name] = [...values];
        else unsorted.push(condition);
    }
    for (const key of demanded) required[key.slice(`${host}:`.length)] ??= ["*"];
    const { sub: subjects, aud: clientIds, "saml:aud": pages, ...others } = required;
    const { "sts:rolesessionname": sessionNames, "sts:sourceidentity": sourceIdentities, ...claims } = others;
    const signInRegions = pages?.flatMap((page) => SIGN_IN_PAGE.exec(page)?.[1] ?? []);
    const lists = { subjects, clientIds, sessionNames, sourceIdentities, claims, excludedClaims };
    return {
        ...lists,
        restrictions: [...common, ...unsorted.map((each) => `the condition ${formatCondition(each)}`)],
        restrictsSubject: unsorted.some(({ key }) => key.endsWith(":sub")),
        ...(signInRegions?.includes("*") === false && { signInRegions }),
        encryptedAssertions: pages?.some((page) => page.includes("/acs/")) ?? false,
    };
}
