/** Declares the OpenID Connect auth method through which people sign in, its role, and a Vault group for each group. */
import * as pulumi from "@pulumi/pulumi";
import { isObject } from "../../shared/arguments/type-guards";
import { createLabelAliases } from "../../shared/children/labels";
import { withoutDependencies } from "../../shared/pulumi/output-dependencies";
import { loadVault } from "../vault-pki/vault";
import { type AccessContext, createAuthMount, declareRole, type RoleFields } from "./auth-mount";
import { applyTakeover } from "../vault-pki/transforms";
import {
    deriveGroupName,
    listScopes,
    normalizePolicies,
    PEOPLE_ROLE,
    type PeopleSettings,
    type AccessSettings,
} from "./settings";
import { toSeconds } from "../vault-pki/settings";
import { toReadablePem } from "../../../provider/pki/x509/file-formats";

/** Where `bao login` and `vault login` listen for the browser. */
const CLI_REDIRECT_URI = "http://localhost:8250/oidc/callback";

/** Lists the redirect URIs of the CLI and the web UI. OpenBao's UI has the same path as Vault's. */
export function listRedirectUris(address: string, mount: string): string[] {
    return [CLI_REDIRECT_URI, `${new URL(address).origin}/ui/vault/auth/${mount}/oidc/callback`];
}

/** Returns the role's fields that depend on no output. */
export function buildPeopleFields({ tokenTtl }: Pick<PeopleSettings, "tokenTtl">): RoleFields {
    const ttl = toSeconds(tokenTtl);
    return {
        roleType: "oidc",
        // Unlike a name or an e-mail address, the subject cannot pass to another person.
        userClaim: "sub",
        // Shows the person's name in the audit log.
        claimMappings: { preferred_username: "username" },
        boundClaimsType: "string",
        tokenType: "service",
        tokenTtl: ttl,
        tokenMaxTtl: ttl,
        // A renewal does not ask the identity provider, and would otherwise follow a later, longer `tokenTtl`.
        tokenExplicitMaxTtl: ttl,
    };
}

/** Returns the redirect URIs. They do not wait for the check, so that a program can create the client from them. */
export function createPeople(
    context: AccessContext,
    { address, people }: AccessSettings,
    clientSecret: pulumi.Input<string> = "",
) {
    const redirectUris = pulumi
        .output(address)
        .apply((url) => (people ? listRedirectUris(url, people.mount) : []));
    if (people === undefined) return redirectUris;
    const { whenValid } = context;
    const { mount: path, groupsClaim, mfa, groups } = people;
    const mount = createAuthMount(context, {
        type: "oidc",
        path,
        description: "People, by OpenID Connect",
        config: {
            oidc_discovery_url: people.issuer,
            oidc_discovery_ca_pem: whenValid(people.caBundle).apply((pem) => toReadablePem(pem ?? "")),
            oidc_client_id: people.clientId,
            oidc_client_secret: pulumi.secret(clientSecret),
            default_role: PEOPLE_ROLE,
        },
    });
    const roleArgs = {
        ...buildPeopleFields(people),
        allowedRedirectUris: redirectUris,
        // Never empty: the provider would then leave the last scopes in place.
        oidcScopes: listScopes(people.scopes),
        boundAudiences: [people.clientId],
        groupsClaim,
        // Without this, everyone at the identity provider would get a token with the `default` policy.
        boundClaims: {
            [groupsClaim]: whenValid(groups.map((group) => group.name)).apply((names) =>
                [...names].sort().join(","),
            ),
            ...(mfa && { [mfa.claim]: mfa.values.join(",") }),
        },
    };
    // The role comes before the groups: an update that requires MFA and grants more must not grant it without MFA first.
    declareRole(context, path, PEOPLE_ROLE, roleArgs);
    createGroups(context, people, mount.accessor);
    return redirectUris;
}

/** The policies are on groups and not on tokens, so a change applies at once, also to those who are signed in. */
function createGroups(
    context: AccessContext,
    { mount, groups }: PeopleSettings,
    mountAccessor: pulumi.Output<string>,
): void {
    const { name, chain, takeover, owner, whenValid } = context;
    const { identity } = loadVault("VaultAccess");
    // Vault ignores the case of an alias's name, so it would refuse a new one before the old one is gone.
    const foldCase = (value: unknown): string => (typeof value === "string" ? value.toLowerCase() : "");
    const followRenames = (kind: string, read: (outputs: Readonly<Record<string, unknown>>) => unknown) =>
        createLabelAliases(context, {
            property: "groups",
            values: Object.fromEntries(
                groups.map((group) => [`${kind}-${group.label}`, pulumi.output(group.name).apply(foldCase)]),
            ),
            readValue: ({ suffix, outputs }) =>
                suffix.startsWith(`${kind}-`) ? foldCase(read(outputs)) : undefined,
        });
    const groupAliases = followRenames("group", ({ metadata }) => isObject(metadata) && metadata.group);
    const memberAliases = followRenames("members", (outputs) => outputs.name);
    for (const { label, name: claimValue, administrators, policies } of groups) {
        const groupName = whenValid(claimValue).apply((value) => deriveGroupName(mount, value));
        const groupArgs = {
            name: groupName,
            type: "external",
            policies: whenValid(policies).apply((names) => normalizePolicies(names, administrators)),
            metadata: { owner, group: claimValue },
        };
        const group = chain.create(identity.Group, `${name}-group-${label}`, groupArgs, {
            ...applyTakeover(takeover, `group-${label}`),
            aliases: groupAliases(`group-${label}`),
            // Vault remembers a group's members until they sign in again. They must not pass to another group.
            replaceOnChanges: ["name"],
        });
        const aliasArgs = {
            name: claimValue,
            mountAccessor: withoutDependencies(mountAccessor),
            canonicalId: withoutDependencies(group.id),
        };
        chain.create(identity.GroupAlias, `${name}-members-${label}`, aliasArgs, {
            ...applyTakeover(takeover, `members-${label}`),
            aliases: memberAliases(`members-${label}`),
            // An alias goes with its group, and Vault allows each name only once.
            replaceOnChanges: ["name", "canonicalId"],
            deleteBeforeReplace: true,
        });
    }
}
