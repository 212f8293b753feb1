/** What the check prints of jest and mocha: little of a passing test, and each cause of a failure. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, jest, test } from "@jest/globals";
import { runCommand, runMocha } from "../../../../tools/check/commands";
import { includeCauses } from "../../../../tools/error-causes.cjs";
import { useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();
afterEach(() => {
    jest.restoreAllMocks();
});

function capturePrinted(): () => string {
    const log = jest.spyOn(console, "log").mockImplementation(() => undefined);
    return () => log.mock.calls.join("\n");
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
    const { passed, failed } = await runMocha({ name: "sample", files, workers: 2 });
    expect(passed).toBe(1);
    expect(failed).toEqual([expect.stringMatching(/outer\s+Caused by: Error: middle\s+Caused by: 'inner'/)]);
    expect(readPrinted()).not.toContain("chatter");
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
