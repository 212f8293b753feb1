/** Takes the timestamps off a log of `pulumi preview`, and finds out whether it is a log of one preview, and of what. */

export interface PreviewLog {
    readonly lines: readonly string[];
    readonly hasStart: boolean;
    /** The Pulumi project, if the log names it. */
    readonly project?: string | undefined;
    /** Why the log cannot be read. Completes "The text". */
    readonly problem?: string | undefined;
}

/** The first line of an operation. Pulumi Cloud omits the colon. */
const START = /(Previewing [a-z ]{1,20}|Updating|Refreshing|Destroying|Importing) \(([\w./-]+)\):?$/;
/** `--debug` prints resources' inputs, with their secrets in plain text. `--logtostderr` writes JSON or glog's lines. */
const DEBUG_LINE =
    /\bdebug: register|Registering resource: t=|\{"time":"[^"]+","level":"|\b[IWE]\d{4} [\d:.]{15} +\d+ \S+\.go:/i;
/** The heading of the tree of resources, or a spinner's escaped backspaces. */
const TERMINAL_LINE = /\b(Name|URN) {2,}Plan\b|\\u\{8\} \\u\{8\}/;
/** GitLab logs the rest of an unfinished line as a new one, with a plus sign after the timestamp. */
const CONTINUATION = /\n\S+Z \w\w[OE]\+/g;
const MAX_PREFIX_LENGTH = 500;

export function readLog(output: string): PreviewLog {
    if (DEBUG_LINE.test(output))
        return { lines: [], hasStart: false, problem: "has debug logs, which may contain secrets" };
    const raw = output.replaceAll(CONTINUATION, "").split("\n");
    const starts = raw.flatMap((line, index) => (START.test(line) ? index : []));
    const [start = raw.length] = starts;
    const [first = "", operation, stack = ""] = START.exec(raw[start] ?? "") ?? [];
    const prefix = generalizePrefix((raw[start] ?? "").slice(0, -first.length).slice(0, MAX_PREFIX_LENGTH));
    const lines = raw.map((line) => line.replace(prefix, "").trimEnd());
    // The stack's own resource is called <project>-<stack>.
    const name = /pulumi:pulumi:Stack(?:::| \(?)([\w.-]+)/.exec(output)?.[1] ?? "";
    const suffix = `-${stack.split("/").at(-1) ?? ""}`;
    const problems = {
        "was written for a terminal": TERMINAL_LINE.test(output),
        "has more than one run": starts.length > 1,
        "is the output of another command": operation !== undefined && operation !== "Previewing update",
        "has lines with different prefixes": raw
            .slice(start, lines.lastIndexOf("Resources:"))
            .some((line) => line !== "" && !prefix.test(line)),
    };
    return {
        lines,
        hasStart: operation !== undefined,
        project: name.endsWith(suffix) ? name.slice(0, -suffix.length) : undefined,
        problem: Object.entries(problems).find(([, isFound]) => isFound)?.[0],
    };
}

/** Returns a pattern for what a pipeline puts before each line, from one sample. Its numbers and words may vary. */
function generalizePrefix(sample: string): RegExp {
    const pattern = sample.replaceAll(/( *\d+)|([a-z]+)|( +$)|[^]/gi, (part, number, word, spaces) => {
        if (number !== undefined) return " *\\d+";
        if (word !== undefined) return "[a-z]+";
        // An empty line may have lost the spaces after its prefix.
        return spaces === undefined ? part.replace(/\W/, "\\$&") : `(?:${part}| *$)`;
    });
    return new RegExp(`^${pattern}`, "i");
}
