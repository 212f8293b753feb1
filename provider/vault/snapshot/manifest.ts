/** Defines the manifest, a JSON file that describes a Vault snapshot and is written last to mark it complete. */
import { z } from "zod";
import { inventorySchema, type InventorySpan } from "./inventory";
import { CANARY_KEY } from "./canary-path";
import { parseSnapshotId, formatSnapshotId } from "./names";
import { SnapshotRefused } from "./errors";
import { tryParseJson } from "../../shared/json";
import { isMountPath, isNamespacePath } from "../client/mount-path";

const manifestSchema = z.object({
    version: z.literal(1),
    /** The snapshot's name in the bucket, without folder and extension. */
    id: z.string(),
    /** The cluster's name, chosen by the user. */
    cluster: z.string(),
    /** The cluster's id, as the server reports it. */
    clusterId: z.string().min(1),
    /** The address that the save was given. Absent, like the next three, in the manifests of releases up to 0.6.0. */
    address: z.string().optional(),
    /** The name of the machine that ran the save. */
    host: z.string().optional(),
    /** The cluster's Raft nodes, each as `<id>@<address>`. */
    nodes: z.array(z.string()).optional(),
    /** The name of the backup, if it has one. */
    savedBy: z.string().optional(),
    serverVersion: z.string(),
    /** The archive's size in bytes. */
    size: z.int().positive(),
    /** The archive's SHA-256, in lower-case hexadecimal. */
    sha256: z.string().regex(/^[0-9a-f]{64}$/),
    /** The Raft index and term of the snapshot's last entry. */
    index: z.int().positive(),
    term: z.int().positive(),
    savedAt: z.iso.datetime(),
    /**
     * A KV entry written just before the snapshot, which a restored server must contain. The nonce is not secret.
     * Absent if the role could not write it, or another save replaced it meanwhile.
     */
    canary: z
        .object({
            /** The KV mount's path, including any namespace, for example "team/portcullis-canary". */
            mount: z.string().refine((mount) => isMountPath(mount) || isNamespacePath(mount)),
            key: z.literal(CANARY_KEY),
            nonce: z.string().min(1),
        })
        .optional(),
    /** The KMS key for S3's encryption, if one was configured. */
    kmsKeyId: z.string().optional(),
    /** The id of the server's seal key, from the archive. Absent in manifests written by version 0.1.0. */
    sealKey: z.string().optional(),
    /** The server's mounts, policies and issuers before the snapshot. Absent if the role could not list them. */
    inventory: inventorySchema.optional(),
    /** The inventory after the snapshot, if it differs from `inventory`. */
    inventoryAfter: inventorySchema.optional(),
});

export type Manifest = z.infer<typeof manifestSchema>;

/** Returns the inventories from before and after the snapshot, or undefined if the manifest has none. */
export function getInventorySpan({ inventory, inventoryAfter }: Manifest): InventorySpan | undefined {
    return inventory === undefined ? undefined : [inventory, inventoryAfter ?? inventory];
}

export function describeOrigin({ clusterId, address, host, savedBy }: Manifest): string {
    const by = savedBy ? ` (saved by ${savedBy})` : host && ` (saved on ${host})`;
    return `the cluster ${clusterId}${address ? ` at ${address}` : ""}${by ?? ""}`;
}

export function serializeManifest(manifest: Manifest): string {
    return `${JSON.stringify(manifest, null, 2)}\n`;
}

/**
 * Parses a manifest, and checks that it matches its file name and folder. Otherwise, an old snapshot could pass for a
 * recent one, or one cluster's snapshot for another's.
 * @param id the snapshot id in the file name
 * @param cluster the cluster name in the folder's path
 * @throws SnapshotRefused if the manifest is invalid or belongs to another snapshot
 */
export function parseManifest(text: string, id: string, cluster: string): Manifest {
    const parsed = manifestSchema.safeParse(tryParseJson(text));
    const remedy =
        "Choose another snapshot, and check who else can write to the bucket: this package never writes such a manifest.";
    if (!parsed.success) throw new SnapshotRefused(`The manifest of ${id} is invalid.`, remedy);
    const { savedAt, index } = parsed.data;
    // The id holds the Raft index from just before the snapshot, so the snapshot's `index` cannot be lower.
    const minIndex = parseSnapshotId(id)?.index;
    const matchesSnapshot =
        minIndex !== undefined &&
        parsed.data.id === id &&
        parsed.data.cluster === cluster &&
        formatSnapshotId(new Date(savedAt), minIndex) === id &&
        index >= minIndex;
    if (matchesSnapshot) return parsed.data;
    throw new SnapshotRefused(`The manifest of ${id} belongs to another snapshot.`, remedy);
}
