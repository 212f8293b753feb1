/** The check's progress, on a pipe and on a terminal. */
import { expect, test } from "@jest/globals";
import { install } from "@sinonjs/fake-timers";
import { ERASE_LINE } from "../../../../provider/shared/text/live-text";
import { createStatus } from "../../../../tools/check/status";

/** Returns what is written while one step takes 70 seconds, and another 40. */
async function runTwoSteps(isTTY: boolean): Promise<string[]> {
    const written: string[] = [];
    const { TERM } = process.env;
    delete process.env.TERM;
    const status = createStatus({ isTTY, write: (text: string) => written.push(text) > 0 });
    if (TERM !== undefined) process.env.TERM = TERM;
    const clock = install({ toFake: ["setInterval", "clearInterval"] });
    try {
        await status.track(async (tests) => {
            tests.step("tests", "1 of 3 files");
            await status.track((lint) => {
                lint.step("lint");
                return clock.tickAsync(40_000);
            });
            tests.step("tests", "2 of 3 files");
            clock.tick(30_000);
        });
        clock.tick(60_000);
    } finally {
        clock.uninstall();
    }
    return written;
}

test("a pipe gets one line every 30 seconds, with all running steps", async () => {
    expect((await runTwoSteps(false)).map((line) => line.replace(/^== after .*?: /, ""))).toEqual([
        "tests, 1 of 3 files; lint\n",
        "tests, 2 of 3 files\n",
    ]);
});

test("a terminal gets one line that is redrawn, and erased at the end", async () => {
    const written = await runTwoSteps(true);
    expect(written.join("")).not.toContain("\n");
    expect(written.slice(-2)).toEqual([expect.stringContaining("2 of 3 files"), ERASE_LINE]);
});
