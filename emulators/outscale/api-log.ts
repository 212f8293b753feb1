/** Keeps the log of an emulated OUTSCALE account's calls, which ReadApiLogs returns. */
import { appendFileSync, existsSync, rmSync } from "node:fs";
import { z } from "zod";
import { readFileText } from "../../provider/shared/input/file-text";
import { parseJson } from "../../provider/shared/input/json";
import { LIMITS } from "../../provider/shared/input/limits";
import { replaceFile } from "./state/state-file";

/** OUTSCALE keeps a log entry for 32 days (user guide, "About OMS"). */
const RETENTION_MS = 32 * 86_400_000;
/** The emulator also keeps only this many calls. The oldest are dropped first. */
export const MAX_LOGGED_CALLS = 20_000;
/** Calls are dropped in batches of this size, so that the file is rarely rewritten. */
const BATCH_SIZE = 2_000;
const MAX_USER_AGENT_LENGTH = 200;

const loggedCallSchema = z.object({
    /** Milliseconds since the epoch. */
    time: z.number(),
    name: z.string(),
    sourceAddress: z.string(),
    accessKey: z.string(),
    userAgent: z.string(),
    requestId: z.string(),
    status: z.number(),
});
export type LoggedCall = Readonly<z.output<typeof loggedCallSchema>>;

/** The log is separate from the account's state, which a call that only reads must not change. */
export class ApiLog {
    private calls: LoggedCall[] = [];

    /**
     * @param file stores the log, with one line of JSON for each call
     * @param isNewAccount whether to discard the file, which then belongs to an earlier account
     */
    constructor(
        private readonly file: string | undefined,
        isNewAccount: boolean,
    ) {
        if (file !== undefined && isNewAccount) rmSync(file, { force: true });
        if (file === undefined || !existsSync(file)) return;
        this.calls = readLogFile(file);
        // This rewrites the file, so that the next call is not appended to a line that a crash left incomplete.
        this.dropOldest();
    }

    public add(call: LoggedCall): void {
        const entry = { ...call, userAgent: call.userAgent.slice(0, MAX_USER_AGENT_LENGTH) };
        if (this.calls.push(entry) >= MAX_LOGGED_CALLS + BATCH_SIZE) this.dropOldest();
        else if (this.file !== undefined) appendFileSync(this.file, toLine(entry), { mode: 0o600 });
    }

    /** Returns the calls that are still available at `now`, oldest first. */
    public list(now: number): readonly LoggedCall[] {
        return this.calls.slice(-MAX_LOGGED_CALLS).filter(({ time }) => time >= now - RETENTION_MS);
    }

    private dropOldest(): void {
        this.calls = this.calls.slice(-MAX_LOGGED_CALLS);
        if (this.file !== undefined) replaceFile(this.file, this.calls.map(toLine).join(""));
    }
}

function toLine(call: LoggedCall): string {
    return `${JSON.stringify(call)}\n`;
}

function readLogFile(file: string): LoggedCall[] {
    return readFileText(file, LIMITS.ledger).split("\n").flatMap(parseLine);
}

/** Returns no call for a line that is empty or incomplete. */
function parseLine(line: string): LoggedCall[] {
    try {
        return [loggedCallSchema.parse(parseJson(line, "A logged call"))];
    } catch {
        return [];
    }
}
