/** Fills a bucket in memory with the snapshots of several clusters, one day after the other. */
import type { Manifest } from "../../../../../provider/vault/snapshot/manifest";
import { listSnapshots } from "../../../../../workloads/vault/snapshot-jobs/catalogue";
import { writeReceipt, type Receipt } from "../../../../../workloads/vault/snapshot-jobs/receipt";
import { buildArchive, LOCATION, MemoryStore } from "../../../provider/vault/snapshot/fixture";

interface Origin extends Partial<Manifest> {
    /** Whose canary it writes. Without one, its manifests name no previous snapshot. */
    readonly server?: string;
    /** The server from whose last snapshot it was restored, before its first save. */
    readonly restoredFrom?: string;
    /** Saved by release 0.6.0, which leaves the nodes in the archive. */
    readonly isOld?: boolean;
}

/** What each letter of a history stands for. */
export type Origins = Readonly<Record<string, Origin>>;

export const PROD = { server: "prod", clusterId: "prod", address: "https://prod", nodes: ["1@p", "2@p"] };
export const STAGING = {
    server: "staging",
    clusterId: "staging",
    address: "https://staging",
    nodes: ["1@s"],
};

/** Saves one snapshot for each letter of the history, on the day of January that is its position. */
export async function fillFolder(history: string, origins: Origins = { p: PROD }): Promise<MemoryStore> {
    const store = new MemoryStore();
    const saves = new Map<string | undefined, string[]>();
    for (const [position, letter] of history.split("").entries()) {
        const { server, restoredFrom, isOld, ...fields } = origins[letter] ?? {};
        const earlier =
            saves.get(server) ?? (restoredFrom ? saves.get(restoredFrom)?.slice(0, -1) : []) ?? [];
        const previous = server && (earlier.at(-1) ?? "");
        const { manifest } = store.addSnapshot(
            await buildArchive({}, { nodes: fields.nodes }),
            position + 1,
            isOld ? { ...fields, address: undefined, nodes: undefined } : { previous, ...fields },
        );
        saves.set(server, [...earlier, manifest.savedAt]);
    }
    return store;
}

export const idOf = (day: number): string => `202601${String(day).padStart(2, "0")}T000000Z-42`;

export function recordDrill(store: MemoryStore, day: number, result: Receipt["result"]): Promise<void> {
    return writeReceipt(store, LOCATION, { snapshot: idOf(day), at: "2026-01-31T00:00:00.000Z", result });
}

export async function listDays(store: MemoryStore): Promise<number[]> {
    const { good } = await listSnapshots(store, LOCATION);
    return good.map(({ savedAt }) => savedAt.getUTCDate()).sort((a, b) => a - b);
}
