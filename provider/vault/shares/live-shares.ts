/** Decides which recovery shares are live, from this package's records and the key that the server has stored. */
import { isSameJson } from "../../engine/changes";
import { pickShareDelivery, type ShareDelivery } from "../initialization/record";
import type { VaultInitializationState } from "../initialization/state";
import type { RecordedChange, ShareBackup, ShareSet, SharesRecord, StoredKey } from "./model";
import { getLiveShares, hasDelivery, inferFacts, isSameDelivery, pickFacts } from "./share-sets";

/**
 * Describes the shares of a cluster whose data has seen no change of shares. That data may be from an older snapshot.
 * @param delivery from the cluster's initialisation record
 * @param isTakeover whether the state is new, so that its inputs say nothing about how the shares were made
 */
export function findInitialShares(
    state: VaultInitializationState,
    delivery: ShareDelivery,
    { threshold }: StoredKey,
    isTakeover: boolean,
): ShareSet {
    if (!hasDelivery(delivery)) return getLiveShares(state);
    const knownSets = isTakeover ? [] : [getLiveShares(state), ...(state.formerShares ?? [])];
    const facts =
        knownSets.find((set) => isSameDelivery(set, delivery)) ??
        inferFacts({ ...delivery, recoveryThreshold: threshold, secretsManager: state.secretsManager });
    return { ...pickFacts(facts), ...pickShareDelivery(delivery) };
}

/** Returns the recorded shares, those of the recorded change, or only the facts if the server has neither. */
export function determineLiveShares(
    { live, change }: SharesRecord,
    stored: StoredKey,
    backup: ShareBackup | undefined,
): ShareSet {
    const { count, threshold, holders } = stored;
    const unknownShares = { ...pickFacts(live), count, threshold, holders };
    if (change === undefined || change.keyDigest === stored.keyDigest)
        return matchesStoredKey(live, stored) ? live : unknownShares;
    const newShares = findNewShares(change, backup);
    // A later attempt would have overwritten the backup, unless it wrote none.
    if (newShares === undefined || !stored.hasBackup || !matchesStoredKey(newShares, stored))
        return unknownShares;
    const mayOnlyBeResealed = change.sealKey !== stored.sealKey && matchesStoredKey(live, stored);
    return mayOnlyBeResealed ? unknownShares : newShares;
}

/** Returns the shares that the change has made, if the backup has them all. */
export function findNewShares(
    { nonce, request }: RecordedChange,
    backup: ShareBackup | undefined,
): ShareSet | undefined {
    if (backup?.nonce !== nonce) return undefined;
    const { recipients: holders, threshold } = request;
    const encryptedShares = holders.flatMap((holder) => backup.shares[holder] ?? []);
    if (encryptedShares.length !== holders.length) return undefined;
    return { count: holders.length, threshold, holders, request, encryptedShares, pgpFingerprints: holders };
}

function matchesStoredKey({ count, threshold, holders }: ShareSet, stored: StoredKey): boolean {
    return count === stored.count && threshold === stored.threshold && isSameJson(holders, stored.holders);
}
