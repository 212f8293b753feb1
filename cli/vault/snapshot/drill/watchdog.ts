/** If this process is killed, a watchdog process stops the server of a test restore and deletes its folder. */
import { spawn } from "node:child_process";
import { once } from "node:events";

export interface Watchdog {
    /** Sends the server's process id to the watchdog. */
    readonly watch: (pid: number) => void;
    /** Stops the watchdog. Call this after a normal cleanup. */
    readonly dismiss: () => Promise<void>;
}

/**
 * The watchdog's code, which runs on any Node version. It cleans up when its standard input closes. That happens when
 * this process exits for any reason, because no other process holds the pipe.
 */
const WATCHDOG_SOURCE = `
const { rmSync } = require("node:fs");
let text = "";
process.stdin.setEncoding("utf8").on("data", (part) => { text += part; }).on("error", () => {}).on("close", () => {
    const pid = Number(text);
    try { if (pid > 1) process.kill(pid, "SIGKILL"); } catch {}
    rmSync(process.argv[1], { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
});
`;

/** Starts the watchdog in a separate session, so that it survives signals sent to the terminal's process group. */
export function startWatchdog(folder: string): Watchdog {
    const child = spawn(process.execPath, ["-e", WATCHDOG_SOURCE, folder], {
        env: {},
        cwd: "/",
        detached: true,
        stdio: ["pipe", "ignore", "ignore"],
    });
    const exited = once(child, "exit").catch(() => undefined);
    // Ignore a broken pipe: the test restore can continue without its watchdog.
    child.stdin.on("error", () => undefined);
    return {
        watch: (pid) => {
            child.stdin.write(String(pid));
        },
        dismiss: async () => {
            child.kill("SIGKILL");
            await exited;
        },
    };
}
