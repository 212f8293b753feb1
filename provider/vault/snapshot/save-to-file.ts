/** Saves a Vault snapshot to a local file, atomically. */
import { randomUUID } from "node:crypto";
import { mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { ActiveNode } from "./active-node";
import type { ArchiveInfo } from "./archive/archive";
import { downloadAndVerify } from "./checked-download";
import { assertSnapshotIsFresh } from "./save";

/**
 * Saves the snapshot with mode 0600, because the snapshot and the cluster's KMS key together reveal all Vault data.
 * @throws SnapshotRefused, VaultRefusal, VaultUnreachable, and file system errors
 */
export async function saveSnapshotToFile(
    node: ActiveNode,
    token: string,
    path: string,
): Promise<ArchiveInfo> {
    const raftIndexBeforeSnapshot = await node.readIndex();
    const folder = dirname(path);
    // A new folder is usually in the program's repository.
    if ((await mkdir(folder, { recursive: true, mode: 0o700 })) !== undefined)
        await writeFile(join(folder, ".gitignore"), "*\n");
    // Overlapping saves may have the same path.
    const partialPath = `${path}.${randomUUID()}.part`;
    const file = await open(partialPath, "w", 0o600);
    try {
        const archive = await downloadAndVerify(node, token, { onBlock: (block) => file.writeFile(block) });
        assertSnapshotIsFresh(archive.index, raftIndexBeforeSnapshot, /* lastGoodIndex */ 0);
        await file.sync();
        await file.close();
        await rename(partialPath, path);
        return archive;
    } catch (error) {
        await file.close().catch(() => undefined);
        await rm(partialPath, { force: true });
        throw error;
    }
}
