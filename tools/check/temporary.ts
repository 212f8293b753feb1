/** Where tests keep temporary files: in memory if there is room. Servers sync every write, and a busy disk makes them late. */
import { mkdtempSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { constants, freemem } from "node:os";
import { join } from "node:path";
import { killAll, SIGNALS } from "../pulumi/processes";

const IN_MEMORY = "/dev/shm";
/** Several times what a whole check keeps there at once. */
const ROOM = 8 * 1024 ** 3;

export interface Machine {
    /** As in /proc/mounts. */
    readonly mounts: string;
    readonly freeBytes: (folder: string) => number;
}

/** The folder in memory, if tests can use it. A TMPDIR that is set stays. */
export function inMemory(
    { TMPDIR }: NodeJS.ProcessEnv,
    machine = process.platform === "linux" ? thisMachine() : undefined,
): string | undefined {
    if (TMPDIR !== undefined || machine === undefined) return undefined;
    // The last mount hides earlier ones.
    const [, , type, options = ""] =
        machine.mounts
            .split("\n")
            .map((line) => line.split(" "))
            .findLast(([, folder]) => folder === IN_MEMORY) ?? [];
    // Tests run programs that they write there.
    const isUsable = type === "tmpfs" && !/\b(ro|noexec)\b/.test(options);
    return isUsable && machine.freeBytes(IN_MEMORY) >= ROOM ? IN_MEMORY : undefined;
}

/**
 * A new folder that is removed when this process ends, also by Ctrl-C. Processes that are still its descendants are killed
 * first, so that they write no more.
 */
export function folderOfThisRun(parent: string): string {
    const folder = mkdtempSync(join(parent, "portcullis-"));
    process.on("exit", () => {
        killAll();
        try {
            rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
        } catch (error) {
            console.error(`Could not remove ${folder}. Please delete it. ${String(error)}`);
        }
    });
    for (const signal of SIGNALS) process.on(signal, () => process.exit(128 + constants.signals[signal]));
    return folder;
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
