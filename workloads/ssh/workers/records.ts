/** Defines the records of workers (the machines that get SSH keys) and of keys. One DynamoDB table stores both. */
import { z } from "zod";

export const CERTIFIED_KEY_TYPES = ["ecdsa", "ed25519"] as const;

const loginSchema = z.object({
    user: z.string(),
    address: z.string(),
    port: z.number(),
    /** The host's public keys, each as `<type> <base64>`. Any other host key is refused. */
    hostKeys: z.array(z.string()).readonly(),
    /** Set if sshd accepts certificates for only one of the two types of key. 0.5.0 and earlier did not record it. */
    onlyKeyType: z.enum(CERTIFIED_KEY_TYPES).optional(),
});
/** Everything except the private key that is needed to log in with strict host key checking. */
export type WorkerLogin = Readonly<z.output<typeof loginSchema>>;

/** A worker. `id` is `i-…` for EC2, or `mi-…` for a machine outside EC2. Times are ISO 8601, in UTC. */
export const workerSchema = z.object({
    id: z.string(),
    /**
     * The outcome of its last test login: an SSH login that checks whether it accepts the newest key. A worker that was
     * unreachable or rejected the key is "quarantined", and keeps its old keys until a login succeeds.
     */
    status: z.enum(["ready", "quarantined"]),
    /** When the worker entered this status. */
    since: z.string(),
    /** A sentence that explains why the worker is quarantined. */
    reason: z.string().optional(),
    /** The login details that the worker last reported. Absent until its first report. */
    login: loginSchema.optional(),
    /** The time of the last successful login with each key, by the key's fingerprint. */
    seen: z.record(z.string(), z.string()),
    /** The managed keys in the worker's last report, each as `<type> <base64>`. */
    keys: z.array(z.string()).readonly().optional(),
    /** The SSM document whose script sent the last report. Each login user and worker tag has its own document. */
    document: z.string().optional(),
    /** Why an ended key could not be removed. Absent once the worker has none. It does not affect `status`. */
    removalFailure: z.string().optional(),
    /** Set if the instance has lost the workers' tag. The function may then send it no command, so its keys stay. */
    isUntagged: z.boolean().optional(),
});

export interface WorkerRecord extends Readonly<Omit<z.output<typeof workerSchema>, "status">> {
    /** A worker that is "starting" has no key yet. That is never stored: `portcullis ssh` derives it from EC2. */
    readonly status: "ready" | "quarantined" | "starting";
}

/** A key that was sent to workers. `id` is its fingerprint. Stored until no worker has the key. */
export const keySchema = z.object({
    id: z.string().startsWith("SHA256:"),
    publicKey: z.string(),
    /** The id of the Secrets Manager secret version that contains the key. */
    versionId: z.string(),
    /** When the key came into use, or was restored by a rollback. Test logins before this time do not count. */
    since: z.string(),
    /** When the rotation Lambda first saw the key as AWSCURRENT. Absent if the key was never current. */
    currentSince: z.string().optional(),
    /** When the Lambda first saw that the key had been replaced. Absent while the key is current or pending. */
    supersededAt: z.string().optional(),
    /** When a replaced key ends. No later setting postpones that. */
    opensUntil: z.string().optional(),
});
export type KeyRecord = Readonly<z.output<typeof keySchema>>;

export const FLEET_ID = "fleet";

/** The one record about all workers. Tables of earlier releases lack it. */
export const fleetSchema = z
    .object({
        id: z.literal(FLEET_ID),
        /** The tag that selects the workers. */
        tag: z.object({ key: z.string(), value: z.string() }),
        /** The SSM document that the rotation Lambda runs on the workers. */
        document: z.string(),
    })
    .transform(({ tag, document }) => ({ tag, document }));
export type FleetRecord = Readonly<z.output<typeof fleetSchema>>;
