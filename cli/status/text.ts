/** Formats the report of `portcullis status` for people. Only what is in order is ever shortened. */
import { formatDuration } from "../../provider/shared/duration";
import { joinNamesTruncated } from "../../provider/shared/text/join-names";
import { sanitizeLine } from "../../provider/shared/text/one-line";
import { wrapText } from "../../provider/shared/text/wrap";
import { locatePage } from "../../provider/shared/manual";
import { groupBy, sortBy } from "../../provider/shared/group-by";
import { IMAGE_TOPIC } from "./image-age";
import type { AccessReport, EntryReport, ExpiryReport, GateReport, StackReport, State } from "./report";

const LINE_WIDTH = 80;
const SCREEN_LINES = 40;
/** The width of the left column, with its indentation. */
const LABEL_WIDTH = 16;

/** How much is shown of what is in order. A group is a component's expiries that have the same step. */
const SUMMARY = {
    later: { maxGroups: 6, maxInGroup: 1, hasSteps: true },
    earlier: { maxGroups: 10, maxInGroup: 10, hasSteps: true },
    rows: 4,
    names: 6,
    /** Leaves out how callers get in, and the texts of checks that passed. */
    isBrief: false,
};
type Limits = typeof SUMMARY;
const BRIEF: Limits = { ...SUMMARY, later: { ...SUMMARY.later, hasSteps: false }, names: 3, isBrief: true };
const UNFOLDED = { maxGroups: Infinity, maxInGroup: Infinity, hasSteps: true };
const DETAILS: Limits = { ...SUMMARY, later: UNFOLDED, earlier: UNFOLDED };

const VERDICTS: Readonly<Record<State, string>> = {
    ok: "nothing needs attention",
    attention: "needs attention",
    unknown: "no problem found, but some things are unknown",
};

/** The headings of credentials that have a successor, and need no attention. */
export const EARLIER_HEADINGS = {
    handover: "Expired before its holder confirmed the new one:",
    replaced: "Replaced, but still valid:",
};

type Lines = readonly string[];

export function formatReport(report: StackReport, { details = false } = {}): string {
    const urgent = formatUrgentSections(report, details);
    const text = joinSections([...urgent, ...formatQuietSections(report, details ? DETAILS : SUMMARY)]);
    if (details || text.trimEnd().split("\n").length <= SCREEN_LINES) return text;
    return joinSections([...urgent, ...formatQuietSections(report, BRIEF)]);
}

export function joinSections(sections: readonly Lines[]): string {
    return `${sections.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n")}\n`;
}

function formatUrgentSections(report: StackReport, details: boolean): readonly Lines[] {
    const due = report.expiries.filter(({ state }) => state === "attention");
    const formatDue = (matches: (expiry: ExpiryReport) => boolean): Lines =>
        formatExpiries(due.filter(matches), Date.parse(report.at));
    return [
        [`${sanitizeLine(report.stack)}: ${formatVerdict(report)}`],
        withHeading(
            "Expired:",
            formatDue(({ isExpired }) => isExpired),
        ),
        formatExpiryHelp(due),
        withHeading("Needs attention:", [
            ...formatFindings(report, "attention"),
            ...(details ? formatLists(report, "differences") : []),
        ]),
        withHeading(
            "New credentials to hand out:",
            formatDue(({ kind }) => kind === "handover"),
        ),
        withHeading(
            `Expires within ${formatPeriod(report)}:`,
            formatDue(({ kind, isExpired }) => kind === "current" && !isExpired),
        ),
        withHeading("Unknown:", formatFindings(report, "unknown")),
        withHeading("Beside the program, and no fault:", formatLists(report, "additions")),
        withHeading("Not checked:", formatLists(report, "unchecked")),
        withHeading(
            `Notes and warnings about the program${details ? "" : ", which --details has whole"}:`,
            formatWarnings(report, details),
        ),
    ];
}

/** A whole one is not wrapped, because it may have a command to copy. */
function formatWarnings({ warnings = [] }: StackReport, details: boolean): Lines {
    return warnings.flatMap(({ component, text }) => {
        const whole = text.startsWith(`${component}: `) ? text : `${component}: ${text}`;
        if (details) return whole.split("\n").map((line) => `  ${sanitizeLine(line)}`);
        const [first, ...rest] = wrapText(sanitizeLine(whole), LINE_WIDTH - 4);
        return `  ${first ?? ""}${rest.length === 0 ? "" : " …"}`;
    });
}

/** Names the emergency page, if something that needs attention has expired. */
export function formatExpiryHelp(expiries: readonly ExpiryReport[]): Lines {
    const hasExpired = expiries.some(({ state, isExpired }) => state === "attention" && isExpired);
    return hasExpired ? [`See ${locatePage("docs/emergency/expired.md")}.`] : [];
}

/** An unconfirmed hand-over stops raising an alarm when it ends, but must not read as if all were well. */
function formatVerdict({ state, expiries }: StackReport): string {
    return state === "ok" && expiries.some(({ kind }) => kind === "handover")
        ? "nothing is due, but a holder may still use an expired credential"
        : VERDICTS[state];
}

function formatQuietSections(report: StackReport, limits: Limits): readonly Lines[] {
    const formatKind = (wanted: ExpiryReport["kind"]): Lines =>
        formatExpiries(
            report.expiries.filter(({ kind, state }) => kind === wanted && state === "ok"),
            Date.parse(report.at),
            wanted === "current" ? limits.later : limits.earlier,
        );
    return [
        withHeading(EARLIER_HEADINGS.handover, formatKind("handover")),
        withHeading(EARLIER_HEADINGS.replaced, formatKind("replaced")),
        withHeading(`Expires in more than ${formatPeriod(report)}:`, formatKind("current")),
        ...(limits.isBrief
            ? [report.gates.flatMap((gate) => formatBriefGate(gate, limits)), formatBriefEnding(report)]
            : [
                  ...(limits === DETAILS
                      ? [...report.gates, ...report.otherAccess].map(formatDetails)
                      : report.gates.map((gate) => formatGate(gate, limits))),
                  withHeading("OK:", formatFindings(report, "ok")),
              ]),
    ];
}

function formatPeriod({ at, until }: StackReport): string {
    return formatDuration(Date.parse(until) - Date.parse(at));
}

function formatBriefEnding({ findings }: StackReport): Lines {
    const inOrder = findings.filter(({ state }) => state === "ok");
    const images = inOrder.filter(({ topic }) => topic === IMAGE_TOPIC);
    const passedCount = inOrder.length - images.length;
    const passed = passedCount === 0 ? "" : `Checks passed: ${passedCount}. `;
    return [
        ...images.flatMap(({ component, text }) =>
            wrapText(sanitizeLine(`${component}: ${text}`), LINE_WIDTH),
        ),
        `${passed}Run with --details for all steps, conditions and limits.`,
    ];
}

function formatExpiries(
    expiries: readonly ExpiryReport[],
    now: number,
    { maxGroups, maxInGroup, hasSteps } = UNFOLDED,
): Lines {
    const groups = [...groupBy(expiries, ({ component, renewal }) => `${component}\n${renewal}`).values()];
    const formatRest = (rest: readonly ExpiryReport[], text: string): Lines => {
        const dates = rest.map(({ at }) => at.slice(0, 10)).sort();
        const range = [...new Set([dates[0], dates.at(-1)])].join(" to ");
        return rest.length === 0 ? [] : formatItem("", `and ${rest.length} ${text}, ${range}`);
    };
    return [
        ...groups
            .slice(0, maxGroups)
            .flatMap((group) => [
                ...group.slice(0, maxInGroup).flatMap((expiry) => formatExpiry(expiry, now)),
                ...formatRest(group.slice(maxInGroup), "more like it"),
                ...(hasSteps ? formatItem("", group[0].renewal) : []),
            ]),
        ...formatRest(groups.slice(maxGroups).flat(), "more (--details)"),
    ];
}

function formatExpiry({ at, component, what, namesComponent }: ExpiryReport, now: number): Lines {
    return formatItem(
        formatTimeLeft(at, now),
        `${at.slice(0, 10)} ${namesComponent ? "" : `${component}: `}${what}`,
    );
}

/** Returns, for example, "in 12 days" or "3 hours ago". */
export function formatTimeLeft(at: string, now: number): string {
    const left = Date.parse(at) - now;
    return left > 0 ? `in ${formatDuration(left)}` : `${formatDuration(-left)} ago`;
}

function formatGate(
    { title, entries, isComplete, briefUnchecked, recovery }: GateReport,
    limits: Limits,
): Lines {
    const groups = [...groupBy(entries, ({ how }) => how).values()];
    const rows = groups.slice(0, limits.rows).map((group) => {
        const names = joinNamesTruncated(
            group.map(({ who }) => who),
            limits.names,
        );
        const how = group[0].how;
        return how === "" ? names : `${names}: ${how}`;
    });
    const omittedCount = groups.slice(limits.rows).flat().length;
    if (omittedCount > 0) rows.push(`and ${omittedCount} more (--details)`);
    if (!isComplete) rows.push(rows.length === 0 ? "unknown" : "and perhaps others, who are unknown");
    return [
        ...formatSentence(`Access to ${title}:`),
        ...(rows.length === 0 ? ["nobody"] : rows).flatMap((row, index) =>
            formatItem(index === 0 ? "allowed" : "", row),
        ),
        ...formatItem("on lock-out", recovery),
        ...formatItem("not checked", briefUnchecked.join("; ")),
    ];
}

/** Gives each caller and each fact its own item, for `diff`. Callers who share their facts stand together above them. */
function formatDetails(access: AccessReport & Partial<GateReport>): Lines {
    const { title, entries, isComplete, unchecked, recovery = "" } = access;
    const formatAll = (label: string, items: Lines = []) => items.flatMap((item) => formatItem(label, item));
    const formatFacts = ({ group, rights, otherRights, limits, expires, lifetime = "" }: EntryReport) => [
        ...formatItem("group", group ?? ""),
        ...formatAll("right", rights?.length === 0 ? ["none"] : rights),
        ...formatAll("other right", otherRights),
        ...formatAll("limit", limits),
        ...formatItem("expires", expires.slice(0, 10)),
        ...formatItem("lifetime", lifetime),
    ];
    const byFacts = groupBy(entries, (entry) => formatFacts(entry).join("\n"));
    const rows = sortBy([...byFacts], ([facts]) => [facts]).flatMap(([facts, group]) => [
        ...group.flatMap(({ who, how }) => formatItem("allowed", how === "" ? who : `${who}: ${how}`)),
        facts,
    ]);
    if (isComplete === false) rows.push(...formatItem("allowed", "perhaps others, who are unknown"));
    if (isComplete && rows.length === 0) rows.push(...formatItem("allowed", "nobody"));
    const ending = [...formatItem("on lock-out", recovery), ...formatAll("not checked", unchecked)];
    return [...formatSentence(`Access to ${title}:`), ...rows, ...ending];
}

function formatBriefGate({ title, entries, isComplete, briefRecovery }: GateReport, limits: Limits): Lines {
    // Without its condition, such as a certificate, "anyone" would read as an open gate.
    const names = new Set(entries.map(({ who, how }) => (who === "anyone" ? `${who} (${how})` : who)));
    const known = joinNamesTruncated([...names], limits.names);
    const [nobody, others] = isComplete
        ? ["nobody", ""]
        : ["callers who are unknown", ", and perhaps others"];
    return [
        ...formatSentence(`Access to ${title}: ${names.size === 0 ? nobody : known + others}.`),
        ...formatItem("on lock-out", briefRecovery),
    ];
}

function formatSentence(text: string): Lines {
    return wrapText(sanitizeLine(text), LINE_WIDTH);
}

function formatFindings({ findings }: StackReport, wanted: State): Lines {
    return findings
        .filter(({ state }) => state === wanted)
        .flatMap(({ component, text, remedy = "" }) => formatItem(component, `${text} ${remedy}`));
}

function formatLists({ findings }: StackReport, key: "differences" | "additions" | "unchecked"): Lines {
    return findings.flatMap((finding) =>
        (finding[key] ?? []).flatMap((item) => formatItem(finding.component, item)),
    );
}

/** Wraps the text in the right column. A label that is too long for the left one gets its own line. */
export function formatItem(label: string, text: string): Lines {
    const start = `  ${sanitizeLine(label)}`;
    const lines = wrapText(sanitizeLine(text), LINE_WIDTH - LABEL_WIDTH);
    if (start.length >= LABEL_WIDTH) return [start, ...lines.map((line) => " ".repeat(LABEL_WIDTH) + line)];
    return lines.map((line, index) => (index === 0 ? start : "").padEnd(LABEL_WIDTH) + line);
}

export function withHeading(heading: string, lines: Lines): Lines {
    return lines.length === 0 ? [] : [heading, ...lines];
}
