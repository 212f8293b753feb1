/** Builds the manifests of snapshots that a test only lists, prunes or copies. */
import type { Manifest } from "../../../../provider/vault/snapshot/manifest";
import { formatSnapshotId } from "../../../../provider/vault/snapshot/names";

/** Returns the manifest of an archive of one byte, with only the fields that every release has written. */
export function buildManifest(cluster: string, savedAt: Date, index: number): Manifest {
    return {
        version: 1,
        id: formatSnapshotId(savedAt, index),
        cluster,
        clusterId: "own",
        serverVersion: "2.6.2",
        size: 1,
        sha256: "0".repeat(64),
        index: Math.max(index, 1),
        term: 3,
        savedAt: savedAt.toISOString(),
    };
}
