/**
 * Saves a Vault snapshot to a bucket, in three steps. It writes the canary, a KV entry that a restore must bring back.
 * It uploads the archive, verifying it on the way. Finally it writes the manifest, a JSON file that marks the snapshot
 * as complete.
 */
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { PortcullisError } from "../../shared/errors";
import { closeAfter, type Session } from "../client/calls";
import type { Connection, VaultServer, VaultTarget } from "../client/client";
import { VaultRefusal } from "../client/errors";
import { readHealth, type Health } from "../client/node-status";
import { locatePage } from "../../shared/manual";
import { connectToActiveNode, type ActiveNode } from "./active-node";
import type { ArchiveInfo } from "./archive/archive";
import type { Block } from "./archive/blocks";
import { startCheckThread } from "./archive/check-thread";
import { findCanaryMount, readNonce, renewCanary, writeCanary } from "./canary";
import { CANARY_KEY, CANARY_MOUNT } from "./canary-path";
import { downloadSnapshot } from "./download";
import { isStandbyDownload, transferWithActiveNode } from "./http-balancer";
import { explainMissingEndpoint, explainNamespaceError } from "./prerequisites";
import { readInventory, type Inventory } from "./inventory";
import { logIn, logOut, type Login, type LoginSession } from "./login";
import { serializeManifest, type Manifest } from "./manifest";
import { validateLocation, manifestKey, formatSnapshotId, snapshotKey, type SnapshotLocation } from "./names";
import { SnapshotRefused } from "./errors";
import type { ObjectStore } from "../../shared/bucket/store";
import { StoreFailed } from "../../shared/bucket/store-failed";

export interface SaveOptions {
    readonly vault: VaultTarget;
    readonly login: Login;
    /**
     * The Vault namespace in which to look first for the login role and the canary. The snapshot always covers the
     * whole server.
     */
    readonly namespace?: string | undefined;
    readonly store: ObjectStore;
    readonly location: SnapshotLocation;
    /** The mount of the canary's KV version 1 secrets engine. */
    readonly canaryMount: string;
    /** The bucket's KMS key. It is recorded in the manifest, and not used otherwise. */
    readonly kmsKeyId?: string | undefined;
    readonly report: (event: SaveEvent) => void;
    /**
     * If the transfer takes longer than this, the job logs in again, because its token may have expired. Default:
     * 60000.
     */
    readonly longTransferMs?: number;
}

/** A progress report. `index` is a position in Vault's Raft log. */
export type SaveEvent =
    | { readonly event: "active-node"; readonly address: string }
    | { readonly event: "canary"; readonly index: number }
    | { readonly event: "streaming"; readonly bytes: number }
    | { readonly event: "checked"; readonly size: number; readonly index: number; readonly sha256: string }
    | { readonly event: "warning"; readonly text: string };

export interface SavedSnapshot {
    readonly key: string;
    readonly manifest: Manifest;
}

/** The number of blocks being checked or uploaded while the next one downloads. */
const MAX_BLOCKS_IN_FLIGHT = 2;
const MAX_ATTEMPTS = 10;

/**
 * Saves a snapshot of the active node. After a failure, the bucket has either no snapshot object or one without a
 * manifest, which does not count as a snapshot. Never deletes an object.
 * @throws SnapshotRefused, StoreFailed, VaultRefusal, VaultUnreachable
 */
export async function saveSnapshot(options: SaveOptions): Promise<SavedSnapshot> {
    validateLocation(options.location);
    return closeAfter(await connectToActiveNode(options.vault), async (node) => {
        options.report({ event: "active-node", address: node.target.address });
        const sessions: LoginSession[] = [];
        const signIn = async (): Promise<string> => {
            const session = await logIn(node.server, options.login, options.namespace);
            sessions.push(session);
            return session.token;
        };
        try {
            return await retryTakenName(() => saveFromNode(node, signIn, options));
        } catch (error) {
            throw explainNamespaceError(error, sessions[0]?.namespace);
        } finally {
            for (const session of sessions) await logOut(node.server, session);
        }
    });
}

/** Saves without a canary may begin in the same second, at the same Raft index. The bucket gives their name to one. */
async function retryTakenName(save: () => Promise<SavedSnapshot>): Promise<SavedSnapshot> {
    for (let attempt = 1; ; attempt += 1) {
        try {
            return await save();
        } catch (error) {
            if (!(error instanceof StoreFailed && error.isNameTaken) || attempt === MAX_ATTEMPTS) throw error;
            await backOff(attempt);
        }
    }
}

async function saveFromNode(
    node: ActiveNode,
    signIn: () => Promise<string>,
    options: SaveOptions,
): Promise<SavedSnapshot> {
    const session = { server: node.server, token: await signIn() };
    const { location, store, report, kmsKeyId, longTransferMs = 60_000 } = options;
    const canaryMount = await findCanaryMount(session, options.canaryMount, options.namespace);
    const health = await identifyServer(node.server);
    const inventory = await tryReadInventory(session, report);
    const { startedAt, written, minIndex } = await beginSave(node, session, canaryMount, options);
    if (written !== undefined) report({ event: "canary", index: minIndex });

    const id = formatSnapshotId(startedAt, minIndex);
    const key = snapshotKey(location, id);
    const archive = await transferWithActiveNode(node, isStandbyDownload, (connection) =>
        uploadArchive(connection, session.token, key, options, (info) => {
            assertSnapshotIsFresh(info.index, minIndex, written?.lastGood?.index ?? 0);
        }),
    );
    if (Date.now() - startedAt.getTime() > longTransferMs) {
        // The first token may have expired, so log in again. If that login fails, try the first token anyway.
        session.token = await signIn().catch(() => session.token);
    }
    // An overlapping save may have replaced the canary before the snapshot.
    const nonce = written && (await readNonce(session, canaryMount));
    const canary = nonce === written?.nonce ? written : undefined;
    // Read the inventory again, to detect changes during the snapshot. Skip this if the first read failed, to avoid a
    // second warning.
    const inventoryAfter = inventory && (await tryReadInventory(session, report));
    const manifest: Manifest = {
        version: 1,
        id,
        cluster: location.cluster,
        clusterId: health.cluster_id,
        address: new URL(options.vault.address).origin,
        host: hostname(),
        nodes: [...archive.nodes],
        savedBy: location.savedBy,
        serverVersion: health.version,
        size: archive.size,
        sha256: archive.sha256,
        index: archive.index,
        term: archive.term,
        savedAt: startedAt.toISOString(),
        ...(canary && { canary: { mount: canaryMount, key: CANARY_KEY, nonce: canary.nonce } }),
        ...(kmsKeyId !== undefined && { kmsKeyId }),
        ...(archive.sealKey !== undefined && { sealKey: archive.sealKey }),
        ...buildInventoryFields(inventory, inventoryAfter),
    };
    await store.put(manifestKey(location, id), serializeManifest(manifest));
    if (canary === undefined) return { key, manifest };
    // Record this snapshot in the canary, so that the next run can reject a snapshot that is older.
    const lastGood = { index: archive.index, at: manifest.savedAt };
    await writeCanary(session, canaryMount, { ...canary, lastGood }).catch((error: unknown) => {
        const reason = error instanceof Error ? error.message : "unknown";
        const text = `The snapshot is valid, but its Raft index could not be recorded in the canary entry in Vault. The next snapshot will be compared with an older index. ${reason}`;
        report({ event: "warning", text });
    });
    return { key, manifest };
}

/**
 * Writes the canary, and reads the Raft index. Of saves that read the same index, at most one finds its own canary
 * afterwards. The others begin again, so that their names differ even in a store that has no conditional writes.
 */
async function beginSave(node: ActiveNode, session: Session, mount: string, options: SaveOptions) {
    for (let attempt = 1; ; attempt += 1) {
        const startedAt = new Date();
        const written = await renewCanary(session, mount, startedAt).catch((error: unknown) => {
            skipCanary(error, options);
            return undefined;
        });
        const minIndex = await node.readIndex();
        const nonce = written && (await readNonce(session, mount));
        const isAlone = nonce === undefined || nonce === written?.nonce;
        if (isAlone || attempt === MAX_ATTEMPTS) return { startedAt, written, minIndex };
        await backOff(attempt);
    }
}

function backOff(attempt: number): Promise<void> {
    return sleep(Math.random() * attempt * 1_000);
}

async function identifyServer(server: VaultServer): Promise<Health> {
    const health = await readHealth(server).catch((error: unknown) => {
        // Like the snapshots, this path exists only in the root namespace.
        throw error instanceof VaultRefusal ? explainMissingEndpoint(error) : error;
    });
    if (health.cluster_id !== "") return health;
    throw new SnapshotRefused(
        "The node reports no cluster id. Nothing was saved.",
        "Check that the node is unsealed, and run this again.",
    );
}

/** Warns if Vault is not set up for the canary, as the snapshot is valid without it. A mount that was named must work. */
function skipCanary(error: unknown, { canaryMount, report }: SaveOptions): void {
    const isNotSetUp =
        error instanceof SnapshotRefused || (error instanceof VaultRefusal && error.status === 403);
    if (!isNotSetUp || canaryMount !== CANARY_MOUNT) throw error;
    const text = `The snapshot gets no canary, so a drill (test restore) cannot read back a known value. To add one, see "Let it sign in" in ${locatePage("docs/start/snapshots.md")}. ${error.problem}`;
    report({ event: "warning", text });
}

/** Lists the server's mounts, policies and issuers, or warns if it cannot. Only test restores need this inventory. */
async function tryReadInventory(
    { server, token }: Session,
    report: SaveOptions["report"],
): Promise<Inventory | undefined> {
    try {
        return await readInventory(server, token);
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        const isForbidden = error instanceof VaultRefusal && error.status === 403;
        const remedy = isForbidden
            ? ` Give the role the policy that VaultPki writes, or the one under "Let it sign in" in ${locatePage("docs/start/snapshots.md")}.`
            : "";
        const text = `The manifest does not record mounts, policies and issuers. A drill (test restore) of this snapshot compares none of them, and requires --isolated.${remedy} ${error.message}`;
        report({ event: "warning", text });
        return undefined;
    }
}

/**
 * Builds the manifest's inventory fields. If either read failed, changes during the snapshot are unknown, so both
 * fields are omitted.
 */
function buildInventoryFields(
    before: Inventory | undefined,
    after: Inventory | undefined,
): Pick<Manifest, "inventory" | "inventoryAfter"> {
    if (before === undefined || after === undefined) return {};
    return { inventory: before, ...(isDeepStrictEqual(before, after) ? {} : { inventoryAfter: after }) };
}

/** Streams the archive to the bucket. Completes the upload only if the archive is intact and `validate` passes. */
async function uploadArchive(
    connection: Connection,
    token: string,
    key: string,
    { store, report }: SaveOptions,
    validate: (archive: ArchiveInfo) => void,
): Promise<ArchiveInfo> {
    const { blocks, reuse: recycleBlock } = downloadSnapshot(connection, token);
    const upload = store.upload(key);
    const checkThread = startCheckThread();
    const inFlight: Promise<void>[] = [];
    const checkAndUpload = async (block: Block): Promise<void> => {
        const checkedBlock = await checkThread.checkBlock(block);
        await upload.write(checkedBlock);
        recycleBlock(checkedBlock);
    };
    try {
        let bytes = 0;
        for await (const block of blocks as AsyncIterable<Block>) {
            // Report first: the block's length becomes 0 once its memory is transferred to the worker thread.
            report({ event: "streaming", bytes: (bytes += block.length) });
            const task = checkAndUpload(block);
            // On failure, stop the download, which makes this loop throw the same error.
            task.catch((error: unknown) => blocks.destroy(error instanceof Error ? error : undefined));
            inFlight.push(task);
            if (inFlight.length === MAX_BLOCKS_IN_FLIGHT) await inFlight.shift();
        }
        await Promise.all(inFlight);
        const archive = await checkThread.end();
        validate(archive);
        report({ event: "checked", size: archive.size, index: archive.index, sha256: archive.sha256 });
        await upload.complete();
        return archive;
    } catch (error) {
        blocks.destroy();
        await checkThread.stop();
        await Promise.allSettled(inFlight);
        const abortProblem = await upload.abort();
        if (abortProblem !== undefined) {
            const text = `Parts of the aborted upload are still in the bucket, though not as an object: a lifecycle rule for incomplete uploads removes them. ${abortProblem}`;
            report({ event: "warning", text });
        }
        throw error;
    }
}

/**
 * Rejects a snapshot from a lagging node, or one that is older than the last good snapshot.
 * @param minIndex the active node's Raft index just before the snapshot, after writing the canary
 * @param lastGoodIndex the index of the last good snapshot, or 0 if there is none
 */
export function assertSnapshotIsFresh(index: number, minIndex: number, lastGoodIndex: number): void {
    const remedy = "Check what is between this machine and the active node, such as a proxy, and run again.";
    if (index < minIndex) {
        const problem = `The snapshot ends at Raft index ${index}, but the active node was already at ${minIndex}: the snapshot is an old copy, or from a node that lags behind.`;
        throw new SnapshotRefused(problem, remedy);
    }
    if (index < lastGoodIndex) {
        const problem = `The snapshot ends at Raft index ${index}, but the last good snapshot ends at ${lastGoodIndex}: the index went backwards.`;
        throw new SnapshotRefused(problem, remedy);
    }
}
