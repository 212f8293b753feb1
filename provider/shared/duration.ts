/** Parses durations such as "365d" and "8h" into milliseconds, and formats them. */
import { z } from "zod";
import { PortcullisError } from "./errors";
import { spellArgument } from "./text/naming";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 86_400_000;

/** The milliseconds in a day, an hour, a minute and a second, in the order of `PATTERN`'s groups. */
const UNIT_MS = [DAY_MS, HOUR_MS, MINUTE_MS, 1_000] as const;
/** Units can be combined, because Go and Kubernetes print durations that way: "2160h0m0s". */
const PATTERN = /^(?=\d)(?:(\d{1,13})d)?(?:(\d{1,13})h)?(?:(\d{1,13})m)?(?:(\d{1,13})s)?$/;

/** A hundred years. A longer duration is probably a typo, and certificates cannot outlast the year 9999. */
const MAX_MS = 36_500 * 86_400_000;

/** The description of the format, for messages and docstrings. */
export const DURATION_FORMAT =
    'a whole number with a unit (s, m, h or d), at most 36500 days, for example "365d", "8h", "30m" or "90s"';

/** Returns a duration in milliseconds, or undefined if it is malformed, zero, or longer than 36500 days. */
export function tryParseDuration(text: string): number | undefined {
    const parts = PATTERN.exec(text)?.slice(1);
    if (parts === undefined || /^0\d/.test(text)) return undefined;
    const milliseconds = UNIT_MS.reduce((sum, unitMs, index) => sum + Number(parts[index] ?? 0) * unitMs, 0);
    return milliseconds > 0 && milliseconds <= MAX_MS ? milliseconds : undefined;
}

/** Formats a duration in the largest unit that needs no rounding. Returns undefined unless it is a whole number. */
export function formatWholeSeconds(seconds: number): string | undefined {
    const unit = Object.entries({ d: 86_400, h: 3_600, m: 60, s: 1 }).find(
        ([, size]) => seconds % size === 0,
    );
    return unit && `${seconds / unit[1]}${unit[0]}`;
}

/** Words a duration in the largest unit that fits twice. Rounds down, so that no more time seems left than there is. */
export function formatDuration(milliseconds: number): string {
    const [unit, unitMs] = Object.entries({ day: 86_400_000, hour: 3_600_000, minute: 60_000 }).find(
        ([, size]) => milliseconds >= 2 * size,
    ) ?? ["second", 1_000];
    const count = Math.max(0, Math.floor(milliseconds / unitMs));
    return `${count} ${unit}${count === 1 ? "" : "s"}`;
}

/**
 * Parses a duration such as "8h" or "1h30m", and returns milliseconds.
 * @param property the name of the input, for the error
 * @throws PortcullisError `InvalidInput` if the duration is malformed, zero, or longer than 36500 days
 */
export function parseDuration(text: string, property?: string): number {
    const milliseconds = tryParseDuration(text);
    if (milliseconds !== undefined) return milliseconds;
    throw new PortcullisError({
        code: "InvalidInput",
        problem: `Invalid duration ${JSON.stringify(text.slice(0, 40))}${property === undefined ? "" : ` for ${spellArgument(property)}`}.`,
        remedy: `Use ${DURATION_FORMAT}.`,
        ...(property === undefined ? {} : { property }),
    });
}

export function durationField(): z.ZodString {
    const message = `Use ${DURATION_FORMAT}.`;
    return z
        .string({ error: message })
        .refine((text) => tryParseDuration(text) !== undefined, { error: message });
}

/** Compares durations by length, so that "24h" equals "1d". Two absent values are equal too. */
export function isSameDuration(before: unknown, after: unknown): boolean {
    if (typeof before !== "string" || typeof after !== "string") return before === after;
    const beforeMs = tryParseDuration(before);
    return before === after || (beforeMs !== undefined && beforeMs === tryParseDuration(after));
}
