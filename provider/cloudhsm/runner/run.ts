/**
 * Runs one approved CloudHSM operation, at most once. Before the operation starts, it is recorded as begun in the
 * ledger (a log file). If the run is interrupted, the next run finds that entry and checks whether the operation took
 * effect.
 */
import { tallyApprovals } from "../manifest/approvals";
import type { LedgerEntry } from "../ledger/ledger";
import { getTraits } from "../operation/traits";
import { MIN_QUORUM } from "../quorum/policy";
import { readClusterState } from "../session";
import { executeOperation } from "./execute";
import {
    checkOperationEffect,
    checkManifestAndApprovals,
    checkSignedToken,
    findDoneEntry,
    type ApprovedRequest,
    type LiveCluster,
    type SignedToken,
} from "./checks";
import { resolveInterrupted } from "./outcome";
import { withSignedToken } from "./token";
import type { RunnerSession, RunnerDeps } from "./deps";

/** The lock that a run holds while it inspects or changes the cluster. It is not held while waiting for approvers. */
const RUN_LOCK = "run";

/**
 * Runs the operation unless it is already done, and returns its "done" ledger entry.
 * @throws PortcullisError if the operation is refused, or its outcome is unknown (the next run resolves it)
 */
export async function runApprovedOperation(request: ApprovedRequest, deps: RunnerDeps): Promise<LedgerEntry> {
    // Check the manifest (the signed description of the operation) first, so that an invalid request causes no login.
    checkManifestAndApprovals(request, await deps.ledger.read(), deps.now());
    const session = await deps.openSession();
    try {
        const { doneEntry, liveCluster } = await deps.withLock(RUN_LOCK, () =>
            inspectCluster(session, request, deps),
        );
        if (doneEntry !== undefined) return doneEntry;
        const { manifest, approvals, policy } = request;
        const { service, setsPasswordOf } = getTraits(manifest.operation);
        // Read before approvers sign a token, so that a missing password does not waste their signatures.
        const password = setsPasswordOf && deps.getNewPassword(setsPasswordOf.username);
        const execute = (signed?: SignedToken): Promise<LedgerEntry> =>
            deps.withLock(RUN_LOCK, async () => {
                // Repeat all checks, because anything may have changed while waiting for signatures.
                const current = await inspectCluster(session, request, deps);
                if (current.doneEntry !== undefined) return current.doneEntry;
                checkSignedToken(signed, request, current.liveCluster, deps.now());
                const approvers = signed?.approvers ?? tallyApprovals(manifest, approvals, policy).approved;
                const options = { approval: signed?.text, password };
                return executeOperation(session, manifest, approvers, deps, options);
            });
        // `values` holds the number of approvals that the HSMs require for each service (a group of commands). If the
        // operation's service has a quorum, approvers must sign a token that the HSMs issue.
        const needsToken = (liveCluster.values[service] ?? 1) >= MIN_QUORUM;
        return needsToken
            ? await withSignedToken(session, request, liveCluster, deps, execute)
            : await execute();
    } finally {
        await session.close();
    }
}

/**
 * Finds out whether an interrupted operation took effect, then checks the request against the current ledger and
 * cluster. `doneEntry` is set if the requested operation is already done.
 */
async function inspectCluster(
    session: RunnerSession,
    request: ApprovedRequest,
    deps: RunnerDeps,
): Promise<{ readonly liveCluster: LiveCluster; readonly doneEntry: LedgerEntry | undefined }> {
    const ledger = await resolveInterrupted(session, request.cluster, deps);
    const liveCluster = { ...(await readClusterState(session)), hsmCount: await session.countHsms() };
    checkManifestAndApprovals(request, ledger, deps.now(), liveCluster.values);
    const doneEntry = findDoneEntry(request.manifest, ledger, liveCluster);
    if (doneEntry === undefined) checkOperationEffect(request, liveCluster);
    return { liveCluster, doneEntry };
}
