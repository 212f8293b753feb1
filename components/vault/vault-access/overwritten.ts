/** Reads the objects that VaultAccess takes over back into its settings, and finds what the program lacks of them. */
import { hasUnknown } from "../../../provider/engine/inputs";
import type { Removal } from "../../../provider/shared/access/removals";
import { findLostValues, listValues } from "../../../provider/vault/client/lost-values";
import type { VaultObjects } from "../ownership/reader";
import { toPointer } from "./access";
import { listKnown, type PlannedCluster, type PlannedPeople, type PlannedRole } from "./planned";
import { listKeyPems } from "./public-keys";
import { deriveGroupName, listScopes, normalizePolicies, PEOPLE_ROLE } from "./settings";

/** The limits of a role that no argument sets, and that the update removes. */
const UNSET = { bound_claims: {}, bound_subject: "", token_bound_cidrs: [], token_num_uses: 0 };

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
    const removals = [findLostValues(`auth/${mount}/config`, trust, { issuer, publicKeys: keys }, isSecret)];
    const roles = cluster.roles.flatMap((role) => {
        const path = `auth/${mount}/role/${role.role}`;
        const { bound_claims, groups_claim, ...data } = objects[path] ?? {};
        const [, , namespace = "", serviceAccount = ""] = String(data.bound_subject).split(":");
        const [policies, boundCidrs] = [listValues(data.token_policies), listIfAny(data.token_bound_cidrs)];
        const [audience, limits] = [listValues(data.bound_audiences), listValues(bound_claims)];
        const found = { namespace, serviceAccount, audience, policies, boundCidrs, limits };
        const written = { ...UNSET, groups_claim: "", boundCidrs: [], ...role, policies: foldPolicies(role) };
        removals.push(findLostValues(path, { bound_claims, groups_claim, ...found }, written, isSecret));
        return audience.map((each) => ({ ...role, ...found, audience: each }));
    });
    return { found: { ...cluster, ...trust, roles }, removals };
}

/** Of a group that the program does not declare, only Vault's default policy is known. */
export function comparePeople(
    people: PlannedPeople,
    objects: VaultObjects,
    isSecret: boolean,
): Comparison<PlannedPeople> {
    const [{ mount, clientId }, claim] = [people, people.mfa?.claim ?? ""];
    const [config, role] = [objects[`auth/${mount}/config`], objects[`auth/${mount}/role/${PEOPLE_ROLE}`]];
    const { bound_claims, groups_claim, token_ttl: _ttl, ...data } = role ?? {};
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
    const written = { ...UNSET, ...people, ...declared, token_policies: [], bound_audiences: clientId };
    const removals = people.groups.map((group) => {
        const policies = foldPolicies(group, group.administrators);
        return findLostValues(`groups["${group.label}"]`, readGroup(group.name), { policies }, isSecret);
    });
    const actual = { ...data, ...found, groups: names, bound_claims: others };
    removals.push(findLostValues(`auth/${mount}`, actual, written, isSecret));
    return { found: { ...people, ...found, groups }, removals };
}

function foldPolicies({ policies }: Pick<PlannedRole, "policies">, administrators = false): unknown {
    return hasUnknown(policies) ? policies : normalizePolicies(listKnown(policies), administrators);
}

function listIfAny(value: unknown): string[] | undefined {
    return listValues(value).length > 0 ? listValues(value) : undefined;
}
