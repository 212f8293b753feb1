/** Arranges VaultAccess's checked arguments as sorted lists, and converts them to what Vault stores. */
import { hash } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import { sortBy, sortDistinct } from "../../../provider/shared/group-by";
import { ADMINISTRATOR_POLICY } from "../../../provider/vault/initialization/policies";
import type { Settings } from "../../shared/arguments/schema";
import type { VaultAccessArgs } from "./args";
import { deriveMount, type accessSchema } from "./schema";

type Args = Settings<VaultAccessArgs, typeof accessSchema>;

export type GroupSettings = Required<Args["groups"][string]> & { readonly label: string };
export type RoleSettings = Args["workloads"][string]["roles"][string] & {
    readonly role: string;
    /** The patterns for the token's subject, however the program gives them. */
    readonly subjects: pulumi.Input<pulumi.Input<string>[]>;
};

/** The client's secret is not part of these, so that no check or table ever has it. */
export interface PeopleSettings extends Omit<NonNullable<Args["oidc"]>, "clientSecret"> {
    readonly groups: readonly GroupSettings[];
}

export interface ClusterSettings extends Omit<Args["workloads"][string], "roles"> {
    readonly label: string;
    readonly mount: string;
    readonly hasDefaultMount: boolean;
    readonly roles: readonly RoleSettings[];
}

export interface AccessSettings {
    readonly address: pulumi.Input<string>;
    readonly people: PeopleSettings | undefined;
    readonly clusters: readonly ClusterSettings[];
}

/** The only role of the people's auth method, and its default. */
export const PEOPLE_ROLE = "people";
/** The algorithms of Kubernetes's tokens. They include those of the usual identity providers. */
export const SIGNING_ALGORITHMS = ["RS256", "ES256", "ES384", "ES512"];

export function resolveAccessSettings({ address, oidc, groups, workloads }: Args): AccessSettings {
    const listPeople = ({ clientSecret: _secret, ...client }: NonNullable<typeof oidc>): PeopleSettings => ({
        ...client,
        groups: sortEntries(groups).map(([label, group]) => ({ name: label, ...group, label })),
    });
    const clusters = sortEntries(workloads).map(([label, cluster]) => ({
        ...cluster,
        label,
        mount: cluster.mount ?? deriveMount(label),
        hasDefaultMount: cluster.mount === undefined,
        roles: sortEntries(cluster.roles).map(([role, args]) => ({
            ...args,
            role,
            subjects: listSubjects(args),
        })),
    }));
    return { address, people: oidc && listPeople(oidc), clusters };
}

/** Sorts by key, so that reordering a map in the program changes nothing. */
export function sortEntries<Value>(map: Readonly<Record<string, Value>>): [string, Value][] {
    return sortBy(Object.entries(map), ([key]) => [key]);
}

/** Returns policy names as Vault stores them: in lower case, sorted, each once. */
export function normalizePolicies(policies: readonly string[], administrators = false): string[] {
    const names = [...policies, ...(administrators ? [ADMINISTRATOR_POLICY] : [])];
    return sortDistinct(names.map((name) => name.toLowerCase()));
}

/** Returns the scopes that Vault requests besides "openid". */
export function listScopes(scopes: readonly string[]): string[] {
    return [...new Set(["profile", ...scopes])].filter((scope) => scope !== "openid");
}

function listSubjects(role: Args["workloads"][string]["roles"][string]): RoleSettings["subjects"] {
    const { subjects, namespace = "", namespaces = [namespace], serviceAccount = "" } = role;
    const { serviceAccounts = [serviceAccount] } = role;
    return (
        subjects ??
        namespaces.flatMap((each) => serviceAccounts.map((name) => `system:serviceaccount:${each}:${name}`))
    );
}

/** Returns "namespace/name" if the subject is that of a service account. */
export function toServiceAccount(subject: string): string | undefined {
    return /^system:serviceaccount:([^:]+):([^:]+)$/.exec(subject)?.slice(1).join("/");
}

/** Names Vault's group after the identity provider's. The digest keeps "/a/b" and "a-b" apart. */
export function deriveGroupName(mount: string, claimValue: string): string {
    const words = claimValue.toLowerCase().match(/[a-z0-9]+/g) ?? [];
    const digest = hash("sha256", claimValue).slice(0, 8);
    return [...mount.split("/"), ...words, digest].join("-");
}
