/** Summarizes the changes, warnings and errors of a Pulumi run for the quickstarts' output. */
import type { EngineError } from "../pulumi/engine-error";
import type { Report, ResourceEvent } from "../pulumi/events";

const SYMBOLS: Readonly<Record<string, string>> = {
    create: "+",
    update: "~",
    delete: "-",
    replace: "±",
};

/** Returns one line per changed resource, followed by the run's messages and errors. */
export function describeRun(report: Report): string {
    const changesByUrn = new Map(report.resources.filter(isChange).map((event) => [event.urn, event]));
    const lines = [...changesByUrn.values()].map(
        ({ operation, urn, type }) =>
            `  ${SYMBOLS[operation] ?? "±"} ${getResourceName(urn)}  (${getShortType(type)})`,
    );
    const notes = report.diagnostics
        .filter(({ severity }) => severity !== "error")
        .map(({ severity, message }) => (severity === "warning" ? `warning: ${message}` : message));
    const errors = extractErrors(report);
    if (lines.length === 0 && errors.length === 0) lines.push("  no change");
    return [...lines, ...new Set(notes), ...errors].join("\n");
}

/** Describes a failed run. A run without error messages was interrupted, so the advice is to repeat it. */
export function describeFailure({ message, report }: Pick<EngineError, "message" | "report">): string {
    return extractErrors(report).length > 0 ? describeRun(report) : `${message}.\nRun the command again.`;
}

/** Returns the run's error messages, without the engine's prefixes and its generic "update failed". */
export function extractErrors({ diagnostics }: Report): string[] {
    const errors = diagnostics.filter(({ severity }) => severity === "error").map(({ message }) => message);
    const messages = errors
        .filter((message) => !/^(preview|update) failed$/.test(message))
        .map((message) =>
            withoutLibraryFrames(message)
                .replace(/^\S+ resource '[^']*' has a problem:\s+(\w+: )?/, "")
                .replace(/^(Unhandled exception: )?\w*Error: /, ""),
        );
    // The engine reports a program's error twice, with and without a stack trace. Keep the longer message.
    return [...new Set(messages)].filter(
        (message, _, all) => !all.some((other) => other.startsWith(`${message}\n`)),
    );
}

/** Removes stack frames from an error message, except those in the user's program. */
function withoutLibraryFrames(message: string): string {
    const isLibraryFrame = (line: string): boolean =>
        /^\s+at /.test(line) && !line.includes("/project/index.ts");
    return message
        .split("\n")
        .filter((line) => !isLibraryFrame(line))
        .join("\n")
        .trimEnd();
}

function isChange({ operation, phase, type }: ResourceEvent): boolean {
    // The engine adds provider resources itself; the program does not declare them.
    if (type.startsWith("pulumi:providers:")) return false;
    return phase === "start" && !["same", "read", "discard"].includes(operation);
}

function getResourceName(urn: string): string {
    return urn.slice(urn.lastIndexOf("::") + 2);
}

function getShortType(type: string): string {
    return type.slice(type.lastIndexOf(":") + 1);
}
