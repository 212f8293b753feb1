/** A client that never stops writing to a cluster, by which tests see how long it takes no writes, and what it loses. */
import { setTimeout as sleep } from "node:timers/promises";
import { pollUntil } from "../../../../tools/services/shared/poll";
import type { VaultCluster } from "../../../../tools/services/vault/vault-cluster";

/** When a write began and when it was acknowledged, in milliseconds of `performance.now()`. */
export interface Acknowledged {
    readonly began: number;
    readonly ended: number;
}

/** A client that writes one secret after another, and knows which of them were acknowledged. */
export interface Writer {
    /** The secrets that were acknowledged, in their order. */
    readonly acknowledged: () => ReadonlyMap<string, Acknowledged>;
    /** How many writes nobody acknowledged. */
    readonly refused: () => number;
    /** The longest time between two acknowledgements, in milliseconds. */
    readonly longestPause: () => number;
    /** Ends after the write that is under way. */
    readonly stop: () => Promise<void>;
}

/** Starts it; between two writes it waits for so many milliseconds, 100 unless given. */
export function startWriter(cluster: Pick<VaultCluster, "write">, prefix: string, pause = 100): Writer {
    const acknowledged = new Map<string, Acknowledged>();
    let refused = 0;
    let going = true;
    const work = async (): Promise<void> => {
        for (let index = 0; going; index++) {
            const key = `${prefix}-${index}`;
            const began = performance.now();
            // A call that hangs is given up soon: it would hide when writes go on.
            if (await cluster.write(key, key, 1_000))
                acknowledged.set(key, { began, ended: performance.now() });
            else refused += 1;
            await sleep(pause);
        }
    };
    const done = work();
    const pauses = (): readonly number[] => {
        const times = [...acknowledged.values()].map(({ ended }) => ended);
        return times.slice(1).map((time, index) => time - (times[index] ?? 0));
    };
    return {
        acknowledged: () => acknowledged,
        refused: () => refused,
        longestPause: () => Math.max(...pauses()),
        stop: () => {
            going = false;
            return done;
        },
    };
}

/** Those of the acknowledged secrets that the leader does not have as they were written. */
export async function lost(cluster: VaultCluster, writer: Writer): Promise<readonly string[]> {
    const keys = [...writer.acknowledged().keys()];
    const values = await cluster.readAll(keys);
    const missing: string[] = [];
    for (const key of keys.filter((each, index) => values[index] !== each)) {
        // Asked again where nobody led for a moment.
        const found = pollUntil(key, 10_000, async () => (await cluster.read(key)) === key);
        if (!(await found.then(() => true).catch(() => false))) missing.push(key);
    }
    return missing;
}
