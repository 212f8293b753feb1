/** Opens the snapshot of a rebuild, from a bucket or a file. */
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import type { SnapshotRef } from "../../../../workloads/vault/snapshot-jobs/verify";
import { formatSize } from "../../../shared/terminal/report";
import { type RestoreOptions, restoreSnapshot, verifyWithProgress } from "../restore/restore";
import { checkSnapshotFile, restoreFile } from "../restore/restore-file";
import type { Source } from "./rebuild";

/** The id of any snapshot that comes from a file. */
export const FILE_ID = "file";
/** Enough to tell snapshots apart, and short enough for a tag. */
const DIGEST_LENGTH = 16;

export interface DescribedSource extends Source {
    /** The object's key, or the file's path. */
    readonly location: string;
    readonly description: string;
}

type Destination = Pick<RestoreOptions, "vault" | "report">;

export function openStoredSnapshot(
    store: ObjectStore,
    snapshot: SnapshotRef,
    destination: Destination,
): DescribedSource {
    const { id, cluster, savedAt, size, sha256, serverVersion } = snapshot.manifest;
    return {
        id,
        size,
        digest: sha256.slice(0, DIGEST_LENGTH),
        serverVersion,
        location: snapshot.key,
        description: `the snapshot ${id} of ${cluster}: ${savedAt}, ${formatSize(size)}`,
        verify: async () => (await verifyWithProgress({ ...destination, store, snapshot })).sealKey,
        async restore(token) {
            await restoreSnapshot({ ...destination, token, store, snapshot });
        },
    };
}

/** @throws PortcullisError `InvalidConfiguration` unless the file is a complete snapshot */
export async function openSnapshotFile(path: string, destination: Destination): Promise<DescribedSource> {
    const file = await checkSnapshotFile(path);
    return {
        id: FILE_ID,
        size: file.size,
        digest: file.sha256.slice(0, DIGEST_LENGTH),
        location: path,
        description: `${path}: ${formatSize(file.size)}, index ${file.index}`,
        verify: () => Promise.resolve(file.sealKey),
        async restore(token) {
            await restoreFile({ ...destination, token, file });
        },
    };
}
