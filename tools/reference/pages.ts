/** Renders the Markdown reference pages of components, and the index of all reference pages. */
import type { ComponentInfo } from "./components";
import type { ImportableResource } from "./resources";
import type { Argument, Shape } from "./shape";

export const NOTES_MARKER =
    "<!-- `npm run reference` generates the text above, and keeps the text below. -->";

/** Renders a component's page. @param example a short program that declares the component */
export function renderComponentPage(
    { name, comment, arguments: args, outputs }: ComponentInfo,
    example: string,
): string {
    return [
        `# ${name}`,
        comment,
        `\`\`\`ts\n${example.trim()}\n\`\`\``,
        "## Arguments",
        "A `*` stands for a key of your choice, and `[]` for each entry of a list. Required arguments are in bold.",
        renderTable(["argument", "type", "what it is"], buildArgumentRows(args, "")),
        "## Outputs",
        renderTable(
            ["output", "what it is"],
            Object.entries(outputs).map(([output, { comment: text }]) => [`\`${output}\``, formatCell(text)]),
        ),
        "",
    ].join("\n\n");
}

export function renderIndexPage(
    components: readonly ComponentInfo[],
    resources: readonly ImportableResource[],
    commands: readonly { readonly name: string; readonly summary: string }[],
    topicsByFile: ReadonlyMap<string, string>,
): string {
    const commandRows = commands.map(({ name, summary }) => [
        `[portcullis ${name}](commands/${name}.md)`,
        summary,
    ]);
    const topicLinks = [...topicsByFile].map(
        ([file, text]) => `- [${/^# (.*)/.exec(text)?.[1] ?? file}](topics/${file})`,
    );
    const componentRows = components.map(({ name, comment, module }) => [
        `[${name}](${toPageFileName(name)})`,
        `\`${module}\``,
        firstSentence(comment),
    ]);
    const resourceRows = resources.map(({ name, comment, importInfo }) => [
        `[${importInfo.qualifiedName}](resources/${toPageFileName(name)})`,
        `\`${importInfo.module}\``,
        firstSentence(comment),
    ]);
    return [
        "# Reference",
        "## Components",
        "Each page has a short program, and lists the component's arguments and outputs.",
        renderTable(["component", "import from", ""], componentRows),
        "## Resources",
        "Programs can declare these too. Where a component makes them for you, the page says so.",
        renderTable(["resource", "import from", ""], resourceRows),
        "## Commands",
        renderTable(["command", ""], commandRows),
        "## Other topics",
        ["- [Exit codes](exit-codes.md)", "- [Limits and file formats](limits.md)", ...topicLinks].join("\n"),
        "",
    ].join("\n\n");
}

function firstSentence(comment: string): string {
    return formatCell(comment.split(/(?<=[.:;])\s/)[0] ?? "").replace(/[:;]$/, ".");
}

/** Returns a page's file name, such as `account-mfa.md` for AccountMfa. */
export function toPageFileName(name: string): string {
    return `${name.replaceAll(/(?<=[a-z\d])(?=[A-Z])/g, "-").toLowerCase()}.md`;
}

export function buildArgumentRows(
    args: Readonly<Record<string, Argument>>,
    pathPrefix: string,
): readonly (readonly string[])[] {
    return Object.entries(args).flatMap(([name, { shape, isRequired, comment }]) => {
        const path = `${pathPrefix}${name}`;
        const nameCell = isRequired ? `**\`${path}\`**` : `\`${path}\``;
        return [[nameCell, `\`${formatType(shape)}\``, formatCell(comment)], ...buildNestedRows(shape, path)];
    });
}

function buildNestedRows(shape: Shape, path: string): readonly (readonly string[])[] {
    switch (shape.kind) {
        case "object":
            return buildArgumentRows(shape.properties, `${path}.`);
        case "table":
            return buildNestedRows(shape.of, `${path}.*`);
        case "list":
            return buildNestedRows(shape.of, `${path}[]`);
        case "text":
        case "number":
        case "boolean":
        case "other":
            return [];
    }
}

/** Describes a type in plain words, such as "list of object". The kind "text" is a string; "table" is a map. */
function formatType(shape: Shape): string {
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
