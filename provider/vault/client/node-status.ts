/** Reads the three status paths of a Vault node, none of which needs a token. */
import { z } from "zod";
import type { CallOptions, VaultServer } from "./client";

/** A node that is sealed or has no data reports no cluster. */
const nodeSchema = z.object({
    initialized: z.boolean(),
    sealed: z.boolean(),
    version: z.string().default(""),
    cluster_name: z.string().optional(),
    cluster_id: z.string().optional(),
    removed_from_cluster: z.boolean().default(false),
});

const sealStatusSchema = nodeSchema.extend({
    /** The seal, such as "shamir" or "awskms". */
    type: z.string().default(""),
    /** The number of shares. */
    n: z.number().default(0),
    recovery_seal: z.boolean().default(false),
    storage_type: z.string().optional(),
});
export type SealStatus = z.output<typeof sealStatusSchema>;

export async function readSealStatus(server: VaultServer, newConnection = false): Promise<SealStatus> {
    return (await server.call("GET", "sys/seal-status", sealStatusSchema, { newConnection })).data;
}

const healthSchema = nodeSchema.extend({
    initialized: z.boolean().default(false),
    sealed: z.boolean().default(true),
    standby: z.boolean().default(false),
    cluster_name: z.string().default(""),
    cluster_id: z.string().default(""),
});
export type Health = z.output<typeof healthSchema> & { readonly isActive: boolean };

/** These statuses report a standby, or a node that is uninitialised (501), sealed (503) or removed (530). */
const INACTIVE_STATUSES = [429, 472, 473, 474, 501, 503, 530];

export async function readHealth(server: VaultServer, options?: CallOptions): Promise<Health> {
    const { status, data } = await server.call("GET", "sys/health", healthSchema, {
        ...options,
        acceptStatuses: INACTIVE_STATUSES,
    });
    return {
        ...data,
        isActive: status === 200,
        removed_from_cluster: data.removed_from_cluster || status === 530,
    };
}

/** A standby omits values that are false, empty or zero. */
const leaderSchema = z.object({
    ha_enabled: z.boolean(),
    is_self: z.boolean().default(false),
    leader_address: z.string().default(""),
    active_time: z.string().default(""),
    raft_applied_index: z.int().nonnegative().default(0),
    raft_committed_index: z.int().nonnegative().default(0),
});
export type LeaderStatus = z.output<typeof leaderSchema>;

export async function readLeader(server: VaultServer, options?: CallOptions): Promise<LeaderStatus> {
    return (await server.call("GET", "sys/leader", leaderSchema, options)).data;
}
