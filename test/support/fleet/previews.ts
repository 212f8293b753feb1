/** The recorded outputs of `pulumi preview`, and a way to compare the comments on them. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";

export function readRecordedPreview(name: string): string {
    return readFileSync(resolve(__dirname, "../../fixtures/previews", `${name}.txt`), "utf8");
}

/** Returns what a comment shows unfolded. Pulumi prints messages in any order, so the blocks are sorted. */
export function listVisibleBlocks(comment: string): readonly string[] {
    const [visible = ""] = comment.split("<details>");
    return visible.trim().split("\n\n").sort();
}
