/** Renders the Markdown reference pages of components, and the index of all reference pages. */
import { listParts, renderArgumentTable, type OtherPage } from "./argument-tables";
import type { ComponentInfo } from "./components";
import { formatCell, readFirstSentence, renderTable } from "./markdown";
import type { ImportableResource } from "./resources";

export const NOTES_MARKER =
    "<!-- `npm run reference` generates the text above, and keeps the text below. -->";

/** `DevelopmentVault` takes arguments of its parts directly, so no comment names them. */
const DEVELOPMENT_VAULT_PARTS = ["VaultCluster", "VaultPki"];

/**
 * Renders a component's page.
 * @param example a short program that declares the component
 * @param pages the pages of all components and resources, among which are those of its parts
 */
export function renderComponentPage(
    { name, comment, arguments: args, outputs }: ComponentInfo,
    example: string,
    pages: readonly OtherPage[],
): string {
    const parts = name === "DevelopmentVault" ? DEVELOPMENT_VAULT_PARTS : listParts(args);
    return [
        `# ${name}`,
        comment,
        `\`\`\`ts\n${example.trim()}\n\`\`\``,
        "## Arguments",
        renderArgumentTable(
            args,
            pages.filter((page) => parts.includes(page.name)),
        ),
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
        formatCell(readFirstSentence(comment)),
    ]);
    const resourceRows = resources.map(({ name, comment, importInfo }) => [
        `[${importInfo.qualifiedName}](resources/${toPageFileName(name)})`,
        `\`${importInfo.module}\``,
        formatCell(readFirstSentence(comment)),
    ]);
    return [
        "# Reference",
        "## Components",
        "Each page has a short program, and lists the component's arguments and outputs. In an argument's name, `*` stands for a key of your choice, and `[]` for each entry of a list.",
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

/** Returns a page's file name, such as `account-mfa.md` for AccountMfa. */
export function toPageFileName(name: string): string {
    return `${name.replaceAll(/(?<=[a-z\d])(?=[A-Z])/g, "-").toLowerCase()}.md`;
}
