/** Uploads a snapshot archive to Vault's active node, and handles a seal that differs from the snapshot's. */
import { VaultRefusal } from "../../../../provider/vault/client/errors";
import { readSealStatus } from "../../../../provider/vault/client/node-status";
import type { ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { checkArchive } from "../../../../provider/vault/snapshot/archive/archive";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { requireOnlyActiveNode } from "../../../../provider/vault/snapshot/http-balancer";
import { sendSnapshot } from "./send";
import { StateReader } from "./state-reader";

/** A progress event, printed as JSON. `of` is the total size in bytes. "taken": the server accepted the archive. */
export type UploadEvent =
    | { readonly event: "restoring"; readonly bytes: number; readonly of: number }
    | { readonly event: "forcing" }
    | { readonly event: "taken" };

export interface UploadOptions {
    readonly token: string;
    /** The snapshot's id or path, for messages. */
    readonly name: string;
    /** Size of the archive, in bytes. */
    readonly size: number;
    /** Reads the archive from its start. Throws before the last chunk if the content is not the expected one. */
    readonly read: () => AsyncIterable<Uint8Array>;
    /** Whether to force the restore if snapshot and server are both Shamir-sealed, but with different unseal keys. */
    readonly forceShamir?: boolean | undefined;
    readonly report: (event: UploadEvent) => void;
    /** Changes the archive on its way. Its sealed digests then no longer match, so it is sent by force. */
    readonly rewrite?: (archive: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>;
    /** Ends the wait for the server to apply the archive. */
    readonly signal?: AbortSignal;
}

/**
 * Uploads the archive. If the server's seal key differs and `forceShamir` allows it, uploads it again by force.
 * @returns "forced" after that second upload, which makes the server seal itself
 * @throws RestoreUnknown, SnapshotRefused, VaultRefusal, VaultUnreachable, and any error of `read`
 */
export async function uploadArchive(node: ActiveNode, options: UploadOptions): Promise<"taken" | "forced"> {
    try {
        await sendWithProgress(node, options, options.rewrite !== undefined);
        return "taken";
    } catch (error) {
        if (!isSealMismatch(error)) throw error;
        // Read the whole archive again, to learn which type of seal the snapshot has.
        const snapshotStateReader = new StateReader();
        const { sealKey } = await checkArchive(options.read(), snapshotStateReader.add);
        const seals = {
            snapshot: snapshotStateReader.info.sealType,
            sealKey,
            server: (await readSealStatus(node.server)).type,
        };
        const refusal = findSealMismatchError(seals, options);
        if (refusal !== undefined) throw refusal;
    }
    options.report({ event: "forcing" });
    await sendWithProgress(node, options, true);
    return "forced";
}

export function isSealMismatch(error: unknown): boolean {
    return error instanceof VaultRefusal && /seal key/.test(error.serverMessages.join(" "));
}

async function sendWithProgress(
    node: ActiveNode,
    { token, size, read, report, rewrite }: UploadOptions,
    force: boolean,
): Promise<void> {
    const chunks = (async function* () {
        let bytes = 0;
        for await (const chunk of read()) {
            report({ event: "restoring", bytes: (bytes += chunk.length), of: size });
            yield chunk;
        }
    })();
    const body = rewrite === undefined ? { chunks, size } : { chunks: rewrite(chunks) };
    await sendSnapshot(await requireOnlyActiveNode(node), token, body, force);
    report({ event: "taken" });
}

/** Returns the error for a snapshot that the server's seal cannot open, or undefined if the restore may be forced. */
function findSealMismatchError(
    seals: {
        readonly snapshot: string | undefined;
        readonly sealKey?: string | undefined;
        readonly server: string;
    },
    { name, forceShamir }: UploadOptions,
): SnapshotRefused | undefined {
    const problem = `The server cannot decrypt the snapshot ${name}`;
    if (seals.snapshot !== "shamir") {
        const keyId = seals.sealKey === undefined ? "" : ` (key id "${seals.sealKey}")`;
        return new SnapshotRefused(
            `${problem}: its seal key is not the snapshot's${keyId}. Nothing was changed.`,
            "Start a server with the seal block of the cluster that saved the snapshot. Do not force the restore: the server would stay sealed permanently.",
        );
    }
    if (seals.server !== "shamir") {
        return new SnapshotRefused(
            `${problem}: the snapshot is sealed with Shamir unseal keys, and the server with "${seals.server}". Nothing was changed.`,
            "Start a server without a seal block, initialise and unseal it, and restore to it with --force-shamir. You will need the snapshot's unseal keys.",
        );
    }
    if (forceShamir === true) return undefined;
    return new SnapshotRefused(
        `${problem}: its Shamir unseal keys differ from the snapshot's. Nothing was changed.`,
        "If you have the snapshot's unseal keys, run this again with --force-shamir. The server then loses its own data, and stays sealed until you unseal it with those keys.",
    );
}
