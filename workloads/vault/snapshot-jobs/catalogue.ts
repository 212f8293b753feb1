/**
 * Finds the snapshots among a folder's objects. A complete snapshot is two objects: the archive, and a JSON manifest
 * that describes the archive and is written after it. A drill (test restore) adds a third, its receipt.
 */
import pLimit from "p-limit";
import type { ObjectStore, StoredObject } from "../../../provider/shared/bucket/store";
import { SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import { parseManifest, type Manifest } from "../../../provider/vault/snapshot/manifest";
import {
    folderReceiptKey,
    getSnapshotFolder,
    manifestKey,
    parseSnapshotKey,
    receiptKey,
    snapshotKey,
    validateLocation,
    type SnapshotLocation,
    type SnapshotName,
} from "../../../provider/vault/snapshot/names";
import { parseReceipts, type Receipt } from "./receipt";
import { LIMITS } from "../../../provider/shared/input/limits";

/** A snapshot's last drill. Its receipt is "unreadable" if it is damaged, or from a newer release. */
export interface Drill extends Pick<Receipt, "at"> {
    readonly result: Receipt["result"] | "unreadable";
    /** When the bucket received the receipt. */
    readonly lastModified: Date;
}

export interface StoredSnapshot extends SnapshotName, StoredObject {
    readonly manifest: Manifest;
    readonly drill: Drill | undefined;
    /** Whether the archive was written after its manifest. It was then copied, or changed. */
    readonly isRewritten: boolean;
}

export interface Catalogue {
    /** Complete snapshots, newest first by modification time. */
    readonly good: readonly StoredSnapshot[];
    /** Keys of archives without a manifest: the snapshot is still being saved, or saving it failed. */
    readonly incomplete: readonly string[];
    /** Snapshots whose manifest is invalid, or has another size than the archive. */
    readonly damaged: readonly (SnapshotName & { readonly manifest: Manifest | undefined })[];
    /** Manifests and receipts without an archive, left by an interrupted prune. */
    readonly orphans: readonly StoredObject[];
}

export interface ReadObject extends StoredObject {
    /** The content of a manifest or receipt. */
    readonly text?: string | undefined;
}

const PARALLEL_READS = 16;

/** Lists a folder, and reads its manifests and receipts. @throws StoreFailed rather than leave one out */
export async function listSnapshots(store: ObjectStore, location: SnapshotLocation): Promise<Catalogue> {
    validateLocation(location);
    const listed = await store.list(getSnapshotFolder(location));
    const read = async (object: StoredObject): Promise<ReadObject> => {
        const { kind = "other" } = parseSnapshotKey(location, object.key) ?? {};
        const isText = kind === "manifest" || kind === "receipt" || object.key === folderReceiptKey(location);
        if (!isText || object.size > LIMITS.settings.bytes) return object;
        return { ...object, text: await store.getText(object.key) };
    };
    // After a failure, start no further read.
    const limit = pLimit(PARALLEL_READS);
    return buildCatalogue(await limit.map(listed, read).finally(limit.clearQueue), location);
}

/** Classifies a complete listing. Objects that are not the folder's snapshots, manifests or receipts are ignored. */
export function buildCatalogue(objects: readonly ReadObject[], location: SnapshotLocation): Catalogue {
    const byKey = new Map(objects.map((object) => [object.key, object]));
    const good: StoredSnapshot[] = [];
    const incomplete: string[] = [];
    const damaged: Catalogue["damaged"][number][] = [];
    const orphans: StoredObject[] = [];
    for (const object of objects) {
        const { kind, name } = parseSnapshotKey(location, object.key) ?? {};
        if (name === undefined) continue;
        if (!byKey.has(snapshotKey(location, name.id))) orphans.push(object);
        if (kind !== "snapshot") continue;
        const manifestObject = byKey.get(manifestKey(location, name.id));
        const manifest = tryParseManifest(manifestObject?.text ?? "", name.id, location.cluster);
        if (manifestObject === undefined) incomplete.push(object.key);
        else if (manifest?.size !== object.size) damaged.push({ ...name, manifest });
        else {
            const receipts = [receiptKey(location, name.id), folderReceiptKey(location)];
            const [own, shared] = receipts.map((key) => byKey.get(key));
            const isRewritten = object.lastModified > manifestObject.lastModified;
            good.push({
                ...name,
                ...object,
                manifest,
                isRewritten,
                drill: findLastDrill(name.id, own, shared),
            });
        }
    }
    return { good: good.sort(newestFirst), incomplete, damaged, orphans };
}

function tryParseManifest(text: string, id: string, cluster: string): Manifest | undefined {
    try {
        return parseManifest(text, id, cluster);
    } catch (error) {
        if (error instanceof SnapshotRefused) return undefined;
        throw error;
    }
}

/** @param shared the folder's single receipt, which may be about any snapshot */
function findLastDrill(id: string, own?: ReadObject, shared?: ReadObject): Drill | undefined {
    const read = (object?: ReadObject): Drill | undefined => {
        const receipt = parseReceipts(object?.text ?? "").find(({ snapshot }) => snapshot === id);
        return object && receipt && { ...receipt, lastModified: object.lastModified };
    };
    const ofFolder = read(shared);
    if (own === undefined) return ofFolder;
    const { lastModified } = own;
    const drill = read(own) ?? { result: "unreadable", at: lastModified.toISOString(), lastModified };
    return ofFolder !== undefined && Date.parse(ofFolder.at) > Date.parse(drill.at) ? ofFolder : drill;
}

/** A drill that passed says nothing about an archive that was written again since. */
export function isKnownGood({ drill, lastModified }: StoredSnapshot): boolean {
    return drill?.result === "passed" && drill.lastModified >= lastModified;
}

/** Returns the result of the last drill, unless that is a pass which no longer counts. */
export function getDrillResult(snapshot: StoredSnapshot): Drill["result"] | undefined {
    return snapshot.drill?.result === "passed" && !isKnownGood(snapshot) ? undefined : snapshot.drill?.result;
}

/** Compares by modification time, then as `newestNameFirst` does. */
export function newestFirst(a: StoredSnapshot, b: StoredSnapshot): number {
    return b.lastModified.getTime() - a.lastModified.getTime() || newestNameFirst(a, b);
}

/** Compares by the time in the name, then by Raft index, then by name, so that the order is deterministic. */
export function newestNameFirst(a: SnapshotName, b: SnapshotName): number {
    return b.savedAt.getTime() - a.savedAt.getTime() || b.index - a.index || b.id.localeCompare(a.id);
}

/**
 * Returns the earlier of a snapshot's two times, since either can be too late: copying or restoring an object resets
 * its modification time, and a wrong clock gives it a name in the future.
 */
export function getSavedTime({ savedAt, lastModified }: StoredSnapshot): number {
    return Math.min(savedAt.getTime(), lastModified.getTime());
}

/** Within one second, only the manifests order the snapshots of different clusters. */
export function lastSavedFirst(a: StoredSnapshot, b: StoredSnapshot): number {
    return (
        getSavedTime(b) - getSavedTime(a) ||
        Date.parse(b.manifest.savedAt) - Date.parse(a.manifest.savedAt) ||
        newestNameFirst(a, b)
    );
}
