/** Finds this process's group, and the foreground process group of its terminal. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolveProgram } from "../../../provider/shared/files/find-program";

/** Returns both process group IDs. On Windows, which has no process groups, both are 0. */
export function readProcessGroups(platform = process.platform): { own: number; foreground: number } {
    if (platform === "win32") return { own: 0, foreground: 0 };
    if (platform === "linux") {
        const stat = readFileSync("/proc/self/stat", "utf8");
        // The command name ends at the last ")". The fields after it are: state, ppid, pgrp, session, tty_nr, tpgid.
        const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
        return { own: Number(fields[2]), foreground: Number(fields[5]) };
    }
    const psArgs = ["-o", "pgid=", "-o", "tpgid=", "-p", process.pid.toString()];
    const [own, foreground] = execFileSync(resolveProgram("ps"), psArgs, { encoding: "utf8" })
        .trim()
        .split(/\s+/);
    return { own: Number(own), foreground: Number(foreground) };
}

/** Checks whether this process may read the terminal. The kernel stops a background process that tries. */
export function isInForeground(): boolean {
    const { own, foreground } = readProcessGroups();
    return own === foreground;
}
