/** Fills a bucket in memory with the snapshots of several clusters, one day after the other. */
import type { Manifest } from "../../../../../provider/vault/snapshot/manifest";
import { listSnapshots } from "../../../../../workloads/vault/snapshot-jobs/catalogue";
import { writeReceipt, type Receipt } from "../../../../../workloads/vault/snapshot-jobs/receipt";
import { buildArchive, LOCATION, MemoryStore } from "../../../provider/vault/snapshot/fixture";

interface Origin extends Partial<Manifest> {
    /** Saved by release 0.6.0, whose manifests have no address and no nodes. */
    readonly isOld?: boolean;
}

/** What each letter of a history stands for. */
export type Origins = Readonly<Record<string, Origin>>;

export const PROD = { clusterId: "prod", address: "https://prod", nodes: ["1@p", "2@p"] };
export const STAGING = { clusterId: "staging", address: "https://staging", nodes: ["1@s"] };

/** Saves one snapshot for each letter of the history, on the day of January that is its position. */
export async function fillFolder(history: string, origins: Origins = { p: PROD }): Promise<MemoryStore> {
    const store = new MemoryStore();
    const archive = await buildArchive();
    for (const [position, letter] of history.split("").entries()) {
        const { isOld, ...fields } = origins[letter] ?? {};
        store.addSnapshot(Buffer.from(archive), position + 1, {
            ...fields,
            ...(isOld && { address: undefined, nodes: undefined }),
        });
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
