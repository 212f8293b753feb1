/**
 * Defines the interface of a CloudHSM CLI session. A quorum token, which approvers sign to authorise an operation, is
 * only valid in the session that created it.
 */
import type { HsmOperation, HsmRole, QuorumService } from "./operation/operation";

export interface HsmUser {
    readonly username: string;
    /** "admin", "crypto-user", or `internal(APPLIANCE_USER)` for AWS's built-in user, which cannot be changed. */
    readonly role: string;
    readonly isLocked: boolean;
    /** Whether the user has registered a key for signing quorum tokens. */
    readonly hasQuorumKey: boolean;
    /** Whether the user needs a second factor (`change-mfa`) to log in. */
    readonly hasMfa: boolean;
    /** "full" if the user exists on every HSM of the cluster. */
    readonly clusterCoverage: string;
}

/**
 * The number of approvals that each category of operations ("service") requires. A service is absent if the cluster's
 * type does not support it.
 */
export type QuorumValues = Readonly<Partial<Record<QuorumService, number>>>;

/** The parts of a cluster that operations change. */
export interface ClusterState {
    readonly users: readonly HsmUser[];
    readonly values: QuorumValues;
}

export async function readClusterState(
    session: Pick<HsmSession, "users" | "quorumValues">,
): Promise<ClusterState> {
    return { users: await session.users(), values: await session.quorumValues() };
}

export interface HsmSession {
    readonly users: () => Promise<readonly HsmUser[]>;
    readonly quorumValues: () => Promise<QuorumValues>;
    /** Counts the HSMs that the CLI currently reaches. */
    readonly countHsms: () => Promise<number>;
    /** Returns how long the HSMs accept a token, in milliseconds. */
    readonly tokenLifetimeMs: () => Promise<number>;
    /** Generates a token for the logged-in user, and returns the text of the token file. */
    readonly generateToken: (service: QuorumService) => Promise<string>;
    /** Deletes the logged-in user's tokens. A token left by an earlier session can block a new one. */
    readonly deleteTokens: () => Promise<void>;
    /**
     * Runs an operation. `approval` is the signed token file, if the operation needs one. `password` is the new
     * password of the user whom the operation creates or changes.
     */
    readonly run: (
        operation: HsmOperation,
        options: { readonly approval?: string | undefined; readonly password?: string | undefined },
    ) => Promise<void>;
    /** Registers the logged-in user's public key (PEM). `sign` signs a digest with the matching private key. */
    readonly registerKey: (publicKey: string, sign: (digest: Buffer) => Promise<Buffer>) => Promise<void>;
    /** Logs out and stops the CLI. Safe to call more than once. */
    readonly close: () => Promise<void>;
}

/** The queries that a cluster allows without a login. */
export interface AnonymousSession extends Pick<HsmSession, "users" | "quorumValues" | "close"> {
    /** Returns the sorted serial numbers of the cluster's HSMs. */
    readonly serials: () => Promise<readonly string[]>;
}

export interface HsmLogin {
    readonly username: string;
    readonly role: HsmRole;
    readonly password: string;
}
