/** Formats the output of `pulumi preview` as a GitHub pull request comment. Refusals (rejected inputs) come first. */
import { escapeMultiline, escapeControls } from "../../provider/shared/text/escape-controls";
import {
    type Removal,
    parsePreviewOutput,
    type PolicyViolation,
    type PreviewOutput,
    type Refusal,
} from "./preview-output";
import { fitTables } from "./preview-tables";
import {
    CONFIRMED_LOCKOUT,
    CONFIRMED_REMOVAL,
    formatCounts,
    parseHeading,
} from "../../provider/shared/access/table";

export interface Preview {
    readonly stack: string;
    readonly outcome: "success" | "failure";
    /** The output of `pulumi preview --color never`. */
    readonly output: string;
}

/** The example workflow (examples/pull-requests) searches for this exact line, to avoid posting a needless comment. */
const NO_CHANGES = "Nothing would change.";

/** GitHub limits a comment to 65,536 characters. */
const MAX_LENGTH = 60_000;

/** The tables' total length. With their code fences, they fit into half of the comment. */
const MAX_TABLES_LENGTH = 27_000;

/** Far more than a real summary needs, which has one line per kind of change. */
const MAX_SUMMARY_LINES = 100;

/** Returns a comment's hidden first line. The stack's next preview uses it to find and replace the comment. */
export function formatCommentMarker(stack: string): string {
    return `<!-- portcullis preview: ${stack.replace(/[^\w./-]/g, "-").replace(/--+/g, "-")} -->`;
}

/**
 * Returns the comment's Markdown. Text from the Pulumi program, the cloud account or a policy is formatted as code,
 * where GitHub renders no markup, links or mentions. Redacting secrets is left to the Pulumi engine.
 */
export function formatPreviewComment({ stack, outcome, output }: Preview): string {
    const preview = parsePreviewOutput(escapeMultiline(output));
    const summary = hasNothingToReport(outcome, preview) ? NO_CHANGES : formatSummary(preview.summary);
    // Each block is a function, so that blocks beyond the length limit are never formatted.
    const messages = [
        ...preview.refusals.map((refusal) => () => formatRefusal(refusal)),
        ...preview.removals.map((removal) => () => formatRemoval(removal)),
        ...preview.violations.map((violation) => () => formatViolation(violation)),
        ...preview.errors.map((error) => () => formatCodeBlock(truncate(error, MAX_LENGTH / 4))),
        ...preview.warnings.map((warning) => () => formatAlert("WARNING", undefined, warning)),
    ];
    // The tables have their own share of the comment, so that no number of messages crowds them out.
    const tables = fitTables(preview.accessTables, MAX_TABLES_LENGTH).map(
        (table) => () => formatCodeBlock(table, "diff"),
    );
    const tablesText = appendBlocksThatFit("", tables, MAX_LENGTH / 2);
    const heading = `${formatCommentMarker(stack)}\n\n### Preview of ${formatInlineCode(stack)}: ${formatVerdict(outcome, preview)}`;
    const textAboveSummary =
        appendBlocksThatFit(heading, messages, MAX_LENGTH - tablesText.length) + tablesText;
    const mainText = appendBlocksThatFit(
        textAboveSummary,
        summary === "" ? [] : [() => summary],
        MAX_LENGTH + 1_000,
    );
    const remainingLength = MAX_LENGTH - mainText.length;
    // Add the rest of the output in a collapsed section if there is room. 500 characters are reserved for its markup.
    if (preview.rest === "" || remainingLength < 1_000) return `${mainText}\n`;
    const details = formatCodeBlock(truncate(preview.rest, remainingLength - 500));
    return `${mainText}\n\n<details>\n<summary>What the preview printed</summary>\n\n${details}\n\n</details>\n`;
}

function formatRefusal({ resource, reason }: Refusal): string {
    return formatAlert("CAUTION", formatInlineCode(resource), reason);
}

function formatViolation({ level, policy, resource, message }: PolicyViolation): string {
    const title = `${formatInlineCode(policy)} (${level}) on ${formatInlineCode(resource)}`;
    return formatAlert(level === "advisory" ? "WARNING" : "CAUTION", title, message);
}

function formatSummary(lines: readonly string[]): string {
    const items = lines.slice(0, MAX_SUMMARY_LINES).map((line) => `- ${formatInlineCode(line)}`);
    return items.join("\n");
}

function hasNothingToReport(outcome: Preview["outcome"], preview: PreviewOutput): boolean {
    const { summary, violations, warnings, accessTables } = preview;
    const isUnchanged = summary.length > 0 && summary.every((line) => /^\d+ unchanged$/.test(line));
    return (
        outcome === "success" &&
        isUnchanged &&
        violations.length + warnings.length + accessTables.length === 0
    );
}

/** Appends whole blocks until the length limit. A truncated block would lose the backticks that escape its text. */
function appendBlocksThatFit(heading: string, blocks: readonly (() => string)[], maxLength: number): string {
    let text = heading;
    for (const [index, format] of blocks.entries()) {
        const block = format();
        if (text.length + block.length > maxLength) {
            return `${text}\n\nThere are ${blocks.length - index} more messages in the log of the workflow's run.`;
        }
        text += `\n\n${block}`;
    }
    return text;
}

function formatVerdict(outcome: Preview["outcome"], preview: PreviewOutput): string {
    const { refusals, violations, warnings } = preview;
    if (outcome === "success")
        return [warnings.length === 0 ? "passed" : "passed, with warnings", ...summarizeAccess(preview)].join(
            ". ",
        );
    const isRefused = refusals.length > 0 || violations.some(({ level }) => level !== "advisory");
    return isRefused ? "refused" : "failed";
}

/** Lists what a reviewer must not miss, the gravest first. */
function summarizeAccess({ warnings, removals, accessTables }: PreviewOutput): readonly string[] {
    const counts = accessTables.flatMap((table) =>
        table.split("\n", 2).flatMap((line) => parseHeading(line) ?? []),
    );
    const sum = (part: "losses" | "gains"): number => counts.reduce((total, each) => total + each[part], 0);
    return [
        ...[CONFIRMED_LOCKOUT, CONFIRMED_REMOVAL].filter((start) =>
            warnings.some((text) => text.startsWith(start)),
        ),
        removals.length === 0
            ? ""
            : `${removals.length} ${removals.length === 1 ? "gate is" : "gates are"} removed`,
        formatCounts({ losses: sum("losses"), gains: sum("gains") }),
    ].filter((part) => part !== "");
}

function formatRemoval({ type, name, effect }: Removal): string {
    return `> [!CAUTION]\n> **Removing the ${type} ${formatInlineCode(name)}** ${effect}.`;
}

/** Formats a GitHub alert. `title` is trusted Markdown; `text` is untrusted, and is formatted as code. */
function formatAlert(kind: "CAUTION" | "WARNING", title: string | undefined, text: string): string {
    const titleLines = title === undefined ? [] : [`**${title}**`, ""];
    const truncated = truncate(text, MAX_LENGTH / 8);
    // Indented text, such as a table, needs a code block to stay aligned. Other text uses inline code, which wraps.
    const body = /\n {2}/.test(truncated)
        ? formatCodeBlock(truncated)
        : truncated.split("\n").map(formatCodeLine).join("\n");
    const lines = [...titleLines, ...body.split("\n")];
    return [`> [!${kind}]`, ...lines.map((line) => `> ${line}`.trimEnd())].join("\n");
}

/** Formats a line as inline code. A blank line stays blank, so that it still separates paragraphs. */
function formatCodeLine(line: string): string {
    return line.trim() === "" ? "" : formatInlineCode(line);
}

/** Formats text as inline code on one line, delimited by more backticks than any run of backticks in the text. */
function formatInlineCode(text: string): string {
    const line = escapeControls(text);
    const fence = "`".repeat(longestBacktickRun(line) + 1);
    const space = /^`|`$|^$/.test(line) ? " " : "";
    return `${fence}${space}${line}${space}${fence}`;
}

/** Formats text as a code block, with a fence that is longer than any run of backticks in the text. */
function formatCodeBlock(text: string, language = "text"): string {
    const fence = "`".repeat(Math.max(3, longestBacktickRun(text) + 1));
    return `${fence}${language}\n${text}\n${fence}`;
}

function longestBacktickRun(text: string): number {
    return (text.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length), 0);
}

function truncate(text: string, maxLength: number): string {
    if (text.length <= maxLength) return text;
    const note = "\n… the rest is in the log of the workflow's run.";
    return `${text.slice(0, maxLength - note.length)}${note}`;
}
