/** Defines the limits of the schedules, timeouts and alert thresholds of VaultBackup's jobs. */
import { getCronIntervals } from "../../../provider/shared/cron";
import { parseDuration, tryParseDuration } from "../../../provider/shared/duration";
import { checkedText, durationBetween } from "../../shared/arguments/fields";
import type { Refuse } from "../../shared/arguments/rules";

/** The prune job's timeout is fixed, because the job only lists and deletes objects. */
export const PRUNE_TIMEOUT_MS = 1_800_000;
/** The default alert threshold is the longest normal gap between successes, plus this margin. */
const ALERT_MARGIN_MS = 7_200_000;

export const scheduleField = checkedText((schedule) => {
    if (getCronIntervals(schedule) !== undefined) return undefined;
    return `Invalid schedule ${JSON.stringify(schedule.slice(0, 80))}, or one that never runs. Use five fields (minute, hour, day, month and weekday), for example "17 1 * * *". The time zone is UTC.`;
});

export function timeoutField(defaultTimeout: string) {
    const reason = `Give a duration from "1m" to "1d", for example "${defaultTimeout}".`;
    return durationBetween("1m", "1d", reason).default(defaultTimeout);
}

/** Returns the age of the last success that fires an alert: `maxAge`, or else an age that healthy jobs never reach. */
export function resolveAlertAgeSeconds(
    maxAge: string | undefined,
    schedule: string,
    timeoutMs: number,
): number {
    const ageMs = tryParseDuration(maxAge ?? "") ?? maxSuccessGapMs(schedule, timeoutMs) + ALERT_MARGIN_MS;
    return ageMs / 1_000;
}

/** Returns the longest normal time between two successes: one run ends at once, and the next takes `timeoutMs`. */
function maxSuccessGapMs(schedule: string, timeoutMs: number): number {
    return (getCronIntervals(schedule)?.longest ?? 0) + timeoutMs;
}

/** Refuses an alert threshold that the schedule reaches even if every run succeeds at once. */
export function checkAlertAge(
    refuse: Refuse,
    property: string,
    maxAge: string | undefined,
    schedule: string,
    timeoutMs: number,
): void {
    if (maxAge !== undefined && parseDuration(maxAge) <= maxSuccessGapMs(schedule, 0))
        refuse(
            property,
            `Up to ${formatHours(maxSuccessGapMs(schedule, timeoutMs))} h can pass between two successful runs, so this limit would cause false alerts. Use a longer time.`,
        );
}

/** Formats a duration as hours, rounded up to one decimal. */
function formatHours(milliseconds: number): string {
    return String(Math.ceil(milliseconds / 360_000) / 10);
}
