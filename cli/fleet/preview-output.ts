/** Parses the output of `pulumi preview` into refusals, policy violations, messages and a summary. */
import { extractAccessTables, MACHINE_WARNING, startsAccessTable } from "../../sdk/fleet/messages";
import { GATE_TYPES } from "../../provider/catalogue";
import { parseUrn } from "../../provider/engine/engine-names";
import { parseHeading } from "../../provider/shared/access/table";
import { readLog } from "./preview-log";
import { DIFF_STEP, INDENT, isDiff, splitSections, type Sections } from "./preview-sections";

/** A resource or component whose inputs were rejected, and the reason. */
export interface Refusal {
    readonly resource: string;
    readonly reason: string;
}

export interface PolicyViolation {
    /** `mandatory` fails the preview; `advisory` does not. */
    readonly level: string;
    readonly policy: string;
    readonly resource: string;
    readonly message: string;
}

export interface Removal {
    readonly type: string;
    readonly name: string;
    /** Completes "Removing it". */
    readonly effect: string;
}

export interface PreviewOutput {
    readonly project: string | undefined;
    /** Why the other fields may be incomplete. Completes "The text". */
    readonly problem: string | undefined;
    readonly isRefused: boolean;
    readonly refusals: readonly Refusal[];
    readonly violations: readonly PolicyViolation[];
    /** The errors that are not refusals. */
    readonly errors: readonly string[];
    readonly warnings: readonly string[];
    /** The tables of who gains and loses access, one for each gate that changes. */
    readonly accessTables: readonly string[];
    /** The gates that the program no longer declares. No code of theirs runs, so they print nothing themselves. */
    readonly removals: readonly Removal[];
    /** The stack's outputs that change, as Pulumi shows them. */
    readonly outputs: string;
    /** The lines that count the resources by kind of change. */
    readonly summary: readonly string[];
    /** All remaining output, in its original order. */
    readonly rest: string;
}

/** The generic error that the engine prints after the real errors. */
const GENERIC_ERROR = "preview failed";

export type Outcome = "success" | "failure";

/** Parses a preview's output. Unrecognised lines are returned in `rest`, and `problem` says if they may matter. */
export function parsePreviewOutput(output: string, outcome?: Outcome): PreviewOutput {
    const { lines, hasStart, project, problem } = readLog(output);
    const sections = splitSections(lines);
    const { errors: diagnosticErrors, warnings, others } = parseDiagnostics(sections.Diagnostics);
    const { tables: accessTables, others: otherDiagnostics } = extractAccessTables(others, INDENT);
    const accessLines = [...new Set(accessTables.flatMap((table) => table.split("\n")))];
    const allErrors = new Set([...diagnosticErrors, ...takeCommandError(sections.changes)]);
    const errors = [...allErrors].filter((error) => error !== GENERIC_ERROR);
    // The engine reports an exception from the program twice, once with a stack trace, so refusals are deduplicated.
    const allRefusals = errors.flatMap((error) => parseRefusal(error) ?? []);
    const refusals = [...new Map(allRefusals.map((refusal) => [JSON.stringify(refusal), refusal])).values()];
    const violations = parseViolations(sections.Policies);
    // The progress lines at the top repeat each message's first line. Drop these repeats from `rest`.
    const firstLines = new Set([
        ...[...errors, GENERIC_ERROR].map((error) => `error: ${error.split("\n", 1)[0] ?? ""}`),
        ...warnings.map((warning) => `warning: ${warning.split("\n", 1)[0] ?? ""}`),
    ]);
    const isProgressOrRepeat = (line: string): boolean =>
        // Pulumi's progress indicator is a line such as "@ previewing update....".
        line.startsWith("@ ") ||
        [...line.matchAll(/error: |warning: /g)].some(({ index }) => firstLines.has(line.slice(index))) ||
        accessLines.some((accessLine) => line.endsWith(accessLine));
    const outputs = sections.Outputs.join("\n").split(/^(?= {2}[-+~ ] [^\s\]}])/m);
    const remainingLines = [
        ...sections.changes.filter((line) => !isProgressOrRepeat(line)),
        ...withHeading("Policies", violations.length > 0 ? [] : sections.Policies),
        ...withHeading("Diagnostics", dropEmptyHeadings(otherDiagnostics)),
        ...withHeading(
            "Outputs",
            outputs.filter((text) => !CHANGED_OUTPUT.test(text)),
        ),
    ];
    const isRefused = refusals.length > 0 || violations.some(({ level }) => level === "mandatory");
    const deletions = listDeletions(sections.changes);
    const summary = sections.Resources.map((line) => line.trim());
    // A preview that says why it failed may lack its start or its end.
    const isWhole = hasStart && summary.length > 0 && summary.every((line) => SUMMARY_LINE.test(line));
    const problems = {
        "lacks the start, the summary or the error of a preview":
            !isRefused && errors.length === 0 && (!isWhole || allErrors.size > 0),
        "has a table or a warning in an unknown form": hasUnreadMessage(
            lines,
            sections,
            accessTables,
            otherDiagnostics,
        ),
        "does not list everything that it deletes":
            deletions.length < Number(/(\d+) to delete/.exec(summary.join())?.[1] ?? 0),
        // Without them, a failed preview or a gain of access looks like a harmless change.
        "has none of the messages that `--diff` writes to standard error":
            isDiff(lines) &&
            !lines.some((line) => /^(error: |warning: |Who gets in at )/.test(line)) &&
            (outcome !== "success" || lines.some(changesGate)),
    };
    return {
        project,
        problem: problem ?? Object.entries(problems).find(([, isFound]) => isFound)?.[0],
        isRefused,
        refusals,
        violations,
        errors: errors.filter((error) => parseRefusal(error) === undefined),
        warnings: [...new Set(warnings)],
        accessTables,
        removals: findRemovals(deletions),
        outputs: outputs
            .filter((text) => CHANGED_OUTPUT.test(text))
            .join("")
            .trimEnd(),
        summary,
        rest: remainingLines
            .join("\n")
            .replace(/\n{3,}/g, "\n\n")
            .trim(),
    };
}

const CHANGED_OUTPUT = /^ {2}[-+~] /;
const SUMMARY_LINE =
    /^([-+~<>= ]*\d+ to [a-z-]+|(\d+ changes?(\. |$))?(\d+ unchanged)?|\d+ (errored|awaiting))$/;

/** Compares what was extracted with the traces that each table and warning leaves in the whole text. */
function hasUnreadMessage(
    lines: readonly string[],
    { changes, Diagnostics: diagnostics }: Sections,
    tables: readonly string[],
    others: readonly string[],
): boolean {
    const listMatches = (texts: readonly string[], pattern: RegExp): readonly string[] =>
        texts.flatMap((text) => pattern.exec(text)?.[0] ?? []);
    const isMissing = (pattern: RegExp, traces: readonly string[], found: readonly string[]): boolean => {
        const known = new Set(listMatches(found, pattern));
        return listMatches(traces, pattern).some((match) => !known.has(match));
    };
    const lacksRows = (table: string): boolean =>
        table.split("\n", 2).some((line) => (parseHeading(line)?.gains ?? 0) > 0 && !table.includes("\n+ "));
    // In the usual form, a resource's row repeats the first line of each of its messages.
    const rows = isDiff(lines) ? [] : changes.filter((line) => /^ [-+~<>= ]{2} [\w-]+:\S+ /.test(line));
    return (
        isMissing(/Who gets in at .*/, lines, tables) ||
        isMissing(/\bwarning: .*/, rows, diagnostics) ||
        tables.some(lacksRows) ||
        (isDiff(lines) && tables.length > 0 && others.some((line) => line.startsWith(`${INDENT}+ `)))
    );
}

/** Checks whether a line of `--diff` begins a change of a gate, or of a resource that stores who has access. */
function changesGate(line: string): boolean {
    const [, subject = "", operation = ""] = DIFF_STEP.exec(line) ?? [];
    const type = parseOwnType(subject);
    return /create|update|replace/.test(operation) && (type.includes("Access") || GATE_TYPES.has(type));
}

/** Returns the last part of a type of this package, or of the type in a URN. Returns "" for other packages. */
function parseOwnType(subject: string): string {
    const types = subject.startsWith("urn:") ? parseUrn(subject).types : subject;
    return /(?:^|\$)(?:portcullis:|pulumi-nodejs:dynamic\/?)\w*:(\w+)$/.exec(types)?.[1] ?? "";
}

/** A deletion in the list of resources: a type and a name, or with `--urns` a URN. */
const DELETED_ROW = /^ - +(?:(urn:.+?)|(\S+) (.+?)) delete(\[retain\])?(?: |$)/;

type Deletion = Omit<Removal, "effect"> & { readonly isRetained: boolean };

function listDeletions(lines: readonly string[]): readonly Deletion[] {
    return lines.flatMap((line, index) => {
        const [, rowUrn, rowType, rowName, isRowRetained] = DELETED_ROW.exec(line) ?? [];
        const [, subject = rowUrn ?? rowType, operation = "delete", retained = isRowRetained] =
            DIFF_STEP.exec(line) ?? [];
        if (subject === undefined || operation !== "delete") return [];
        // `--diff` has the URN a few lines below.
        const below = /\[urn=(.*)\]/.exec(lines.slice(index, index + 3).join("\n"))?.[1];
        const name = rowName ?? parseUrn(below ?? subject).name;
        return { type: parseOwnType(subject), name, isRetained: retained !== undefined };
    });
}

function findRemovals(deletions: readonly Deletion[]): readonly Removal[] {
    const removals = deletions.flatMap(({ type, name, isRetained }) => {
        const removal = GATE_TYPES.get(type)?.removal;
        const effect = isRetained ? "leaves access as it is, but previews no longer check it" : removal;
        return removal === undefined || effect === undefined ? [] : { type, name, effect };
    });
    return [...new Map(removals.map((removal) => [`${removal.type} ${removal.name}`, removal])).values()];
}

/**
 * The command's own error (no login, or `--expect-no-changes`) is outside any section. Removes that error from `lines`,
 * and returns it.
 */
function takeCommandError(lines: string[]): readonly string[] {
    const start = lines.findIndex((line) => line.startsWith("error: "));
    const error = start === -1 ? "" : lines.splice(start).join("\n").slice("error: ".length).trim();
    return error === "" ? [] : [error];
}

/**
 * Splits the diagnostics into errors, warnings and `others`, the remaining lines. A resource's heading is included in
 * `others` only if one of those remaining lines belongs to that resource.
 */
function parseDiagnostics(lines: readonly string[]) {
    const linesByLevel: Record<"error" | "warning", string[][]> = { error: [], warning: [] };
    const others: string[] = [];
    let pendingHeading: string | undefined;
    let currentMessage: string[] | undefined;
    for (const [index, line] of lines.entries()) {
        // The engine gives a note no prefix, so a table would look like the rest of the warning above it.
        if (startsAccessTable(line.slice(INDENT.length), lines[index + 1]?.slice(INDENT.length)))
            currentMessage = undefined;
        const [, level, text = ""] = /^ {4}(error|warning|info|debug): (.*)$/.exec(line) ?? [];
        if (RESOURCE_HEADING.test(line)) {
            pendingHeading = line;
            currentMessage = undefined;
        } else if (level === "error" || (level === "warning" && !MACHINE_WARNING.test(text))) {
            currentMessage = [text];
            linesByLevel[level].push(currentMessage);
        } else if (level === undefined && currentMessage !== undefined) {
            currentMessage.push(line.replace(/^ {4}/, ""));
        } else {
            currentMessage = undefined;
            if (line === "") continue;
            if (pendingHeading !== undefined) others.push(pendingHeading);
            pendingHeading = undefined;
            others.push(line);
        }
    }
    const joinMessages = (messages: readonly string[][]): readonly string[] =>
        messages.map((messageLines) => messageLines.join("\n").trim());
    return { errors: joinMessages(linesByLevel.error), warnings: joinMessages(linesByLevel.warning), others };
}

/** The line that the engine prints above a resource's messages. */
const RESOURCE_HEADING = /^ {2}\S.*:$/;

/** Drops each resource heading that has no message left below it. */
function dropEmptyHeadings(lines: readonly string[]): readonly string[] {
    const isHeadingOrEnd = (line?: string): boolean => line === undefined || RESOURCE_HEADING.test(line);
    return lines.filter((line, index) => !isHeadingOrEnd(line) || !isHeadingOrEnd(lines[index + 1]));
}

function parseRefusal(error: string): Refusal | undefined {
    // A resource's name may contain quotes and line breaks.
    const match =
        /^\S+ resource '([^]+?)' has a problem:\s+([^]+)$/.exec(error) ?? COMPONENT_REFUSAL.exec(error);
    if (match === null) return undefined;
    const [, name = "", reason = ""] = match;
    // A component refuses through a child called `<component>-check`. Source: components/shared/guard.ts.
    const isForComponent = /^\S+shared:Refusal /.test(error);
    return { resource: isForComponent ? name.replace(/-check$/, "") : name, reason };
}

/** Matches a component's refusal, without its stack trace. Source: provider/shared/invalid-args.ts. */
const COMPONENT_REFUSAL =
    /^(?:[^]*?PortcullisError: )?(?:error serializing property "[^"]*": )*(\w+ "[^]+?") is refused(?: for \d+ reasons)?:\n([^]+?)\n *Correct the program/;

function parseViolations(lines: readonly string[]): readonly PolicyViolation[] {
    const violations: (Omit<PolicyViolation, "message"> & { messageLines: string[] })[] = [];
    for (const line of lines) {
        // Matches "- [level] [severity: …] policy (type: resource)". If the resource's name contains a line break, this
        // line lacks the closing parenthesis. A violation of the whole stack may name no resource.
        const header =
            /^ {1,9}- \[(mandatory|advisory)\](?: \[severity: \w+\])?\s+(\S+)(?:\s+\(\S*: (.*?)\)?)?$/.exec(
                line,
            );
        const [, level = "", policy = "", subject = "the stack"] = header ?? [];
        const resource = subject.startsWith("urn:") ? parseUrn(subject).name : subject;
        if (header !== null) violations.push({ level, policy, resource, messageLines: [] });
        else if (/^ {10}/.test(line)) violations.at(-1)?.messageLines.push(line.trim());
    }
    return violations.map(({ messageLines, ...fields }) => ({ ...fields, message: messageLines.join("\n") }));
}

function withHeading(heading: keyof Sections, lines: readonly string[]): readonly string[] {
    return lines.some((line) => line !== "") ? ["", `${heading}:`, ...lines] : [];
}
