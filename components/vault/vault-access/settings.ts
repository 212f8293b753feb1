/** Fills in the defaults of VaultAccess's arguments. */
import * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import { ADMINISTRATOR_POLICY } from "../../../provider/vault/initialization/policies";
import type { VaultAccessArgs, VaultOidcArgs, VaultWorkloadsArgs } from "./args";

type Text = pulumi.Input<string>;
type TextList = pulumi.Input<Text[]>;

export interface GroupSettings {
    readonly label: string;
    readonly name: Text;
    readonly administrators: boolean;
    readonly policies: TextList;
}

/** The client's secret is not part of these, so that no check or table ever has it. */
export interface PeopleSettings {
    readonly mount: string;
    readonly issuer: Text;
    readonly clientId: Text;
    readonly caBundle: Text | undefined;
    readonly groupsClaim: string;
    readonly scopes: readonly string[];
    readonly mfa: { readonly claim: string; readonly values: readonly string[] } | undefined;
    readonly tokenTtl: string;
    readonly groups: readonly GroupSettings[];
}

export interface RoleSettings {
    readonly role: string;
    readonly namespace: string;
    readonly serviceAccount: string;
    readonly audience: Text;
    readonly policies: TextList;
    readonly boundCidrs: TextList | undefined;
    readonly tokenTtl: string;
}

export interface ClusterSettings {
    readonly label: string;
    readonly mount: string;
    readonly hasDefaultMount: boolean;
    readonly issuer: Text;
    readonly caBundle: Text | undefined;
    readonly publicKeys: TextList | undefined;
    readonly roles: readonly RoleSettings[];
}

export interface AccessSettings {
    readonly address: Text;
    readonly people: PeopleSettings | undefined;
    readonly clusters: readonly ClusterSettings[];
}

/** The only role of the people's auth method, and its default. */
export const PEOPLE_ROLE = "people";
/** The algorithms of Kubernetes's tokens. They include those of the usual identity providers. */
export const SIGNING_ALGORITHMS = ["RS256", "ES256", "ES384", "ES512"];

export function resolveAccessSettings({ address, oidc, groups, workloads }: VaultAccessArgs): AccessSettings {
    return {
        address,
        people: oidc && resolvePeople(oidc, groups),
        clusters: sortEntries(workloads).map(([label, cluster]) => resolveCluster(label, cluster)),
    };
}

function resolvePeople(oidc: VaultOidcArgs, groups: VaultAccessArgs["groups"]): PeopleSettings {
    return {
        mount: oidc.mount ?? "oidc",
        issuer: oidc.issuer,
        clientId: oidc.clientId,
        caBundle: oidc.caBundle ?? undefined,
        groupsClaim: oidc.groupsClaim ?? "groups",
        scopes: oidc.scopes ?? [],
        mfa: oidc.mfa && { claim: oidc.mfa.claim ?? "amr", values: oidc.mfa.values },
        tokenTtl: oidc.tokenTtl ?? "1h",
        groups: sortEntries(groups).map(([label, group]) => ({
            label,
            name: withDefault(group.name, label),
            administrators: group.administrators ?? false,
            policies: orEmpty(group.policies ?? []),
        })),
    };
}

function resolveCluster(label: string, cluster: VaultWorkloadsArgs): ClusterSettings {
    return {
        label,
        mount: cluster.mount ?? `jwt-${label.toLowerCase()}`,
        hasDefaultMount: cluster.mount === undefined,
        issuer: cluster.issuer,
        caBundle: cluster.caBundle ?? undefined,
        publicKeys: cluster.publicKeys && orEmpty(cluster.publicKeys),
        roles: sortEntries(cluster.roles).map(([role, args]) => ({
            role,
            namespace: args.namespace,
            serviceAccount: args.serviceAccount,
            audience: withDefault(args.audience, "vault"),
            policies: orEmpty(args.policies),
            boundCidrs: args.boundCidrs,
            tokenTtl: args.tokenTtl ?? "10m",
        })),
    };
}

/** Applies a default, also to an output that turns out to have no value. */
function withDefault(value: pulumi.Input<string | undefined>, fallback: string): Text {
    return typeof value === "string" || value === undefined
        ? (value ?? fallback)
        : pulumi.output(value).apply((text) => text ?? fallback);
}

/** Turns an output without a value into an empty list. */
function orEmpty(list: TextList): TextList {
    return Array.isArray(list) ? list : pulumi.output<Text[] | undefined>(list).apply((items) => items ?? []);
}

/** Sorts by key, so that reordering a map in the program changes nothing. */
function sortEntries<Value>(map: Readonly<Record<string, Value>> = {}): [string, Value][] {
    return Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Returns policy names as Vault stores them: in lower case, sorted, each once. */
export function normalizePolicies(policies: readonly string[], administrators = false): string[] {
    const names = [...policies, ...(administrators ? [ADMINISTRATOR_POLICY] : [])];
    return [...new Set(names.map((name) => name.toLowerCase()))].sort();
}

/** Returns the scopes that Vault requests besides "openid". */
export function listScopes(scopes: readonly string[]): string[] {
    return [...new Set(["profile", ...scopes])].filter((scope) => scope !== "openid");
}

export function toSeconds(duration: string): number {
    return Math.ceil(parseDuration(duration) / 1_000);
}

export function formatSubject(account: Pick<RoleSettings, "namespace" | "serviceAccount">): string {
    return `system:serviceaccount:${account.namespace}:${account.serviceAccount}`;
}
