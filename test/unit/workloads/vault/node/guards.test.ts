/** Runs the tests in guards.py, which call the node service's Python code directly. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "@jest/globals";

test("a node leaves, is replaced, takes the lead and changes files only when that is safe", () => {
    const { stderr } = spawnSync("python3", ["-B", join(__dirname, "guards.py")], {
        env: { PATH: process.env.PATH, PYTHONPATH: join(__dirname, "../../../../../workloads/vault/node") },
        encoding: "utf8",
        timeout: 60_000,
    });
    expect(stderr).toMatch(/Ran [1-9]\d* tests.*\n\nOK\n$/);
});
