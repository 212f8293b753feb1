/** Defines the interface of a quickstart, and helpers that run its steps, install programs and print results. */
import { formatElapsed, type Progress } from "../progress";
import type { PulumiCli } from "../pulumi/cli";
import type { EngineStack, UpResult } from "../pulumi/engine";
import { EngineError } from "../pulumi/engine-error";
import type { Report } from "../pulumi/events";
import { extractErrors } from "./changes";

export interface Quickstart {
    /** Returns the source of the quickstart's Pulumi program. */
    readonly readSource: () => string;
    /** Runs the steps, and throws at the first unexpected result. */
    readonly runSteps: (context: QuickstartContext) => Promise<void>;
    readonly suggestedEdit: SuggestedEdit;
}

/** An edit of the Pulumi program that the user is invited to try while `--keep` keeps the quickstart running. */
export interface SuggestedEdit {
    /** Text in the program that `replacement` replaces. */
    readonly original: string;
    readonly replacement: string;
    /** A sentence that describes the result of previewing the edit. */
    readonly outcome: string;
}

export interface QuickstartContext {
    /** The folder for the stack and for files that the user may inspect. Servers store their files elsewhere. */
    readonly directory: string;
    /** The path of the Pulumi program. */
    readonly program: string;
    /** Whether the quickstart keeps running after its steps (`--keep`). */
    readonly keepsRunning?: boolean;
    readonly cli: PulumiCli;
    readonly progress: Progress;
    readonly print: (text: string) => void;
}

export const print = (text: string): void => void process.stdout.write(`${text}\n`);

/** Returns the program's source below a heading. It is not wrapped, so that it can be copied. */
export function formatProgram(source: string): string {
    return `\nThe program:\n\n${source.trim().replaceAll(/^(?=.)/gm, "  ")}\n`;
}

/** Runs one step, and prints its name followed by the summary of its result. */
export async function runStep<T>(
    { progress }: QuickstartContext,
    name: string,
    work: () => Promise<T>,
    summarize: (result: T) => string | undefined = () => undefined,
): Promise<T> {
    progress.step(name);
    try {
        const result = await work();
        const summary = summarize(result);
        progress.done(summary === undefined ? name : `${name}: ${summary}`);
        return result;
    } catch (error) {
        progress.fail(name);
        throw error;
    }
}

/** The interval between progress updates. Nothing is shown for a program that is found before the first update. */
const PROGRESS_INTERVAL_MS = 1_000;

/** Runs `find`, which locates or installs a program, and shows progress. `estimate` is a duration: "a minute". */
export async function installProgram<Result extends object>(
    { progress }: QuickstartContext,
    name: string,
    estimate: string,
    find: () => Promise<Result>,
): Promise<Result> {
    const startTime = performance.now();
    const text = `getting ${name}, once: about ${estimate}`;
    const timer = setInterval(() => {
        progress.step(text, `${formatElapsed(performance.now() - startTime)} so far`);
    }, PROGRESS_INTERVAL_MS);
    try {
        const result = await find();
        const elapsed = performance.now() - startTime;
        if (elapsed <= PROGRESS_INTERVAL_MS) return result;
        if (isMissing(result)) progress.fail(`getting ${name}`);
        else progress.done(`got ${name} in ${formatElapsed(elapsed)}`);
        return result;
    } finally {
        clearInterval(timer);
    }
}

/** Like `installProgram`, but throws if the program is missing. */
export async function requireProgram<Result extends object>(
    context: QuickstartContext,
    name: string,
    estimate: string,
    find: () => Promise<Result>,
): Promise<Exclude<Result, { readonly missing: string }>> {
    const result = await installProgram(context, name, estimate, find);
    if (isMissing(result)) throw new Error(`This quickstart needs ${name}: ${result.missing}.`);
    // The cast is safe, because a `missing` result has already thrown.
    return result as Exclude<Result, { readonly missing: string }>;
}

function isMissing(result: object): result is { readonly missing: string } {
    return "missing" in result;
}

const PAST_TENSE: Readonly<Record<string, string>> = {
    create: "created",
    update: "updated",
    delete: "deleted",
    replace: "replaced",
};

/** Runs `pulumi up` as a step, and prints how many resources changed. */
export function runUp(context: QuickstartContext, stack: EngineStack, name = "pulumi up"): Promise<UpResult> {
    return runStep(context, name, () => stack.up(), summarizeChanges);
}

/** Summarizes an update, for example "3 created, 1 updated". */
function summarizeChanges({ changes }: Pick<Report, "changes">): string {
    const counts = Object.entries(changes).flatMap(([operation, count]) =>
        ["same", "read", "discard"].includes(operation)
            ? []
            : [`${count} ${PAST_TENSE[operation] ?? operation}`],
    );
    return counts.length === 0 ? "no change" : counts.join(", ");
}

/** Returns the run's error message that matches `expected`. Throws if the run succeeds or fails for another reason. */
export async function expectRefusal(run: Promise<unknown>, expected: RegExp): Promise<string> {
    try {
        await run;
    } catch (error) {
        if (!(error instanceof EngineError)) throw error;
        const reason = extractErrors(error.report).find((message) => expected.test(message));
        if (reason !== undefined) return reason.replace(/^\s+at .*\n?/gm, "").trim();
        throw error;
    }
    throw new Error("Pulumi was expected to refuse this run, but it succeeded.");
}

/** Runs a step that the engine must refuse, and returns the reason, indented for printing. */
export async function runRefusedStep(
    context: QuickstartContext,
    name: string,
    run: () => Promise<unknown>,
    expected: RegExp,
): Promise<string> {
    const work = () => expectRefusal(run(), expected);
    const reason = await runStep(context, name, work, () => "refused, as expected");
    return indentAndWrap(reason);
}

/** Formats rows as two aligned columns. */
export function formatTable(rows: readonly (readonly [string, string])[]): string {
    const width = Math.max(...rows.map(([first]) => first.length));
    return rows.map(([first, second]) => `  ${first.padEnd(width)}   ${second}`).join("\n");
}

/** Indents the text by two spaces, and wraps it to 80 columns. Longer words are not broken. */
export function indentAndWrap(text: string): string {
    return text
        .trim()
        .split("\n")
        .flatMap((line) => {
            const [indent = ""] = /^ */.exec(line) ?? [];
            const parts = line.match(/\S.{0,73}(?=\s|$)|\S+/g) ?? [""];
            return parts.map((part) => `  ${indent}${part.trimEnd()}`);
        })
        .join("\n");
}
