/** Validates the maximum lifetime of access keys, and converts it between a duration string and the API's seconds. */
import { z } from "zod";
import { tryParseDuration, parseDuration } from "../../shared/duration";

const NOT_A_DURATION = 'Not a duration of at most 36500 days. Use the form "90d" or "12h".';

/**
 * A duration, or absent for no limit. `tryParseDuration` accepts at most 36,500 days, which is also the API's maximum
 * (3,153,600,000 seconds). Source: OUTSCALE API specification 1.43.3, UpdateApiAccessPolicy.
 */
export const maxExpirationSchema = z
    .string()
    .refine((text) => tryParseDuration(text) !== undefined, NOT_A_DURATION)
    .optional();

/** Lifts an account's limit, which an ApiAccessPolicy without the argument leaves as it is. */
export const NO_LIMIT = "none";
export const limitSchema = z
    .string()
    .refine((text) => text === NO_LIMIT || tryParseDuration(text) !== undefined, NOT_A_DURATION)
    .optional();

/** Returns the maximum in seconds, or 0 for no limit. */
export function toMaxExpirationSeconds(maxAccessKeyExpiration: string | undefined): number {
    if (maxAccessKeyExpiration === undefined || maxAccessKeyExpiration === NO_LIMIT) return 0;
    return parseDuration(maxAccessKeyExpiration, "maxAccessKeyExpiration") / 1_000;
}

/** Returns the maximum as a duration string, or undefined for no limit. */
export function toMaxExpirationDuration(seconds: number): string | undefined {
    return seconds === 0 ? undefined : `${seconds}s`;
}
