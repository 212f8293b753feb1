/** Builds plans of `pulumi preview --json` from messages, and compares the comments on plans. */

const STACK_URN = "urn:pulumi:prod::shop::pulumi:pulumi:Stack::shop-prod";

/** Returns what a comment shows unfolded. Pulumi prints messages in any order, so the blocks are sorted. */
export function listVisibleBlocks(comment: string): readonly string[] {
    const [visible = ""] = comment.split("<details>");
    return visible.trim().split("\n\n").sort();
}

/** Returns a plan with one update. A message that begins with "warning: " or "error: " has that severity. */
export function printPlan(messages: readonly string[], more: object = {}): string {
    const diagnostics = messages.map((text) => ({
        severity: /^(warning|error): /.exec(text)?.[1] ?? "info",
        message: `${text}\n`,
    }));
    const steps = [{ op: "same", urn: STACK_URN }];
    return JSON.stringify({ steps, diagnostics, changeSummary: { update: 1 }, ...more }, undefined, 4);
}
