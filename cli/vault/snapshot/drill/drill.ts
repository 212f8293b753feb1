/**
 * Runs a drill (test restore): restores a snapshot into a temporary Vault server, and compares the result with the
 * snapshot's manifest, a JSON file that records what Vault contained when the snapshot was saved.
 */
import { z } from "zod";
import { closeAfter, pollUntil } from "../../../../provider/vault/client/calls";
import { createVaultClient, type VaultServer } from "../../../../provider/vault/client/client";
import { VaultRefusal } from "../../../../provider/vault/client/errors";
import { readHealth } from "../../../../provider/vault/client/node-status";
import { connectToActiveNode, type ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { readCanary } from "../../../../provider/vault/snapshot/canary";
import { diffInventory, readInventory, type Inventory } from "../../../../provider/vault/snapshot/inventory";
import { logIn, type Login, type LoginSession } from "../../../../provider/vault/snapshot/login";
import { getInventorySpan, type Manifest } from "../../../../provider/vault/snapshot/manifest";
import { invalidSettingError, SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import type { ArchiveInfo } from "../../../../provider/vault/snapshot/archive/archive";
import { uploadAndConfirm } from "../restore/outcome";
import { type RestoreEvent, verifyWithProgress } from "../restore/restore";
import { sendSnapshot } from "../restore/send";
import { isSealMismatch } from "../restore/upload";
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import { checkSealKey } from "../restore/seal-key";
import { StateReader } from "../restore/state-reader";
import { streamVerifiedSnapshot, type SnapshotRef } from "../../../../workloads/vault/snapshot-jobs/verify";
import { disarmArchive, packSealedSums } from "./disarm";
import { blameSnapshot, DrillFailed } from "./failed";
import { findMemoryWarning } from "./memory";
import { withNode, type DrillNode, type NodeOptions } from "./node";
import { assertNoExternalEffects } from "./external-effects";

export interface DrillOptions {
    readonly store: ObjectStore;
    readonly snapshot: SnapshotRef;
    /** Credentials that exist in the snapshot and are accepted from 127.0.0.1. */
    readonly login: Login;
    /** The Vault namespace in which to try the login before the root namespace. */
    readonly namespace?: string | undefined;
    readonly node: NodeOptions;
    /** Whether the user confirms that the server can reach only S3, STS and KMS. */
    readonly isolated: boolean;
    readonly report: (event: DrillEvent) => void;
    readonly signal?: AbortSignal;
}

/** A progress event. "whole": the snapshot passed verification. "answering": the restored data is being served. */
export type DrillEvent =
    | Exclude<RestoreEvent, { readonly event: "active-node" | "keys-not-compared" | "forcing" }>
    | { readonly event: "warning"; readonly text: string }
    | { readonly event: "starting"; readonly program: string }
    | { readonly event: "started"; readonly address: string }
    | { readonly event: "answering"; readonly restoredMs: number };

export interface DrillResult {
    /** Time from the start of the upload until the server served the restored data. */
    readonly restoredMs: number;
    /** The restored mounts, auth methods, policies and issuers. Undefined if they could not be compared. */
    readonly inventory: Inventory | undefined;
}

/**
 * Verifies the snapshot against its manifest, and only then starts a server and restores into it. The server and its
 * folder are always removed afterwards.
 * @throws DrillFailed if the snapshot is bad; RestoreUnknown; any other PortcullisError if it could not be tested
 */
export async function drillSnapshot(options: DrillOptions): Promise<DrillResult> {
    const { snapshot, isolated, report, node, signal } = options;
    const stopped = rejectOnAbort(signal);
    // A restored server revokes expired leases, which production may have renewed and may still use. But isolation
    // would not help with a Shamir seal, which has no key id, so that cause is named first.
    const mayBeShamir = snapshot.manifest.sealKey === undefined;
    if (!mayBeShamir) assertNoExternalEffects(snapshot.manifest, isolated);
    const state = new StateReader();
    const verification = verifyWithProgress(options, state.add).catch(blameSnapshot);
    const archive = await Promise.race([verification, stopped]);
    if (state.info.sealType === "shamir") {
        throw invalidSettingError(
            "--seal-file",
            "The snapshot has a Shamir seal, but a drill (test restore) needs auto-unseal. Nothing was started.",
            "Check the archive with `portcullis snapshot verify`. To test a restore, restore it to a spare server with --force-shamir, and unseal that server.",
        );
    }
    if (mayBeShamir) assertNoExternalEffects(snapshot.manifest, isolated);
    report({ event: "whole", sha256: archive.sha256 });
    const warning = findMemoryWarning(snapshot.manifest.size);
    if (warning !== undefined) report({ event: "warning", text: warning });
    report({ event: "starting", program: node.program });
    return withNode(node, (startedNode) => restoreAndCompare(startedNode, options, archive), stopped);
}

async function restoreAndCompare(
    node: DrillNode,
    options: DrillOptions,
    { sealKey, sealedSums }: ArchiveInfo,
): Promise<DrillResult> {
    const { store, snapshot, report } = options;
    report({ event: "started", address: node.target.address });
    const token = await initialiseServer(node);
    const warning = node.log.versionWarning();
    if (warning !== undefined) report({ event: "warning", text: warning });
    return closeAfter(await connectToActiveNode(node.target), async (activeNode) => {
        await checkSealKey(activeNode, token, sealKey);
        await assertSealOpens(activeNode, token, sealedSums);
        const uploadStartMs = performance.now();
        await uploadAndConfirm(activeNode, {
            token,
            name: snapshot.manifest.id,
            size: snapshot.manifest.size,
            read: () => streamVerifiedSnapshot(store, snapshot),
            rewrite: disarmArchive,
            signal: node.exited,
            report: (event) => {
                if (event.event !== "forcing") report(event);
            },
        }).catch(blameSnapshot);
        const restoredMs = Math.round(performance.now() - uploadStartMs);
        report({ event: "answering", restoredMs });
        const { manifest } = snapshot;
        const raftIndex = await activeNode.readIndex();
        if (raftIndex < manifest.index) throw mismatchError([`its last entry is ${raftIndex}`], manifest);
        const session = await logInOrExplain(activeNode.server, options);
        await compareCanary(activeNode.server, session, manifest);
        const inventory = await compareInventory(activeNode.server, session, manifest);
        return { restoredMs, inventory };
    });
}

/** Has the server open the archive's sealed digests, which it skips for the forced upload that follows. */
async function assertSealOpens(node: ActiveNode, token: string, sealedSums: string): Promise<void> {
    const chunks = packSealedSums(sealedSums);
    await sendSnapshot(await node.confirmActive(), token, { chunks }).catch((error: unknown) => {
        if (isSealMismatch(error))
            throw new SnapshotRefused(
                "The drill's server cannot decrypt the snapshot: its seal key is not the snapshot's.",
                "Give --seal-file the seal block of the cluster that saved the snapshot.",
            );
        const messages = error instanceof VaultRefusal ? error.serverMessages : [];
        if (!messages.some((text) => text.includes("failed checking integrity"))) throw error;
    });
}

const initSchema = z.object({ root_token: z.string().min(1) });

/** Initialises the server, because only an initialised server accepts a restore. Returns the root token. */
async function initialiseServer({ target, log }: DrillNode): Promise<string> {
    return closeAfter(createVaultClient(target, undefined), async (server) => {
        const body = { recovery_shares: 1, recovery_threshold: 1 };
        const { data } = await server.call("POST", "sys/init", initSchema, { body, atMostOnce: true });
        if (await pollUntil(async () => (await readHealth(server)).isActive, 60_000)) return data.root_token;
        throw new SnapshotRefused(
            `The drill's server does not unseal by itself. Its log says: ${log.excerpt()}`,
            "Check that the seal in --seal-file is the cluster's own, and the permissions on its key.",
        );
    });
}

async function logInOrExplain(
    server: VaultServer,
    { login, namespace }: DrillOptions,
): Promise<LoginSession> {
    try {
        return await logIn(server, login, namespace);
    } catch (error) {
        if (!(error instanceof VaultRefusal)) throw error;
        throw new SnapshotRefused(
            `The drill cannot sign in to the restored server. ${error.problem}`,
            login.by === "jwt"
                ? "Check that the role existed when the snapshot was taken, and accepts this service account and audience from 127.0.0.1. The restored server must reach the token's issuer: see `drill.egressCidrs`. If the auth method has fixed keys, the snapshot must be newer than the key that signed the token: save a new snapshot."
                : "Check that the AppRole and its secret id existed when the snapshot was taken, and that they are bound only to 127.0.0.1. Newer secret ids are not in the snapshot, and expired ones do not work.",
            error,
        );
    }
}

/** Compares the canary, a random value written before the save, if the manifest has one. */
async function compareCanary(
    server: VaultServer,
    { token, namespace }: LoginSession,
    manifest: Manifest,
): Promise<void> {
    if (manifest.canary === undefined) return;
    if (namespace !== undefined && !manifest.canary.mount.startsWith(`${namespace}/`)) {
        throw new SnapshotRefused(
            `The drill's role is in the namespace ${namespace}, and cannot read the canary in ${manifest.canary.mount}, which is outside that namespace.`,
            "Run the drill with a role of the root namespace. Or save with VAULT_NAMESPACE set, and a role that may write the canary in that namespace.",
        );
    }
    const canary = await readCanary({ server, token }, manifest.canary.mount);
    if (canary === undefined) throw mismatchError(["its canary (a test value) is missing"], manifest);
    if (canary.nonce !== manifest.canary.nonce)
        throw mismatchError(["its canary (a test value) differs"], manifest);
}

async function compareInventory(
    server: VaultServer,
    { token, namespace }: LoginSession,
    manifest: Manifest,
): Promise<Inventory | undefined> {
    const savedInventories = getInventorySpan(manifest);
    // The manifest's inventory covers the root namespace, which a role in another namespace cannot list.
    if (savedInventories === undefined || namespace !== undefined) return undefined;
    const inventory = await readInventory(server, token);
    const differences = diffInventory(savedInventories, inventory);
    if (differences.length > 0) throw mismatchError(differences, manifest);
    return inventory;
}

const MAX_LISTED = 20;

function mismatchError(differences: readonly string[], { id }: Manifest): DrillFailed {
    const omitted = differences.length - MAX_LISTED;
    const overflowNote = omitted > 0 ? `; and ${omitted} more` : "";
    return new DrillFailed(
        `The server restored from ${id} does not match the snapshot's manifest: ${differences.slice(0, MAX_LISTED).join("; ")}${overflowNote}.`,
        "Save a new snapshot, and run the drill again. If that fails too, do not rely on these snapshots: compare the production server with the differences listed here.",
    );
}

function rejectOnAbort(signal: AbortSignal | undefined): Promise<never> {
    const stopped = new Promise<never>((_, reject) => {
        const stop = (): void => {
            const problem = "The drill was stopped before it finished, so the snapshot is untested.";
            reject(new SnapshotRefused(problem, "Run the drill again, with a longer timeout if needed."));
        };
        if (signal?.aborted === true) stop();
        signal?.addEventListener("abort", stop, { once: true });
    });
    // Avoid an unhandled rejection while nothing awaits this promise.
    stopped.catch(() => undefined);
    return stopped;
}
