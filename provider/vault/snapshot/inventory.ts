/** Lists a Vault server's mounts, policies and issuers, so that a test restore can be compared with the original. */
import { z } from "zod";
import { get, listKeys } from "../client/calls";
import type { VaultServer } from "../client/client";

const typeByPathSchema = z.record(z.string(), z.string());

/** The inventory, with names and types as the server returns them: mount paths end in a slash. It has no secrets. */
export const inventorySchema = z.object({
    /** The type of each secrets engine by path, for example `{ "pki/": "pki" }`. */
    mounts: typeByPathSchema,
    /** The type of each auth method by path. */
    auth: typeByPathSchema,
    policies: z.array(z.string()),
    /** The issuer ids of each PKI mount. */
    issuers: z.record(z.string(), z.array(z.string())),
    /** OpenBao's namespaces below the root. Their contents are not listed. */
    namespaces: z.array(z.string()).default([]),
});

export type Inventory = z.infer<typeof inventorySchema>;

/** The inventories just before and after a snapshot. If they differ, the snapshot may contain either version. */
export type InventorySpan = readonly [before: Inventory, after: Inventory];

const mountTableSchema = z.object({ data: z.record(z.string(), z.looseObject({ type: z.string() })) });

/**
 * Reads the server's inventory.
 * @param token must be able to read `sys/mounts` and `sys/auth`, and to list `sys/policies/acl` and `sys/namespaces`
 * @throws VaultRefusal with status 403 if the token lacks a permission, VaultUnreachable
 */
export async function readInventory(server: VaultServer, token: string): Promise<Inventory> {
    const readMountTable = async (path: string): Promise<Record<string, string>> => {
        const { data } = await get({ server, token }, path, mountTableSchema);
        return Object.fromEntries(Object.entries(data).map(([name, { type }]) => [name, type]));
    };
    const mounts = await readMountTable("sys/mounts");
    const auth = await readMountTable("sys/auth");
    const policies = await listKeys(server, "sys/policies/acl", token);
    const namespaces = await listKeys(server, "sys/namespaces", token);
    const issuers: Record<string, string[]> = {};
    for (const [path, type] of Object.entries(mounts)) {
        // Listing issuers needs no token.
        if (type === "pki") issuers[path] = await listKeys(server, `${escapePath(path)}issuers`);
    }
    return { mounts, auth, policies, issuers, namespaces };
}

function escapePath(path: string): string {
    return path.split("/").map(encodeURIComponent).join("/");
}

/**
 * Describes each difference between a server and the recorded inventories, for example "the mount kv/ is missing". An
 * entry that changed during the snapshot may match either recorded inventory.
 */
export function diffInventory([before, after]: InventorySpan, actual: Inventory): readonly string[] {
    const entriesBefore = flattenInventory(before);
    const entriesAfter = flattenInventory(after);
    const actualEntries = flattenInventory(actual);
    const names = new Set([...entriesBefore.keys(), ...entriesAfter.keys(), ...actualEntries.keys()]);
    return [...names].sort().flatMap((name) => {
        const recordedTypes = [entriesBefore.get(name), entriesAfter.get(name)];
        const actualType = actualEntries.get(name);
        if (recordedTypes.includes(actualType)) return [];
        if (actualType === undefined) return [`${name} is missing`];
        const types = [...new Set(recordedTypes)].filter((type) => type !== undefined);
        return types.length === 0
            ? [`${name} exists, but did not when the snapshot was taken`]
            : [`${name} has type ${actualType}, but had type ${types.join(" or ")}`];
    });
}

/** Maps a unique description of each entry, such as "the mount kv/", to the entry's type. */
function flattenInventory({ mounts, auth, policies, issuers, namespaces }: Inventory): Map<string, string> {
    return new Map([
        ...Object.entries(mounts).map(([path, type]) => [`the mount ${path}`, type] as const),
        ...Object.entries(auth).map(([path, type]) => [`the auth method ${path}`, type] as const),
        ...policies.map((name) => [`the policy ${name}`, "policy"] as const),
        ...Object.entries(issuers).flatMap(([mount, ids]) =>
            ids.map((id) => [`the issuer ${id} of ${mount}`, "issuer"] as const),
        ),
        ...namespaces.map((name) => [`the namespace ${name}`, "namespace"] as const),
    ]);
}
