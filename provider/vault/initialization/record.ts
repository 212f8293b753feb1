/** Reads and writes the initialisation record: a Vault KV entry that lets an interrupted run resume. */
import { z } from "zod";
import { digestValue } from "../../shared/canonical-json";
import { PortcullisError } from "../../shared/errors";
import { get, post, type Session } from "../client/calls";
import { VaultRefusal } from "../client/errors";
import type { VaultInitializationInputs } from "./inputs";
import { RECORD_MOUNT } from "./policies";

/** Where the recovery shares were delivered: to PGP keys, or to Secrets Manager. No field holds a plaintext share. */
export const deliverySchema = z.object({
    /** Each share encrypted to its holder, in base64, in the order of the PGP keys. */
    encryptedShares: z.array(z.string()).readonly().optional(),
    /** The fingerprints of the PGP keys, in the same order. */
    pgpFingerprints: z.array(z.string()).readonly().optional(),
    /** The names of the Secrets Manager secrets, each of which holds one share. */
    shareSecrets: z.array(z.string()).readonly().optional(),
});
export type ShareDelivery = z.output<typeof deliverySchema>;

/** Copies only the `ShareDelivery` fields from a larger object. */
export function pickShareDelivery(source: ShareDelivery = {}): ShareDelivery {
    const { encryptedShares, pgpFingerprints, shareSecrets } = source;
    return {
        ...(encryptedShares && { encryptedShares }),
        ...(pgpFingerprints && { pgpFingerprints }),
        ...(shareSecrets && { shareSecrets }),
    };
}

const updateSchema = z.object({
    /** Identifies the configuration that it has written. Absent until it has written all. */
    digest: z.string().optional(),
    /** The `cert` roles that it may have left. */
    roles: z.array(z.string()).readonly(),
});

const recordSchema = z.object({
    /** The resource that initialised the cluster, as `<project>/<stack> <name>`. */
    owner: z.string(),
    /** Whether every step is done, including the revocation of the root token. */
    complete: z.boolean(),
    /** The accessor of a root token that must still be revoked. */
    rootAccessor: z.string().optional(),
    /** The last update. Pulumi's state shows nothing of one that failed or was killed. */
    update: updateSchema.optional(),
    ...deliverySchema.shape,
});
export type InitializationRecord = z.output<typeof recordSchema>;

export function digestConfiguration(inputs: VaultInitializationInputs): string {
    const { administrators, node, nodes, autopilot, auditDevices } = inputs;
    return digestValue({ administrators, node, nodes, autopilot, auditDevices });
}

/** Returns the cluster's last update, unless that is the one that the state has. */
export function findUnstoredUpdate(
    record: InitializationRecord | undefined,
    state: VaultInitializationInputs,
): InitializationRecord["update"] {
    // Another stack that has taken the cluster over must keep its administrators.
    if (record?.owner !== state.owner) return undefined;
    return record.update?.digest === digestConfiguration(state) ? undefined : record.update;
}

export const RECORD_DESCRIPTION = "pulumi-portcullis: how this cluster was initialised";
const RECORD_PATH = `${RECORD_MOUNT}/initialization`;

/** Reads an entry of the record's mount. Returns undefined if there is none. */
export async function readEntry<T>(session: Session, path: string, schema: z.ZodType<T>) {
    const responseSchema = z.object({ data: schema }).or(z.object({ errors: z.array(z.unknown()) }));
    const response = await get(session, path, responseSchema, { acceptStatuses: [404] });
    return "data" in response ? response.data : undefined;
}

/** Returns undefined if this package did not initialise the cluster, or the run was killed before writing a record. */
export function readRecord(session: Session): Promise<InitializationRecord | undefined> {
    return readEntry(session, RECORD_PATH, recordSchema);
}

export async function writeRecord(session: Session, record: InitializationRecord): Promise<void> {
    // A new mount takes a moment to reach every node.
    await post(session, RECORD_PATH, record, { retryStatuses: [404] });
}

const mountSchema = z.object({ data: z.object({ type: z.string() }) });

/** Mounts the secrets engine that holds the record, unless it already exists. */
export async function ensureRecordMount(session: Session): Promise<void> {
    const path = `sys/mounts/${RECORD_MOUNT}`;
    const engine = { type: "kv", description: RECORD_DESCRIPTION, options: { version: "1" } };
    if (await mountUnlessInUse(session, path, engine)) return;
    const { type } = (await get(session, path, mountSchema)).data;
    if (type === "kv") return;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        problem: `The cluster has another secrets engine (${type}) at ${RECORD_MOUNT}/, where this package keeps its record of the initialisation.`,
        remedy: "Move that secrets engine (`bao secrets move`), and run again.",
    });
}

/** Mounts a secrets engine or an auth method. Returns false if the path has one already. */
export async function mountUnlessInUse(session: Session, path: string, body: object): Promise<boolean> {
    try {
        await post(session, path, body);
        return true;
    } catch (error) {
        const messages = error instanceof VaultRefusal && error.status === 400 ? error.serverMessages : [];
        if (messages.some((text) => text.includes("path is already in use"))) return false;
        throw error;
    }
}
