/** Formats the review of a plan as a GitHub pull request comment. Refusals (rejected inputs) come first. */
import { escapeMultiline, escapeControls } from "../../provider/shared/text/escape-controls";
import { parsePlanText } from "../../provider/review/plan-text";
import { reviewPlan, type PlanReview } from "../../provider/review/review-plan";
import { fitTables } from "./preview-tables";
import { decideVerdict, formatUnread, type Outcome, type Verdict } from "../../provider/review/verdict";
import {
    CONFIRMED_LOCKOUT,
    CONFIRMED_REMOVAL,
    formatCounts,
    OPEN_TO_STRANGERS,
} from "../../provider/shared/access/table";

export interface Preview {
    readonly stack: string;
    /** How the command ended. Default: read from its output. */
    readonly outcome?: Outcome | undefined;
    /** The output of `pulumi preview --json`. */
    readonly output: string;
    /** The project in the current folder. It stands in if the output names none. */
    readonly localProject?: string | undefined;
}

/** The example workflow (examples/pull-requests) searches for these exact lines, to avoid posting a needless comment. */
const NO_CHANGES = "Nothing would change.";
const NO_VISIBLE_CHANGES = "No resource would change. Pulumi does not show every change of an output.";

const NO_PLAN =
    "> [!CAUTION]\n> Give `portcullis comment` the whole output of `pulumi preview --json --show-sames`.";

/** GitHub limits a comment to 65,536 characters. */
const MAX_LENGTH = 60_000;

/** The tables' total length. With their code fences, they fit into half of the comment. */
const MAX_TABLES_LENGTH = 27_000;

/** Returns a comment's hidden first line. The stack's next preview uses it to find and replace the comment. */
export function formatCommentMarker(stack: string): string {
    return `<!-- portcullis preview: ${stack.replace(/[^\w./-]/g, "-").replace(/--+/g, "-")} -->`;
}

function reviewOutput({ output }: Preview): PlanReview | undefined {
    const plan = parsePlanText(output);
    return plan && reviewPlan(plan);
}

/** Returns the verdict, with the `id` that tells this stack from other projects' stacks of the same name. */
export function judgePreview(
    request: Preview,
    review = reviewOutput(request),
): Verdict & { readonly id: string } {
    const { stack, outcome, localProject } = request;
    const project = review?.project ?? localProject;
    const isQualified = stack.split("/").length > 2;
    return {
        id: isQualified || project === undefined ? stack : `${project}/${stack}`,
        ...decideVerdict(review, outcome),
    };
}

/**
 * Returns the comment's Markdown. Text from the Pulumi program, the cloud account or a policy is formatted as code,
 * where GitHub renders no markup, links or mentions. Redacting secrets is left to the Pulumi engine.
 */
export function formatPreviewComment(request: Preview): string {
    const review = reviewOutput(request);
    const verdict = judgePreview(request, review);
    const heading = [
        formatCommentMarker(verdict.id),
        ...describeProject(request, review?.project, verdict.id),
        `### Preview of ${formatInlineCode(request.stack)}: ${formatVerdict(verdict, review, request.outcome)}`,
    ].join("\n\n");
    // Other text is not quoted, because a debug log has secrets.
    if (review === undefined) return `${heading}\n\n${NO_PLAN}\n`;
    const unchanged = review.outputs === undefined ? NO_VISIBLE_CHANGES : NO_CHANGES;
    const summary = hasNothingToReport(verdict, review) ? unchanged : formatSummary(review);
    const messages = listMessages(review);
    // The tables have their own share of the comment, so that no number of messages crowds them out.
    const texts = [
        ...review.tables.map(({ text }) => text),
        ...(review.hasFailed ? [] : formatUnread(review.unread)),
    ];
    const tables = fitTables(texts, MAX_TABLES_LENGTH).map((table) => formatCodeBlock(table, "diff"));
    const outputs = formatCodeBlock(
        truncate(["Outputs:", ...(review.outputs ?? [])].join("\n"), MAX_LENGTH / 12),
    );
    const tablesText =
        appendBlocksThatFit("", tables, MAX_LENGTH / 2) + (review.outputs?.length ? `\n\n${outputs}` : "");
    const textAboveSummary =
        appendBlocksThatFit(heading, messages, MAX_LENGTH - tablesText.length) + tablesText;
    const mainText = appendBlocksThatFit(
        textAboveSummary,
        summary === "" ? [] : [summary],
        MAX_LENGTH + 1_000,
    );
    const remainingLength = MAX_LENGTH - mainText.length;
    // Add the rest of the output in a collapsed section if there is room. 500 characters are reserved for its markup.
    const steps = review.changes.map(({ op, resource: { type, name } }) => `${op} ${type} ${name}`);
    const rest = [...steps, ...review.notes].join("\n");
    if (rest === "" || remainingLength < 1_000) return `${mainText}\n`;
    const details = formatCodeBlock(truncate(rest, remainingLength - 500));
    return `${mainText}\n\n<details>\n<summary>The steps and the other messages</summary>\n\n${details}\n\n</details>\n`;
}

function listMessages({
    refusals,
    openings,
    removedGates,
    violations,
    errors,
    warnings,
}: PlanReview): string[] {
    const listWarnings = (areOpen: boolean): string[] =>
        warnings.flatMap(({ text, kind }) => ((kind === "openToStrangers") === areOpen ? text : []));
    return [
        ...refusals.map(({ resource, reason }) =>
            formatAlert("CAUTION", resource && formatInlineCode(resource), reason),
        ),
        ...[...openings, ...listWarnings(true)].map((text) => formatAlert("CAUTION", undefined, text)),
        ...removedGates.map(
            ({ type, name, effect }) =>
                `> [!CAUTION]\n> **Removing the ${type} ${formatInlineCode(name)}** ${effect}.`,
        ),
        ...violations.map(formatViolation),
        ...errors.map((error) => formatCodeBlock(truncate(error, MAX_LENGTH / 4))),
        ...listWarnings(false).map((text) => formatAlert("WARNING", undefined, text)),
    ];
}

function describeProject(
    { stack, localProject }: Preview,
    project: string | undefined,
    id: string,
): readonly string[] {
    if (stack.split("/").length > 2) return [];
    if (project !== undefined) return [`Project ${formatInlineCode(project)}`];
    return localProject === undefined
        ? [`The output names no project. Other comments on ${formatInlineCode(id)} may be out of date.`]
        : [`Project ${formatInlineCode(localProject)}, according to Pulumi.yaml: the output names none.`];
}

function formatViolation({ level, policy, resource, message }: PlanReview["violations"][number]): string {
    const title = `${formatInlineCode(policy)} (${level}) on ${formatInlineCode(resource)}`;
    return formatAlert(level === "mandatory" ? "CAUTION" : "WARNING", title, message);
}

function formatSummary({ summary }: PlanReview): string {
    const lines = Object.entries(summary).map(
        ([op, count]) => `${String(count)} ${op === "same" ? "unchanged" : `to ${op}`}`,
    );
    return lines.map((line) => `- ${formatInlineCode(line)}`).join("\n");
}

function hasNothingToReport({ complete }: Verdict, review: PlanReview): boolean {
    const { summary, violations, warnings, tables, outputs = [] } = review;
    const findings = violations.length + warnings.length + tables.length + outputs.length;
    return complete && findings === 0 && Object.keys(summary).every((op) => op === "same" || op === "read");
}

/** Appends whole blocks until the length limit. A truncated block would lose the backticks that escape its text. */
function appendBlocksThatFit(heading: string, blocks: readonly string[], maxLength: number): string {
    let text = heading;
    for (const [index, block] of blocks.entries()) {
        if (text.length + block.length > maxLength) {
            return `${text}\n\nThere are ${blocks.length - index} more messages in the log of the workflow's run.`;
        }
        text += `\n\n${block}`;
    }
    return text;
}

/** Says how the preview ended, and then what a reviewer must not miss, the gravest first. */
function formatVerdict(found: Verdict, review: PlanReview | undefined, outcome?: Outcome): string {
    const { verdict, removedGates: gates } = found;
    if (verdict === "unreadable")
        return `${outcome === "failure" ? "failed, and " : ""}could not read the plan`;
    return [
        verdict === "passed" && review?.warnings.length ? "passed, with warnings" : verdict,
        found.openToStrangers === true ? OPEN_TO_STRANGERS : "",
        found.confirmedLockout === true ? CONFIRMED_LOCKOUT : "",
        found.confirmedRemoval === true ? CONFIRMED_REMOVAL : "",
        gates === null || gates === 0 ? "" : `${gates} ${gates === 1 ? "gate is" : "gates are"} removed`,
        formatCounts({ losses: found.losses ?? 0, gains: found.gains ?? 0 }),
        verdict === "passed" && !found.complete ? "Some access was not read" : "",
    ]
        .filter((part) => part !== "")
        .join(". ");
}

/** Formats a GitHub alert. `title` is trusted Markdown; `text` is untrusted, and is formatted as code. */
function formatAlert(kind: "CAUTION" | "WARNING", title: string | undefined, text: string): string {
    const titleLines = title === undefined ? [] : [`**${title}**`, ""];
    const truncated = escapeMultiline(truncate(text, MAX_LENGTH / 8));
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
    // A quoted line must not pass for one of those that the workflow searches for.
    const lines = escapeMultiline(text)
        .split("\n")
        .map((line) => (line === NO_CHANGES || line === NO_VISIBLE_CHANGES ? ` ${line}` : line));
    return [fence + language, ...lines, fence].join("\n");
}

function longestBacktickRun(text: string): number {
    return (text.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length), 0);
}

function truncate(text: string, maxLength: number): string {
    if (text.length <= maxLength) return text;
    const note = "\n… the rest is in the log of the workflow's run.";
    return `${text.slice(0, maxLength - note.length)}${note}`;
}
