/** Lists the manual's pages, and extracts their commands, programs and output samples for tests. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { compileFunction } from "node:vm";
import { transformSync } from "esbuild";
import { NOTES_MARKER } from "../../../tools/reference/pages";

/** The pages in docs/, without the ADRs. */
export const MANUAL: readonly string[] = readdirSync("docs", { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md") && !name.startsWith("adr/"))
    .map((name) => `docs/${name}`);

/** README, the pages of documentation, and the examples' READMEs. */
export const PAGES: readonly string[] = [
    "README.md",
    ...MANUAL,
    "examples/README.md",
    ...readdirSync("examples")
        .map((name) => `examples/${name}/README.md`)
        .filter((path) => existsSync(path)),
];

/** Returns a page's text without the part that `npm run reference` generates. */
export function readWrittenText(page: string): string {
    const text = readFileSync(page, "utf8");
    return /^docs\/reference\/(?!topics)/.test(page) ? (text.split(NOTES_MARKER)[1] ?? "") : text;
}

/** Returns the refusal that README shows. */
export function readReadmeRefusal(): string {
    return readBlock("README.md", "What a preview shows", "text").trimEnd();
}

/** Returns a page's text without its code blocks, so that shell comments are not taken for headings. */
export function proseOf(page: string): string {
    return readFileSync(page, "utf8").replaceAll(/^( *)```.*\n[^]*?^\1```$/gm, "");
}

export interface CodeBlock {
    /** The heading directly above it. */
    readonly heading: string;
    readonly language: string;
    readonly code: string;
}

export function listBlocks(page: string): readonly CodeBlock[] {
    // A block of code, or a heading.
    const parts = readFileSync(page, "utf8").matchAll(/^( *)```(.*)\n([^]*?)^\1```$|^#+ (.*)$/gm);
    const blocks: CodeBlock[] = [];
    let heading = "";
    for (const [, indent = "", language = "", code = "", title] of parts) {
        if (title !== undefined) heading = title;
        else blocks.push({ heading, language, code: code.replaceAll(new RegExp(`^${indent}`, "gm"), "") });
    }
    return blocks;
}

/** Returns one of the blocks in this language that are directly below the heading. */
export function readBlock(page: string, heading: string, language: string, index = 0): string {
    const blocks = listBlocks(page).filter(
        (block) => block.heading === heading && block.language === language,
    );
    return (
        blocks[index]?.code ?? assert.fail(`"${heading}" in ${page} lacks ${language} block ${index + 1}.`)
    );
}

/** Returns the page's `sh` blocks. With `heading`, returns only those directly below that heading. */
export function shellBlocks(page: string, heading?: string): readonly string[] {
    const blocks = listBlocks(page).filter(
        (block) => block.language === "sh" && (heading === undefined || block.heading === heading),
    );
    if (heading !== undefined && blocks.length === 0)
        throw new Error(`${page} has no commands below "${heading}".`);
    return blocks.map(({ code }) => code);
}

/** Applies a page's `diff` block to a program. */
export function applyDiff(source: string, diff: string): string {
    const readSide = (otherSign: string) =>
        diff
            .trimEnd()
            .split("\n")
            .filter((line) => !line.startsWith(otherSign))
            .map((line) => `${line.slice(1)}\n`)
            .join("");
    assert.ok(source.includes(readSide("+")), `This edit does not fit the program:\n${diff}`);
    return source.replace(readSide("+"), readSide("-"));
}

/** Runs a page's program, which finds `exported` in whatever it imports. Returns its exports. */
export function runSource(source: string, exported: object): object {
    const { code } = transformSync(source, { loader: "ts", format: "cjs" });
    const loaded = { exports: {} };
    Reflect.apply(compileFunction(code, ["require", "module"]), undefined, [() => exported, loaded]);
    return loaded.exports;
}

/** Ignores colours, marks, and how lines are indented and wrapped. `…` stands for what a text leaves out. */
export function assertSays(printed: string, ...texts: readonly string[]): void {
    const squeeze = (text: string) =>
        stripVTControlCharacters(text)
            .replaceAll(/\[portcullis [\w =]+\]/g, "")
            .replaceAll(/\s+/g, " ")
            .trim();
    for (const text of texts) {
        let rest = squeeze(printed);
        for (const part of text.split("…").map(squeeze)) {
            assert.ok(rest.includes(part), `"${part}" is missing, or out of order, in:\n${printed}`);
            rest = rest.slice(rest.indexOf(part) + part.length);
        }
    }
}

/**
 * Asserts that a start page's output sample is what was printed. Write the arguments as literals: the manual's unit
 * tests look for such a call for each sample.
 */
export function assertShown(printed: string, page: string, heading: string, index = 0): void {
    assertSays(printed, readBlock(`docs/start/${page}.md`, heading, "text", index));
}

/** Shell syntax and file utilities, which `commandsIn` leaves out. */
const PLUMBING =
    /^(for|do|done|cd|cp|mv|mkdir|echo|export|jq|base64|umask|git add|read|unset|set -e)\b|^\w+=|^[()]$/;

/** Splits a shell script into single commands, without comments and plumbing. */
export function commandsIn(text: string): readonly string[] {
    // A quoted text, a comment, the end of a command, or anything else.
    const parts = text
        .replaceAll("\\\n", " ")
        .matchAll(/('[^']*'|"(?:\\.|[^"\\])*")|(?<=^|\s)(#.*)|(&&|(?<!>)&|[\n;|])|[^]/gm);
    const commands = [""];
    for (const [part, , comment, end] of parts) {
        if (end !== undefined) commands.push("");
        else if (comment === undefined) commands.push(`${commands.pop() ?? ""}${part}`);
    }
    return commands
        .map((command) => command.trim().replaceAll(/\s+/g, " ").replace(/^do /, "").replace(/^npx /, ""))
        .filter((command) => command !== "" && !PLUMBING.test(command));
}
