/**
 * Parses the schedules of Kubernetes CronJobs, and computes the intervals between their runs. `cron-parser` accepts
 * what Kubernetes refuses: the weekday 7, `L`, `#` and six fields.
 */
import { MINUTE_MS, DAY_MS } from "./duration";

/** The calendar repeats every 28 years. */
const CALENDAR_CYCLE_DAYS = 28 * 365.25;

/** The range of values that one field of a schedule accepts. */
export interface CronField {
    readonly min: number;
    readonly max: number;
    /** Names for the values, starting with the name for `min`. */
    readonly names?: readonly string[];
}

const MINUTES: CronField = { min: 0, max: 59 };
export const HOURS: CronField = { min: 0, max: 23 };
export const DAYS: CronField = { min: 1, max: 31 };
export const MONTHS: CronField = {
    min: 1,
    max: 12,
    names: ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"],
};
/** Kubernetes does not accept 7 for Sunday. */
const WEEKDAYS: CronField = { min: 0, max: 6, names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] };

const MACROS: Readonly<Record<string, string>> = {
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
    "@monthly": "0 0 1 * *",
    "@weekly": "0 0 * * 0",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@hourly": "0 * * * *",
};

/** The intervals between consecutive runs, in milliseconds, computed in UTC. */
export interface RunIntervals {
    readonly shortest: number;
    readonly longest: number;
}

/**
 * Returns the shortest and longest interval of a schedule: five fields, or a macro such as "@hourly". Returns undefined
 * if Kubernetes would reject the schedule, if it never runs, or if it uses "@every" or a time zone.
 *
 * The grammar is that of github.com/robfig/cron/v3, which the CronJob controller uses. If both the day of the month and
 * the weekday are restricted, a date only has to match one of them.
 */
export function getCronIntervals(text: string): RunIntervals | undefined {
    const fields = (MACROS[text] ?? text).trim().split(/\s+/);
    if (fields.length !== 5) return undefined;
    const [minute = "", hour = "", day = "", month = "", weekday = ""] = fields;
    const minutes = parseCronField(minute, MINUTES);
    const hours = parseCronField(hour, HOURS);
    const days = parseCronField(day, DAYS);
    const months = parseCronField(month, MONTHS);
    const weekdays = parseCronField(weekday, WEEKDAYS);
    if (!minutes || !hours || !days || !months || !weekdays) return undefined;
    const areBothRestricted = !isWildcard(day) && !isWildcard(weekday);
    const runsOn = (date: Date): boolean => {
        const [matchesDay, matchesWeekday] = [days.has(date.getUTCDate()), weekdays.has(date.getUTCDay())];
        if (!months.has(date.getUTCMonth() + 1)) return false;
        return areBothRestricted ? matchesDay || matchesWeekday : matchesDay && matchesWeekday;
    };
    // If only the weekday matters, two weeks contain every interval.
    const repeatsWeekly = days.size === DAYS.max && months.size === MONTHS.max;
    return computeRunIntervals(
        listTimesOfDay(minutes, hours),
        runsOn,
        repeatsWeekly ? 14 : CALENDAR_CYCLE_DAYS,
    );
}

/** Returns whether a day field is unrestricted. A star with a step above 1 counts as restricted. */
function isWildcard(field: string): boolean {
    return field.split(",").some((part) => /^[*?](\/0*1)?$/.test(part));
}

/** Returns the times of day, in milliseconds since midnight, in ascending order. */
function listTimesOfDay(minutes: ReadonlySet<number>, hours: ReadonlySet<number>): readonly number[] {
    const times = [...hours].flatMap((hour) =>
        [...minutes].map((minute) => (hour * 60 + minute) * MINUTE_MS),
    );
    return times.sort((a, b) => a - b);
}

/**
 * Returns the intervals of a job that runs at `times` (milliseconds since midnight, ascending) on the days that
 * `runsOn` accepts. Returns undefined if the job never runs.
 * @param scannedDays how many days to scan after the first one
 */
export function computeRunIntervals(
    times: readonly number[],
    runsOn: (date: Date) => boolean,
    scannedDays = CALENDAR_CYCLE_DAYS,
): RunIntervals | undefined {
    const [firstTimeOfDay = 0] = times;
    const lastTimeOfDay = times.at(-1) ?? 0;
    // Collect the gaps between runs on the same day. The loop below adds the gaps between days.
    const intervals = new Set(times.slice(1).map((time, index) => time - (times[index] ?? 0)));
    let previousRunDate: number | undefined;
    const start = Date.UTC(2001, 0, 1);
    const end = start + scannedDays * DAY_MS;
    for (let date = start; date <= end; date += DAY_MS) {
        if (!runsOn(new Date(date))) continue;
        if (previousRunDate !== undefined)
            intervals.add(date + firstTimeOfDay - (previousRunDate + lastTimeOfDay));
        previousRunDate = date;
    }
    if (previousRunDate === undefined || intervals.size === 0) return undefined;
    return { shortest: Math.min(...intervals), longest: Math.max(...intervals) };
}

/** Expands a field's list of numbers, ranges and steps to its values. Returns undefined if the field is invalid. */
export function parseCronField(text: string, field: CronField): ReadonlySet<number> | undefined {
    const values = new Set<number>();
    for (const part of text.split(",")) {
        const match = /^(?:([*?])|(\w+)(?:-(\w+))?)(?:\/(\d{1,3}))?$/.exec(part);
        if (match === null) return undefined;
        const [, wildcard, from, to, stepText] = match;
        const step = stepText === undefined ? 1 : Number(stepText);
        const start = wildcard === undefined ? parseValue(from ?? "", field) : field.min;
        // `*` and a start with a step, such as `5/15`, both continue to the field's maximum.
        const isOpenEnded = wildcard !== undefined || (to === undefined && stepText !== undefined);
        const stop = isOpenEnded ? field.max : to === undefined ? start : parseValue(to, field);
        if (start === undefined || stop === undefined || start > stop || step === 0) return undefined;
        for (let value = start; value <= stop; value += step) values.add(value);
    }
    return values;
}

function parseValue(text: string, { min, max, names = [] }: CronField): number | undefined {
    const index = names.indexOf(text.toLowerCase());
    if (index >= 0) return index + min;
    const value = /^\d{1,3}$/.test(text) ? Number(text) : Number.NaN;
    return value >= min && value <= max ? value : undefined;
}
