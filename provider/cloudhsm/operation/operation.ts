/**
 * Defines the CloudHSM operations that need a quorum. They contain no secrets: passwords are supplied at run time.
 *
 * To add an operation, describe it in `traits.ts` and `conditions.ts`, and emulate it in `emulators/cloudhsm/`. The
 * lock-out check (`quorum/lockout.ts`) relies on the traits' `predictState`, which must show any removed approver.
 */

/** A category of operations. CloudHSM requires a separate number of approvals for each. */
export type QuorumService = "user" | "quorum" | "cluster";

export const SERVICES = ["user", "quorum", "cluster"] as const satisfies readonly QuorumService[];

/** The actions that each service protects, as verb phrases for messages. */
export const SERVICE_DESCRIPTIONS: Readonly<Record<QuorumService, string>> = {
    user: "create, change or delete users",
    quorum: "change how many approvals are needed",
    cluster: "change the cluster's settings",
};

export type HsmRole = "admin" | "crypto-user";

/** An operation on one HSM user, identified by name and role. */
export interface UserOperation {
    /** `createUser`, `changePassword` and `removeMfa` also set a password. */
    readonly action: "createUser" | "deleteUser" | "changePassword" | "removeMfa";
    /** At most 31 letters, digits and underscores. */
    readonly username: string;
    /** The user's role: administrator, or crypto user, who uses keys. */
    readonly role: HsmRole;
}

/** Changes how many approvals a service requires. */
export interface QuorumValueOperation {
    readonly action: "setQuorumValue";
    /**
     * The requirement to change: for managing users ("user"), quorum values ("quorum") or cluster settings ("cluster").
     */
    readonly service: QuorumService;
    /** The new number of required approvals, 2 to 8. The value 1 turns the quorum off. */
    readonly value: number;
}

export type HsmOperation = UserOperation | QuorumValueOperation;
