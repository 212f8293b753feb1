/** Reads the processor time of this process's tree. Works only on Linux, as it reads /proc. */
import { existsSync, readFileSync } from "node:fs";
import { listDescendants } from "../tools/pulumi/processes";

/** /proc counts in hundredths of a second, whatever the kernel's own rate. */
const TICK_MS = 10;

/** Returns the milliseconds that this process and its descendants have used, including those that have ended. */
export function readProcessorMs(): number {
    if (!existsSync("/proc/self/stat")) throw new Error("Processor time can be measured only on Linux.");
    const pids = [process.pid, ...listDescendants(process.pid)];
    return pids.reduce((sum, pid) => sum + readTicks(pid), 0) * TICK_MS;
}

/** Sums `utime`, `stime`, `cutime` and `cstime` of proc_pid_stat(5). Returns 0 if the process has exited. */
function readTicks(pid: number): number {
    try {
        const text = readFileSync(`/proc/${pid}/stat`, "utf8");
        // The second field is the command's name in parentheses, and may contain spaces.
        const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
        return fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
    } catch {
        return 0;
    }
}
