/** Computes when an access key expires, when it is rotated, and when the previous key may be removed. */
import { parseDuration } from "../../shared/duration";
import { formatApiDate, optionalExpiration, parseApiDate } from "../dates";

/** A key's expiration, as a date or as a lifetime. With neither, the key never expires. */
export interface KeyExpiry {
    readonly expirationDate?: string | undefined;
    readonly lifetime?: string | undefined;
}

/** How long before its expiration a key is rotated, and how long it keeps working after the rotation. */
export interface KeyRotation {
    readonly rotateBefore?: string | undefined;
    readonly overlap?: string | undefined;
}

/** The key that the last rotation replaced. It keeps working for the overlap period. */
export interface PreviousKey {
    /** 20 capital letters and digits. */
    readonly accessKeyId: string;
    /** When the overlap ends and the key may be deactivated and deleted, ISO 8601. */
    readonly retiresAt: string;
    /** When the key expires, ISO 8601; absent if it never expires. */
    readonly expirationDate?: string | undefined;
}

/** Returns a key's expiration date, or undefined if the key never expires. `createdOrAdoptedAt` is ISO 8601. */
export function computeExpirationDate(
    { expirationDate, lifetime }: KeyExpiry,
    createdOrAdoptedAt: string,
): string | undefined {
    if (lifetime !== undefined) {
        return formatApiDate(new Date(Date.parse(createdOrAdoptedAt) + parseDuration(lifetime, "lifetime")));
    }
    const instant = expirationDate === undefined ? undefined : parseApiDate(expirationDate);
    return instant === undefined ? undefined : formatApiDate(instant);
}

/** Checks whether the key expires within `rotateBefore`. */
export function isRotationDue(
    timing: KeyExpiry & KeyRotation,
    createdOrAdoptedAt: string,
    now: Date,
): boolean {
    const { rotateBefore } = timing;
    const expiresAt = computeExpirationDate(timing, createdOrAdoptedAt);
    if (rotateBefore === undefined || expiresAt === undefined) return false;
    return now.getTime() >= Date.parse(expiresAt) - parseDuration(rotateBefore, "rotateBefore");
}

/** Returns the record of a key that is being replaced. The key keeps working for `overlap`, counted from `now`. */
export function toPreviousKey(
    key: { readonly accessKeyId: string; readonly expirationDate?: string | undefined },
    overlap: string | undefined,
    now: Date,
): PreviousKey {
    const { accessKeyId, expirationDate } = key;
    const overlapMs = overlap === undefined ? 0 : parseDuration(overlap, "overlap");
    return {
        accessKeyId,
        retiresAt: formatApiDate(new Date(now.getTime() + overlapMs)),
        ...optionalExpiration(expirationDate),
    };
}

/** Checks whether the previous key may be removed: its overlap has ended, or it has expired. */
export function canRemovePreviousKey(
    { retiresAt, expirationDate = retiresAt }: PreviousKey,
    now: Date,
): boolean {
    return [retiresAt, expirationDate].some((date) => now.getTime() >= Date.parse(date));
}
