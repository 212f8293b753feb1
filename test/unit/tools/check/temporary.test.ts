/** Temporary files are in memory only where tests can work there, and do not stay. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isRunning } from "../../../../tools/pulumi/processes";
import { inMemory } from "../../../../tools/check/temporary";

const GIB = 1024 ** 3;
const DISK = "/dev/sda1 / ext4 rw,errors=remount-ro 0 0";
const memory = (options: string) => `tmpfs /dev/shm tmpfs ${options} 0 0`;
const machine = (free: number, ...mounts: string[]) => ({
    mounts: [DISK, ...mounts, ""].join("\n"),
    freeBytes: () => free,
});

test("takes memory where there is room", () => {
    expect(inMemory({}, machine(12 * GIB, memory("rw,nosuid")))).toBe("/dev/shm");
});

test("keeps a TMPDIR that is set", () => {
    expect(inMemory({ TMPDIR: "/var/tmp" }, machine(12 * GIB, memory("rw")))).toBeUndefined();
});

test.each([
    ["there is little room", machine(GIB, memory("rw"))],
    ["no program may run, as in a container", machine(12 * GIB, memory("rw"), memory("rw,noexec"))],
    ["nothing may be written", machine(12 * GIB, memory("ro"))],
    ["nothing is mounted", machine(12 * GIB)],
])("stays on the disk where %s", (_, found) => {
    expect(inMemory({}, found)).toBeUndefined();
});

test.each([
    ["by itself", "server.unref()", 0],
    ["by an error", 'throw new Error("broken")', 1],
    ["by SIGINT", 'process.kill(process.pid, "SIGINT")', 130],
])("a run that ends %s leaves no file and no server", async (_, ending, code) => {
    const parent = mkdtempSync(join(tmpdir(), "portcullis-memory-"));
    onTestFinished(() => {
        rmSync(parent, { recursive: true });
    });
    const script = `
        const folder = require("./tools/check/temporary.ts").folderOfThisRun(${JSON.stringify(parent)});
        require("node:fs").writeFileSync(folder + "/left", "");
        const server = require("node:child_process").spawn("sleep", ["30"], { stdio: "ignore" });
        console.log(String(server.pid));
        ${ending};`;
    const { status, stdout } = spawnSync(process.execPath, ["--require", "tsx/cjs", "-e", script], {
        encoding: "utf8",
    });
    expect(status).toBe(code);
    expect(readdirSync(parent)).toEqual([]);
    expect(stdout).toMatch(/^\d+\n$/);
    await expect.poll(() => isRunning(Number(stdout))).toBe(false);
});
