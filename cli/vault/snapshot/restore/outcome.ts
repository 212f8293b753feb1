/** Decides whether a server has applied a snapshot, for every command that restores one (docs/adr/0025). */
import { setTimeout as sleep } from "node:timers/promises";
import { PortcullisError } from "../../../../provider/shared/errors";
import { closeAfter } from "../../../../provider/vault/client/calls";
import { createVaultClient } from "../../../../provider/vault/client/client";
import { readSealStatus } from "../../../../provider/vault/client/node-status";
import type { ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { getSlowTransferMs } from "../../../../provider/vault/snapshot/limits";
import { createMarker, deleteMarker, hasMarker, WRAP_PATH, type Marker } from "./marker";
import { CHECK_FIRST, RestoreUnknown } from "./unknown";
import { uploadArchive, type UploadOptions } from "./upload";

/** A server answers the upload, and at once holds back all requests until it has applied it. This is ample for that. */
export const APPLY_DELAY_MS = 15_000;
/** Time limit for the server to apply a small snapshot. A large one must also reach the other nodes. */
const APPLY_TIMEOUT_MS = 300_000;
const POLL_INTERVAL_MS = 200;

/** `kept`: the server still has the marker, or none was created. */
type Sign = "replaced" | "kept" | "sealed" | "silent";

/**
 * Uploads a snapshot, and resolves once the server has replaced its data with it.
 * @throws RestoreUnknown; SnapshotRefused if the server keeps its data; the errors of `uploadArchive`
 */
export async function uploadAndConfirm(node: ActiveNode, options: UploadOptions): Promise<void> {
    const marker = await createMarker(node.server, options.token);
    const server = node.server.withRetryWindow(0);
    try {
        const upload = await uploadArchive(node, options).catch((error: unknown) => {
            // The answer was lost, but the marker may still tell.
            if (error instanceof RestoreUnknown && marker !== undefined) return error;
            throw error;
        });
        const isForced = upload === "forced";
        const readSign = async (): Promise<Sign> => {
            if (isForced && (await isSealed(node))) return "sealed";
            return marker === undefined || (await hasMarker(server, marker)) ? "kept" : "replaced";
        };
        const sign = marker === undefined && !isForced ? "kept" : await waitForSign(readSign, options);
        if (sign === "replaced" && marker !== undefined && Date.now() < marker.expiresAt) return;
        throw upload instanceof RestoreUnknown ? upload : explainSign(sign, marker);
    } catch (error) {
        if (marker !== undefined) await deleteMarker(server, marker);
        throw error;
    }
}

/** Asks the node itself, because a sealed cluster has no active node to connect to. */
async function isSealed({ target }: ActiveNode): Promise<boolean> {
    const server = createVaultClient(target, undefined, { retryWindowMs: 0 });
    return (await closeAfter(server, readSealStatus)).sealed;
}

/** Errors are retried, because the server restarts its services while it applies a snapshot. */
async function waitForSign(readSign: () => Promise<Sign>, { size, signal }: UploadOptions): Promise<Sign> {
    const sentAt = Date.now();
    for (;;) {
        const waitedMs = Date.now() - sentAt;
        const sign = await readSign().catch((error: unknown) => {
            if (error instanceof PortcullisError) return "silent" as const;
            throw error;
        });
        const patienceMs = {
            kept: APPLY_DELAY_MS,
            silent: APPLY_TIMEOUT_MS + getSlowTransferMs(size),
            replaced: 0,
            sealed: 0,
        };
        if (waitedMs >= patienceMs[sign] || signal?.aborted === true) return sign;
        await sleep(POLL_INTERVAL_MS);
    }
}

function explainSign(sign: Sign, marker: Marker | undefined): Error {
    if (sign === "sealed")
        return new RestoreUnknown(
            "The server accepted it and has sealed itself, as it does after a forced restore.",
            "Restart the server, and unseal it with the snapshot's unseal keys. If it accepts those, it has the snapshot's data.",
            true,
        );
    if (sign === "silent")
        return new RestoreUnknown(
            "The server accepted it, but has not answered since.",
            `Check in the server's log whether it ran out of memory or disk space, whether it unseals, and with which key. ${CHECK_FIRST}`,
        );
    if (marker === undefined)
        return new RestoreUnknown(
            "The server accepted it, but the token could not create the marker that shows a restore.",
            `${CHECK_FIRST} For a checked restore, use a token that may update ${WRAP_PATH}, as the default policy allows.`,
        );
    if (sign === "replaced")
        return new RestoreUnknown(
            "The server accepted it, but the marker that shows a restore has expired.",
            CHECK_FIRST,
        );
    return new SnapshotRefused(
        "The server accepted the snapshot, but has not applied it: it still has its previous data.",
        "Read the active node's log, and check any proxy before it. If that node handed over during the upload, it has sealed itself: restart it. Then restore again.",
    );
}
