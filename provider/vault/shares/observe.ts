/** Asks the cluster's active node which recovery shares are live, without changing anything. */
import type { Context } from "../../engine/resource";
import { PortcullisError } from "../../shared/errors";
import type { VaultAccess } from "../client/connect";
import { listLoginRoles, requireCurrentAdministrator, signIn, signOut } from "../client/session";
import { pickShareDelivery, readRecord } from "../initialization/record";
import type { VaultInitializationState } from "../initialization/state";
import { connectToActiveNode, type ActiveNode } from "../snapshot/active-node";
import { determineLiveShares, findInitialShares } from "./live-shares";
import type { ShareBackup, ShareSet, SharesRecord, StoredKey } from "./model";
import { readSharesRecord } from "./record";
import { readAttempt, readBackup, type RotationSession } from "./rotation-api";
import { hasDelivery, isSameDelivery, replaceLiveShares } from "./share-sets";
import { readStoredKey } from "./stored-key";

export interface ActiveSession extends RotationSession {
    readonly node: ActiveNode;
}

/** Signs in as the configured administrator, and connects to the active node, which alone serves snapshots. */
export async function withActiveSession<T>(
    state: VaultInitializationState,
    { client, now }: Context<VaultAccess>,
    work: (session: ActiveSession) => Promise<T>,
): Promise<T> {
    const { address, serverName, product, caCertificatePem = client.caCertificatePem } = state;
    const admin = requireCurrentAdministrator(state.administrators, client.identity, now());
    const node = await connectToActiveNode({ address, serverName, caCertificatePem });
    const server = client.open(state);
    try {
        const login = await signIn(server, listLoginRoles(admin));
        try {
            return await work({ node, server: node.server, token: login.token, product });
        } finally {
            // The token expires by itself if this fails.
            await signOut(login).catch(() => undefined);
        }
    } finally {
        server.close();
        node.close();
    }
}

export interface SharesObservation {
    /** The shares that the cluster's records name. */
    readonly recorded: ShareSet;
    readonly live: ShareSet;
    readonly stored: StoredKey;
    /** Read only during a change. */
    readonly backup: ShareBackup | undefined;
}

export async function observeShares(
    session: ActiveSession,
    state: VaultInitializationState,
    record: SharesRecord | undefined,
    isTakeover = false,
): Promise<SharesObservation> {
    const stored = await readStoredKey(await session.node.confirmActive(), session.token);
    const backup = record?.change && (await readBackup(session));
    const recorded =
        record?.live ??
        findInitialShares(state, pickShareDelivery(await readRecord(session)), stored, isTakeover);
    const live = determineLiveShares({ ...record, live: recorded }, stored, backup);
    return { recorded, stored, backup, live };
}

/** Puts the live shares into the state. A failure is only logged, because a repair may need this refresh or takeover. */
export async function refreshShares(
    state: VaultInitializationState,
    context: Context<VaultAccess>,
    { isTakeover = false } = {},
): Promise<VaultInitializationState> {
    if (!hasDelivery(state) && state.liveShares === undefined) return state;
    try {
        return await withActiveSession(state, context, async (session) => {
            const record = await readSharesRecord(session);
            const attempt = record?.change && (await readAttempt(session));
            const isSameStep =
                attempt && state.shareChange?.nonce === (attempt.verification_nonce || attempt.nonce);
            if (isSameStep === true) return state;
            const { recorded, live } = await observeShares(session, state, record, isTakeover);
            const refreshed = replaceLiveShares(state, live, context.now());
            const isRecordCurrent = record?.change === undefined && isSameDelivery(recorded, live);
            return isRecordCurrent && state.shareStep === undefined
                ? refreshed
                : { ...refreshed, shareStep: "update" };
        });
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        context.log?.(`Could not check that the stack's recovery shares are the live ones. ${error.message}`);
        return state;
    }
}
