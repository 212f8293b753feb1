/** Durations as users write them. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { formatDuration, tryParseDuration, parseDuration } from "../../../../provider/shared/duration";
import { PortcullisError } from "../../../../provider/shared/errors";

test.each([
    ["365d", 365 * 86_400_000],
    ["8h", 8 * 3_600_000],
    ["30m", 30 * 60_000],
    ["90s", 90_000],
    ["36500d", 36_500 * 86_400_000],
    ["2160h0m0s", 2_160 * 3_600_000],
    ["1h30m", 90 * 60_000],
])("%s is %d milliseconds", (text, milliseconds) => {
    expect(parseDuration(text)).toBe(milliseconds);
});

test.each([
    "",
    "0d",
    "1",
    "d",
    "1w",
    "1.5h",
    "-1d",
    "+1d",
    " 1d",
    "1d ",
    "01d",
    "1D",
    "30m1h",
    "0h0m0s",
    "1h 30m",
    "36501d",
    "9".repeat(20) + "s",
    "1d\n",
])("%j is none", (text) => {
    expect(tryParseDuration(text)).toBeUndefined();
});

test("the error names the property, the text and the form", () => {
    const parse = () => parseDuration("soon", "validity");
    expect(parse).toThrow(PortcullisError);
    expect(parse).toThrow(
        'Invalid duration "soon" for validity. Use a whole number with a unit (s, m, h or d), at most 36500 days, for example "365d", "8h", "30m" or "90s".',
    );
});

test("every whole number of a unit parses to that many", async () => {
    const units = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
    await fc.assert(
        fc.property(
            fc.integer({ min: 1, max: 36_500 }),
            fc.constantFrom("s", "m", "h", "d"),
            (count, unit) => {
                expect(parseDuration(`${count}${unit}`)).toBe(count * units[unit]);
            },
        ),
    );
});

test.each([
    [-5, "0 seconds"],
    [1_999, "1 second"],
    [119_999, "119 seconds"],
    [119 * 60_000, "119 minutes"],
    [120 * 60_000, "2 hours"],
    [48 * 3_600_000 - 1, "47 hours"],
    [71 * 3_600_000, "2 days"],
])("%d ms are worded as %s", (ms, text) => {
    expect(formatDuration(ms)).toBe(text);
});
