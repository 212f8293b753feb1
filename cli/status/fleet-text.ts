/** Formats the reports of a fleet's accounts for people: all that needs attention, and a summary of the rest. */
import { groupBy, sortBy } from "../../provider/shared/group-by";
import { listDeadlines, type ExpiryReport, type StackReport, type State } from "./report";
import {
    EARLIER_HEADINGS,
    formatExpiryHelp,
    formatItem,
    formatReport,
    formatTimeLeft,
    joinSections,
    withHeading,
} from "./text";

/** A backend that cannot be reached makes every account unknown, for the same reason. */
const MAX_UNKNOWN_ACCOUNTS = 8;

export function formatFleetReport(reports: readonly StackReport[], { details = false } = {}): string {
    const inState = (wanted: State): StackReport[] => reports.filter(({ state }) => state === wanted);
    const [attention, unknown, ok] = [sortByUrgency(inState("attention")), inState("unknown"), inState("ok")];
    const summary = `status: ${attention.length} need attention, ${unknown.length} unknown, ${ok.length} OK.`;
    if (details)
        return [...reports.map((report) => formatReport(report, { details })), `${summary}\n`].join("\n");
    const describeDue = (report: StackReport, hasExpired: boolean): readonly string[] =>
        describeExpiries(
            report,
            listDeadlines(report).filter(
                ({ state, isExpired }) => state === "attention" && isExpired === hasExpired,
            ),
        );
    const omittedCount = unknown.length - MAX_UNKNOWN_ACCOUNTS;
    const next = sortByUrgency(ok)
        .filter((report) => listDeadlines(report).length > 0)
        .slice(0, 1);
    return joinSections([
        withHeading(
            "Expired:",
            formatAccounts(attention, (report) => describeDue(report, true)),
        ),
        formatExpiryHelp(attention.flatMap(({ expiries }) => expiries)),
        withHeading(
            "Needs attention:",
            formatAccounts(attention, (report) => [
                ...describeFindings(report),
                ...describeDue(report, false),
            ]),
        ),
        withHeading("Unknown:", [
            ...formatAccounts(unknown.slice(0, MAX_UNKNOWN_ACCOUNTS), describeFindings),
            ...(omittedCount > 0 ? formatItem("", `and ${omittedCount} more accounts (--details)`) : []),
        ]),
        withHeading(
            "Expires next in the other accounts:",
            formatAccounts(next, (report) => describeExpiries(report, listDeadlines(report).slice(0, 1))),
        ),
        countEarlierCredentials(reports),
        [summary],
    ]);
}

/** Accounts with a finding that needs attention come first, and the others by their first deadline. */
function sortByUrgency(reports: readonly StackReport[]): readonly StackReport[] {
    const getKey = (report: StackReport): string =>
        report.findings.some(({ state }) => state === "attention")
            ? ""
            : (listDeadlines(report)[0]?.at ?? "");
    return sortBy(reports, (report) => [getKey(report)]);
}

function formatAccounts(
    reports: readonly StackReport[],
    describe: (report: StackReport) => readonly string[],
): readonly string[] {
    return reports.flatMap((report) =>
        describe(report).flatMap((text, index) => formatItem(index === 0 ? report.stack : "", text)),
    );
}

function describeFindings({ state, findings }: StackReport): readonly string[] {
    return findings
        .filter((finding) => finding.state === state)
        .map(({ component, text, remedy = "" }) => `${component}: ${text} ${remedy}`);
}

/** A step that several expiries share follows the last of them. */
function describeExpiries(report: StackReport, expiries: readonly ExpiryReport[]): readonly string[] {
    return [...groupBy(expiries, ({ renewal }) => renewal).values()].flatMap((group) =>
        group.map(
            ({ at, what, renewal }, index) =>
                `${formatTimeLeft(at, Date.parse(report.at))}: ${what}.${index === group.length - 1 ? ` ${renewal}` : ""}`,
        ),
    );
}

function countEarlierCredentials(reports: readonly StackReport[]): readonly string[] {
    const quiet = reports.flatMap(({ expiries }) => expiries).filter(({ state }) => state === "ok");
    return Object.entries(EARLIER_HEADINGS).flatMap(([kind, heading]) => {
        const count = quiet.filter((expiry) => expiry.kind === kind).length;
        return count === 0 ? [] : `${heading} ${count} (--details)`;
    });
}
