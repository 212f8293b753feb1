/** Restores a Vault snapshot from a local file, after comparing its cluster and seal key with those of the server. */
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { adviseOnFile, getSystemCode } from "../../../../provider/shared/error-code";
import { closeAfter } from "../../../../provider/vault/client/calls";
import { VaultRefusal } from "../../../../provider/vault/client/errors";
import { connectToActiveNode, type ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { checkArchive, type ArchiveInfo } from "../../../../provider/vault/snapshot/archive/archive";
import { downloadAndVerify } from "../../../../provider/vault/snapshot/checked-download";
import { requireSingleNode } from "./target-cluster";
import { uploadAndConfirm } from "./outcome";
import { RAFT_SNAPSHOT_PATH } from "../../../../provider/vault/snapshot/raft-call";
import { invalidSettingError, SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import type { RestoreOptions } from "./restore";
import { isKmsKey, requireSameKey } from "./seal-key";
import { StateReader, type StateInfo } from "./state-reader";
import { verifyChunks } from "../../../../workloads/vault/snapshot-jobs/verify";

/** A file that was verified to be a complete snapshot. */
export interface SnapshotFile extends ArchiveInfo, StateInfo {
    readonly path: string;
}

/** The token must also be able to read `sys/storage/raft/snapshot`. */
export interface RestoreFileOptions extends Omit<RestoreOptions, "store" | "snapshot"> {
    readonly file: SnapshotFile;
}

/** @throws PortcullisError `InvalidConfiguration` if the file cannot be read, or is not a complete snapshot */
export async function checkSnapshotFile(path: string): Promise<SnapshotFile> {
    // A missing file or a folder is reported below, when reading it fails.
    const stats = await stat(path).catch(() => undefined);
    if (stats !== undefined && !stats.isFile() && !stats.isDirectory()) {
        throw invalidSettingError(
            "--file",
            `${path} is a pipe or a device, but the snapshot is read twice: to check it, and to send it.`,
            "Write the snapshot to a file, and give that file's path.",
        );
    }
    const stateReader = new StateReader();
    try {
        const archive = await checkArchive(streamFile(path), stateReader.add);
        return { path, ...archive, ...stateReader.info };
    } catch (error) {
        if (!(error instanceof SnapshotRefused)) throw error;
        throw invalidSettingError(
            "--file",
            `The file ${path} is not a complete snapshot. ${error.problem} Nothing was sent.`,
            "Get the file again, exactly as it was saved: do not unpack or repack it. If the original is damaged too, restore another snapshot.",
        );
    }
}

async function* streamFile(path: string): AsyncGenerator<Uint8Array> {
    try {
        yield* createReadStream(path, { highWaterMark: 1024 * 1024 });
    } catch (error) {
        const code = getSystemCode(error);
        if (code === undefined) throw error;
        throw invalidSettingError(
            "--file",
            `The file ${path}, named by --file, cannot be read (${code}).`,
            adviseOnFile(error),
        );
    }
}

/**
 * @returns the active node's address, once it has the snapshot's data
 * @throws RestoreUnknown, SnapshotRefused, VaultRefusal, VaultUnreachable; PortcullisError `InvalidConfiguration`
 */
export async function restoreFile(options: RestoreFileOptions): Promise<string> {
    const { vault, token, file, report } = options;
    return closeAfter(await connectToActiveNode(vault), async (node) => {
        const { address } = node.target;
        report({ event: "active-node", address });
        const serverInfo = await inspectServer(node, token);
        // `clusterEntry` is the storage entry that identifies a snapshot's cluster.
        const isSameCluster =
            file.clusterEntry !== undefined && file.clusterEntry === serverInfo.clusterEntry;
        // With several nodes, another cluster's snapshot could leave the active node outside the cluster.
        if (!isSameCluster) await requireSingleNode(node.server, token, file.path);
        if (isKmsKey(file.sealKey) && serverInfo.sealKey !== undefined)
            requireSameKey(serverInfo.sealKey, file.sealKey);
        await uploadFile(node, options);
        return address;
    });
}

/** Takes a snapshot of the server, and keeps only what identifies its cluster and its seal. */
async function inspectServer(node: ActiveNode, token: string): Promise<ArchiveInfo & StateInfo> {
    const stateReader = new StateReader();
    try {
        const archive = await downloadAndVerify(node, token, { onState: stateReader.add });
        return { ...archive, ...stateReader.info };
    } catch (error) {
        if (!(error instanceof VaultRefusal) || error.status !== 403) throw error;
        throw new SnapshotRefused(
            `The token cannot read ${RAFT_SNAPSHOT_PATH}, so the file cannot be compared with the server's cluster and seal key. Nothing was sent.`,
            "Restore with a valid token of the root namespace that can read and update that path.",
            error,
        );
    }
}

async function uploadFile(node: ActiveNode, options: RestoreFileOptions): Promise<void> {
    const { token, file, forceShamir, report } = options;
    const fileChangedError = (): Error =>
        invalidSettingError(
            "--file",
            `The file ${file.path} changed after it was checked. Nothing was restored.`,
            "Run again once nothing writes to the file.",
        );
    const read = () => verifyChunks(streamFile(file.path), file, fileChangedError);
    return uploadAndConfirm(node, { token, name: file.path, size: file.size, read, forceShamir, report });
}
