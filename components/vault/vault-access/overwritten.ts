/** Reads the objects that VaultAccess takes over back into its settings, and finds what the program lacks of them. */
import { hasUnknown } from "../../../provider/engine/inputs";
import type { Removal } from "../../../provider/shared/access/removals";
import { findLostValues, listValues, UNSET_TOKEN_FIELDS } from "../../../provider/vault/client/lost-values";
import type { VaultObjects } from "../ownership/reader";
import { toPointer } from "./access";
import { readBindings } from "./deployed";
import { buildPeopleFields, listRedirectUris } from "./people";
import {
    listKnown,
    type PlannedCluster,
    type PlannedPeople,
    type PlannedRole,
    type PlannedSettings,
} from "./planned";
import { listKeyPems } from "./public-keys";
import { isDottedClaim } from "./schema";
import { deriveGroupName, listScopes, normalizePolicies, PEOPLE_ROLE, SIGNING_ALGORITHMS } from "./settings";
import { buildWorkloadFields } from "./workloads";

/** The fields of a role and of a configuration that the update resets, unless it sets them. */
const UNSET = {
    ...UNSET_TOKEN_FIELDS,
    bound_claims: {},
    bound_subject: "",
    token_bound_cidrs: [],
    clock_skew_leeway: 0,
    expiration_leeway: 0,
    not_before_leeway: 0,
    verbose_oidc_logging: false,
};
const UNSET_CONFIG = {
    default_role: "",
    jwks_url: "",
    provider_config: {},
    jwt_supported_algs: SIGNING_ALGORITHMS,
};

export interface Comparison<Settings> {
    /** The settings that Vault's objects have today. */
    readonly found: Settings;
    readonly removals: readonly Removal[];
}

/** `found` has only the roles that exist. The program stands in for a configuration that the state has. */
export function compareCluster(
    cluster: PlannedCluster,
    objects: VaultObjects,
    isSecret: boolean,
): Comparison<PlannedCluster> {
    const { mount, issuer, publicKeys } = cluster;
    const config = objects[`auth/${mount}/config`];
    const foundKeys = listIfAny(config?.jwt_validation_pubkeys);
    const trust = config && { issuer: listValues(config.bound_issuer).join(), publicKeys: foundKeys };
    const keys = hasUnknown(publicKeys) ? publicKeys : listKeyPems(listKnown(publicKeys));
    const writtenConfig = { ...UNSET_CONFIG, issuer, publicKeys: keys };
    const removals = [
        findLostValues(`auth/${mount}/config`, { ...config, ...trust }, writtenConfig, isSecret),
    ];
    const roles = cluster.roles.flatMap((role) => {
        const path = `auth/${mount}/role/${role.role}`;
        const { bound_subject, bound_claims, token_bound_cidrs, ...data } = objects[path] ?? {};
        const [policies, boundCidrs] = [listValues(data.token_policies), listIfAny(token_bound_cidrs)];
        const audience = listValues(data.bound_audiences);
        const found = { ...readBindings(bound_subject, bound_claims), audience, policies, boundCidrs };
        // Releases up to 0.7.0 wrote batch tokens. The table shows that change, as it does for a deployed role.
        const tokens = data.token_type === "batch" ? {} : buildWorkloadFields(role);
        const { tokenTtl: _ttl, tokenMaxTtl: _max, ...declared } = { ...role, policies: foldPolicies(role) };
        const written = { ...UNSET, groups_claim: "", claims: {}, boundCidrs: [], ...declared, ...tokens };
        if (objects[path]) removals.push(findLostValues(path, { ...data, ...found }, written, isSecret));
        return audience.map((each) => ({ ...role, ...found, audience: each }));
    });
    return { found: { ...cluster, ...trust, roles }, removals };
}

/** Of a group that the program does not declare, only Vault's default policy is known. */
export function comparePeople(
    people: PlannedPeople,
    address: PlannedSettings["address"],
    objects: VaultObjects,
    isSecret: boolean,
): Comparison<PlannedPeople> {
    const [{ mount, clientId }, claim] = [people, people.mfa?.claim ?? ""];
    const [config, role] = [objects[`auth/${mount}/config`], objects[`auth/${mount}/role/${PEOPLE_ROLE}`]];
    const { bound_claims, groups_claim, ...data } = role ?? {};
    const readGroup = (id: unknown) => objects[`identity/group/name/${deriveGroupName(mount, String(id))}`];
    const groupsClaim = listValues(groups_claim).join();
    const claims: Record<string, unknown> = { ...(bound_claims ?? {}) };
    const { [groupsClaim]: names, [claim]: factors, ...others } = claims;
    const found = {
        ...(config && { issuer: String(config.oidc_discovery_url), clientId: String(config.oidc_client_id) }),
        groupsClaim:
            toPointer(groupsClaim) === toPointer(people.groupsClaim) ? people.groupsClaim : groupsClaim,
        scopes: listValues(data.oidc_scopes),
        mfa: factors === undefined ? undefined : { claim, values: listValues(factors) },
        limits: listValues([others, { sub: data.bound_subject }, data.token_bound_cidrs]),
    };
    const groups = listValues(names).map((name) => {
        const label = people.groups.find((group) => group.name === name)?.label;
        const policies = label === undefined ? ["default"] : listValues(readGroup(name)?.policies);
        return { label: label ?? name, name, policies, administrators: false };
    });
    const declared = { groups: people.groups.map(({ name }) => name), scopes: listScopes(people.scopes) };
    const fixed = { ...buildPeopleFields(people), token_policies: [], token_no_default_policy: false };
    const written = { ...UNSET, ...people, ...declared, ...fixed, bound_audiences: clientId };
    const removals = people.groups.map((group) => {
        const policies = foldPolicies(group, group.administrators);
        return findLostValues(`groups["${group.label}"]`, readGroup(group.name), { policies }, isSecret);
    });
    const actual = {
        ...data,
        ...found,
        groups: names,
        bound_claims: others,
        ...(isDottedClaim(groupsClaim) && { groupsClaim: "" }),
    };
    const writtenConfig = { ...UNSET_CONFIG, default_role: PEOPLE_ROLE, bound_issuer: "" };
    const uris = typeof address === "string" ? listRedirectUris(address, mount) : address;
    removals.push(
        findLostValues(`auth/${mount}`, actual, written, isSecret),
        findLostValues(`auth/${mount}/config`, config, writtenConfig, isSecret),
        findLostValues(`auth/${mount}/role/${PEOPLE_ROLE}`, role, { allowed_redirect_uris: uris }, isSecret),
    );
    return { found: { ...people, ...found, groups }, removals };
}

function foldPolicies({ policies }: Pick<PlannedRole, "policies">, administrators = false): unknown {
    return hasUnknown(policies) ? policies : normalizePolicies(listKnown(policies), administrators);
}

function listIfAny(value: unknown): string[] | undefined {
    return listValues(value).length > 0 ? listValues(value) : undefined;
}
