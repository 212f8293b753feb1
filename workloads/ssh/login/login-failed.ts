/**
 * Defines the errors for a failed SSH login to a worker (a managed machine), and for a session that loses its
 * connection.
 */
import { PortcullisError, type ErrorParts } from "../../../provider/shared/errors";

export type LoginFailureReason =
    /** The host did not respond in time, or the connection was lost. A retry may succeed. */
    | "unreachable"
    /** The host presented none of its known host keys, so no credentials were sent. */
    | "hostKeyRefused"
    /** The host key was correct, but the host rejected the user's key. */
    | "keyRefused";

export class LoginFailed extends PortcullisError {
    constructor(
        public readonly reason: LoginFailureReason,
        parts: Omit<ErrorParts, "code">,
    ) {
        // "ProofFailed" is the general error code for a failed check that access works.
        super({ code: reason === "unreachable" ? "Unreachable" : "ProofFailed", ...parts });
        this.name = "LoginFailed";
    }
}

/** Thrown if another machine responds at the worker's address, or if the worker's host keys have changed. */
export class HostKeyRefused extends LoginFailed {
    /** @param offered the fingerprint of the presented host key, or undefined if the host has no key of a known type */
    constructor(
        host: string,
        public readonly offered: string | undefined,
    ) {
        const presentedKey = offered === undefined ? "no key of a known type" : `the key ${offered}`;
        super("hostKeyRefused", {
            problem: `${host} presents ${presentedKey} instead of one of the worker's known host keys. Nothing was sent to it.`,
            remedy:
                "Check whether another machine has the worker's address. If the worker itself has new host keys, the scheduled " +
                "reconciliation records them within the hour.",
        });
        this.name = "HostKeyRefused";
    }
}

/** @param problem what the host did, such as "closed the connection" */
export function hostUnreachableError(host: string, problem: string): LoginFailed {
    return new LoginFailed("unreachable", {
        problem: `${host} ${problem}.`,
        remedy: "Check that the machine is running and that its sshd can be reached from here.",
    });
}
