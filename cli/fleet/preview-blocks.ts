/** Splits the lines of a preview into blocks, in the same way for Pulumi's usual layout and for that of `--diff`. */
import { splitMark, type Mark } from "../../provider/shared/text/marks";

export interface Block {
    /** "steps" list the resources, and "notes" are messages without a level. A "heading" stands above other blocks. */
    readonly kind:
        | "steps"
        | "heading"
        | "notes"
        | "table"
        | "warning"
        | "error"
        | "violation"
        | "output"
        | "summary";
    /** Without the indentation of `Diagnostics`. A message's first line has neither its level nor its mark. */
    readonly lines: string[];
    readonly mark?: Mark | undefined;
}

/** The line that begins a resource in `--diff`, with its type or URN, and its operation. */
export const DIFF_STEP =
    /^ *(?:[-+~<>=]{1,2} ?)?(urn:pulumi:.+|\S+): \(((?:same|create|update|delete|replace|read|refresh|remove|import|discard)[a-z-]*)(\[retain\])?\)(?: 🔒| 🔓)?$/u;
/** The lines that begin its other parts that are no messages. */
const DIFF_PART = /^( +--outputs:--|Previewing update .*|Configuration:|Policy Packs run:)$/;
/**
 * Has the level, the policy and the resource, whose name may contain a line break. A violation of the whole stack may
 * name none. In `--diff`, the message follows without a space.
 */
export const VIOLATION =
    /^ {1,9}(?:-|\S+@v\S+) \[(mandatory|advisory)\](?: \[severity: \w+\])?\s+([a-z\d_.-]+|\S+)(?:\S*\s+\(\S*: (.*?)(?:\)|$))?(.*)$/;
const SECTION = /^(Policies|Diagnostics|Outputs|Resources):$|^ {4}--outputs:--$/;

export function splitBlocks(lines: readonly string[], isDiff: boolean): readonly Block[] {
    let block: Block = { kind: "steps", lines: [] };
    let section = "";
    const blocks = [block];
    const summary = lines.lastIndexOf("Resources:");
    for (const [index, raw] of lines.entries()) {
        // Pulumi's progress indicator may stand before anything.
        const line = raw.replace(/^(@|✨) +previewing update\.*/u, "");
        const text = section === "Diagnostics" ? line.replace(/^ {4}/, "") : line;
        if (block.lines.length < (block.mark?.lines ?? 0)) {
            block.lines.push(text);
            continue;
        }
        // Before the summary, that word is a line of a resource's name.
        const heading = line === "Resources:" && index < summary ? null : SECTION.exec(line);
        if (heading) section = heading[1] ?? "Outputs";
        // A resource's heading has its name, whose later lines begin at the margin.
        else if ((section === "Diagnostics" ? /^(error|warning): / : /^\S/).test(line)) section = "";
        const next = heading
            ? { kind: "heading" as const, lines: [] }
            : startBlock(line, text, section, block, isDiff);
        if (next === undefined) block.lines.push(text);
        else blocks.push((block = next));
    }
    return blocks;
}

/** Returns undefined if the line continues the last block. */
function startBlock(
    line: string,
    text: string,
    section: string,
    last: Block,
    isDiff: boolean,
): Block | undefined {
    const start = (kind: Block["kind"]): Block => ({ kind, lines: [text] });
    if (line === "") return last.kind === "table" ? start("heading") : undefined;
    if (section === "Resources") return start("summary");
    if (section === "Outputs") return /^ {2}[-+~ ] [^\s\]}]/.test(line) ? start("output") : undefined;
    if (section === "Diagnostics" && text === line)
        return line.startsWith("  ") ? start("heading") : undefined;
    if (section === "Policies" || (isDiff && /^ {4}\S+@v/.test(line))) {
        if (VIOLATION.test(line)) return start("violation");
        return line.startsWith(" ".repeat(10)) ? undefined : start("heading");
    }
    const { text: unmarked, mark } = splitMark(text);
    const [, level, message = ""] = /^(error|warning|info|debug): (.*)$/.exec(unmarked) ?? [];
    if (level === "error" || level === "warning") return { kind: level, lines: [message], mark };
    const hasMessages = isDiff || section === "Diagnostics";
    if (hasMessages && unmarked === "") return { kind: mark?.lines ? "table" : "notes", lines: [], mark };
    if (section === "" && (DIFF_STEP.test(line) || DIFF_PART.test(line))) return start("steps");
    // Outside `Diagnostics`, the usual layout has only the command's own errors, and its warnings of one line.
    if (!hasMessages) return last.kind === "steps" || last.kind === "error" ? undefined : start("steps");
    const isAfterSteps = last.kind === "steps" && !line.startsWith(" ") && !/^[-+~] {2}/.test(line);
    return level !== undefined || isAfterSteps || /^(table|heading|output|summary)$/.test(last.kind)
        ? start("notes")
        : undefined;
}
