/** Restores a snapshot that has no canary, and sees by a marker in the token's cubbyhole when it has been applied. */
import { z } from "zod";
import { anySchema, type VaultServer } from "../../../../provider/vault/client/client";
import type { ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { generateNonce } from "../../../../provider/vault/snapshot/canary";
import { APPLY_DELAY_MS, uploadArchive, waitUntilRestored, type UploadOptions } from "./upload";

/**
 * - `replaced`: a marker that was written just before the restore is gone.
 * - `accepted`: the server accepted the snapshot and is active, but the token could not write a marker.
 * - `sealed`: the snapshot was forced, and the server waits for its unseal keys.
 */
export type MarkerOutcome = "replaced" | "accepted" | "sealed";

/** The path of the marker, a random value that the restore erases. Vault's default policy allows cubbyhole writes. */
const MARKER_PATH = "cubbyhole/portcullis-restore";
const markerSchema = z.object({ data: z.object({ nonce: z.string() }).optional() });

export async function uploadWithMarker(node: ActiveNode, options: UploadOptions): Promise<MarkerOutcome> {
    const { token } = options;
    const nonce = await writeMarker(node.server, token);
    const upload = uploadArchive(node, options);
    const uploadResult = await upload.catch(async (error: unknown) => {
        const markerDeletion = node.server.call("DELETE", MARKER_PATH, anySchema, {
            token,
            retryWindowMs: 0,
        });
        await markerDeletion.catch(() => undefined);
        throw error;
    });
    if (uploadResult === "sealed") return uploadResult;
    const assumeAppliedAt = Date.now() + APPLY_DELAY_MS;
    return waitUntilRestored(options.size, async () => {
        await node.confirmActive();
        // Returning undefined keeps polling. Without a marker, only the elapsed time suggests success.
        if (nonce === undefined) return Date.now() < assumeAppliedAt ? undefined : "accepted";
        // After the restore, Vault responds with 403 if the snapshot does not contain the token.
        const { data } = await node.server.call("GET", MARKER_PATH, markerSchema, {
            token,
            acceptStatuses: [403, 404],
        });
        return data.data?.nonce === nonce ? undefined : "replaced";
    });
}

/**
 * Vault responds to an upload before applying it. The marker's disappearance proves that it was applied.
 * @returns the marker's nonce, or undefined if the token has no cubbyhole
 */
async function writeMarker(server: VaultServer, token: string): Promise<string | undefined> {
    const nonce = generateNonce();
    const { status } = await server.call("POST", MARKER_PATH, anySchema, {
        token,
        body: { nonce },
        acceptStatuses: [400, 403],
    });
    return status < 400 ? nonce : undefined;
}
