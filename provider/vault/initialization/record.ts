/** Reads and writes the initialisation record: a Vault KV entry that lets an interrupted run resume. */
import { z } from "zod";
import { digestValue } from "../../shared/canonical-json";
import { PortcullisError } from "../../shared/errors";
import { anySchema } from "../client/client";
import { VaultRefusal } from "../client/errors";
import type { VaultInitializationInputs } from "./inputs";
import { RECORD_MOUNT } from "./policies";
import type { Session } from "../client/session";

/** Where the recovery shares were delivered: to PGP keys, or to Secrets Manager. No field holds a plaintext share. */
export interface ShareDelivery {
    /** Each share encrypted to its holder, in base64, in the order of the PGP keys. */
    readonly encryptedShares?: readonly string[] | undefined;
    /** The fingerprints of the PGP keys, in the same order. */
    readonly pgpFingerprints?: readonly string[] | undefined;
    /** The names of the Secrets Manager secrets, each of which holds one share. */
    readonly shareSecrets?: readonly string[] | undefined;
}

/** Copies only the `ShareDelivery` fields from a larger object. */
export function pickShareDelivery({
    encryptedShares,
    pgpFingerprints,
    shareSecrets,
}: ShareDelivery = {}): ShareDelivery {
    return {
        ...(encryptedShares && { encryptedShares }),
        ...(pgpFingerprints && { pgpFingerprints }),
        ...(shareSecrets && { shareSecrets }),
    };
}

export interface InitializationRecord extends ShareDelivery {
    /** The resource that initialised the cluster, as `<project>/<stack> <name>`. */
    readonly owner: string;
    /** Whether every step is done, including the revocation of the root token. */
    readonly complete: boolean;
    /** The accessor of a root token that must still be revoked. */
    readonly rootAccessor?: string | undefined;
    /** The last update. Pulumi's state shows nothing of one that failed or was killed. */
    readonly update?: RecordedUpdate | undefined;
}

interface RecordedUpdate {
    /** Identifies the configuration that it has written. Absent until it has written all. */
    readonly digest?: string | undefined;
    /** The `cert` roles that it may have left. */
    readonly roles: readonly string[];
}

export function digestConfiguration(inputs: VaultInitializationInputs): string {
    const { administrators, node, nodes, autopilot, auditDevices } = inputs;
    return digestValue({ administrators, node, nodes, autopilot, auditDevices });
}

/** Returns the cluster's last update, unless that is the one that the state has. */
export function findUnstoredUpdate(
    record: InitializationRecord | undefined,
    state: VaultInitializationInputs,
): RecordedUpdate | undefined {
    // Another stack that has taken the cluster over must keep its administrators.
    if (record?.owner !== state.owner) return undefined;
    return record.update?.digest === digestConfiguration(state) ? undefined : record.update;
}

export const RECORD_DESCRIPTION = "pulumi-portcullis: how this cluster was initialised";
const RECORD_PATH = `${RECORD_MOUNT}/initialization`;

const recordSchema = z.object({
    owner: z.string(),
    complete: z.boolean(),
    rootAccessor: z.string().optional(),
    update: z.object({ digest: z.string().optional(), roles: z.array(z.string()) }).optional(),
    encryptedShares: z.array(z.string()).optional(),
    pgpFingerprints: z.array(z.string()).optional(),
    shareSecrets: z.array(z.string()).optional(),
});

const responseSchema = z.object({ data: recordSchema }).or(z.object({ errors: z.array(z.unknown()) }));

/** Returns undefined if this package did not initialise the cluster, or the run was killed before writing a record. */
export async function readRecord({ server, token }: Session): Promise<InitializationRecord | undefined> {
    const { data } = await server.call("GET", RECORD_PATH, responseSchema, { token, acceptStatuses: [404] });
    return "data" in data ? data.data : undefined;
}

export async function writeRecord({ server, token }: Session, record: InitializationRecord): Promise<void> {
    await server.call("POST", RECORD_PATH, anySchema, {
        token,
        body: record,
        // A new mount takes a moment to reach every node.
        retryStatuses: [404],
    });
}

const mountSchema = z.object({ data: z.object({ type: z.string() }) });

/** Mounts the secrets engine that holds the record, unless it already exists. */
export async function ensureRecordMount({ server, token }: Session): Promise<void> {
    const path = `sys/mounts/${RECORD_MOUNT}`;
    try {
        await server.call("POST", path, anySchema, {
            token,
            body: {
                type: "kv",
                description: RECORD_DESCRIPTION,
                options: { version: "1" },
            },
        });
    } catch (error) {
        if (!isPathInUseError(error)) throw error;
        const { data } = await server.call("GET", path, mountSchema, { token });
        if (data.data.type !== "kv") throw mountConflictError(data.data.type);
    }
}

export function isPathInUseError(error: unknown): boolean {
    return (
        error instanceof VaultRefusal &&
        error.status === 400 &&
        error.serverMessages.some((text) => text.includes("path is already in use"))
    );
}

function mountConflictError(type: string): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        problem: `The cluster has another secrets engine (${type}) at ${RECORD_MOUNT}/, where this package keeps its record of the initialisation.`,
        remedy: "Move that secrets engine (`bao secrets move`), and run again.",
    });
}
