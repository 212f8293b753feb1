/** Defines the records of workers (the machines that get SSH keys) and of keys. One DynamoDB table stores both. */

/** The outcome of a worker's last test login: an SSH login that checks whether the worker accepts the newest key. */
export type WorkerStatus =
    /** The login succeeded. */
    | "ready"
    /** The worker was unreachable or rejected the key. It keeps its old keys until a login succeeds. */
    | "quarantined"
    /** The worker has just started and has no key yet. Never stored: `portcullis ssh` derives it from EC2. */
    | "starting";

/** A worker. `id` is `i-…` for EC2, or `mi-…` for a machine outside EC2. Times are ISO 8601, in UTC. */
export interface WorkerRecord {
    readonly id: string;
    readonly status: WorkerStatus;
    /** When the worker entered this status. */
    readonly since: string;
    /** A sentence that explains why the worker is quarantined. */
    readonly reason?: string;
    /** The login details that the worker last reported. Absent until its first report. */
    readonly login?: WorkerLogin;
    /** The time of the last successful login with each key, by the key's fingerprint. */
    readonly seen: Readonly<Record<string, string>>;
    /** The managed keys in the worker's last report, each as `<type> <base64>`. */
    readonly keys?: readonly string[];
    /** Why an ended key could not be removed. Absent once the worker has none. It does not affect `status`. */
    readonly removalFailure?: string;
    /** The SSM document whose script sent the last report. Each login user and worker tag has its own document. */
    readonly document?: string;
}

export const CERTIFIED_KEY_TYPES = ["ecdsa", "ed25519"] as const;

/** Everything except the private key that is needed to log in with strict host key checking. */
export interface WorkerLogin {
    readonly user: string;
    readonly address: string;
    readonly port: number;
    /** The host's public keys, each as `<type> <base64>`. Any other host key is refused. */
    readonly hostKeys: readonly string[];
    /** Set if sshd accepts certificates for only one of the two types of key. 0.5.0 and earlier did not record it. */
    readonly onlyKeyType?: (typeof CERTIFIED_KEY_TYPES)[number] | undefined;
}

/** A key that was sent to workers. `id` is its fingerprint (`SHA256:…`). Stored until no worker has the key. */
export interface KeyRecord {
    readonly id: string;
    readonly publicKey: string;
    /** The id of the Secrets Manager secret version that contains the key. */
    readonly versionId: string;
    /** When the key came into use, or was restored by a rollback. Test logins before this time do not count. */
    readonly since: string;
    /** When the rotation Lambda first saw the key as AWSCURRENT. Absent if the key was never current. */
    readonly currentSince?: string;
    /** When the Lambda first saw that the key had been replaced. Absent while the key is current or pending. */
    readonly supersededAt?: string;
    /** When a replaced key ends. No later setting postpones that. */
    readonly opensUntil?: string;
}

/** The tag that selects the workers, stored under the ID `fleet`. Tables of earlier releases lack this record. */
export interface FleetRecord {
    readonly tag: { readonly key: string; readonly value: string };
    /** The SSM document that the rotation Lambda runs on the workers. */
    readonly document: string;
}
