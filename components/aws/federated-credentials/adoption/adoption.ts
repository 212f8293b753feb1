/** Compares a program with the provider and the roles that it takes over (docs/adr/0081). It has no I/O. */
import { hasUnknown } from "../../../../provider/engine/inputs";
import { readCondition, type Entry, type Gate } from "../../../../provider/shared/access/gate";
import type { Removal } from "../../../../provider/shared/access/removals";
import { joinNames } from "../../../../provider/shared/text/join-names";
import type { Evidence } from "../../../shared/access/declaration";
import { isObject } from "../../../shared/arguments/type-guards";
import { describeGate, SHARED_PROVIDER, type TrustedProvider, type TrustingRole } from "../access";
import { listDeclaredWays, type Declared } from "../declared";
import { filterRoles, findProvider, listMissingKeys, readProvider, readRole } from "../deployed-access";
import {
    compareBoundary,
    compareInlinePolicies,
    compareLoneProvider,
    compareOthersClients,
    compareProvider,
    compareRole,
    compareWays,
    listLostTags,
    toRemoval,
} from "./differences";
import type { Existing } from "./existing";
import { addDeployedRights, readInlinePolicies } from "../rights";
import { draftTrustPolicy, listKnownTexts } from "../trust";
import { nameArgument } from "../../../../provider/shared/text/naming";

type Policies = Readonly<Record<string, unknown>>;

/** The keys of a shared SAML provider are its owner's matter. */
function selectProvider({ provider, isShared }: Declared, existing: Existing): TrustedProvider {
    return (isShared && "samlName" in provider ? undefined : readProvider(existing.provider)) ?? provider;
}

/** Describes who gets in after the update. A role with `adopt` keeps the trust policy that it has. */
export function describePlanned(name: string, declared: Declared, existing: Existing): Gate {
    const { isShared, roles, unknown } = declared;
    const adopted = roles.filter(({ adopt }) => adopt);
    // An adopted role may admit more of a shared provider's clients than the program lists.
    const provider =
        isShared && adopted.some(({ isKnown }) => isKnown)
            ? selectProvider(declared, existing)
            : declared.provider;
    const ways = roles.flatMap((role): readonly TrustingRole[] => {
        if (!role.adopt) return listDeclaredWays(role, declared.provider);
        // The policy would reveal an argument that is secret.
        const properties = role.isKnown ? existing.roles.get(role.name)?.properties : undefined;
        return readRole(role.name, properties ?? {}, provider).map((way) => ({ ...way, adopt: true }));
    });
    const unmanaged = [...(isShared ? [SHARED_PROVIDER] : []), ...adopted.map((role) => role.name)].sort();
    return { ...describeGate(name, provider, ways, unknown), ...(unmanaged.length > 0 && { unmanaged }) };
}

/** Describes who gets in today: by the record while that holds, except at the roles that have something of a former owner's. */
export function describeDeployed(
    name: string,
    declared: Declared,
    stored: Existing,
    { recorded, children, planned }: Evidence<unknown>,
): readonly Gate[] {
    // The children may have a refresh that the state lacks.
    const isOwn = !declared.isShared && !stored.adoptsProvider;
    const existing = isOwn ? { ...stored, provider: findProvider(children)?.outputs } : stored;
    if (existing.provider === undefined) return addDeployedRights(recorded ?? [], children);
    const provider = selectProvider(declared, existing);
    const [gate] = recorded ?? [];
    // A provider that changes hands is described differently, although it accepts the same keys.
    const changesHands =
        existing.isSameProvider &&
        declared.isShared !== (gate?.unmanaged?.includes(SHARED_PROVIDER) ?? false);
    const adopted = new Set(declared.roles.flatMap((role) => (role.adopt ? role.name : [])));
    // Under users' mocks, the state of an adopted role has only what the program declares.
    const roles = new Map([
        ...filterRoles(children)
            .filter(({ suffix }) => !gate || changesHands || isAbridged(gate, suffix))
            .map(({ suffix, outputs }) => [suffix, adopted.has(suffix) ? {} : outputs] as const),
        ...[...existing.roles].map(([role, { properties }]) => [role, properties] as const),
    ]);
    const ways = [...roles].flatMap(([role, properties]) => readRole(role, properties, provider));
    const getRole = ({ conditions }: Entry): string => readCondition(conditions.role) ?? "";
    const next = planned.flatMap(({ entries }) => entries);
    const hasOwnRole = filterRoles(children).some(({ suffix }) => !adopted.has(suffix));
    const read = describeGate(name, provider, ways);
    const entries = read.entries.map((entry) => ({
        ...entry,
        ...(hasOwnRole && adopted.has(getRole(entry)) && { isAuxiliary: true }),
        ...(next.some((each) => each.isSecret === true && getRole(each) === getRole(entry)) && {
            isSecret: true,
        }),
        ...(existing.roles.has(getRole(entry)) && {
            role: {
                otherRights: listKnownTexts(roles.get(getRole(entry))?.managedPolicyArns).map((arn) => ({
                    name: arn,
                })),
            },
        }),
    }));
    const kept = (gate?.entries ?? []).filter((entry) => !roles.has(getRole(entry)));
    return addDeployedRights([{ ...read, entries: [...kept, ...entries] }], children, (role) => {
        const { properties, newPolicies = [] } = existing.roles.get(role) ?? {};
        const { rights = [], limits = [] } = next.find((entry) => getRole(entry) === role)?.role ?? {};
        return (
            properties && {
                managed: listKnownTexts(properties.managedPolicyArns).filter((arn) =>
                    [...rights, ...limits].some((right) => "name" in right && right.name === arn),
                ),
                inline: newPolicies.map((policy) => readInlinePolicies(properties).get(policy)),
                boundary: properties.permissionsBoundary,
            }
        );
    });
}

/** @param policies each role's `PolicyInputs`, as far as they are known */
export function listRemovals(declared: Declared, existing: Existing, policies: Policies): readonly Removal[] {
    const { provider: properties = {}, adoptsProvider, tags, otherRoles = [] } = existing;
    const provider = selectProvider(declared, existing);
    const ofRoles = declared.roles.flatMap((role) => {
        const [found, own] = [existing.roles.get(role.name), policies[role.name]];
        if (found === undefined || !isObject(own)) return [];
        const ofPolicies = compareInlinePolicies(role.name, found, own.inline);
        if (role.adopt || !found.isAdopted || !role.isKnown) return ofPolicies;
        const from = `the role "${role.name}"`;
        // The boundary may only be known later, so it has its own part in the confirmation.
        return [
            toRemoval(from, compareRole(found.properties, role, provider, found.tags), found.isSecret),
            toRemoval(`the permissions of ${from}`, compareBoundary(found.properties, own.boundary)),
            ...ofPolicies,
        ];
    });
    if (!declared.isProviderKnown) return ofRoles;
    return [
        adoptsProvider
            ? compareProvider(properties, declared.provider, tags)
            : compareOthersClients(otherRoles, provider, declared.provider),
        ...(existing.loneProvider ? [compareLoneProvider(existing.loneProvider, declared.provider)] : []),
        ...ofRoles,
    ];
}

/** Warns about the arguments that `adopt` keeps from taking effect. */
export function listAdoptionWarnings(
    declared: Declared,
    existing: Existing,
    boundaries: Policies,
): readonly string[] {
    return declared.roles.flatMap((role) => {
        const { properties, tags } = existing.roles.get(role.name) ?? {};
        if (!role.adopt || !role.isKnown || properties?.assumeRolePolicy === undefined) return [];
        const [provider, boundary = ""] = [selectProvider(declared, existing), boundaries[role.name]];
        const added = compareWays(
            listDeclaredWays(role, declared.provider),
            readRole(role.name, properties, provider),
        );
        const names = new Set([
            ...[...compareRole(properties, role, provider, tags), ...added].map(([argument]) => argument),
            (role.description ?? "") === (properties.description ?? "") ? "" : "description",
            hasUnknown(boundary) || boundary === (properties.permissionsBoundary ?? "")
                ? ""
                : "permissionsBoundary",
            listLostTags(tags, properties.tagsAll ?? properties.tags ?? {}).length === 0 ? "" : "tags",
        ]);
        names.delete("");
        const list = [...names].sort().map((argument) => nameArgument(argument));
        if (list.length === 0) return [];
        return `The role "${role.name}" differs from the program in ${joinNames(list)}. While it has ${nameArgument("adopt")}, the role stays as it is, and such arguments have no effect. After this deployment, a preview without ${nameArgument("adopt")} shows each difference.`;
    });
}

/** Warns about the conditions that AWS cannot test, in an adopted trust policy or in `trust`. */
export function listUntestable({ roles, provider }: Declared, existing: Existing): readonly string[] {
    return roles.flatMap((role) => {
        const adopted =
            role.adopt && role.isKnown && existing.roles.get(role.name)?.properties.assumeRolePolicy;
        const missing = listMissingKeys(
            role.adopt ? adopted : role.trust && draftTrustPolicy(provider, role),
        );
        if (missing.length === 0) return [];
        return `AWS cannot test ${joinNames(missing)} in the trust policy of the role "${role.name}". It treats such a key as missing, so its condition holds for every sign-in or for none. Say what was meant with a claim that it can test${role.adopt ? `, and remove ${nameArgument("adopt")}` : ""}.`;
    });
}

/** Up to release 0.6.0, the record left out the lists of a role with many combinations, and had only this note of it. */
function isAbridged({ unchecked = [] }: Gate, role: string): boolean {
    return unchecked.some((note) => note.endsWith(` source identities of the role ${role}`));
}
