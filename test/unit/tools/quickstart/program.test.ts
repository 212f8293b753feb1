/** The quickstart's own program, and the line that is added to it on purpose. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { transformSync } from "esbuild";
import { LOCKOUT_EDIT, insertLine } from "../../../../tools/quickstart/program";
import { readBlock } from "../../../support/shared/pages";

const PROGRAM = "examples/outscale/index.ts";

describe("insertLine", () => {
    test("adds the line below the first that holds the text, as far to the right", () => {
        const edit = { line: "new", below: "x" };
        expect(insertLine("a\n  b x\nc\nd x\n", edit)).toBe("a\n  b x\n  new\nc\nd x\n");
        expect(insertLine("x", edit)).toBe("x\nnew");
    });

    test("refuses where no line holds it, rather than to show a program that was not changed", () => {
        expect(() => insertLine("a\nb", { line: "new", below: 'x"y' })).toThrow(
            'no line of the program contains "x\\"y"',
        );
    });
});

test("the program compiles with the line that locks the operator out, and is without it otherwise", () => {
    const source = readFileSync(PROGRAM, "utf8");
    expect(source.split("\n").filter((line) => line.includes(LOCKOUT_EDIT.below))).toHaveLength(1);
    const { code } = transformSync(insertLine(source, LOCKOUT_EDIT), { loader: "ts" });
    expect(code).toContain('rules: { certificate: { cns: ["pipeline"] } }');
    expect(transformSync(source, { loader: "ts" }).code).not.toContain("rules:");
});

test("the README shows this program, without its comments", () => {
    const shown = readBlock("README.md", "What a preview shows", "ts");
    const bare = (source: string) => transformSync(source, { loader: "ts", minifyWhitespace: true }).code;
    expect(bare(shown)).toBe(bare(readFileSync(PROGRAM, "utf8")));
});

test("the root project runs this program", () => {
    expect(readFileSync("Pulumi.yaml", "utf8")).toContain("examples/outscale");
});
