/** Computes which SSH keys the workers (managed machines) must accept, from the versions of the keys' AWS secret. */
import { isDeepStrictEqual } from "node:util";
import { computeSshFingerprint } from "../../../provider/ssh/public-key";
import type { KeyRecord } from "../workers/records";
import type { Versions } from "./versions";

export interface VersionKey {
    readonly versionId: string;
    readonly publicKey: string;
}

export interface KeyPlan {
    /** All key records, up to date. */
    readonly records: readonly KeyRecord[];
    /** The records that are new or changed, and must be written to DynamoDB. */
    readonly changed: readonly KeyRecord[];
    /** The public keys that every worker must accept: the current, the pending, and recently replaced keys. */
    readonly inUse: readonly string[];
}

export interface KeyTimes {
    readonly now: Date;
    /** The overlap: how long a key keeps working after it has been replaced. */
    readonly overlapSeconds: number;
}

/**
 * Adds records for new keys, and marks keys that are neither current nor pending as superseded.
 * @param secretKeys the keys in the secret versions that could be read. Other versions are matched by version ID.
 */
export function planKeys(
    existingRecords: readonly KeyRecord[],
    versions: Versions,
    secretKeys: readonly VersionKey[],
    { now, overlapSeconds }: KeyTimes,
): KeyPlan {
    const timestamp = now.toISOString();
    const belongsTo = (record: KeyRecord, version: string | undefined): boolean =>
        version !== undefined &&
        (record.versionId === version ||
            secretKeys.some((key) => key.versionId === version && key.publicKey === record.publicKey));
    const currentRecord = existingRecords.find((record) => belongsTo(record, versions.current));
    const currentKeyTimes = [currentRecord?.since ?? timestamp, currentRecord?.currentSince ?? timestamp];
    // The later of when the current key came into use and when it became current. ISO timestamps sort by time.
    const currentKeySince = currentKeyTimes.sort().at(-1) ?? timestamp;

    // A table that lacks the current key was lost or is a backup. Its keys were replaced by the secret's last change.
    const replacedAt = (currentRecord === undefined && versions.previous?.until.toISOString()) || timestamp;

    const markSuperseded = (record: KeyRecord): KeyRecord => {
        const { supersededAt = replacedAt } = record;
        const overlapMs = findOverlapMs(record, overlapSeconds);
        const secretChangedAt = belongsTo(record, versions.previous?.id)
            ? versions.previous?.until
            : undefined;
        // An unnoticed rollback may have kept the previous key current until the secret last changed, so the overlap
        // restarts at that change. But merely tagging the secret also counts as a change. The overlap therefore does
        // not restart if, at the time of the change, this key had already expired. Nor does it restart if the current
        // key had by then been current for longer than the overlap.
        const restartsOverlap =
            secretChangedAt !== undefined &&
            secretChangedAt.toISOString() > supersededAt &&
            [supersededAt, currentKeySince].every(
                (time) => secretChangedAt.getTime() < Date.parse(time) + overlapMs,
            );
        const overlapStart = restartsOverlap ? secretChangedAt.toISOString() : supersededAt;
        const opensUntil = new Date(Date.parse(overlapStart) + overlapMs).toISOString();
        return { ...record, supersededAt: overlapStart, opensUntil };
    };
    const updateRecord = (record: KeyRecord): KeyRecord => {
        const isCurrent = belongsTo(record, versions.current);
        if (!isCurrent && !belongsTo(record, versions.pending)) return markSuperseded(record);
        const { supersededAt, opensUntil: _opensUntil, ...rest } = record;
        // A superseded key that is current or pending again was restored by a rollback, so its `since` restarts.
        const active = supersededAt === undefined ? rest : { ...rest, since: timestamp };
        const isNewlyCurrent = isCurrent && active.currentSince === undefined;
        return isNewlyCurrent ? { ...active, currentSince: timestamp } : active;
    };

    const isNew = ({ publicKey }: VersionKey, index: number): boolean =>
        existingRecords.every((record) => record.publicKey !== publicKey) &&
        secretKeys.findIndex((key) => key.publicKey === publicKey) === index;
    const added = secretKeys.filter(isNew).map(({ versionId, publicKey }) => ({
        id: computeSshFingerprint(publicKey),
        publicKey,
        versionId,
        since: timestamp,
    }));
    const recordsBeforeUpdate = [...existingRecords, ...added];
    const records = recordsBeforeUpdate.map(updateRecord);
    const changed = records.filter(
        (record, index) =>
            index >= existingRecords.length || !isDeepStrictEqual(record, recordsBeforeUpdate[index]),
    );
    const inUse = records.filter((record) => !isKeyExpired(record, { now, overlapSeconds }));
    return { records, changed, inUse: inUse.map(({ publicKey }) => publicKey) };
}

/** Checks whether the key was superseded and its overlap has passed. */
export function isKeyExpired(record: KeyRecord, { now, overlapSeconds }: KeyTimes): boolean {
    if (record.supersededAt === undefined) return false;
    return now.getTime() >= Date.parse(record.supersededAt) + findOverlapMs(record, overlapSeconds);
}

/** Returns a replaced key's overlap. A later setting can shorten it, but never extend it: the key may have leaked. */
function findOverlapMs({ supersededAt, opensUntil }: KeyRecord, overlapSeconds: number): number {
    if (supersededAt === undefined || opensUntil === undefined) return overlapSeconds * 1000;
    return Math.min(overlapSeconds * 1000, Date.parse(opensUntil) - Date.parse(supersededAt));
}
