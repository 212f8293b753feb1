/** Finds the tables of who gains and loses access, and the warnings, among the messages of a Pulumi run. */
import type { DiagnosticEvent } from "@pulumi/pulumi/automation";
import { parseResourceName } from "../../provider/engine/exported-state";
import { removeColorCodes } from "./failures";
import { HANDOVER_HEADING, parseHeading } from "../../provider/shared/access/table";

/** The start of the line above a table, if the resource has an explicit provider. Source: provider/engine/serve.ts. */
const PROVIDER_PREFIX = 'With the provider "';
/** A table's later lines: a loss or a gain, a heading, an indented row, or its continuation. */
export const TABLE_ROW = /^([-+] |(?!With the provider ")[A-Z].*:$| {2}\S| {16})/;

/** Matches a warning about the setup of the machine that runs Pulumi. It says nothing about the change. */
export const MACHINE_WARNING =
    /^(using pulumi-\S+ from \$PATH at |A new version of Pulumi |You are running a very old version )/;

/** A provider can only print plain lines, so it marks its warnings. Source: provider/shared/access/text.ts. */
const WARNING_MARK = "warning: ";

/** Checks whether a table begins with `line`. Both lines must be free of the engine's indentation. */
export function startsAccessTable(line: string, nextLine = ""): boolean {
    const heading = line.startsWith(PROVIDER_PREFIX) ? nextLine : line;
    return heading === HANDOVER_HEADING || parseHeading(heading) !== undefined;
}

/**
 * Separates the tables from the other lines.
 * @param indent the engine's indentation of messages, which is removed from the tables
 */
export function extractAccessTables(
    lines: readonly string[],
    indent = "",
): Record<"tables" | "others", readonly string[]> {
    const tables: string[][] = [];
    const others: string[] = [];
    const unindent = (line = ""): string => (line.startsWith(indent) ? line.slice(indent.length) : "");
    let table: string[] | undefined;
    for (const [index, line] of lines.entries()) {
        const text = unindent(line);
        const followsProviderLine = table?.length === 1 && table[0]?.startsWith(PROVIDER_PREFIX) === true;
        if (table !== undefined && (followsProviderLine || TABLE_ROW.test(text))) {
            table.push(text);
        } else if (startsAccessTable(text, unindent(lines[index + 1]))) {
            table = [text];
            tables.push(table);
        } else {
            table = undefined;
            others.push(line);
        }
    }
    return { tables: tables.map((tableLines) => tableLines.join("\n")), others };
}

export function findAccessTables(events: readonly DiagnosticEvent[]): readonly string[] {
    return listNotes(events).flatMap((lines) => extractAccessTables(lines).tables);
}

/** Returns each warning once, after the name of its component or explicit provider. */
export function findWarnings(events: readonly DiagnosticEvent[]): readonly string[] {
    const logged = events.flatMap(({ severity, message, urn }) => {
        const text = removeColorCodes(message).trim();
        if (severity !== "warning" || MACHINE_WARNING.test(text)) return [];
        // The stack's own name differs in every account, and would keep equal warnings apart.
        const hasName = urn !== undefined && urn !== "" && !urn.includes("::pulumi:pulumi:Stack::");
        return hasName ? `${parseResourceName(urn)}: ${text}` : text;
    });
    const printed = listNotes(events).flatMap((lines) =>
        lines.flatMap((line, index) => {
            if (!line.startsWith(WARNING_MARK)) return [];
            const [text, lineAbove = ""] = [line.slice(WARNING_MARK.length), lines[index - 1]];
            return lineAbove.startsWith(PROVIDER_PREFIX) ? `${lineAbove} ${text}` : text;
        }),
    );
    return [...new Set([...logged, ...printed])];
}

/** A provider's output arrives line by line, mixed with other messages, so the lines are grouped by their source. */
function listNotes(events: readonly DiagnosticEvent[]): readonly (readonly string[])[] {
    const linesBySource = new Map<string, string[]>();
    for (const { severity, urn = "", streamID = 0, message } of events) {
        if (severity !== "info") continue;
        const source = `${streamID} ${urn}`;
        const lines = linesBySource.get(source) ?? [];
        lines.push(...removeColorCodes(message).trimEnd().split("\n"));
        linesBySource.set(source, lines);
    }
    return [...linesBySource.values()];
}
