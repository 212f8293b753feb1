/** The recorded outputs of `pulumi preview`, and a way to compare the comments on them. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { attachMark } from "../../../provider/shared/text/marks";

export function readRecordedPreview(name: string): string {
    return readFileSync(resolve(__dirname, "../../fixtures/previews", `${name}.txt`), "utf8");
}

/** Returns what a comment shows unfolded. Pulumi prints messages in any order, so the blocks are sorted. */
export function listVisibleBlocks(comment: string): readonly string[] {
    const [visible = ""] = comment.split("<details>");
    return visible.trim().split("\n\n").sort();
}

/** Returns a table's lines below their mark. Mocks print no marks, so the counts are taken from the heading. */
export function markTable(lines: readonly string[]): readonly string[] {
    const text = lines.join("\n");
    const count = (pattern: RegExp): number => Number(pattern.exec(text)?.[1] ?? 0);
    const mark = {
        losses: count(/^Who gets in .*\b(\d+) lose/m),
        gains: count(/^Who gets in .*\b(\d+) gain/m),
    };
    return attachMark({ severity: "info", text, mark }).split("\n");
}
