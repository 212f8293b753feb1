/** Where tests keep temporary files: in memory if there is room. Servers sync every write, and a busy disk makes them late. */
import { readFileSync, statfsSync } from "node:fs";
import { freemem } from "node:os";

const IN_MEMORY = "/dev/shm";
/** Several times what a whole check keeps there at once. */
const ROOM = 8 * 1024 ** 3;

export interface Machine {
    /** As in /proc/mounts. */
    readonly mounts: string;
    readonly freeBytes: (folder: string) => number;
}

/** The variables to add to an environment. A TMPDIR that is set stays. */
export function temporaryFiles(
    { TMPDIR }: NodeJS.ProcessEnv,
    machine = process.platform === "linux" ? thisMachine() : undefined,
): { readonly TMPDIR?: string } {
    if (TMPDIR !== undefined || machine === undefined) return {};
    // The last mount hides earlier ones.
    const [, , type, options = ""] =
        machine.mounts
            .split("\n")
            .map((line) => line.split(" "))
            .findLast(([, folder]) => folder === IN_MEMORY) ?? [];
    // Tests run programs that they write there.
    const isUsable = type === "tmpfs" && !/\b(ro|noexec)\b/.test(options);
    return isUsable && machine.freeBytes(IN_MEMORY) >= ROOM ? { TMPDIR: IN_MEMORY } : {};
}

function thisMachine(): Machine {
    return {
        mounts: readFileSync("/proc/mounts", "utf8"),
        freeBytes: (folder) => {
            const { bavail, bsize } = statfsSync(folder);
            return Math.min(bavail * bsize, freemem());
        },
    };
}
