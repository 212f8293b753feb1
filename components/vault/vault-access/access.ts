/** Describes VaultAccess's two gates: the people who sign in by OpenID Connect, and the workloads that do by JWT. */
import { describeCondition, toAnyOf } from "../../../provider/shared/access/alternatives";
import { hasUnknown } from "../../../provider/engine/inputs";
import { UNKNOWN } from "../../../provider/engine/resource";
import type { GateChange } from "../../../provider/shared/access/compare";
import { toCondition } from "../../../provider/shared/access/coverage";
import {
    listValues,
    mapEntries,
    readCondition,
    type Entry,
    type Gate,
    type Phrase,
} from "../../../provider/shared/access/gate";
import type { Removal } from "../../../provider/shared/access/removals";
import { groupBy } from "../../../provider/shared/group-by";
import { containsRange, formatCidr, parseRange } from "../../../provider/shared/ranges";
import {
    nameArgument,
    nameComponent,
    nameProperty,
    quoteArgument,
} from "../../../provider/shared/text/naming";
import { ADMINISTRATOR_POLICY } from "../../../provider/vault/initialization/policies";
import { DRILL_CIDRS } from "../vault-pki/auth/cidrs";
import { listKnown, type PlannedCluster, type PlannedPeople, type PlannedRole } from "./planned";
import { VAULT_SIGN_IN_RECOVERY } from "../../../provider/shared/access/stored/record";
import { isDottedClaim } from "./schema";
import { parseSigningKeys } from "./public-keys";
import {
    type AccessSettings,
    type PeopleSettings,
    listScopes,
    normalizePolicies,
    sortEntries,
    toServiceAccount,
} from "./settings";

export const PEOPLE_GATE = "people";
const WORKLOADS_GATE = "workloads";

export type People = Pick<
    PlannedPeople,
    "mount" | "issuer" | "clientId" | "groupsClaim" | "scopes" | "mfa" | "groups" | "limits"
>;
export type Workload = Pick<
    PlannedRole,
    "role" | "subjects" | "claims" | "audience" | "policies" | "boundCidrs"
>;
export type Cluster = Pick<PlannedCluster, "label" | "mount" | "issuer" | "publicKeys"> & {
    readonly roles: readonly Workload[];
};

/** @param namespace the Vault provider's namespace, "" for the root */
export function describeGates(
    name: string,
    { people, clusters }: { readonly people: People | undefined; readonly clusters: readonly Cluster[] },
    namespace: string,
): Gate[] {
    return [
        ...(people ? [describePeople(name, people, namespace)] : []),
        ...(clusters.length > 0 ? [describeWorkloads(name, clusters, namespace)] : []),
    ];
}

/** OpenID Connect's own scopes. Each only asks for claims that are named like it, or for a refresh token. */
const PERSONAL_SCOPES = ["email", "address", "phone", "offline_access"];

/**
 * Prepares today's people for a comparison. Other scopes are the same way in, unless one is dropped that may bring the
 * groups. A first `mfa` is a lock-out: nobody has seen the identity provider send that claim, and most do not by default.
 * Nobody gets in by a nested claim that an older release took with a dot, so its correction locks nobody out.
 */
export function alignPeople(gates: readonly Gate[], { mfa, scopes, groupsClaim }: PeopleSettings): Gate[] {
    const planned = listScopes(scopes).sort();
    const isSpare = (scope: string): boolean =>
        PERSONAL_SCOPES.includes(scope) && !groupsClaim.includes(scope);
    const aligned = mapEntries(gates, (entry, { id }) => {
        if (id !== PEOPLE_GATE) return entry;
        const deployed = readCondition(entry.conditions.scopes)?.split(" ") ?? [];
        const keepsClaims = deployed.every((scope) => planned.includes(scope) || isSpare(scope));
        const isSameClaim =
            toPointer(readCondition(entry.conditions.groupsClaim) ?? "") === toPointer(groupsClaim);
        const conditions = {
            ...(mfa && { mfa: { equals: "" } }),
            ...entry.conditions,
            ...(isSameClaim && { groupsClaim: { equals: groupsClaim } }),
            ...(keepsClaims && { scopes: { equals: planned.join(" ") } }),
        };
        return { ...entry, conditions };
    });
    const works = ({ conditions }: Entry): boolean =>
        ![...listValues(conditions.groupsClaim), ...listValues(conditions.mfa)].some((text) =>
            isDottedClaim(text.replace(/=.*/, "")),
        );
    return aligned.map((gate) =>
        gate.id === PEOPLE_GATE ? { ...gate, entries: gate.entries.filter(works) } : gate,
    );
}

/** Vault takes a claim's name, or a JSON pointer to it. */
export function toPointer(claim: string): string {
    return claim.startsWith("/") ? claim : `/${claim.replaceAll("~", "~0").replaceAll("/", "~1")}`;
}

function describePeople(name: string, people: People, namespace: string): Gate {
    const { mount, issuer, clientId, groupsClaim, mfa, groups } = people;
    // A removed scope may take the groups with it.
    const scopes = listScopes(people.scopes).sort().join(" ");
    const factors = mfa && { mfa: toAnyOf(mfa.values.map((value) => ({ equals: `${mfa.claim}=${value}` }))) };
    const role = toLimitedRole(people.limits);
    const entries = groups.flatMap(({ label, name: group, administrators, policies }) => {
        if (issuer === UNKNOWN || clientId === UNKNOWN || group === UNKNOWN) return [];
        const client = { namespace, authMount: mount, issuer, clientId, groupsClaim, scopes };
        return normalizePolicies(listKnown(policies), administrators).map((policy): Entry => ({
            who: label,
            how: [describePolicy(policy), [mfa ? "with MFA" : "MFA not checked", "mfa"]],
            groups: [policy],
            ...(role && { role }),
            ...(policy === ADMINISTRATOR_POLICY && { hasAllRights: true }),
            conditions: { ...requireValues({ ...client, group, policy }), ...factors },
        }));
    });
    return {
        id: PEOPLE_GATE,
        title: `the people's sign-in of ${nameComponent("VaultAccess", name)}`,
        entries,
        protectBy: ["group"],
        unknown: [
            ...listUnknown("oidc", { issuer, clientId }),
            ...groups.flatMap((group) =>
                listUnknown(`groups["${group.label}"]`, { name: group.name, policies: group.policies }),
            ),
        ],
        unchecked: [
            "who is in the groups, which claims the identity provider sends, or whether the client's secret is right",
        ],
        fix: `add the new group, policy or value of ${quoteArgument("mfa")}, deploy, sign in with it, and then remove the old one. Try another issuer or client, fewer scopes, or a first ${quoteArgument("mfa")}, in a second VaultAccess with its own ${quoteArgument("oidc.mount")}`,
        ...VAULT_SIGN_IN_RECOVERY,
    };
}

function describeWorkloads(name: string, clusters: readonly Cluster[], namespace: string): Gate {
    return {
        id: WORKLOADS_GATE,
        title: `the workloads' sign-in of ${nameComponent("VaultAccess", name)}`,
        entries: clusters.flatMap((cluster) =>
            cluster.roles.flatMap((role) => listRoleEntries(cluster, role, namespace)),
        ),
        protectBy: ["address", "serviceAccount", "subject"],
        unknown: clusters.flatMap(({ label, issuer, publicKeys, roles }) => [
            ...listUnknown(`workloads["${label}"]`, { issuer, publicKeys }),
            ...roles.flatMap(({ role, subjects, claims, audience, policies, boundCidrs }) =>
                listUnknown(`workloads["${label}"].roles["${role}"]`, {
                    subjects,
                    claims,
                    audience,
                    policies,
                    boundCidrs,
                }),
            ),
        ]),
        unchecked: ["who may use the service accounts, or which address Vault sees behind a proxy"],
        fix: `add the new cluster, role, key, policy or range, deploy, and remove the old one once the workloads have moved${clusters.length > 1 ? '. To protect an account in only one cluster, list it as "label:namespace/name"' : ""}`,
        ...VAULT_SIGN_IN_RECOVERY,
    };
}

/** A claim of such a name must not pass for the attribute. */
const OWN_ATTRIBUTES =
    /^(namespace|authMount|role|issuer|audience|policy|subject|serviceAccount|key|address|clientId)$/;

function listRoleEntries(cluster: Cluster, settings: Workload, namespace: string): Entry[] {
    const { label, mount, issuer, publicKeys } = cluster;
    const { role, subjects, claims = {}, audience, policies, boundCidrs } = settings;
    if (issuer === UNKNOWN || audience === UNKNOWN || hasUnknown(claims)) return [];
    const login = { namespace, authMount: mount, role, issuer, audience };
    const bound = sortEntries(claims).map(([claim, patterns]) => {
        const attribute = OWN_ATTRIBUTES.test(claim) ? `claim ${claim}` : claim;
        return [attribute, toAnyOf(listKnown(patterns).map((each) => toCondition(attribute, each)))] as const;
    });
    const keyIds = listKnown(publicKeys).flatMap((text) =>
        parseSigningKeys(text, "publicKeys").map(({ id }) => id),
    );
    if (publicKeys !== undefined && keyIds.length === 0) return [];
    const keys = publicKeys && { key: toAnyOf(keyIds.map((equals) => ({ equals }))) };
    const ranges = listKnown(boundCidrs).map((cidr) => formatCidr(parseRange(cidr)));
    const sources =
        boundCidrs === undefined
            ? [{ isDrill: false, address: undefined }]
            : [...groupBy(ranges.toSorted(), isDrillRange)].map(([isDrill, own]) => ({
                  isDrill,
                  address: toAnyOf(own.map((within) => ({ within }))),
              }));
    return listKnown(subjects).flatMap((subject) => {
        const account = toServiceAccount(subject);
        const [attribute, who] = account === undefined ? ["subject", subject] : ["serviceAccount", account];
        return normalizePolicies(listKnown(policies)).flatMap((policy) =>
            sources.map(({ isDrill, address }): Entry => ({
                who,
                how: [
                    [`of ${label}`],
                    describePolicy(policy),
                    ...bound.map(([claim, condition]) => describeCondition(claim, condition)),
                    ...(address ? [describeCondition("address", address)] : []),
                ],
                groups: [label, role, policy, `${label}:${who}`],
                ...(policy === ADMINISTRATOR_POLICY && { hasAllRights: true }),
                conditions: {
                    ...requireValues({ ...login, policy }),
                    [attribute]: toCondition(attribute, who),
                    ...Object.fromEntries(bound),
                    ...keys,
                    ...(address && { address }),
                },
                // Such a role only signs in to a restored copy, so it is of no use to the clients of the live server.
                ...(isDrill && { isAuxiliary: true }),
            })),
        );
    });
}

function isDrillRange(range: string): boolean {
    return DRILL_CIDRS.some((loopback) => containsRange(parseRange(loopback), parseRange(range)));
}

function describePolicy(policy: string): Phrase {
    return [policy === ADMINISTRATOR_POLICY ? "as administrators" : `with the policy ${policy}`, "policy"];
}

function toLimitedRole(limits: readonly string[] | undefined): Entry["role"] {
    return limits && { limits: limits.map((name) => ({ name })) };
}

function requireValues(values: Readonly<Record<string, string>>): Entry["conditions"] {
    return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, { equals: value }]));
}

function listUnknown(property: string, values: Readonly<Record<string, unknown>>): string[] {
    return Object.keys(values).flatMap((name) =>
        hasUnknown(values[name]) ? [nameProperty(`${property}.${name}`)] : [],
    );
}

export function findLostMfa({ people }: AccessSettings, deployed: readonly Gate[]): Removal {
    // `alignPeople` only adds an `mfa` that the program has.
    const hadMfa = deployed.some(({ entries }) => entries.some(({ conditions }) => conditions.mfa));
    const items =
        hadMfa && people !== undefined && people.mfa === undefined ? ["the check of a second factor"] : [];
    return {
        kind: "protection",
        from: "the people's sign-in",
        items,
        fix: `put ${nameArgument("oidc.mfa")} back`,
    };
}

/**
 * Names the identity provider's groups, and not their labels. Nothing tells a renamed group from one that goes beside
 * one that comes, so a new administrators' group also stands for those that go.
 */
export function listAdministratorGroups(entry: Entry, { before, lost }: GateChange): readonly string[] {
    const listGroups = (entries: readonly Entry[]): string[] =>
        entries.flatMap(({ conditions, hasAllRights }) =>
            hasAllRights === true ? (readCondition(conditions.group) ?? []) : [],
        );
    return listGroups([entry]).flatMap((group) =>
        listGroups(before).includes(group) ? group : [group, ...listGroups(lost)],
    );
}
