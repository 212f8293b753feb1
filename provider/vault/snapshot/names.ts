/**
 * Builds and parses the bucket keys of Vault snapshots, `<prefix><cluster>/<time>-<Raft index>.snap`, and of their
 * manifests and receipts, the JSON files that describe them and their drills (test restores).
 */
import { invalidSettingError } from "./errors";

/** The location of one cluster's snapshots in a bucket. */
export interface SnapshotLocation {
    /** The prefix of every key, for example "vault/". May be empty. */
    readonly prefix: string;
    /** The cluster's name, chosen by the user. */
    readonly cluster: string;
    /** The name of the backup, which tells its snapshots from those that others save to the same folder. */
    readonly savedBy?: string | undefined;
}

export interface SnapshotName {
    /** The name without folder and extension, for example "20261122T173000Z-4711". */
    readonly id: string;
    readonly savedAt: Date;
    /** The Raft index at which the snapshot was taken. */
    readonly index: number;
}

export const MAX_CLUSTER_NAME_LENGTH = 100;
const SNAPSHOT_EXTENSION = ".snap";
const MANIFEST_EXTENSION = ".snap.json";
export const RECEIPT_EXTENSION = ".snap.drill.json";
const KINDS = [
    ["snapshot", SNAPSHOT_EXTENSION],
    ["manifest", MANIFEST_EXTENSION],
    ["receipt", RECEIPT_EXTENSION],
] as const;

/** @throws PortcullisError `InvalidConfiguration` if the cluster name or prefix would make keys ambiguous */
export function validateLocation({ prefix, cluster }: SnapshotLocation): void {
    if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(cluster) || cluster.length > MAX_CLUSTER_NAME_LENGTH) {
        throw invalidSettingError(
            "cluster",
            `Invalid cluster name ${JSON.stringify(cluster.slice(0, 120))}.`,
            "Use 1 to 100 letters, digits, dots, dashes and underscores, starting with a letter or digit.",
        );
    }
    if (!/^([A-Za-z0-9!_.'()-]+\/)*$/.test(prefix) || /(^|\/)\.{1,2}\//.test(prefix) || prefix.length > 500) {
        throw invalidSettingError(
            "prefix",
            `Invalid object prefix ${JSON.stringify(prefix.slice(0, 120))}.`,
            'Use folders that each end with a slash, for example "vault/", or leave it empty.',
        );
    }
}

export function getSnapshotFolder({ prefix, cluster }: SnapshotLocation): string {
    return `${prefix}${cluster}/`;
}

/** Builds a snapshot's id from its UTC time, to the second, and its Raft index. */
export function formatSnapshotId(savedAt: Date, index: number): string {
    return `${savedAt.toISOString().slice(0, 19).replace(/[-:]/g, "")}Z-${index}`;
}

export function snapshotKey(location: SnapshotLocation, id: string): string {
    return `${getSnapshotFolder(location)}${id}${SNAPSHOT_EXTENSION}`;
}

export function manifestKey(location: SnapshotLocation, id: string): string {
    return `${getSnapshotFolder(location)}${id}${MANIFEST_EXTENSION}`;
}

export function receiptKey(location: SnapshotLocation, id: string): string {
    return `${getSnapshotFolder(location)}${id}${RECEIPT_EXTENSION}`;
}

/** Returns the key of the single receipt that releases up to 0.6.0 kept for a whole folder. */
export function folderReceiptKey(location: SnapshotLocation): string {
    return `${getSnapshotFolder(location)}last-drill.json`;
}

/** Parses an object key. Returns undefined unless it is a snapshot, manifest or receipt in this location. */
export function parseSnapshotKey(
    location: SnapshotLocation,
    key: string,
): { readonly kind: (typeof KINDS)[number][0]; readonly name: SnapshotName } | undefined {
    const folder = getSnapshotFolder(location);
    const [kind, extension = ""] = KINDS.find(([, ending]) => key.endsWith(ending)) ?? [];
    if (kind === undefined || !key.startsWith(folder)) return undefined;
    const name = parseSnapshotId(key.slice(folder.length, -extension.length));
    return name && { kind, name };
}

/** Parses a snapshot id. Returns undefined unless `formatSnapshotId` would produce exactly this text. */
export function parseSnapshotId(id: string): SnapshotName | undefined {
    const match = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-(\d{1,16})$/.exec(id);
    if (match === null) return undefined;
    const [, year, month, day, hour, minute, second, index] = match;
    const savedAt = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
    if (Number.isNaN(savedAt.getTime())) return undefined;
    return formatSnapshotId(savedAt, Number(index)) === id
        ? { id, savedAt, index: Number(index) }
        : undefined;
}
