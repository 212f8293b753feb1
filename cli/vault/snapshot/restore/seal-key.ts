/** Checks that the target of a restore is sealed with the same AWS KMS key as the snapshot. */
import { ignoreIf } from "../../../../provider/shared/errors";
import { downloadAndVerify } from "../../../../provider/vault/snapshot/checked-download";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import type { ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { VaultRefusal } from "../../../../provider/vault/client/errors";

/** Extracts the key id. The replicas of a multi-Region key have different ARNs, but the same id. */
export function parseKeyId(arn: string): string {
    return arn.slice(arn.lastIndexOf("/") + 1);
}

/**
 * Compares the server's seal key with the snapshot's. A server with a different KMS key would still accept the
 * snapshot, because KMS decrypts with the key that the ciphertext names. But the server could no longer unseal once the
 * snapshot's key is deleted.
 * @param snapshotKey the id of the snapshot's seal key. Only KMS keys are compared: Vault itself checks other seals.
 * @returns true if the keys match or need no comparison; false if the token may not read the server's key
 * @throws SnapshotRefused if the keys differ
 */
export async function checkSealKey(
    node: ActiveNode,
    token: string,
    snapshotKey: string | undefined,
): Promise<boolean> {
    if (!isKmsKey(snapshotKey)) return true;
    // A fresh snapshot shows the server's key, if the token may take one.
    const isDenied = (error: unknown) => error instanceof VaultRefusal && error.status === 403;
    const serverKey = (await downloadAndVerify(node, token).catch(ignoreIf(isDenied)))?.sealKey;
    if (serverKey !== undefined) requireSameKey(serverKey, snapshotKey);
    return serverKey !== undefined;
}

export function isKmsKey(key: string | undefined): key is string {
    return key?.startsWith("arn:") === true;
}

export function requireSameKey(serverKey: string, snapshotKey: string): void {
    if (parseKeyId(serverKey) === parseKeyId(snapshotKey)) return;
    throw new SnapshotRefused(
        `The server's seal key (${serverKey}) is not the snapshot's (${snapshotKey}). Nothing was changed.`,
        "Configure the server with the snapshot's seal key. With its current key, the restored server would work only until the snapshot's key is deleted.",
    );
}
