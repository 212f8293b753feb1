/** Runs the tests in this folder's Python files, which call the node service's Python code directly. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "@jest/globals";

test.each([
    ["a node leaves, is replaced, takes the lead and changes files only when that is safe", "guards.py"],
    ["spot notices keep the quorum, however many nodes get one", "notices.py"],
    ["a node's console is true, brief and without secrets", "console.py"],
])("%s", (_title, file) => {
    const { stderr } = spawnSync("python3", ["-B", join(__dirname, file)], {
        env: { PATH: process.env.PATH, PYTHONPATH: join(__dirname, "../../../../../workloads/vault/node") },
        encoding: "utf8",
        timeout: 180_000,
    });
    expect(stderr).toMatch(/Ran [1-9]\d* tests.*\n\nOK\n$/);
});
