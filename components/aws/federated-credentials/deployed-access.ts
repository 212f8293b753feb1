/** Reads who can sign in from the properties of a provider and of roles, as IAM or the stack's state has them. */
import { z } from "zod";
import { isOpenTo } from "../../../provider/aws/access/statements";
import { dropConstantConditions, findPresence, holdsIfMissing } from "../../../provider/aws/claims";
import { matchesAny } from "../../../provider/shared/access/patterns";
import { groupBy } from "../../../provider/shared/group-by";
import {
    formatClause,
    formatCondition,
    listClauses,
    type Clause,
} from "../../../provider/shared/iam/clauses";
import { namePrincipal } from "../../../provider/shared/iam/statements";
import { isRange } from "../../../provider/shared/ranges";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { TrustedProvider, TrustingRole } from "./access";

export type Properties = DeployedChild["outputs"];

const samlProviderSchema = z.object({ name: z.string(), samlMetadataDocument: z.string() });
const oidcProviderSchema = z.object({ url: z.string(), clientIdLists: z.array(z.string()) });

const STRING_OPERATOR = /^(?:For(?:All|Any)Values?:)?String(Not)?(Equals|Like)(?:IfExists)?$/;
/** An OpenID Connect provider in IAM, or one that AWS has built in. */
const ISSUER = /:oidc-provider\/(.+)|^(accounts\.google\.com|cognito-identity\.amazonaws\.com)$/;
const ASSUME = ["sts:assumerole", "sts:assumerolewithsaml", "sts:assumerolewithwebidentity"];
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

/** Returns the end of a provider's ARN. */
export function nameProvider(provider: TrustedProvider): string {
    return "oidc" in provider
        ? `oidc-provider/${provider.oidc.issuer.slice("https://".length)}`
        : `saml-provider/${provider.samlName}`;
}

function getHost(provider: TrustedProvider): string | undefined {
    return "oidc" in provider ? provider.oidc.issuer.slice("https://".length).toLowerCase() : undefined;
}

/** Returns whether a statement's principal is the provider, in the role's account. */
function namesProvider({ principal }: Clause, { arn }: Properties, provider: TrustedProvider): boolean {
    return principal.endsWith(`${String(arn).split(":")[4] ?? ""}:${nameProvider(provider)}`);
}

/** Returns the identity provider that a principal names. Which clients it has is not known, so it may have any listed. */
function toProvider(principal: string, clientIds: readonly string[] = ["*"]): TrustedProvider | undefined {
    const [[, own, builtIn] = [], [, samlName] = []] = [ISSUER, /:saml-provider\/(.+)/].map(
        (form) => form.exec(principal) ?? [],
    );
    if (principal.includes(" ")) return undefined;
    if (samlName !== undefined) return { samlName };
    const host = own ?? builtIn;
    return host === undefined ? undefined : { oidc: { issuer: `https://${host}`, clientIds } };
}

/** Lists the keys that a trust policy tests, although no sign-in through the statement's provider has them. */
export function listMissingKeys(policy: unknown): readonly string[] {
    const keys = listClauses(policy).flatMap(({ principal, conditions }) => {
        const provider = toProvider(principal);
        return conditions
            .map(({ key }) => key)
            .filter((key) => provider && findPresence(getHost(provider), key) === "never");
    });
    return [...new Set(keys)];
}

/** Returns the role once for each way in which its trust policy admits somebody. */
export function readRole(
    name: string,
    properties: Properties,
    provider: TrustedProvider,
): readonly TrustingRole[] {
    const clauses = listClauses(properties.assumeRolePolicy);
    if (clauses.length === 0) return [{ name, isUnread: true }];
    const role = { name, ...(typeof properties.path === "string" && { path: properties.path }) };
    const allowed = clauses.filter(({ effect }) => effect === "Allow");
    const denials = clauses.filter(({ effect }) => effect !== "Allow");
    const groups = groupBy(allowed, ({ principal, action }) => `${principal} ${action.includes(" ")}`);
    return [...groups.values()].flatMap((own): TrustingRole[] => {
        const [{ principal, action }] = own;
        const isOwn = namesProvider(own[0], properties, provider);
        const other = toProvider(principal);
        // The own issuer in another account, and what `NotAction` allows, are only known as principals.
        const isForeign = !isOwn && other !== undefined && nameProvider(other) === nameProvider(provider);
        const through = action.includes(" ") || isForeign ? undefined : isOwn ? provider : other;
        return readWays(own, denials, through).map((way) => {
            if (through === undefined) return { ...role, ...way, principal };
            const second = isOwn ? undefined : toProvider(principal, way.clientIds);
            return { ...role, ...way, ...(second && { provider: second }) };
        });
    });
}

/** @param own the statements that allow one principal something */
function readWays(
    own: readonly [Clause, ...Clause[]],
    allDenials: readonly Clause[],
    provider: TrustedProvider | undefined,
): Omit<TrustingRole, "name">[] {
    const [{ principal }] = own;
    const host = provider && getHost(provider);
    const signIn = provider ? [`sts:assumerolewith${host === undefined ? "saml" : "webidentity"}`] : ASSUME;
    const simplify = (clause: Clause) => (provider ? dropConstantConditions(clause, host) : clause);
    const covers = ({ action }: Clause, wanted: string): boolean =>
        matchesAny([action.toLowerCase()], wanted);
    const select = (...wanted: string[]) =>
        own
            .flatMap(simplify)
            .filter((clause) => clause.action.includes(" ") || wanted.some((each) => covers(clause, each)));
    const [signIns, tagging, identifying] = [
        select(...signIn),
        select("sts:tagsession"),
        select("sts:setsourceidentity"),
    ];
    // A second statement often allows the tags or the source identity, on the same conditions or fewer.
    const appliesTo = (extra: Clause, { conditions }: Clause): boolean =>
        extra.conditions.every((each) => conditions.map(formatCondition).includes(formatCondition(each)));
    const isAbout = (clause: Clause): boolean =>
        ["*", namePrincipal(principal)].includes(namePrincipal(clause.principal));
    // An account has its roles, and `NotPrincipal` leaves anybody, so such a denial may apply too.
    const mayApply = (clause: Clause): boolean =>
        clause.principal.includes(" ") || !(provider ?? toProvider(clause.principal));
    const denials = allDenials.flatMap((clause) =>
        isAbout(clause) ? simplify(clause) : mayApply(clause) ? clause : [],
    );
    const signInDenials = denials.filter(
        (clause) =>
            isAbout(clause) &&
            signIn.some((each) => covers(clause, each) && signIns.every((way) => covers(way, each))),
    );
    if (signInDenials.some(({ conditions }) => conditions.length === 0)) return [];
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
    const callers = principal === "*" || principal.includes(" ") ? undefined : [namePrincipal(principal)];
    return signIns.flatMap((clause) => {
        const role = {
            isOpen: isOpenTo({ callers, conditions: clause.conditions }),
            allowSessionTags: tagging.some((extra) => appliesTo(extra, clause)),
            ...readConditions(host, [...clause.conditions, ...exclusions], restrictions),
        };
        const isIdentityOptional =
            !role.sourceIdentities && identifying.some((extra) => appliesTo(extra, clause));
        return isIdentityOptional ? [role, { ...role, sourceIdentities: ["*"] }] : [role];
    });
}

/** Sorts a statement's conditions into a role's arguments. Those that are only compared as text become `restrictions`. */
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
        const [, not, test] =
            STRING_OPERATOR.exec(operator.replace(/Arn(Not)?(Equals|Like)/, "String$1Like")) ?? [];
        // With one value for the key, an operator's prefix and suffix make no difference.
        const isPresent = findPresence(host, key) === "always" || (name !== "amr" && demanded.includes(key));
        const isPatterns =
            (test === "Like" || (test === "Equals" && !/[*?]/.test(values.join()))) &&
            (isPresent || holdsIfMissing(condition) === (not !== undefined)) &&
            (name !== "saml:aud" || values.every((page) => SIGN_IN_PAGE.test(page)));
        // The provider only accepts its own issuer anyway.
        if (name === "iss" && !not && values.some((url) => url.toLowerCase().endsWith(`//${host}`))) continue;
        if (isPatterns && not && isClaim) (excludedClaims[name] ??= []).push(...values);
        else if (isPatterns && !not && !(name in required)) required[name] = [...values];
        else if (operator === "IpAddress" && key === "aws:sourceip" && values.every(isRange))
            required.address = [...values];
        else unsorted.push(condition);
    }
    for (const key of demanded) required[key.slice(`${host}:`.length)] ??= ["*"];
    const { sub: subjects, aud: clientIds, "saml:aud": pages, address: addresses, ...others } = required;
    const { "sts:rolesessionname": sessionNames, "sts:sourceidentity": sourceIdentities, ...claims } = others;
    const signInRegions = pages?.flatMap((page) => SIGN_IN_PAGE.exec(page)?.[1] ?? []);
    const lists = { subjects, clientIds, sessionNames, sourceIdentities, claims, excludedClaims, addresses };
    return {
        ...lists,
        restrictions: [...common, ...unsorted.map((each) => `the condition ${formatCondition(each)}`)],
        restrictsSubject: unsorted.some(({ key }) => key.endsWith(":sub")),
        ...(signInRegions?.includes("*") === false && { signInRegions }),
        encryptedAssertions: pages?.some((page) => page.includes("/acs/")) ?? false,
    };
}
