/** Notices that two servers with one cluster id save by turns, as a cluster and one restored from it can. */
import type { StoredSnapshot } from "./catalogue";

/**
 * Returns the first snapshots that one server cannot have saved, or none. Its replaced nodes do not come back. Its Raft
 * index goes back only in a rebuild, and not twice below the same mark. The first two results are of different servers.
 * @param snapshots those of one id, the last saved first, like the result
 */
export function findTurns(snapshots: readonly StoredSnapshot[]): readonly StoredSnapshot[] {
    const gone = new Map<string, StoredSnapshot>();
    let fall: readonly [low: StoredSnapshot, high: StoredSnapshot] | undefined;
    const inOrder = snapshots.toReversed();
    for (const [at, next] of inOrder.entries()) {
        const last = inOrder[at - 1] ?? next;
        const [{ nodes: before = [] }, { nodes: after = [] }] = [last.manifest, next.manifest];
        if (after.length > 0 && !after.some((node) => before.includes(node))) {
            const [returned] = after.flatMap((node) => gone.get(node) ?? []);
            if (returned !== undefined) return [next, last, returned];
            for (const node of before) gone.set(node, last);
        }
        if (next.index >= last.index) continue;
        if (fall && next.index < fall[1].index && fall[1].index <= last.index) return [next, last, ...fall];
        fall = [next, last];
    }
    return [];
}
