/** A quickstart as somebody runs it: what it prints, and what it leaves behind. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { runProgram } from "../../../tools/pulumi/processes";
import { pollUntil } from "../../../tools/services/shared/poll";

const ROOT = resolve(__dirname, "..", "..", "..");

/** The program that a quickstart prints, up to the next line that is not indented. */
const PROGRAM = /^The program:\n(?: {2}.*\n|\n)+/m;

export interface QuickstartRun {
    readonly code: number | null;
    readonly printed: string;
    /** Processes and temporary files that are still there. */
    readonly left: readonly string[];
}

export interface QuickstartOptions {
    /** Done once a quickstart that is kept waits for Ctrl-C, which then comes. */
    readonly meanwhile?: (printed: string) => Promise<void>;
    /** Added to this process's own. */
    readonly environment?: Readonly<Record<string, string>>;
}

/** Runs `npm run quickstart` with these words, on the build that is there. */
export async function runQuickstart(
    words: readonly string[],
    { meanwhile, environment = {} }: QuickstartOptions = {},
): Promise<QuickstartRun> {
    const temporary = mkdtempSync(join(tmpdir(), "portcullis-shown-"));
    const kept = join(ROOT, ".portcullis", `quickstart-${words[0] ?? ""}`);
    // As /tmp is: workers for SSH run as another user.
    chmodSync(temporary, 0o711);
    const child = spawn(process.execPath, ["--import", "tsx", "tools/quickstart/main.ts", ...words], {
        cwd: ROOT,
        env: { ...process.env, ...environment, TMPDIR: temporary, PORTCULLIS_BUILT: "1" },
        stdio: ["ignore", "pipe", "pipe"],
        // A process group of its own, by which those that are left are found.
        detached: true,
    });
    const { pid } = child;
    assert.ok(pid !== undefined);
    let printed = "";
    for (const stream of [child.stdout, child.stderr])
        stream.setEncoding("utf8").on("data", (part: string) => (printed += part));
    const closed = once(child, "close");
    try {
        if (meanwhile !== undefined) {
            const waits = () => child.exitCode !== null || printed.includes("until Ctrl-C");
            await pollUntil("it waits for Ctrl-C", 240_000, waits);
            // As a terminal does: to the whole group.
            await meanwhile(printed).finally(() => process.kill(-pid, "SIGINT"));
        }
        await closed;
        // tsx keeps what it has compiled for the next run.
        const files = readdirSync(temporary).filter((name) => !name.startsWith("tsx-"));
        return {
            code: child.exitCode,
            printed,
            left: [...(await processesOf(pid, [temporary, kept])), ...files],
        };
    } finally {
        rmSync(temporary, { recursive: true, force: true });
    }
}

/** Passes where it ended like that, left nothing, and fits a terminal of 80 columns, except for its program. */
export function assertTidy({ code, printed, left }: QuickstartRun, expected = 0): void {
    assert.equal(code, expected, printed);
    assert.deepEqual(left, []);
    if (expected === 0) assert.match(PROGRAM.exec(printed)?.[0] ?? "", /from "pulumi-portcullis/, printed);
    assert.deepEqual(
        printed
            .replace(PROGRAM, "")
            .split("\n")
            .filter((line) => line.length > 80),
        [],
    );
}

/** What runs of the process group, or has one of the folders in its environment. */
async function processesOf(group: number, folders: readonly string[]): Promise<readonly string[]> {
    const { stdout } = await runProgram("ps", ["-A", "-o", "pid=,pgid=,stat=,args="], { timeoutMs: 10_000 });
    return stdout.split("\n").filter((line) => {
        const [pid = "", pgid, state = "Z"] = line.trim().split(/\s+/);
        // One that has ended and was not noticed yet does not count.
        if (state.startsWith("Z")) return false;
        const environment = environmentOf(pid);
        return Number(pgid) === group || folders.some((folder) => environment.includes(folder));
    });
}

/** Nothing where it cannot be read, as where the process is another user's. */
function environmentOf(pid: string): string {
    try {
        return readFileSync(`/proc/${pid}/environ`, "utf8");
    } catch {
        return "";
    }
}
