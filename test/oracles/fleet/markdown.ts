/** GitHub's own Markdown parser, as the Python package cmarkgfm brings it. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** The HTML of each text. `python` is an interpreter that has cmarkgfm. */
export function renderMarkdown(python: string, texts: readonly string[]): readonly string[] {
    const html = execFileSync(python, [join(__dirname, "markdown.py")], {
        input: JSON.stringify(texts),
        encoding: "utf8",
        maxBuffer: 2 ** 30,
    });
    // The program answers with a list of as many texts.
    return JSON.parse(html) as readonly string[];
}
