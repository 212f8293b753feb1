/** What the check prints of jest and mocha: little of a passing test, and each cause of a failure. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, jest, test } from "@jest/globals";
import { runCommand, runMocha } from "../../../../tools/check/commands";
import { status } from "../../../../tools/check/status";
import { silentProgress } from "../../../../tools/progress";
import { includeCauses } from "../../../../tools/error-causes.cjs";
import { useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();
afterEach(() => {
    jest.restoreAllMocks();
});

function capturePrinted(): () => string {
    const log = jest.spyOn(status, "print").mockImplementation(() => undefined);
    return () => log.mock.calls.join("\n");
}

function captureSteps(): () => unknown[] {
    const details = new Set();
    jest.spyOn(status, "track").mockImplementation((work) =>
        work({ ...silentProgress, step: (_name, detail) => void details.add(detail) }),
    );
    return () => [...details];
}

test("mocha's workers report a failure with its causes, and nothing of a passing test", async () => {
    const folder = createFolder();
    const sources = {
        "passes.cjs": 'it("passes", () => console.log("chatter"));',
        "fails.cjs": `before(() => { throw new Error("outer", { cause: new Error("middle", { cause: "inner" }) }); });
            it("never runs", () => {});`,
    };
    const files = Object.entries(sources).map(([name, source]) => {
        writeFileSync(join(folder, name), source);
        return join(folder, name);
    });
    const readPrinted = capturePrinted();
    const readSteps = captureSteps();
    const { passed, failed } = await runMocha({ name: "sample", files, workers: 2 });
    expect(passed).toBe(1);
    expect(failed).toEqual([expect.stringMatching(/outer\s+Caused by: Error: middle\s+Caused by: 'inner'/)]);
    expect(readPrinted()).not.toContain("chatter");
    expect(readPrinted().match(/== failed: /g)).toHaveLength(1);
    expect(readSteps()).toEqual(["0 of 2 files", "1 of 2 files", "2 of 2 files"]);
});

test("jest's files are counted, and a failed test or a file that does not load is named", async () => {
    const [folder, readPrinted, readSteps] = [createFolder(), capturePrinted(), captureSteps()];
    const sources = {
        "fails.test.cjs": 'test("adds up", () => expect(1).toBe(2)); test("passes", () => {});',
        "broken.test.cjs": 'throw new Error("no such module");',
    };
    for (const [name, source] of Object.entries(sources)) writeFileSync(join(folder, name), source);
    const options = [
        `--roots=${folder}`,
        "--testMatch=**/*.test.cjs",
        "--reporters=default",
        "--reporters=./tools/jest/reporter.cjs",
    ];
    await runCommand("sample", ["jest", "--runInBand", ...options], { files: Object.keys(sources) });
    expect(
        readPrinted()
            .match(/\w+\.test\.cjs.*/g)
            ?.sort(),
    ).toEqual(["broken.test.cjs: no such module", "fails.test.cjs: adds up"]);
    expect(readSteps().at(-1)).toBe("2 of 2 files");
});

test("a command that fails is reported with the end of its output", async () => {
    capturePrinted();
    const { failed } = await runCommand("sample", ["sh", "-c", "echo no such rule >&2; exit 3"]);
    expect(failed).toEqual([expect.stringMatching(/exited with 3[^]*no such rule/)]);
});

test("a rejection that ends a worker of jest is printed with its cause", async () => {
    const readPrinted = capturePrinted();
    const source = 'Promise.reject(new Error("outer", { cause: "inner" }))';
    await runCommand("sample", ["node", "--import", "./tools/jest/setup.mjs", "--eval", source]);
    expect(readPrinted()).toMatch(/uncaught: Error: outer\n== uncaught: Caused by: 'inner'/);
});

test("an error's stack names each cause once, even in a cycle", () => {
    const member = new Error("member");
    const error = new AggregateError([member], "all");
    member.cause = error;
    expect(includeCauses(includeCauses(error)).stack?.match(/Caused by: .*/g)).toEqual([
        "Caused by: Error: member",
    ]);
});
