/** Secrets Manager's schedules: which are taken, and how long the times between two changes of a key are. */
import { expect, test } from "@jest/globals";
import { parseRotationSchedule } from "../../../../../components/ssh/ssh-key-rotation/schedule";

const HOUR = 3_600_000;

/** Hours from one change to the next, and of the longest window. Most expressions are the user guide's own examples. */
test.each([
    ["rate(4 hours)", 4, 4],
    ["rate(1 day)", 24, 24],
    ["rate(30 days)", 720, 24],
    ["cron(0 3 1 * ? *)", 28 * 24, 21],
    ["cron(0 8/8 * * ? *)", 8, 8],
    ["cron(0 4/12 * * ? *)", 12, 8],
    ["cron(0 8 1/7 * ? *)", 24, 16],
    ["cron(0 16 L * ? *)", 28 * 24, 8],
    ["cron(0 0 ? * SUN#1 *)", 28 * 24, 24],
    ["cron(0 0 ? * 6L *)", 28 * 24, 24],
    ["cron(0 0 ? * MON-FRI *)", 24, 24],
    ["cron(0 22 ? * L *)", 7 * 24, 2],
    ["cron(0 0,1 1 JAN ? *)", 1, 1],
])("%s: every %d h at most, within %d h", (expression, shortest, longestWindow) => {
    expect(parseRotationSchedule(expression)).toMatchObject({
        shortest: shortest * HOUR,
        longestWindow: longestWindow * HOUR,
    });
});

test.each([
    ["rate(4 hours)", 4],
    ["cron(0 3 1 * ? *)", 31 * 24],
    ["cron(0 0 ? * MON-FRI *)", 3 * 24],
])("%s: a key is in use for up to %d h", (expression, longest) => {
    expect(parseRotationSchedule(expression)?.longest).toBe(longest * HOUR);
});

test.each([
    "",
    "30 days",
    "rate(0 days)",
    "rate(1 week)",
    "rate(1000 days)",
    "cron(0 3 1 * *)",
    "cron(5 3 1 * ? *)",
    "cron(0 3 1 * ? 2027)",
    "cron(0 3 1 * 1 *)",
    "cron(0 3 ? * ? *)",
    "cron(0 24 1 * ? *)",
    "cron(0 3 31 FEB ? *)",
    "cron(0 3 ? * 8 *)",
    "cron(0 3 ? * 2#6 *)",
    "cron(0  3 1 * ? *)",
])("%j is none", (expression) => {
    expect(parseRotationSchedule(expression)).toBeUndefined();
});
