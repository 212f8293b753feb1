/** Restores a snapshot that has no canary, and sees by a marker in the token's cubbyhole when it has been applied. */
import { z } from "zod";
import { anySchema, type VaultServer } from "../../../../provider/vault/client/client";
import type { ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { generateNonce } from "../../../../provider/vault/snapshot/canary";
import { uploadAndConfirm, type Sign } from "./outcome";
import type { UploadOptions } from "./upload";

/**
 * - `replaced`: a marker that was written just before the restore is gone.
 * - `accepted`: the server accepted the snapshot and is active, but the token could not write a marker, or has expired.
 * - `sealed`: the snapshot was forced, and the server waits for its unseal keys.
 */
export type MarkerOutcome = "replaced" | "accepted" | "sealed";

/** The path of the marker, a random value that the restore erases. Vault's default policy allows cubbyhole writes. */
const MARKER_PATH = "cubbyhole/portcullis-restore";
const markerSchema = z.object({ data: z.object({ nonce: z.string() }).optional() });

export async function uploadWithMarker(node: ActiveNode, options: UploadOptions): Promise<MarkerOutcome> {
    const { token } = options;
    const nonce = await writeMarker(node.server, token);
    const readSign = async (): Promise<Sign<MarkerOutcome> | undefined> => {
        if (nonce === undefined) return { outcome: "accepted", evidence: "none" };
        // After the restore, Vault responds with 403 if the snapshot does not contain the token.
        const { status, data } = await node.server.call("GET", MARKER_PATH, markerSchema, {
            token,
            acceptStatuses: [403, 404],
        });
        if (data.data?.nonce === nonce) return undefined;
        return { outcome: "replaced", evidence: status === 403 ? "refusal" : "data" };
    };
    return uploadAndConfirm(node, options, readSign).catch(async (error: unknown) => {
        const markerDeletion = node.server.call("DELETE", MARKER_PATH, anySchema, {
            token,
            retryWindowMs: 0,
        });
        await markerDeletion.catch(() => undefined);
        throw error;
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
