/** Waits for evidence that a server has applied a snapshot. It answers the upload before it tries that. */
import { z } from "zod";
import { PortcullisError } from "../../../../provider/shared/errors";
import type { ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { readLeaderStatus } from "../../../../provider/vault/snapshot/find-active";
import { APPLY_DELAY_MS, uploadArchive, waitUntilRestored, type UploadOptions } from "./upload";

/** What the server has shown, and why that counts: by its data, by refusing the token, or only by being active. */
export interface Sign<Outcome> {
    readonly outcome: Outcome;
    readonly evidence: "data" | "refusal" | "none";
}

const tokenSchema = z.object({ data: z.object({ ttl: z.number() }) });
/** How long a token is taken to last if it may not look itself up. */
const UNKNOWN_TTL_SECONDS = 60;

/**
 * @param readSign returns undefined while the server has its previous data
 * @returns "accepted" if the token's refusal proves nothing, because it may have expired
 * @throws SnapshotRefused if another node has taken over, and nothing shows that it has the snapshot's data
 */
export async function uploadAndConfirm<Outcome extends string>(
    node: ActiveNode,
    options: UploadOptions,
    readSign: () => Promise<Sign<Outcome> | undefined>,
): Promise<Outcome | "accepted" | "sealed"> {
    const expiresAt = await readExpiry(node, options.token);
    const leader = await identifyLeader(node);
    if ((await uploadArchive(node, options)) === "sealed") return "sealed";
    // Once the server has begun to apply the snapshot, it answers only when it has finished, or has sealed itself.
    const begunAt = Date.now() + APPLY_DELAY_MS;
    const result = await waitUntilRestored<Outcome | "accepted" | false>(options.size, async () => {
        const hasBegun = Date.now() >= begunAt;
        await node.confirmActive();
        const sign = await readSign();
        if (sign?.evidence === "data" || (sign?.evidence === "refusal" && Date.now() < expiresAt))
            return sign.outcome;
        if (!hasBegun) return undefined;
        if ((await identifyLeader(node)) !== leader) return false;
        return sign?.evidence === "refusal" ? "accepted" : sign?.outcome;
    });
    if (result !== false) return result;
    throw new SnapshotRefused(
        "Another node became active during the restore, and nothing shows that the snapshot was applied.",
        `The former active node (${leader}) may have sealed itself: restart it. Then read something that has changed since the snapshot, and restore again if it is still there.`,
    );
}

/** Nodes may share their API address, but not this one. */
async function identifyLeader(node: ActiveNode): Promise<string> {
    return (await readLeaderStatus(await node.confirmActive())).leader_cluster_address;
}

async function readExpiry({ server }: ActiveNode, token: string): Promise<number> {
    const askedAt = Date.now();
    try {
        const { data } = await server.call("GET", "auth/token/lookup-self", tokenSchema, { token });
        // The server rounds to seconds, and gives 0 for a token that never expires.
        return data.data.ttl === 0 ? Infinity : askedAt + (data.data.ttl - 1) * 1_000;
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        return askedAt + UNKNOWN_TTL_SECONDS * 1_000;
    }
}
