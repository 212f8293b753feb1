/** Formats the output of `pulumi preview` as a GitHub pull request comment. Refusals (rejected inputs) come first. */
import { escapeMultiline, escapeControls } from "../../provider/shared/text/escape-controls";
import { parsePreviewOutput, type Outcome, type PreviewOutput } from "./preview-output";
import { fitTables } from "./preview-tables";
import { decideVerdict, type Verdict } from "./preview-verdict";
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
    /** The output of `pulumi preview`, without colours. */
    readonly output: string;
    /** The project in the current folder. It stands in if the output names none. */
    readonly localProject?: string | undefined;
}

/** The example workflow (examples/pull-requests) searches for these exact lines, to avoid posting a needless comment. */
const NO_CHANGES = "Nothing would change.";
const NO_VISIBLE_CHANGES = "No resource would change. Pulumi does not show every change of an output.";

const ADVICE =
    "Give `portcullis comment` the whole output of `pulumi preview --color never --non-interactive 2>&1`";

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

/** Returns the verdict, with the `id` that tells this stack from other projects' stacks of the same name. */
export function judgePreview(
    request: Preview,
    preview = parsePreviewOutput(escapeMultiline(request.output), request.outcome),
): Verdict & { readonly id: string } {
    const { stack, outcome, localProject } = request;
    const project = preview.project ?? localProject;
    const isQualified = stack.split("/").length > 2;
    return {
        id: isQualified || project === undefined ? stack : `${project}/${stack}`,
        ...decideVerdict(preview, outcome),
    };
}

/**
 * Returns the comment's Markdown. Text from the Pulumi program, the cloud account or a policy is formatted as code,
 * where GitHub renders no markup, links or mentions. Redacting secrets is left to the Pulumi engine.
 */
export function formatPreviewComment(request: Preview): string {
    const { stack, outcome, output } = request;
    const preview = parsePreviewOutput(escapeMultiline(output), outcome);
    const verdict = judgePreview(request, preview);
    const unchanged = preview.hasSameOutputs ? NO_CHANGES : NO_VISIBLE_CHANGES;
    const summary = hasNothingToReport(verdict, preview) ? unchanged : formatSummary(preview.summary);
    const listWarnings = (kind: "CAUTION" | "WARNING") =>
        preview.warnings
            .filter(([, mark]) => (mark?.openToStrangers ? "CAUTION" : "WARNING") === kind)
            .map(([text]) => formatAlert(kind, undefined, text));
    const messages = [
        ...formatProblem(preview, verdict),
        ...preview.refusals.map(({ resource, reason }) =>
            formatAlert("CAUTION", resource && formatInlineCode(resource), reason),
        ),
        ...listWarnings("CAUTION"),
        ...preview.removedGates.map(
            ({ type, name, effect }) =>
                `> [!CAUTION]\n> **Removing the ${type} ${formatInlineCode(name)}** ${effect}.`,
        ),
        ...preview.violations.map(formatViolation),
        ...preview.errors.map((error) => formatCodeBlock(truncate(error, MAX_LENGTH / 4))),
        ...listWarnings("WARNING"),
    ];
    // The tables have their own share of the comment, so that no number of messages crowds them out.
    const tables = fitTables(preview.tables, MAX_TABLES_LENGTH).map((table) =>
        formatCodeBlock(table, "diff"),
    );
    const outputs = formatCodeBlock(truncate(`Outputs:\n${preview.outputs}`, MAX_LENGTH / 12));
    const tablesText =
        appendBlocksThatFit("", tables, MAX_LENGTH / 2) + (preview.outputs === "" ? "" : `\n\n${outputs}`);
    const heading = [
        formatCommentMarker(verdict.id),
        ...describeProject(request, preview, verdict.id),
        `### Preview of ${formatInlineCode(stack)}: ${formatVerdict(verdict, preview, outcome)}`,
    ].join("\n\n");
    const textAboveSummary =
        appendBlocksThatFit(heading, messages, MAX_LENGTH - tablesText.length) + tablesText;
    const mainText = appendBlocksThatFit(
        textAboveSummary,
        summary === "" ? [] : [summary],
        MAX_LENGTH + 1_000,
    );
    const remainingLength = MAX_LENGTH - mainText.length;
    // Add the rest of the output in a collapsed section if there is room. 500 characters are reserved for its markup.
    if (preview.rest === "" || remainingLength < 1_000) return `${mainText}\n`;
    const details = formatCodeBlock(truncate(preview.rest, remainingLength - 500));
    return `${mainText}\n\n<details>\n<summary>What the preview printed</summary>\n\n${details}\n\n</details>\n`;
}

function describeProject(
    { stack, localProject }: Preview,
    { project }: PreviewOutput,
    id: string,
): readonly string[] {
    if (stack.split("/").length > 2) return [];
    if (project !== undefined) return [`Project ${formatInlineCode(project)}`];
    return localProject === undefined
        ? [`The output names no project. Other comments on ${formatInlineCode(id)} may be out of date.`]
        : [`Project ${formatInlineCode(localProject)}, according to Pulumi.yaml: the output names none.`];
}

function formatProblem({ problem, hasResults }: PreviewOutput, { verdict }: Verdict): readonly string[] {
    const start = "> [!CAUTION]\n> **This comment may lack changes of access.** The text";
    if (problem !== undefined) return [`${start} ${problem}. ${ADVICE}.`];
    if (hasResults || verdict !== "passed") return [];
    return [
        `${start} has no sign that this version of pulumi-portcullis ran. ${ADVICE}, from the same version.`,
    ];
}

function formatViolation({ level, policy, resource, message }: PreviewOutput["violations"][number]): string {
    const title = `${formatInlineCode(policy)} (${level}) on ${formatInlineCode(resource)}`;
    return formatAlert(level === "advisory" ? "WARNING" : "CAUTION", title, message);
}

function formatSummary(lines: readonly string[]): string {
    const items = lines.slice(0, MAX_SUMMARY_LINES).map((line) => `- ${formatInlineCode(line)}`);
    return items.join("\n");
}

function hasNothingToReport({ complete }: Verdict, preview: PreviewOutput): boolean {
    const { summary, violations, warnings, tables, outputs } = preview;
    const findings = violations.length + warnings.length + tables.length + outputs.length;
    return complete && findings === 0 && summary.every((line) => /^\d+ unchanged$/.test(line));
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
function formatVerdict(found: Verdict, { warnings }: PreviewOutput, outcome?: Outcome): string {
    const { verdict, removedGates: gates } = found;
    if (verdict === "unreadable")
        return `${outcome === "failure" ? "failed, and " : ""}could not read the text`;
    return [
        verdict === "passed" && warnings.length > 0 ? "passed, with warnings" : verdict,
        found.openToStrangers === true ? OPEN_TO_STRANGERS : "",
        found.confirmedLockout === true ? CONFIRMED_LOCKOUT : "",
        found.confirmedRemoval === true ? CONFIRMED_REMOVAL : "",
        gates === null || gates === 0 ? "" : `${gates} ${gates === 1 ? "gate is" : "gates are"} removed`,
        formatCounts({ losses: found.losses ?? 0, gains: found.gains ?? 0 }),
        verdict === "passed" && !found.complete ? "Some access is not known yet" : "",
    ]
        .filter((part) => part !== "")
        .join(". ");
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
    // A quoted line must not pass for one of those that the workflow searches for.
    const lines = text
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
