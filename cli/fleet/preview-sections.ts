/** Splits a preview's lines into the sections of Pulumi's usual output. Those of `--diff` are sorted into the same. */
import { startsAccessTable, TABLE_ROW } from "../../sdk/fleet/messages";

/** The headings of the sections at the end of the output. Each appears alone on a line, followed by a colon. */
const SECTION_HEADINGS = ["Policies", "Diagnostics", "Outputs", "Resources"] as const;

/** The lines of each section. `changes` holds the lines outside them, which list the resources. */
export type Sections = Record<(typeof SECTION_HEADINGS)[number] | "changes", string[]>;

/** The engine's indentation of the messages in `Diagnostics`. */
export const INDENT = "    ";

/** The line that begins a resource in `--diff`, with its type or URN, and its operation. */
export const DIFF_STEP =
    /^ *(?:[-+~<>=]{1,2} ?)?(urn:pulumi:.+|\S+): \(((?:same|create|update|delete|replace|read|refresh|remove|import|discard)[a-z-]*)(\[retain\])?\)(?: 🔒| 🔓)?$/u;
/** The lines that begin its other parts that are no messages. */
const DIFF_BLOCK =
    /^( +--outputs:--|Previewing update .*|Configuration:|Policy Packs run:| {4}\S+@v\S+ \[.*)$/;
/** A violation's message follows without a space. */
const DIFF_VIOLATION =
    /^ {4}\S+@v\S+ (\[(?:mandatory|advisory)\].*? {2}(?:\S+ {2}\(\S+: .*?\)|[a-z\d_.-]+))(.*)$/;

export function isDiff(lines: readonly string[]): boolean {
    return lines.some((line) => /^.{2}\S*pulumi:pulumi:Stack\b/.test(line) && DIFF_STEP.test(line));
}

/** Stands for a resource's heading in `Diagnostics`, which ends the message above it. */
const SOURCE_HEADING = "  pulumi:";

export function splitSections(lines: readonly string[]): Sections {
    const sections: Sections = { changes: [], Policies: [], Diagnostics: [], Outputs: [], Resources: [] };
    if (isDiff(lines)) return sortDiff(lines, sections);
    let section: keyof Sections = "changes";
    for (const line of lines) {
        const heading = SECTION_HEADINGS.find((candidate) => line === `${candidate}:`);
        if (section === "Resources" && !line.startsWith(INDENT)) section = "changes";
        if (heading !== undefined) section = heading;
        else if (line.startsWith("warning: ")) sections.Diagnostics.push(SOURCE_HEADING, INDENT + line);
        else sections[line.startsWith("error: ") ? "changes" : section].push(line);
    }
    return sections;
}

/**
 * `--diff` prints each event as it comes: resources indented, and messages at the margin. A logged message is in one
 * piece. What a provider prints comes line by line, each followed by a blank one, with other events between them.
 */
function sortDiff(lines: readonly string[], sections: Sections): Sections {
    const { changes, Policies: policies, Diagnostics: logged, Outputs, Resources } = sections;
    const printed = [SOURCE_HEADING];
    let [target, isInError] = [changes, false];
    const chooseTarget = (line: string, isAlone: boolean, nextLine?: string): string[] => {
        if (DIFF_VIOLATION.test(line)) return policies;
        if (DIFF_STEP.test(line) || DIFF_BLOCK.test(line)) return changes;
        if (/^(error|warning): /.test(line) || startsAccessTable(line, nextLine)) {
            isInError = line.startsWith("error: ");
            return isAlone && !isInError ? printed : logged;
        }
        const isInMessage = target === logged || target === policies;
        if (!isInMessage && target !== printed && /^ {2}[-+~ ] /.test(line)) return target;
        const isRow = isAlone && TABLE_ROW.test(line) && !(target === logged && isInError);
        if (isInMessage && !isRow) return target;
        return isAlone ? printed : logged;
    };
    for (const [index, text] of lines.entries()) {
        const line = text.replace(/^(@|✨) +previewing update\.*/u, "");
        if (line === "Resources:") target = Resources;
        else if (line === `${INDENT}--outputs:--`) target = Outputs;
        else if (line !== "") {
            const isAlone = lines[index + 1] === "";
            const next = chooseTarget(line, isAlone, lines[index + (isAlone ? 2 : 1)]);
            if (next === logged && target !== logged) logged.push(SOURCE_HEADING);
            target = next;
            const [, violation, message = line] = DIFF_VIOLATION.exec(line) ?? [];
            if (violation !== undefined) policies.push(`        - ${violation}`);
            if (target === policies) policies.push(`          ${message}`);
            else target.push(target === logged || target === printed ? INDENT + line : line);
        } else if (target === logged) logged.push(line);
    }
    return { ...sections, Diagnostics: [...logged, ...printed] };
}
