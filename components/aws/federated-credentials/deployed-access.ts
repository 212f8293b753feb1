/** Reads who can sign in from the properties of a provider and of roles, as IAM or the stack's state has them. */
import { z } from "zod";
import { matchesAny } from "../../../provider/shared/access/patterns";
import {
    formatClause,
    formatCondition,
    listClauses,
    type Clause,
} from "../../../provider/shared/iam-statements";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { TrustedProvider, TrustingRole } from "./access";

export type Properties = DeployedChild["outputs"];

const samlProviderSchema = z.object({ name: z.string(), samlMetadataDocument: z.string() });
const oidcProviderSchema = z.object({ url: z.string(), clientIdLists: z.array(z.string()) });

const STRING_OPERATOR = /^(?:For(All|Any)Values?:)?String(Not)?(Equals|Like)(IfExists)?$/;
const SIGN_IN_PAGE = /^https:\/\/(?:([^.]+)\.)?signin\.[\w.-]+\/saml(\/acs\/.+)?$/;
/** Every sign-in has one value for each of these, so an operator's prefix and suffix make no difference. */
const ALWAYS_PRESENT = ["sub", "aud", "iss", "saml:aud", "sts:rolesessionname"];

/** Returns the roles that the component has declared, whose suffix is their IAM name. A program may add others. */
export function filterRoles(children: readonly DeployedChild[]): readonly DeployedChild[] {
    return children.filter(
        ({ type, suffix, outputs }) => type === "aws:iam/role:Role" && suffix === outputs.name,
    );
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

/** Returns the role once for each way in which its trust policy admits somebody. */
export function readRole(
    name: string,
    properties: Properties,
    provider: TrustedProvider,
): readonly TrustingRole[] {
    const clauses = listClauses(properties.assumeRolePolicy);
    if (clauses.length === 0) return [{ name, isUnread: true }];
    const [resource, signIn] =
        "oidc" in provider
            ? [
                  `:oidc-provider/${provider.oidc.issuer.slice("https://".length)}`,
                  "sts:assumerolewithwebidentity",
              ]
            : [`:saml-provider/${provider.samlName}`, "sts:assumerolewithsaml"];
    const account = String(properties.arn).split(":")[4] ?? "";
    const allowed = clauses.filter(({ effect }) => effect === "Allow");
    const own = allowed.filter(
        ({ principal, action }) => principal.endsWith(account + resource) && !action.includes(" "),
    );
    const select = (wanted: string) => own.filter(({ action }) => matchesAny([action.toLowerCase()], wanted));
    const [signIns, tagging, identifying] = [
        select(signIn),
        select("sts:tagsession"),
        select("sts:setsourceidentity"),
    ];
    // A second statement often allows the tags or the source identity, on the same conditions or fewer.
    const appliesTo = (extra: Clause, { conditions }: Clause): boolean =>
        extra.conditions.every((each) => conditions.map(formatCondition).includes(formatCondition(each)));
    const denials = clauses.filter((clause) => !allowed.includes(clause));
    // Denying the sign-in on one condition is the same as allowing it on the opposite one.
    const inverted = denials.filter(
        ({ principal, action, conditions }) =>
            (principal === "*" || principal.endsWith(account + resource)) &&
            matchesAny([action.toLowerCase()], signIn) &&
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
            ...readConditions({ ...clause, conditions: [...clause.conditions, ...exclusions] }, restrictions),
        };
        const isIdentityOptional =
            !role.sourceIdentities && identifying.some((extra) => appliesTo(extra, clause));
        return isIdentityOptional ? [role, { ...role, sourceIdentities: ["*"] }] : [role];
    });
    const principals = new Set(allowed.flatMap((clause) => (own.includes(clause) ? [] : clause.principal)));
    return [...ways, ...[...principals].map((principal) => ({ name, principal }))];
}

/** Sorts a statement's conditions into a role's arguments. Those that no argument can express become `restrictions`. */
function readConditions(
    { principal, conditions }: Clause,
    common: readonly string[],
): Omit<TrustingRole, "name"> {
    const host = principal.slice(principal.indexOf("/") + 1).toLowerCase();
    const required: Record<string, string[]> = {};
    const excludedClaims: Record<string, string[]> = {};
    const unsorted: Clause["conditions"][number][] = [];
    for (const condition of conditions) {
        const { operator, key, values } = condition;
        const isClaim = principal.includes(":oidc-provider/") && key.startsWith(`${host}:`);
        const name = isClaim ? key.slice(host.length + 1) : key;
        const [, quantifier, not, test, ifExists] = STRING_OPERATOR.exec(operator) ?? [];
        const isPresent = ALWAYS_PRESENT.includes(name);
        const admitsMissing =
            ifExists !== undefined || (quantifier ? quantifier === "All" : not !== undefined);
        const isPatterns =
            (test === "Like" || (test === "Equals" && !/[*?]/.test(values.join()))) &&
            (isPresent || admitsMissing === (not !== undefined)) &&
            (isClaim || isPresent || name === "sts:sourceidentity") &&
            (name !== "saml:aud" || values.every((page) => SIGN_IN_PAGE.test(page)));
        // The provider only accepts its own issuer anyway.
        if (name === "iss" && !not && values.some((url) => url.toLowerCase().endsWith(`//${host}`))) continue;
        if (isPresent && operator === "Null" && values.join() === "false") continue;
        if (isPatterns && not && isClaim) (excludedClaims[name] ??= []).push(...values);
        else if (isPatterns && !not && !(name in required)) required[name] = [...values];
        else unsorted.push(condition);
    }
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
