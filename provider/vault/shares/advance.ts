/** Takes a change of the recovery shares one step further in each update. The holders act between updates. */
import { hash } from "node:crypto";
import { isSameJson } from "../../engine/changes";
import { PartialFailure, type Context } from "../../engine/resource";
import type { VaultAccess } from "../client/connect";
import { assertKeysCanEncrypt } from "../initialization/pgp";
import { markSecretsReplaced } from "../initialization/share-secrets";
import type { VaultInitializationState as State } from "../initialization/state";
import { allowHoldersStep, ensureHoldersToken, revokeHoldersAccess } from "./holders-token";
import { findNewShares } from "./live-shares";
import { describeHoldersStep, describeOutcome } from "./messages";
import type { RecordedChange, ShareSet, SharesRecord } from "./model";
import { observeShares, withActiveSession, type ActiveSession, type SharesObservation } from "./observe";
import { readSharesRecord, writeSharesRecord } from "./record";
import {
    cancelAttempt,
    deleteBackup,
    readAttempt,
    readBackup,
    startAttempt,
    type Attempt,
} from "./rotation-api";
import {
    buildRequest,
    fulfilsRequest,
    getLiveShares,
    hasDelivery,
    isSameDelivery,
    listFingerprints,
    orderDelivery,
    replaceLiveShares,
} from "./share-sets";

/** A change that waits for the holders. */
interface OpenChange {
    readonly live: ShareSet;
    readonly change: RecordedChange;
    readonly attempt: Attempt;
    /** Present once enough holders have consented. */
    readonly newShares?: ShareSet;
}

/**
 * Starts, continues, finishes or cancels a change. All progress is in the cluster, so a run may be killed at any call.
 * @param updated the state with the new inputs, and the shares as they were last seen
 * @throws PartialFailure, so that the rest of the update is saved
 */
export async function advanceShares(
    id: string,
    updated: State,
    context: Context<VaultAccess>,
): Promise<State> {
    let state = updated;
    try {
        return await withActiveSession(state, context, async (session) => {
            const record = await readSharesRecord(session);
            const attempt = await readAttempt(session);
            const open = await findOpenChange(session, state, record, attempt);
            if (open !== undefined) return inviteHolders(session, state, open, context);
            // Cancel first, so that no holder can complete the attempt after the stored key was read.
            if (attempt !== undefined) await cancelAttempt(session, attempt);
            const observation = await observeShares(session, state, record);
            const { recorded, stored } = observation;
            state = replaceLiveShares(state, observation.live, context.now());
            // Holders find their share by its place, so the record gets the order of the outputs.
            const live = getLiveShares(state);
            await closeChange(session, record?.change, { ...observation, live }, context);
            const outcome = describeOutcome(recorded, live, {
                wasStarted: record?.change !== undefined,
                isCancelled: attempt !== undefined,
            });
            if (outcome !== undefined) context.log?.(outcome);
            if (state.pgpKeys === undefined || fulfilsRequest(live, state)) return state;
            await assertKeysCanEncrypt(state.pgpKeys, state.product, context.now());
            const request = buildRequest(state);
            const started = await startAttempt(session, state.pgpKeys, request.threshold);
            const { keyDigest, sealKey } = stored;
            const change = {
                request,
                pgpKeysDigest: hashKeys(state),
                nonce: started.nonce,
                keyDigest,
                sealKey,
            };
            return inviteHolders(session, state, { live, change, attempt: started }, context);
        });
    } catch (error) {
        throw new PartialFailure<State>(id, { ...state, shareStep: state.shareStep ?? "update" }, error);
    }
}

/** Returns the recorded change if the server still has its attempt, and the program still asks for it. */
async function findOpenChange(
    session: ActiveSession,
    state: State,
    record: SharesRecord | undefined,
    attempt: Attempt | undefined,
): Promise<OpenChange | undefined> {
    if (record?.change === undefined || attempt?.nonce !== record.change.nonce) return undefined;
    const { live, change } = record;
    if (!isSameJson(change.request, buildRequest(state)) || change.pgpKeysDigest !== hashKeys(state))
        return undefined;
    if (attempt.verification_nonce === "") return { live, change, attempt };
    const newShares = findNewShares(change, await readBackup(session));
    return newShares && { live, change, attempt, newShares };
}

/** Records the change, lets the holders take their step, and returns a state with what they need for it. */
async function inviteHolders(
    session: ActiveSession,
    state: State,
    { live, change, attempt, newShares }: OpenChange,
    { now, log }: Context<VaultAccess>,
): Promise<State> {
    const shareStep = newShares === undefined ? "consent" : "verification";
    const token = await ensureHoldersToken(session, change.holdersToken);
    await writeSharesRecord(session, { live, change: { ...change, holdersToken: token } });
    await allowHoldersStep(session, shareStep);
    const pgpFingerprints = listFingerprints(state.pgpKeys);
    const encryptedShares = newShares && orderDelivery(newShares, pgpFingerprints).encryptedShares;
    const shareChange = {
        token,
        nonce: attempt.verification_nonce || attempt.nonce,
        pgpFingerprints,
        ...(encryptedShares && { encryptedShares: [...encryptedShares] }),
    };
    const next: State = { ...replaceLiveShares(state, live, now()), shareStep, shareChange };
    log?.(describeHoldersStep(next));
    return next;
}

/** Records the live shares, and removes what the change no longer needs. */
async function closeChange(
    session: ActiveSession,
    change: RecordedChange | undefined,
    { recorded, live, backup }: SharesObservation,
    { log }: Context<VaultAccess>,
): Promise<void> {
    if (change !== undefined) await revokeHoldersAccess(session, change.holdersToken);
    if (recorded.secretsRegion !== undefined && hasDelivery(live) && !isSameDelivery(recorded, live))
        await markSecretsReplaced(recorded.secretsRegion, recorded.request.recipients, log);
    await writeSharesRecord(session, { live });
    // While the live shares are unknown, the backup may be their only copy.
    if (change !== undefined && backup?.nonce === change.nonce && hasDelivery(live))
        await deleteBackup(session);
}

function hashKeys({ pgpKeys = [] }: State): string {
    return hash("sha256", [...pgpKeys].sort().join());
}
