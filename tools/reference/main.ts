/** `npm run reference`: generates the reference pages, package schema and argument specs from the types. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readCommands, renderCommandPage, renderExitCodesPage } from "./command-pages";
import { renderLimitsPage } from "./limits-page";
import { readComponents } from "./components";
import type { Schema } from "../../sdk/plugin/schema";
import { renderArgumentLists, renderResourceLimits } from "./argument-lists";
import { listPropertyNames } from "./argument-names";
import { renderArgumentSpecs } from "./argument-specs";
import { NOTES_MARKER, toPageFileName, renderIndexPage, renderComponentPage } from "./pages";
import { renderResourcePage } from "./resource-pages";
import { isImportable, readResources } from "./resources";
import { checkSchemas } from "./load-schemas";
import { PACKAGE, readProviderInputs, renderPackageSchema } from "./schema";
import { SchemaTypeConverter } from "./schema-types";
import { loadSources, type Sources } from "./sources";

const ROOT = resolve(__dirname, "..", "..");
const PAGES_FOLDER = "docs/reference";
/** Holds an example program for each component, named like the component's page. */
const EXAMPLES_FOLDER = "examples/reference";
/** Holds the pages that belong to no single component or command, and are written by hand. */
const TOPICS_FOLDER = `${PAGES_FOLDER}/topics`;
const SCHEMA_FILE = "generated/schema.json";

/** Returns the content of every generated file, by its path in the repository. */
export function generateReferenceFiles(sources: Sources = loadSources(ROOT)): ReadonlyMap<string, string> {
    const { root } = sources;
    const components = readComponents(sources);
    const resources = readResources(sources);
    const importableResources = resources.filter(isImportable);
    const commands = readCommands();
    const topics = new Map(
        readdirSync(join(root, TOPICS_FOLDER)).map((name) => [
            name,
            readFileSync(join(root, TOPICS_FOLDER, name), "utf8"),
        ]),
    );
    const schema = renderPackageSchema(sources, components, resources);
    // The cast is safe: the line above has rendered a schema.
    const names = listPropertyNames(JSON.parse(schema) as Schema);
    const converter = new SchemaTypeConverter(sources, PACKAGE);
    const inputs = new Map(
        resources.map((each) => [each.token, readProviderInputs(each, sources, converter)]),
    );
    const resourcePages = importableResources.map((each) => ({ ...each, file: toPageFileName(each.name) }));
    const pages = [
        ...components.map((each) => ({ ...each, file: toPageFileName(each.name) })),
        ...resourcePages.map((page) => ({ ...page, file: `resources/${page.file}` })),
    ];
    const files = [
        ["generated/component-arguments.ts", renderArgumentSpecs(components, names)],
        ["generated/resource-limits.ts", renderResourceLimits(inputs)],
        ["generated/argument-lists.json", renderArgumentLists(root, components, resources)],
        [SCHEMA_FILE, schema],
        [`${PAGES_FOLDER}/README.md`, renderIndexPage(components, importableResources, commands, topics)],
        [`${PAGES_FOLDER}/exit-codes.md`, renderExitCodesPage(commands)],
        [`${PAGES_FOLDER}/limits.md`, renderLimitsPage()],
        ...commands.map(
            (command) => [`${PAGES_FOLDER}/commands/${command.name}.md`, renderCommandPage(command)] as const,
        ),
        ...components.map((component) => {
            const pageFile = toPageFileName(component.name);
            const example = readFileSync(join(root, EXAMPLES_FOLDER, pageFile.replace(/md$/, "ts")), "utf8");
            return [`${PAGES_FOLDER}/${pageFile}`, renderComponentPage(component, example, pages)] as const;
        }),
        ...resourcePages.map((resource, index) => {
            const path = `${PAGES_FOLDER}/resources/${resource.file}`;
            return [path, renderResourcePage(resource, resourcePages.slice(0, index))] as const;
        }),
    ] as const;
    const oxfmt = join(root, "node_modules", ".bin", "oxfmt");
    const format = (path: string, input: string): string =>
        execFileSync(oxfmt, [`--stdin-filepath=${path}`], { cwd: root, input, encoding: "utf8" });
    // Skip formatting Markdown: oxfmt would pad every table cell to the width of the longest.
    return new Map(
        files.map(([path, text]) => [
            path,
            path.endsWith(".md") ? text + readNotes(join(root, path)) : format(path, text),
        ]),
    );
}

/** Returns the hand-written end of a page, with its marker. */
function readNotes(file: string): string {
    const text = existsSync(file) ? readFileSync(file, "utf8") : "";
    return text.includes(NOTES_MARKER) ? text.slice(text.indexOf(NOTES_MARKER)) : "";
}

function main(): void {
    const sources = loadSources(ROOT);
    const files = generateReferenceFiles(sources);
    for (const [path, text] of files) {
        const file = join(ROOT, path);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, text);
    }
    // The schemas import generated files, so they are loaded last.
    checkSchemas(readComponents(sources));
    const otherPaths = [...files.keys()].filter((path) => !path.startsWith(PAGES_FOLDER));
    console.log(`${files.size} files written: ${[PAGES_FOLDER, ...otherPaths].join(", ")}.`);
}

if (require.main === module) main();
