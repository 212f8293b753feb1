/** Formats durations for Kubernetes fields in Go's syntax, which has no unit for days. */
import { HOUR_MS, MINUTE_MS } from "../../../provider/shared/duration";

const UNITS = Object.entries({ h: HOUR_MS, m: MINUTE_MS, s: 1_000 });

/** Formats milliseconds in the largest unit that divides them evenly: 7,776,000,000 becomes "2160h". */
export function formatGoDuration(milliseconds: number): string {
    const [unit, unitMs] = UNITS.find(([, unitMs]) => milliseconds % unitMs === 0) ?? ["s", 1_000];
    return `${Math.round(milliseconds / unitMs)}${unit}`;
}
