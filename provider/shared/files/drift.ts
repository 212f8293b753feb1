/** Detects whether a profile in an AWS or OUTSCALE config file has changed since it was written. */
import { canonicalJson } from "../canonical-json";

/** A profile's settings, by key. */
export type ProfileValue = Readonly<Record<string, unknown>>;

/** Returns the keys whose values differ between the written and the current profile, in alphabetical order. */
export function findDriftedKeys(written: ProfileValue, current: unknown): string[] {
    const currentSettings =
        typeof current === "object" && current !== null && !Array.isArray(current) ? current : {};
    const expected = new Map<string, unknown>(Object.entries(written));
    const actual = new Map<string, unknown>(Object.entries(currentSettings));
    return [...new Set([...expected.keys(), ...actual.keys()])]
        .filter((key) => {
            const isInBoth = expected.has(key) && actual.has(key);
            return !isInBoth || canonicalJson(expected.get(key)) !== canonicalJson(actual.get(key));
        })
        .sort();
}
