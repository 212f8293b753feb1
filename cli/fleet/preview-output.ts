/** Reads the output of `pulumi preview`: Pulumi's own layout, and the marks of this package's results. */
import { GATE_TYPES } from "../../provider/catalogue";
import { parseUrn } from "../../provider/engine/engine-names";
import { hasSign, splitMark, type Mark } from "../../provider/shared/text/marks";
import { MACHINE_WARNING } from "../../sdk/fleet/output/messages";
import { DIFF_STEP, splitBlocks, VIOLATION, type Block } from "./preview-blocks";
import { readLog } from "./preview-log";

export type Outcome = "success" | "failure";
export type PreviewOutput = ReturnType<typeof parsePreviewOutput>;

/** The generic error that the engine prints after the real errors. */
const GENERIC_ERROR = "preview failed";
const SUMMARY_LINE =
    /^([-+~<>= ]*\d+ to [a-z-]+|(\d+ changes?(\. |$))?(\d+ unchanged)?|\d+ (errored|awaiting))$/;
/** A resource in the usual layout. It repeats the first line of each of its messages. */
const STEP = /^ [-+~<>= ]{2} [\w-]+:\S+ /;
const STACK_STEP = /^.{4}\S*pulumi:pulumi:Stack(\S+| \S+) \w*$/;
/** A deletion there: a type and a name, or with `--urns` a URN. */
const DELETION = /^ - +(?:(urn:.+?)|(\S+) (.+?)) delete(\[retain\])?(?: |$)/;
const OWN_TYPE = /(?:^|[ $:])(?:portcullis:|pulumi-nodejs:dynamic\/?)\w*:(\w+)/;

export function parsePreviewOutput(output: string, outcome?: Outcome) {
    const { lines, hasStart, project, problem } = readLog(output);
    const isDiff = lines.some((line) => /^.{2}\S*pulumi:pulumi:Stack\b/.test(line) && DIFF_STEP.test(line));
    const all = splitBlocks(lines, isDiff);
    const blocks = all.filter((block) => block.kind !== "warning" || !MACHINE_WARNING.test(toText(block)));
    const list = (kind: Block["kind"]) => blocks.filter((block) => block.kind === kind);
    const steps = list("steps").flatMap((block) => block.lines);
    const progress = isDiff ? [] : steps.filter((line) => STEP.test(line));
    const statuses = progress
        .map(splitMark)
        .filter(({ text, mark }) => STACK_STEP.test(text) && !mark?.lines);
    const marks = [...blocks, ...statuses].flatMap(({ mark }) => mark ?? []);
    const { refusals, errors } = sortErrors(list("error"));
    const violations = list("violation").map(parseViolation);
    const isRefused = refusals.length > 0 || violations.some(({ level }) => level === "mandatory");
    const deletions = listDeletions(steps);
    const summary = list("summary").map((block) => toText(block).trim());
    const messages = all.filter(({ kind }) => /^(notes|table|warning|error)$/.test(kind));
    const isWhole = hasStart && summary.length > 0 && summary.every((line) => SUMMARY_LINE.test(line));
    const problems = {
        // A preview that says why it failed may lack its start or its end.
        "lacks the start, the summary or the error of a preview":
            !isRefused && errors.length === 0 && (!isWhole || list("error").length > 0),
        "has a table or a warning that is cut, or in an unknown form":
            list("table").some(isCut) ||
            lacksMessage(progress, messages) ||
            (steps.some(changesGate) && messages.some(hasStrayRow)),
        "does not list everything that it deletes":
            deletions.length < Number(/(\d+) to delete/.exec(summary.join())?.[1] ?? 0),
        // Without them, a failed preview or a gain of access looks like a harmless change.
        "has none of the messages that `--diff` writes to standard error":
            isDiff && messages.length === 0 && (outcome !== "success" || steps.some(changesGate)),
    };
    const isChange = (block: Block): boolean => block.kind === "output" && /^ {2}[-+~]/.test(toText(block));
    const isSilent = list("notes").length + list("warning").length === 0;
    return {
        project,
        /** Why the other fields may be incomplete. Completes "The text". */
        problem: problem ?? Object.entries(problems).find(([, isFound]) => isFound)?.[0],
        /** Whether this version of the package has printed its results, or the text leaves no room for any. */
        hasResults:
            marks.some(({ running }) => running) ||
            (!isDiff && isSilent && !steps.some((line) => OWN_TYPE.test(line) && !DELETION.test(line))),
        /** Pulumi shows no change of a secret output, and none at all with `--suppress-outputs`. */
        hasSameOutputs: marks.some(({ sameOutputs }) => sameOutputs),
        marks,
        isRefused,
        refusals,
        violations,
        /** The errors that are not refusals. */
        errors,
        warnings: [...new Map(list("warning").map((block) => [toText(block), block.mark]))],
        tables: list("table").map(toText),
        /** The gates that the program no longer declares. No code of theirs runs, so they print nothing themselves. */
        removedGates: findRemovedGates(deletions),
        outputs: blocks.filter(isChange).map(toText).join("\n"),
        summary,
        /** What no other field has, in its original order. */
        rest: formatRest(
            blocks.filter((block) => /^(steps|notes|output)$/.test(block.kind) && !isChange(block)),
        ),
    };
}

function toText({ lines }: Block): string {
    return lines.join("\n").trimEnd();
}

/** A table that has lost a line has taken in one from below it. */
function isCut({ lines, mark }: Block): boolean {
    const isForeign = (line: string): boolean =>
        line === "" || /^(error|warning): /.test(line) || DIFF_STEP.test(line) || !!splitMark(line).mark;
    return (
        lines.length !== mark?.lines ||
        lines.filter(hasSign).length !== (mark.rows ?? 0) ||
        lines.some(isForeign)
    );
}

/** Checks that each table and warning that the progress has announced is there. */
function lacksMessage(progress: readonly string[], blocks: readonly Block[]): boolean {
    const findWarning = (line = "") => /\bwarning: (.*)/.exec(line)?.[1];
    const found = new Set(
        blocks.flatMap(({ lines, mark }) => [lines[0], JSON.stringify(mark), ...lines.map(findWarning)]),
    );
    return progress.map(splitMark).some(({ text, mark }) => {
        const warning = findWarning(text);
        if (warning !== undefined && !found.has(warning)) return true;
        return mark?.lines !== undefined && !found.has(JSON.stringify(mark));
    });
}

/** `--diff` announces nothing, so only its rows show a table that has lost its mark. A warning may have a list. */
function hasStrayRow({ kind, lines }: Block): boolean {
    return kind === "notes"
        ? lines.some(hasSign)
        : kind === "warning" && lines.some((line) => line.startsWith("+ "));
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
    return OWN_TYPE.exec(types.replace(/.*\$/, ""))?.[1] ?? "";
}

function listDeletions(lines: readonly string[]) {
    return lines.flatMap((line, index) => {
        const [, rowUrn, rowType, rowName, isRowRetained] = DELETION.exec(line) ?? [];
        const [, subject = rowUrn ?? rowType, operation = "delete", retained = isRowRetained] =
            DIFF_STEP.exec(line) ?? [];
        if (subject === undefined || operation !== "delete") return [];
        // `--diff` has the URN a few lines below.
        const below = /\[urn=(.*)\]/.exec(lines.slice(index, index + 3).join("\n"))?.[1];
        const name = rowName ?? parseUrn(below ?? subject).name;
        return { type: parseOwnType(subject), name, isRetained: retained !== undefined };
    });
}

/** Each `effect` completes "Removing it". */
function findRemovedGates(deletions: ReturnType<typeof listDeletions>) {
    const gates = deletions.flatMap(({ type, name, isRetained }) => {
        const removal = GATE_TYPES.get(type)?.removal;
        const effect = isRetained ? "leaves access as it is, but previews no longer check it" : removal;
        return removal === undefined || effect === undefined ? [] : { type, name, effect };
    });
    return [...new Map(gates.map((gate) => [`${gate.type} ${gate.name}`, gate])).values()];
}

/** The engine may report an exception twice, once with a stack trace. So each reason is only kept once. */
function sortErrors(blocks: readonly Block[]) {
    const found = blocks.flatMap((block) => parseRefusal(toText(block), block.mark) ?? []);
    const squeeze = (text: string): string => text.replaceAll(/\s+/g, "");
    const reasons = new Set(found.map(({ reason }) => squeeze(reason)));
    const others = blocks
        .filter((block) => parseRefusal(toText(block), block.mark) === undefined)
        .map(toText);
    return {
        refusals: [
            ...new Map(found.map((each) => [`${each.resource} ${squeeze(each.reason)}`, each])).values(),
        ],
        errors: [...new Set(others)].filter((text) => text !== GENERIC_ERROR && !reasons.has(squeeze(text))),
    };
}

function parseRefusal(error: string, mark?: Mark): { resource?: string; reason: string } | undefined {
    // A resource's name may contain quotes and line breaks.
    const [, type = "", name = "", reason] =
        /^(\S+) resource '([^]+?)' has a problem:\s+([^]+)$/.exec(error) ?? [];
    // A component refuses through a child called `<component>-check`. Source: components/shared/guard.ts.
    if (reason !== undefined)
        return { resource: type.endsWith("shared:Refusal") ? name.replace(/-check$/, "") : name, reason };
    // Node prints what a constructor throws after the error's class, and above its stack trace.
    const thrown = /\bPortcullisError: (?:error serializing property "[^"]*": )*([^]+?)(?=\n +at |$)/.exec(
        error,
    )?.[1];
    return thrown === undefined && !mark?.refused ? undefined : { reason: thrown ?? error };
}

/** A `level` of "mandatory" fails the preview, and "advisory" does not. */
function parseViolation({ lines: [first = "", ...others] }: Block) {
    const [, level = "", policy = "", subject = "the stack", start = ""] = VIOLATION.exec(first) ?? [];
    const resource = subject.startsWith("urn:") ? parseUrn(subject).name : subject;
    return {
        level,
        policy,
        resource,
        message: [start, ...others]
            .map((line) => line.trim())
            .join("\n")
            .trim(),
    };
}

/** Leaves out the progress that only repeats a table's mark, a warning or an error. */
function formatRest(blocks: readonly Block[]): string {
    const isRepeat = (line: string): boolean =>
        STEP.test(line) && (/\b(error|warning): /.test(line) || splitMark(line).mark !== undefined);
    return blocks.flatMap(({ lines }) => lines.filter((line) => line !== "" && !isRepeat(line))).join("\n");
}
