/** Holds README's version and install commands, and runs its example for GitHub Actions. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { z } from "zod";
import { FederatedCredentials } from "../../../sdk/aws";
import { deploy, type Program } from "../../../sdk/testing";
import { applyDiff, assertSays, PAGES, readBlock, runSource, shellBlocks } from "../../support/shared/pages";

const read = (path: string) => readFileSync(path, "utf8");

describe("the installation", () => {
    const { name, version } = z
        .object({ name: z.string(), version: z.string() })
        .parse(JSON.parse(read("package.json")));
    const tarball = `${name}-${version}.tgz`;

    test.each([
        ["README.md", "Install"],
        ["docs/start/install.md", "1. Install the package"],
    ])("in %s installs the file that `npm pack` writes, and names no other release", (page, heading) => {
        expect(shellBlocks(page, heading).slice(0, 2)).toEqual([
            "npm ci\nnpm pack\n",
            `npm install ./${tarball} @pulumi/pulumi\n`,
        ]);
        const releases = read(page).match(/(?<![\d.])\d+\.\d+\.\d+(?!\.?\d)/g);
        expect(new Set(releases)).toEqual(new Set([version]));
    });

    test("has this version's tarball on every page that names one", () => {
        const named = PAGES.flatMap((page) => read(page).match(/pulumi-portcullis-[\d.]+tgz/g) ?? []);
        expect(new Set(named)).toEqual(new Set([tarball]));
    });

    test("needs no tag or branch on any page", () => {
        expect(PAGES.filter((page) => /\.git[#@]/.test(read(page)))).toEqual([]);
    });
});

// The test that follows the guide holds the guide's sample.
test("the sample of the review is part of the guide's", () => {
    assertSays(
        readBlock("docs/start/review.md", "Review a change", "text"),
        readBlock("README.md", "Review any stack", "diff"),
    );
});

describe("the role for GitHub Actions", () => {
    const HEADING = "A role for GitHub Actions";
    const source = readBlock("README.md", HEADING, "ts");
    const moved = applyDiff(source, readBlock("README.md", HEADING, "diff"));

    function compileProgram(text: string): Program {
        return () => {
            runSource(text, { FederatedCredentials });
        };
    }

    test("prints the table of its change", async () => {
        const stack = await deploy(compileProgram(source));
        const { messages, warnings } = await stack.preview(compileProgram(moved));
        assertSays(messages.join("\n"), readBlock("README.md", HEADING, "diff", 1));
        expect(warnings).toEqual([]);
    });

    test.each([
        ["mian", "main", "looks like a typo"],
        ["repo:example*", "repo:example/shop:ref:refs/heads/main", "would let strangers in"],
    ])("refuses `%s`", async (mistake, correct, reason) => {
        expect(read("README.md")).toContain(`\`${mistake}\``);
        const stack = await deploy(compileProgram(source));
        await expect(stack.preview(compileProgram(source.replace(correct, mistake)))).rejects.toThrow(reason);
    });

    test("refuses the change if Pulumi runs as that role", async () => {
        const accountId = "123456789012";
        const caller = { accountId, arn: `arn:aws:sts::${accountId}:assumed-role/deploy/job` };
        const stack = await deploy(compileProgram(source), {
            mocks: { call: ({ token }) => (token.endsWith(":getCallerIdentity") ? caller : undefined) },
        });
        await expect(stack.preview(compileProgram(moved))).rejects.toThrow("would lock out");
    });
});
