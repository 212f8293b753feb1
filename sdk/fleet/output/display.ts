/**
 * Shows the progress of a Pulumi operation on many accounts (a fleet): redrawn in place on a terminal, line by line
 * elsewhere, or as JSON lines. In the events, `tried` is the attempt's number and "resting" means awaiting a retry.
 */
import * as liveText from "../../../provider/shared/text/live-text";
import { escapeMultiline } from "../../../provider/shared/text/escape-controls";
import type { AccountReport, FleetEvent, FleetReport } from "../drive";
import type { FleetOperation } from "../engine";

export interface Display {
    readonly onEvent: (event: FleetEvent) => void;
    /** Prints a line that redrawing does not erase. */
    readonly note: (text: string) => void;
    /** Ends the display and prints the summary. */
    readonly end: (report: FleetReport) => void;
}

export interface DisplayOptions {
    readonly operation: FleetOperation;
    /** The number of accounts. */
    readonly total: number;
    readonly environment?: Readonly<Record<string, string | undefined>>;
    /** Returns the current time in milliseconds. */
    readonly now?: () => number;
}

/** Creates a display that prints a JSON line for each event except `progress`, and a final `summary` event. */
export function createJsonDisplay(stream: liveText.OutputStream): Display {
    const printLine = (value: object): void => void stream.write(`${JSON.stringify(value)}\n`);
    return {
        onEvent: (event) => {
            if (event.event !== "progress") printLine(event);
        },
        note: (text) => {
            printLine({ event: "note", text });
        },
        end: ({ operation, accounts, halt }) => {
            printLine({ event: "summary", operation, halt, ...countOutcomes(accounts) });
        },
    };
}

/** Creates a display that redraws in place on a capable terminal, and otherwise prints a line per event. */
export function createDisplay(stream: liveText.OutputStream, options: DisplayOptions): Display {
    const { TERM } = options.environment ?? process.env;
    return stream.isTTY === true && TERM !== "dumb"
        ? createLiveDisplay(stream, options)
        : createLineDisplay(stream, options);
}

function createLineDisplay(stream: liveText.OutputStream, { operation, total }: DisplayOptions): Display {
    let endedCount = 0;
    const printLine = (text: string): void => void stream.write(`${text}\n`);
    return {
        onEvent: (event) => {
            switch (event.event) {
                case "begun":
                    printLine(`${event.account}: ${operation}${formatAttempt(event.tried)}`);
                    return;
                case "resting":
                    printLine(`${event.account}: will be retried: ${formatFirstReason(event.reasons)}`);
                    return;
                case "ended":
                    endedCount += 1;
                    printLine(`${formatOutcome(event)} (${endedCount} of ${total})`);
                    return;
                case "progress":
                    return;
            }
        },
        note: printLine,
        end: (report) => void stream.write(formatFleetSummary(report)),
    };
}

/** An account that has started and not yet ended. */
interface ActiveAccount {
    readonly startedAt: number;
    readonly attempt: number;
    resourcesDone: number;
    awaitsRetry?: true;
}

function createLiveDisplay(stream: liveText.OutputStream, options: DisplayOptions): Display {
    const { operation, total, now = Date.now } = options;
    const active = new Map<string, ActiveAccount>();
    const live = liveText.createLiveText(stream);
    let [succeeded, failed, lastDrawnAt] = [0, 0, 0];
    const draw = (permanentText = ""): void => {
        const running = [...active].filter(([, { awaitsRetry }]) => awaitsRetry !== true);
        const remaining = total - succeeded - failed - running.length;
        const header = `${operation}: ${succeeded} of ${total} done, ${failed} failed, ${running.length} running, ${remaining} to go`;
        const rows = running.map(([name, { startedAt, attempt, resourcesDone }]) => {
            const elapsed = liveText.formatSeconds(now() - startedAt);
            return `${name}: ${resourcesDone} resources, ${elapsed}${formatAttempt(attempt)}`;
        });
        const lines = [header, ...liveText.limitLines(rows).map((row) => `  ${row}`)];
        const cutLines = lines.map((line) => liveText.cutToWidth(line, stream, 10));
        live.drawLines(cutLines, permanentText);
        lastDrawnAt = now();
    };
    return {
        onEvent: (event) => {
            const { account } = event;
            const entry = active.get(account);
            switch (event.event) {
                case "begun":
                    active.set(account, { startedAt: now(), attempt: event.tried, resourcesDone: 0 });
                    draw();
                    return;
                case "progress":
                    if (entry !== undefined) entry.resourcesDone = event.done;
                    if (now() - lastDrawnAt >= liveText.REDRAW_MS) draw();
                    return;
                case "resting":
                    if (entry !== undefined) entry.awaitsRetry = true;
                    draw(`${event.account}: will be retried: ${formatFirstReason(event.reasons)}\n`);
                    return;
                case "ended":
                    active.delete(account);
                    if (event.outcome === "succeeded") succeeded += 1;
                    else failed += 1;
                    draw(event.outcome === "failed" ? `${formatOutcome(event)}\n` : "");
                    return;
            }
        },
        note: (text) => {
            draw(`${text}\n`);
        },
        end: (report) => {
            live.replaceWith(formatFleetSummary(report));
        },
    };
}

function formatAttempt(attempt: number): string {
    return attempt > 1 ? `, try ${attempt}` : "";
}

function formatOutcome({ account, outcome, changes, reasons }: AccountReport): string {
    return outcome === "succeeded"
        ? `${account}: ${formatChanges(changes)}`
        : `${account}: failed: ${formatFirstReason(reasons)}`;
}

function formatFirstReason(reasons: readonly string[]): string {
    return escapeMultiline(reasons[0] ?? "no reason was given").split("\n")[0] ?? "";
}

/** Formats resource changes as "2 create, 1 update", or as "no changes". */
function formatChanges(changes: Readonly<Record<string, number>>): string {
    const changed = Object.entries(changes).filter(
        ([operation, count]) => !["same", "read", "discard"].includes(operation) && count > 0,
    );
    return changed.map(([operation, count]) => `${count} ${operation}`).join(", ") || "no changes";
}

function countOutcomes(accounts: readonly AccountReport[]) {
    const count = (outcome: AccountReport["outcome"]): number =>
        accounts.filter((account) => account.outcome === outcome).length;
    return { succeeded: count("succeeded"), failed: count("failed"), notBegun: count("not begun") };
}

/** The messages for a run that stopped early. A canary is an account that runs first, as a trial. */
const HALT_MESSAGES = {
    canary: "A canary account failed: no more accounts were started.",
    failures: "Too many accounts failed: no more accounts were started.",
    interrupted: "Interrupted: no more accounts were started.",
} as const;

/** Formats the final report: a table of the accounts, changes of access, warnings, the reasons of failures, and totals. */
export function formatFleetSummary({ operation, accounts, halt }: FleetReport): string {
    const nameWidth = Math.max("account".length, ...accounts.map(({ account }) => account.length));
    const rows = accounts.map(({ account, outcome, tries, changes, milliseconds }) => {
        const time = outcome === "not begun" ? "" : liveText.formatSeconds(milliseconds);
        const changeText = outcome === "succeeded" ? formatChanges(changes) : "";
        const numbers = `${String(tries).padStart(5)}  ${time.padStart(7)}`;
        return `${account.padEnd(nameWidth)}  ${outcome.padEnd(9)}  ${numbers}  ${changeText}`.trimEnd();
    });
    const header = `${"account".padEnd(nameWidth)}  outcome    tries     time  changes`;
    const failures = accounts
        .filter(({ outcome }) => outcome === "failed")
        .map(({ account, reasons }) => `${account} failed:\n${reasons.map(indentMessage).join("\n")}\n\n`);
    const counts = countOutcomes(accounts);
    const skipped = accounts.filter(({ outcome }) => outcome === "not begun").map(({ account }) => account);
    const footer = [
        `${operation}: ${counts.succeeded} succeeded, ${counts.failed} failed, ${counts.notBegun} not begun.`,
        ...(halt === undefined ? [] : [HALT_MESSAGES[halt], `Not started: ${skipped.join(", ")}.`]),
    ];
    const notes = [
        formatAccountLines(accounts, nameWidth),
        formatMessages(accounts, ({ accessTables = [], accountLines = [] }) =>
            accessTables.map((text) =>
                text
                    .split("\n")
                    .filter((line) => !accountLines.includes(line))
                    .join("\n"),
            ),
        ),
        formatMessages(accounts, ({ warnings = [] }) => warnings.map((warning) => `warning: ${warning}`)),
    ];
    return `\n${[header, ...rows].join("\n")}\n\n${notes.join("")}${failures.join("")}${footer.join("\n")}\n`;
}

/** Lists the accounts that the tables name. Inside the tables, they would keep equal ones apart. */
function formatAccountLines(accounts: readonly AccountReport[], nameWidth: number): string {
    const lines = accounts.flatMap(({ account: name, accountLines = [] }) =>
        [...new Set(accountLines)].map((line) => `${name.padEnd(nameWidth)}${escapeMultiline(line)}\n`),
    );
    return lines.length === 0 ? "" : `${lines.join("")}\n`;
}

/** Formats each distinct message once, below the names of the accounts that have it. */
function formatMessages(
    accounts: readonly AccountReport[],
    listMessages: (report: AccountReport) => readonly string[],
): string {
    const namesByMessage = new Map<string, string[]>();
    for (const report of accounts)
        for (const message of listMessages(report))
            namesByMessage.set(message, [...(namesByMessage.get(message) ?? []), report.account]);
    return [...namesByMessage]
        .map(([message, names]) => `${names.join(", ")}:\n${indentMessage(message)}\n\n`)
        .join("");
}

function indentMessage(message: string): string {
    return `  ${escapeMultiline(message).replaceAll("\n", "\n  ")}`;
}
