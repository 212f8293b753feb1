/** Finds out whether an interrupted CloudHSM operation took effect, and records that in the ledger (a log file). */
import { PortcullisError } from "../../shared/errors";
import { findUnresolvedEntry, type Ledger, type LedgerEntry } from "../ledger/ledger";
import { isSameUser } from "../names";
import { getTraits } from "../operation/traits";
import { readClusterState } from "../session";
import type { RunnerSession, RunnerDeps } from "./deps";

/**
 * Records the outcome of the cluster's interrupted operation, if any, and returns the updated ledger. This must precede
 * any other operation, which could hide the outcome.
 */
export async function resolveInterrupted(
    session: RunnerSession,
    cluster: string,
    deps: RunnerDeps,
): Promise<Ledger> {
    const ledger = await deps.ledger.read();
    const interrupted = findUnresolvedEntry(ledger, cluster);
    if (interrupted === undefined) return ledger;
    const isDone = await hasTakenEffect(interrupted, session, deps).catch((error: unknown) => {
        throw error instanceof PortcullisError ? interruptedRunError(interrupted, error) : error;
    });
    await recordOutcome(interrupted, isDone, deps);
    return deps.ledger.read();
}

/** Names the interrupted operation in the error, because the user may have requested a different one. */
function interruptedRunError({ operation }: LedgerEntry, cause: PortcullisError): PortcullisError {
    const { code, problem, remedy } = cause;
    const context = `An earlier run was interrupted. The outcome of its operation must be checked first: ${getTraits(operation).description}.`;
    return new PortcullisError({ code, problem: `${context} ${problem}`, remedy });
}

/** Appends an operation's outcome to the ledger. "undone" means that the operation did not take effect. */
export function recordOutcome(begun: LedgerEntry, isDone: boolean, deps: RunnerDeps): Promise<LedgerEntry> {
    // Drop the hash chain's fields: the ledger computes them for the new entry.
    const { digest: _, previous: __, ...event } = begun;
    return deps.ledger.append({ ...event, event: isDone ? "done" : "undone", at: deps.now().toISOString() });
}

/** Checks whether the operation took effect. A password change is tested by logging in once with the new password. */
export async function hasTakenEffect(
    { operation }: Pick<LedgerEntry, "operation">,
    session: Pick<RunnerSession, "users" | "quorumValues">,
    deps: Pick<RunnerDeps, "getNewPassword" | "acceptsPassword">,
): Promise<boolean> {
    const state = await readClusterState(session);
    const { isApplied, setsPasswordOf } = getTraits(operation);
    if (isApplied !== undefined) return isApplied(state);
    if (setsPasswordOf === undefined)
        throw new TypeError("Nothing shows whether the operation has happened.");
    const { username, role } = setsPasswordOf;
    const user = state.users.find((entry) => entry.role === role && isSameUser(entry.username, username));
    // A password change unlocks a user, so a locked user has the old password. A user with MFA cannot be tested, and
    // counts as unchanged: repeating the change is harmless, but an unknown outcome would block other operations.
    if (user === undefined || user.isLocked || user.hasMfa) return false;
    return deps.acceptsPassword(username, role, deps.getNewPassword(username));
}
