/** Reads the arguments that decide whom the roles trust, any part of which may be unknown. */
import { hasUnknown } from "../../../provider/engine/inputs";
import { mapValues } from "../../../provider/shared/group-by";
import { isObject } from "../../shared/arguments/type-guards";
import { ifKnown, isGiven, knownEntries } from "../../shared/arguments/rules";
import type { PolicyDocument } from "../../shared/aws/policies";
import type { TrustedProvider } from "./access";
import type { FederatedCredentialsArgs, FederatedRoleArgs, OidcTrustArgs, SamlTrustArgs } from "./args";
import { nameProvider } from "./deployed-access";
import { buildOidcTrust, buildSamlTrust, type SamlConditions, type TrustConditions } from "./policies";

/** An object as the program gives it, as a preview knows it, or as a rule of the schema sees it. */
type Partly<Args> = { readonly [Key in keyof Args]?: unknown };

export interface PartlyKnownTrust {
    readonly saml?: Partly<SamlTrustArgs> | undefined;
    readonly oidc?: Partly<OidcTrustArgs> | undefined;
    readonly roles: Readonly<Record<string, Partly<FederatedRoleArgs>>>;
}

const ROLE_LISTS = ["subjects", "sessionNames", "sourceIdentities"] as const;
export const CLAIM_MAPS = ["claims", "excludedClaims"] as const;

/** Leaves out the roles' policies, which may depend on the component's outputs and must not be waited for. */
export function selectTrust({ saml, oidc, roles }: FederatedCredentialsArgs): PartlyKnownTrust {
    return {
        saml: saml && pick(saml, ["name", "existingArn", "signInRegions", "encryptedAssertions"]),
        oidc: oidc && pick(oidc, ["issuer", "clientIds"]),
        roles: mapValues(roles, selectConditions),
    };
}

export function selectConditions(role: FederatedRoleArgs): Pick<FederatedRoleArgs, keyof TrustConditions> {
    return pick(role, [...ROLE_LISTS, ...CLAIM_MAPS, "allowSessionTags", "trust"]);
}

function pick<Args extends object, Key extends keyof Args>(args: Args, keys: Key[]): Pick<Args, Key> {
    const entries = keys.filter((key) => isGiven(args, key)).map((key) => [key, args[key]]);
    // The cast is safe: only optional keys can be missing.
    return Object.fromEntries(entries) as Pick<Args, Key>;
}

export function listKnownTexts(list: unknown): string[] {
    return knownEntries<unknown>(Array.isArray(list) ? list : []).flatMap(([, item]) =>
        typeof item === "string" ? item : [],
    );
}

/** An unknown list becomes an empty one, which admits nobody. An omitted one would admit anybody. */
export function readKnownConditions(role: Partly<FederatedRoleArgs> = {}): TrustConditions {
    const conditions: TrustConditions = { allowSessionTags: ifKnown(role, "allowSessionTags") === true };
    for (const key of ROLE_LISTS)
        if (isGiven(role, key)) conditions[key] = listKnownTexts(ifKnown(role, key));
    for (const key of CLAIM_MAPS) {
        const claims = ifKnown(role, key);
        if (isObject(claims))
            conditions[key] = Object.fromEntries(
                Object.keys(claims).map((claim) => [claim, listKnownTexts(ifKnown(claims, claim))]),
            );
    }
    return conditions;
}

export function readKnownSaml(saml: Partly<SamlTrustArgs> = {}): SamlConditions {
    return {
        ...(isGiven(saml, "signInRegions") && {
            signInRegions: listKnownTexts(ifKnown(saml, "signInRegions")),
        }),
        encryptedAssertions: ifKnown(saml, "encryptedAssertions") === true,
    };
}

/** Without the issuer, no client is known to get in. */
export function readKnownOidc(oidc: Partly<OidcTrustArgs>): { issuer: string; clientIds: string[] } {
    const issuer = ifKnown(oidc, "issuer");
    return typeof issuer === "string"
        ? { issuer, clientIds: listKnownTexts(ifKnown(oidc, "clientIds")) }
        : { issuer: "", clientIds: [] };
}

export function listUnknownArguments({ saml, oidc, roles }: PartlyKnownTrust): string[] {
    const list = (prefix: string, args: object = {}): string[] =>
        Object.entries(args)
            .filter(([, value]) => hasUnknown(value))
            .map(([key]) => `${prefix}.${key}`);
    const ofRoles = Object.entries(roles).flatMap(([name, role]) => list(`roles["${name}"]`, role));
    return [...list("saml", saml), ...list("oidc", oidc), ...ofRoles.sort()];
}

/** Builds a role's trust policy with a placeholder for the account. */
export function draftTrustPolicy(
    provider: TrustedProvider,
    role: TrustConditions & SamlConditions,
): PolicyDocument {
    const arn = `arn:aws:iam::000000000000:${nameProvider(provider)}`;
    return "oidc" in provider
        ? buildOidcTrust(arn, role, provider.oidc.clientIds)
        : buildSamlTrust(arn, role, role);
}

/** Returns the least length of each role's trust policy. */
export function estimateTrustLengths(
    componentName: string,
    { saml, oidc, roles }: PartlyKnownTrust,
): (readonly [role: string, length: number])[] {
    const [samlName = componentName] = listKnownTexts([ifKnown(saml, "name")]);
    const provider = oidc === undefined ? { samlName } : { oidc: readKnownOidc(oidc) };
    return knownEntries(roles).map(([role, args]) => [
        role,
        JSON.stringify(draftTrustPolicy(provider, { ...readKnownConditions(args), ...readKnownSaml(saml) }))
            .length,
    ]);
}
