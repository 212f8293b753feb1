/** Parses Secrets Manager's `rate()` and `cron()` schedules, to find the shortest interval between rotations. */
import {
    DAYS,
    computeRunIntervals,
    HOURS,
    MONTHS,
    parseCronField,
    type CronField,
} from "../../../provider/shared/cron";
import { DAY_MS, HOUR_MS } from "../../../provider/shared/duration";

/** Secrets Manager numbers the weekdays from 1, starting with Sunday. */
const WEEKDAYS: CronField = { min: 1, max: 7, names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] };

export interface Schedule {
    /** The shortest time between the starts of two rotation windows, in milliseconds. */
    readonly shortest: number;
    readonly longest: number;
    /** The longest valid window, in milliseconds. A window must end by midnight UTC, and before the next one. */
    readonly longestWindow: number;
}

/**
 * Returns undefined if Secrets Manager would reject the expression, or if it matches no day.
 *
 * In `cron()`, the minute must be 0, the year must be `*`, and either the day of the month or the weekday must be `?`.
 * Source: "Schedule expressions in Secrets Manager rotation" in the user guide.
 */
export function parseRotationSchedule(expression: string): Schedule | undefined {
    const [, count = "", unit = ""] = /^rate\(([1-9]\d{0,2}) (hour|day)s?\)$/.exec(expression) ?? [];
    if (count !== "") {
        const shortest = Number(count) * (unit === "day" ? DAY_MS : HOUR_MS);
        return { shortest, longest: shortest, longestWindow: Math.min(shortest, DAY_MS) };
    }
    const fields = /^cron\((.*)\)$/.exec(expression)?.[1]?.split(" ") ?? [];
    const [minute, hour = "", day = "", month = "", weekday = "", year] = fields;
    if (fields.length !== 6 || minute !== "0" || year !== "*") return undefined;
    const hours = parseCronField(hour, HOURS);
    const months = parseCronField(month, MONTHS);
    const matchesDay = day === "?" ? parseWeekday(weekday) : weekday === "?" && parseDayOfMonth(day);
    if (!hours || !months || !matchesDay) return undefined;
    const startTimes = [...hours].sort((a, b) => a - b).map((startHour) => startHour * HOUR_MS);
    const gaps = computeRunIntervals(
        startTimes,
        (date) => months.has(date.getUTCMonth() + 1) && matchesDay(date),
    );
    if (gaps === undefined) return undefined;
    return { ...gaps, longestWindow: Math.min(gaps.shortest, DAY_MS - (startTimes.at(-1) ?? 0)) };
}

type DateMatcher = (date: Date) => boolean;

/** Parses the day-of-month field. `L` is the last day of the month. */
function parseDayOfMonth(text: string): DateMatcher | undefined {
    if (text === "L") return matchLastDays(1);
    const days = text === "?" ? undefined : parseCronField(text, DAYS);
    return days && ((date) => days.has(date.getUTCDate()));
}

/** Parses the weekday field. `L` is Saturday, `6L` is the month's last Friday, and `6#2` is its second Friday. */
function parseWeekday(text: string): DateMatcher | undefined {
    const [, weekday = "", lastMarker, nth] = /^(\w+?)(?:(L)|#([1-5]))$/.exec(text) ?? [];
    const weekdays =
        text === "?" ? undefined : parseCronField(text === "L" ? "7" : weekday || text, WEEKDAYS);
    if (!weekdays) return undefined;
    const matchesWeekday: DateMatcher = (date) => weekdays.has(date.getUTCDay() + 1);
    if (lastMarker !== undefined) return (date) => matchesWeekday(date) && matchLastDays(7)(date);
    if (nth !== undefined) {
        return (date) => matchesWeekday(date) && Math.ceil(date.getUTCDate() / 7) === Number(nth);
    }
    return matchesWeekday;
}

function matchLastDays(days: number): DateMatcher {
    return (date) => new Date(date.getTime() + days * DAY_MS).getUTCMonth() !== date.getUTCMonth();
}
