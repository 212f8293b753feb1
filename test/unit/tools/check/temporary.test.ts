/** Temporary files are in memory only where tests can work there. */
import { expect, test } from "vitest";
import { temporaryFiles } from "../../../../tools/check/temporary";

const GIB = 1024 ** 3;
const DISK = "/dev/sda1 / ext4 rw,errors=remount-ro 0 0";
const memory = (options: string) => `tmpfs /dev/shm tmpfs ${options} 0 0`;
const machine = (free: number, ...mounts: string[]) => ({
    mounts: [DISK, ...mounts, ""].join("\n"),
    freeBytes: () => free,
});

test("takes memory where there is room", () => {
    expect(temporaryFiles({}, machine(12 * GIB, memory("rw,nosuid")))).toEqual({ TMPDIR: "/dev/shm" });
});

test("keeps a TMPDIR that is set", () => {
    expect(temporaryFiles({ TMPDIR: "/var/tmp" }, machine(12 * GIB, memory("rw")))).toEqual({});
});

test.each([
    ["there is little room", machine(GIB, memory("rw"))],
    ["no program may run, as in a container", machine(12 * GIB, memory("rw"), memory("rw,noexec"))],
    ["nothing may be written", machine(12 * GIB, memory("ro"))],
    ["nothing is mounted", machine(12 * GIB)],
])("stays on the disk where %s", (_, found) => {
    expect(temporaryFiles({}, found)).toEqual({});
});
