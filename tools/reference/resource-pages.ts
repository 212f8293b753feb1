/** Renders the Markdown reference page of a resource. */
import { buildAllRows, renderArgumentTable, type OtherPage } from "./argument-tables";
import { renderTable } from "./markdown";
import { toPageFileName } from "./pages";
import type { ImportableResource } from "./resources";

/** @param earlierPages the pages of other resources, to which it refers for arguments that they share */
export function renderResourcePage(resource: ImportableResource, earlierPages: readonly OtherPage[]): string {
    const { name, comment, importInfo, arguments: args, outputs, secrets, createdBy } = resource;
    const requiredNames = Object.keys(args).filter((argument) => args[argument]?.isRequired);
    const exampleArgs = requiredNames.length === 0 ? "{}" : `{ ${requiredNames.join(", ")} }`;
    const outputRows = buildAllRows(outputs);
    const outputTable = renderTable(["output (bold: always set)", "type", "what it is"], outputRows);
    const secretsNote = `Encrypted in state, whatever you pass: ${secrets.map((secret) => `\`${secret}\``).join(", ")}.`;
    return [
        `# ${name}`,
        comment,
        `\`\`\`ts\nimport { ${importInfo.importName} } from "${importInfo.module}";\n\nnew ${importInfo.qualifiedName}(name, ${exampleArgs});\n\`\`\``,
        ...(createdBy.length === 0 ? [] : [formatCreatedBy(createdBy)]),
        "## Arguments",
        renderArgumentTable(args, earlierPages),
        ...(outputRows.length === 0 ? [] : ["## Outputs", outputTable]),
        ...(secrets.length === 0 ? [] : ["## Secrets", secretsNote]),
        "",
    ].join("\n\n");
}

function formatCreatedBy(components: readonly string[]): string {
    const links = components.map((component) => `[${component}](../${toPageFileName(component)})`);
    return `${links.join(" and ")} ${links.length === 1 ? "makes" : "make"} such resources where needed.`;
}
