/** Runs programs with a time limit, and kills process trees. */
import { execFileSync, spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";

export interface ProgramResult {
    /** The exit code, or null if a signal terminated the program. */
    readonly code: number | null;
    readonly stdout: string;
    readonly stderr: string;
    /** Whether the program was killed at its time limit. */
    readonly timedOut: boolean;
}

export interface RunOptions {
    readonly cwd?: string;
    /** Variables to add to this process's environment. */
    readonly environment?: Readonly<Record<string, string | undefined>>;
    /** The time after which the program and all its descendants are killed. */
    readonly timeoutMs: number;
    /** Text for the program's stdin. Use it to pass secrets. */
    readonly input?: string;
    readonly onStart?: (pid: number) => void;
    readonly onStdout?: (text: string) => void;
    readonly onStderr?: (text: string) => void;
}

/** Runs a program and waits for it. Rejects only if it cannot be started; the caller checks the exit code. */
export function runProgram(
    command: string,
    args: readonly string[],
    options: RunOptions,
): Promise<ProgramResult> {
    return new Promise((resolve, reject) => {
        const child = spawn(command, args, {
            cwd: options.cwd,
            env: { ...process.env, ...options.environment },
            stdio: "pipe",
        });
        if (child.pid !== undefined) options.onStart?.(child.pid);
        // Ignore the error that occurs if the program exits without reading its input.
        child.stdin.on("error", () => undefined).end(options.input ?? "");
        let stdout = "";
        let stderr = "";
        let timedOut = false;
        const timer = setTimeout(() => {
            timedOut = true;
            if (child.pid !== undefined) killTree(child.pid);
        }, options.timeoutMs);
        child.stdout.setEncoding("utf8").on("data", (text: string) => {
            stdout += text;
            options.onStdout?.(text);
        });
        child.stderr.setEncoding("utf8").on("data", (text: string) => {
            stderr += text;
            options.onStderr?.(text);
        });
        child.on("error", (error) => {
            clearTimeout(timer);
            reject(error);
        });
        child.on("close", (code) => {
            clearTimeout(timer);
            resolve({ code, stdout, stderr, timedOut });
        });
    });
}

/**
 * Synchronously sends SIGKILL to a process and its descendants, and returns their ids. The process is stopped first, so
 * that it cannot start more children during the search.
 */
export function killTree(pid: number): number[] {
    if (!trySignal(pid, "SIGSTOP")) return [];
    const tree = [pid, ...listDescendants(pid)];
    return tree.filter((member) => trySignal(member, "SIGKILL"));
}

export function killAllDescendants(): void {
    const killed = new Set<number>();
    for (const pid of listDescendants(process.pid))
        if (!killed.has(pid)) for (const killedPid of killTree(pid)) killed.add(killedPid);
}

/** The signals that ask a command to terminate. */
export const TERMINATION_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Returns the ids of all processes that `pid` started, directly or indirectly. */
export function listDescendants(pid: number): number[] {
    const processes = listProcesses();
    const pids: number[] = [];
    for (let generation = [pid]; generation.length > 0;) {
        generation = processes.filter(([, parent]) => generation.includes(parent)).map(([child]) => child);
        pids.push(...generation);
    }
    return pids;
}

/** Checks whether a process is running. A zombie does not count. */
export function isRunning(pid: number): boolean {
    try {
        process.kill(pid, 0);
    } catch {
        return false;
    }
    return readStat(pid.toString())?.state !== "Z";
}

/** Checks whether `pid` is a running child of this process, which guards against process ids that were reused. */
export function isOwnChild(pid: number): boolean {
    return (
        isRunning(pid) && listProcesses().some(([child, parent]) => child === pid && parent === process.pid)
    );
}

export function trySignal(pid: number, signal: NodeJS.Signals): boolean {
    try {
        return process.kill(pid, signal);
    } catch {
        return false;
    }
}

type ChildAndParent = readonly [pid: number, parentPid: number];

function listProcesses(): ChildAndParent[] {
    if (!existsSync("/proc/self/stat")) return listProcessesFromPs();
    const pids = readdirSync("/proc").filter((entry) => /^\d+$/.test(entry));
    return pids.flatMap((pid): ChildAndParent[] => {
        const stat = readStat(pid);
        return stat === undefined ? [] : [[Number(pid), stat.parent]];
    });
}

function readStat(pid: string): { state: string; parent: number } | undefined {
    let text: string;
    try {
        text = readFileSync(`/proc/${pid}/stat`, "utf8");
    } catch {
        return undefined;
    }
    // The second field is the command's name in parentheses, and may itself contain spaces and parentheses.
    const [state = "", parent = "0"] = text.slice(text.lastIndexOf(")") + 2).split(" ");
    return { state, parent: Number(parent) };
}

function listProcessesFromPs(): ChildAndParent[] {
    return execFileSync("ps", ["-A", "-o", "pid=,ppid="], { encoding: "utf8" })
        .trim()
        .split("\n")
        .map((line): ChildAndParent => {
            const [child = "0", parent = "0"] = line.trim().split(/\s+/);
            return [Number(child), Number(parent)];
        });
}
