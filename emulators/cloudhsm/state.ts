/** Defines the state of an emulated CloudHSM cluster, as stored in its `cluster.json`. */
import { randomInt } from "node:crypto";
import { z } from "zod";

/** A group of admin commands that share one quorum value: the number of approvals that they need. */
const adminServiceSchema = z.enum(["user", "quorum", "cluster"]);
export type AdminService = z.output<typeof adminServiceSchema>;
export const ADMIN_SERVICES = adminServiceSchema.options;

const roleSchema = z.enum(["admin", "crypto-user", "unactivated-admin", "internal(APPLIANCE_USER)"]);
export type Role = z.output<typeof roleSchema>;

const userSchema = z.object({
    username: z.string(),
    role: roleSchema,
    /** Salt and digest, in hex. A user without a password cannot log in. */
    password: z.object({ salt: z.string(), digest: z.string() }).optional(),
    wrongPasswords: z.number(),
    /** The public key that verifies the user's approvals, in PEM. */
    quorumKey: z.string().optional(),
    hasMfa: z.boolean().optional(),
    /** The labels of the keys that the user owns. There is no key material. */
    keys: z.array(z.string()).optional(),
});
export type User = z.output<typeof userSchema>;

/** A quorum token, which users sign to approve an operation or to register their key. */
const tokenSchema = z.object({
    username: z.string(),
    role: roleSchema,
    service: z.enum([...ADMIN_SERVICES, "registration"]),
    /** The ID of the session that the token belongs to. Registration tokens have none. */
    session: z.string().optional(),
    /** The bytes that approvers sign, in base64. */
    approvalData: z.string(),
    /** The cluster's HSMs when the token was created. */
    hsms: z.array(z.number()),
    approvals: z.number(),
    /** When the token was created or first approved, in Unix seconds. Its timeout counts from then. */
    since: z.number(),
});
export type Token = z.output<typeof tokenSchema>;

/** A simulated crash of the CLI: before the command reaches the HSMs, or after they run it but before any output. */
const simulatedCrashSchema = z.object({ command: z.string(), when: z.enum(["before", "after"]) });
export type SimulatedCrash = z.output<typeof simulatedCrashSchema>;

export const clusterSchema = z.object({
    /** Which of AWS's documents the output imitates: the user guide, or the command reference and CLI 5.18. */
    dialect: z.enum(["guide", "reference"]),
    clockOffsetSeconds: z.number(),
    /** The ID numbers of the HSMs, oldest first. */
    hsms: z.array(z.number()),
    /** The random part of the HSMs' serial numbers, unique to this cluster. Older state files get the default. */
    series: z.number().default(1941),
    nextHsm: z.number(),
    users: z.array(userSchema),
    quorumValues: z.record(adminServiceSchema, z.number()),
    tokens: z.array(tokenSchema),
    tokenSeconds: z.number().default(600),
    /** A crash to simulate the next time that the named command runs. */
    cut: simulatedCrashSchema.optional(),
    /** Whether tokens outlive their session. A leftover token stops its user from generating another. */
    keepsTokens: z.boolean(),
    sessions: z.array(z.object({ id: z.string(), username: z.string(), role: roleSchema })),
});
/** Mutated in place while the cluster's folder is locked. */
export type Cluster = z.output<typeof clusterSchema>;

/** Returns a cluster that is initialised but not yet activated. */
export function newCluster(): Cluster {
    return {
        dialect: "guide",
        clockOffsetSeconds: 0,
        hsms: [],
        series: randomInt(10_000_000, 100_000_000),
        nextHsm: 0x14,
        users: [
            { username: "admin", role: "unactivated-admin", wrongPasswords: 0 },
            { username: "app_user", role: "internal(APPLIANCE_USER)", wrongPasswords: 0 },
        ],
        quorumValues: { user: 1, quorum: 1, cluster: 1 },
        tokens: [],
        tokenSeconds: 600,
        keepsTokens: false,
        sessions: [],
    };
}

/** Adds HSMs, or removes the oldest, until the cluster has `count` of them. */
export function resizeCluster(cluster: Cluster, count: number): void {
    while (cluster.hsms.length < count) cluster.hsms.push(cluster.nextHsm++);
    cluster.hsms.splice(0, cluster.hsms.length - count);
}

/** Returns the cluster's current time, in whole Unix seconds. */
export function clusterTime({ clockOffsetSeconds }: Cluster): number {
    return Math.floor(Date.now() / 1_000) + clockOffsetSeconds;
}

export function findUser(
    { users }: Cluster,
    query: { readonly username: string; readonly role: string },
): User | undefined {
    const username = query.username.toLowerCase();
    return users.find((candidate) => candidate.username === username && candidate.role === query.role);
}

/** Compares name and role. Both names must already be in lower case. */
export function isSameUser(
    first: Pick<User, "username" | "role">,
    second: Pick<User, "username" | "role">,
): boolean {
    return first.username === second.username && first.role === second.role;
}
