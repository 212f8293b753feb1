/**
 * Executes an approved CloudHSM operation, verifies it, and records its start and outcome in the ledger (a log file).
 */
import { PortcullisError } from "../../shared/errors";
import type { LedgerEntry } from "../ledger/ledger";
import { manifestDigest, type Manifest } from "../manifest/manifest";
import { getTraits } from "../operation/traits";
import { readClusterState } from "../session";
import { recordOutcome, hasTakenEffect } from "./outcome";
import type { RunnerSession, RunnerDeps } from "./deps";

/**
 * Runs the operation in `manifest`, the request that was approved, and returns the ledger's "done" entry. `approvers`
 * is written to the ledger, and is not checked here.
 * @throws PortcullisError if the HSMs refuse the operation. If the outcome is unknown, the code is `Unreachable`, and
 * the next run determines the outcome.
 */
export async function executeOperation(
    session: RunnerSession,
    manifest: Manifest,
    approvers: readonly string[],
    deps: RunnerDeps,
    options: Parameters<RunnerSession["run"]>[1],
): Promise<LedgerEntry> {
    const { nonce, cluster, requester, operation } = manifest;
    const event = { manifest: manifestDigest(manifest), nonce, cluster, requester, operation, approvers };
    const begunEntry = await deps.ledger.append({ ...event, event: "begun", at: deps.now().toISOString() });
    try {
        await session.run(operation, options);
    } catch (error) {
        return await resolveFailure(error, begunEntry, session, deps);
    }
    // The command reported success. If the cluster does not show the change, the outcome is unknown.
    const state = await readClusterState(session);
    if (getTraits(operation).isApplied?.(state) === false) throw unknownOutcomeError(undefined);
    return recordOutcome(begunEntry, true, deps);
}

/** Checks the cluster after an error, because the operation may have succeeded although its response was lost. */
async function resolveFailure(
    error: unknown,
    begunEntry: LedgerEntry,
    session: RunnerSession,
    deps: RunnerDeps,
): Promise<LedgerEntry> {
    let outcome: LedgerEntry;
    try {
        // Only a password change has no `isApplied` check. It is verified by logging in with the new password.
        const isPasswordChange = getTraits(begunEntry.operation).isApplied === undefined;
        // If the HSMs refused the new password, skip that login: it would count as a failed login.
        const skipCheck =
            isPasswordChange && error instanceof PortcullisError && error.code !== "Unreachable";
        const isDone = !skipCheck && (await hasTakenEffect(begunEntry, session, deps));
        outcome = await recordOutcome(begunEntry, isDone, deps);
    } catch {
        throw unknownOutcomeError(error);
    }
    if (outcome.event === "done") return outcome;
    throw error;
}

function unknownOutcomeError(cause: unknown): PortcullisError {
    const detail = cause instanceof PortcullisError ? ` ${cause.problem}` : "";
    return new PortcullisError({
        code: "Unreachable",
        problem: `The operation was started, but it is not known whether it succeeded.${detail} The ledger records it as begun.`,
        remedy: "Run this again. The next run checks the cluster first. If the operation succeeded, that run records the success and does not repeat the operation.",
        cause,
    });
}
