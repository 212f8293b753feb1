/** Downloads a Vault snapshot and verifies its archive while streaming, without a worker thread. */
import type { ActiveNode } from "./active-node";
import { createArchiveVerifier, type ArchiveInfo, type StateListener } from "./archive/archive";
import type { Block } from "./archive/blocks";
import { downloadSnapshot } from "./download";
import { isRedirect, transferWithActiveNode } from "./http-balancer";

interface Listeners {
    readonly onState?: StateListener;
    readonly onBlock?: (block: Block) => Promise<void>;
}

/**
 * Downloads and verifies a snapshot, and returns the archive's metadata.
 * @param onBlock receives each verified block; the block's memory is reused once the returned promise resolves
 * @param onState receives the snapshot's uncompressed data (`state.bin`) in pieces
 * @throws SnapshotRefused, VaultRefusal, VaultUnreachable, and any error from `onBlock`
 */
export async function downloadAndVerify(
    node: ActiveNode,
    token: string,
    { onBlock, onState }: Listeners = {},
): Promise<ArchiveInfo> {
    // After any other failure than a redirect, the listeners may have received data.
    return transferWithActiveNode(node, isRedirect, async (connection) => {
        const { blocks, reuse } = downloadSnapshot(connection, token);
        const verifier = createArchiveVerifier(onState);
        try {
            for await (const block of blocks as AsyncIterable<Block>) {
                await verifier.write(block);
                await onBlock?.(block);
                reuse(block);
            }
            return await verifier.end();
        } finally {
            blocks.destroy();
            verifier.stop();
        }
    });
}
