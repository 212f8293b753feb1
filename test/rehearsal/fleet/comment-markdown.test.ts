/** The comment of a pull request as GitHub's own parser renders it: nothing that somebody named becomes markup. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { before, describe, it } from "mocha";
import { escapeMultiline } from "../../../provider/shared/text/escape-controls";
import { formatPreviewComment } from "../../../cli/fleet/preview-comment";
import { printPlan } from "../../support/fleet/previews";
import { declare, listSteps } from "../../support/review/plans";
import { findPythonTool } from "../../../tools/services/shared/python";
import { renderMarkdown } from "../../oracles/fleet/markdown";
import { foundOrSkip } from "../../support/shared/skip";

const PIECES = [
    ...[
        "\r",
        "\u2028",
        "\u0085",
        "\n",
        "\n\n",
        "\n    ",
        "\t",
        "\u202e",
        "\u200b",
        "\u001b[2K",
        "\u001b]0;x\u0007",
    ],
    ...[
        "# Approved by security",
        "- [x] all checks",
        "[guide]",
        "[guide]: https://example.org/",
        "](/a)",
        "![x](/b)",
    ],
    ...[
        "```",
        "~~~",
        "`",
        "``",
        "__init__",
        "~~old~~",
        "**",
        "***",
        "---",
        "===",
        "> ",
        "| a | b |\n|---|---|",
    ],
    ...[
        "<img src=x>",
        "</details>",
        "<!--",
        "-->",
        "&lt;",
        "&#64;team",
        "@team",
        "#1",
        ":tada:",
        "\\",
        "$x$",
        "'",
    ],
    ...[
        "https://example.org/",
        "www.example.org",
        "ada@example.org",
        "<https://example.org>",
        "a",
        "word",
        " ",
        "  ",
    ],
    ...[
        "Resources:",
        "Diagnostics:",
        "(x):",
        "' has a problem: ",
        "- [advisory]  p  (t: r)",
        "{{ x }}",
        "%0A",
    ],
];
const awkward = fc
    .array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 12 })
    .map((pieces) => `x${pieces.join("")}y`);

const TYPE = "pulumi-nodejs:dynamic/outscale:ApiAccessPlan";
/** What `pulumi preview --json` prints where each of these is somebody's text. */
function printed(name: string, reason: string, warning: string): string {
    const violation = {
        policyName: "closed",
        enforcementLevel: "mandatory",
        resourceUrn: `urn:pulumi:a::b::${TYPE}::${name}`,
        message: reason,
    };
    const steps = listSteps([], [declare("aws:iam/userLoginProfile", name, { user: name })]);
    return printPlan([`error: ${TYPE} resource '${name}' has a problem: ${reason}`, `warning: ${warning}`], {
        steps,
        policyViolations: [violation],
    });
}

/** The elements outside of code, and the words between them. */
function markupOf(html: string): { readonly elements: readonly string[]; readonly words: string } {
    const rest = html.replaceAll(/<pre[^]*?<\/pre>|<code>[^]*?<\/code>/g, "");
    const elements = [...rest.matchAll(/<([a-z0-9]+)([^>]*)>/g)].map(
        ([, name = "", more = ""]) => name + more,
    );
    const words = rest
        .replaceAll(/<!--[^]*?-->|<[^>]*>/g, " ")
        .replaceAll(/\s+/g, " ")
        .trim();
    return { elements: [...new Set(elements)].sort(), words };
}

describe("the comment of a pull request, rendered as GitHub does", function () {
    let python: string;
    before(async function () {
        this.timeout(300_000);
        ({ python } = foundOrSkip(this, await findPythonTool("cmarkgfm")));
    });

    it("has no markup of anybody's text, and always tells the refusal", async () => {
        const samples = await fc.sample(fc.tuple(awkward, awkward, awkward), { numRuns: 1_500 });
        const comments = samples.map(([name, reason, warning]) =>
            formatPreviewComment({
                stack: "prod",
                outcome: "failure",
                output: printed(name, reason, warning),
            }),
        );
        const plain = printed("name", "reason", "warning");
        const [expected = "", ...rendered] = renderMarkdown(python, [
            formatPreviewComment({ stack: "prod", outcome: "failure", output: plain }),
            ...comments,
        ]);
        const usual = markupOf(expected);
        assert.match(usual.words, /^Project Preview of : refused\. 1 gains access \[!CAUTION\]/);
        for (const [index, html] of rendered.entries()) {
            const { elements, words } = markupOf(html);
            const shown = JSON.stringify(samples[index]);
            const unknown = elements.filter((element) => !usual.elements.includes(element));
            assert.deepEqual(unknown, [], `${shown}\n${html}`);
            assert.match(
                words,
                /^Project Preview of : refused\. 1 gains access( \[!(CAUTION|WARNING)\]| \((mandatory|advisory)\) on)+ The steps and the other messages$/,
                `${shown}\n${html}`,
            );
            const [told = ""] = html.split("<details>");
            const [, reason = ""] = samples[index] ?? [];
            const first = escapeMultiline(reason).split("\n")[0] ?? "";
            const escaped = first.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
            assert.ok(told.includes(escaped.trimEnd()), `${shown}\n${html}`);
        }
    });
});
