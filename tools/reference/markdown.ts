/** Formats types, comments and tables as Markdown. */
import type { Shape } from "./shape";

/** Describes a type in plain words, such as "list of object". The kind "text" is a string; "table" is a map. */
export function formatType(shape: Shape): string {
    switch (shape.kind) {
        case "text":
            // `shape.text` is the TypeScript source of the type. Quotes in it indicate string literals.
            return shape.text.includes('"') ? sortUnion(shape.text) : "string";
        case "list":
            return `list of ${formatType(shape.of)}`;
        case "table":
            return `${formatType(shape.of)} by name`;
        case "object":
            return "object";
        case "number":
        case "boolean":
        case "other":
            return sortUnion(shape.text);
    }
}

/** Sorts the members of a union type. The compiler's order changes with edits to unrelated sources. */
export function sortUnion(union: string): string {
    // Skip nested types, whose inner " | " would be split too.
    if (/[{<(]/.test(union)) return union;
    const parts = union.split(" | ");
    return parts.sort((left, right) => left.localeCompare(right, "en", { numeric: true })).join(" | ");
}

/** Formats a comment as a single line for a table cell. */
export function formatCell(text: string): string {
    // Escape "<" outside backticks, where Markdown would read it as HTML.
    const parts = text.replaceAll(/\s*\n\s*/g, " ").split(/(`[^`]*`)/);
    return parts.map((part) => (part.startsWith("`") ? part : part.replaceAll("<", "\\<"))).join("");
}

export function renderTable(headers: readonly string[], rows: readonly (readonly string[])[]): string {
    const renderRow = (cells: readonly string[]): string =>
        `| ${cells.map((cell) => cell.replaceAll(/(?<!\\)\|/g, "\\|")).join(" | ")} |`;
    return [renderRow(headers), renderRow(headers.map(() => "---")), ...rows.map(renderRow)].join("\n");
}

export function readFirstSentence(comment: string): string {
    return (comment.split(/(?<=[.:;])\s/)[0] ?? "").replace(/[:;]$/, ".");
}
