/** Other people's words on a terminal: every character that would steer it is shown by its code, and the rest stays. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { PortcullisError } from "../../../../../provider/shared/errors";
import { escapeMultiline, escapeControls } from "../../../../../provider/shared/text/escape-controls";

const evil = "a\u001b[2K\u009b1A\r\u0085\u2028\u202eb\n\tc";

test("what would steer a terminal is shown by its code", () => {
    const shown = "a\\u{1b}[2K\\u{9b}1A\\u{d}\\u{85}\\u{2028}\\u{202e}b";
    expect(escapeControls(evil)).toBe(`${shown}\\u{a}\\u{9}c`);
    expect(escapeMultiline(evil)).toBe(`${shown}\n    c`);
    expect(escapeMultiline("one\r\ntwo")).toBe("one\ntwo");
});

test("no text has any of it left, and one that had none is as it was", async () => {
    await fc.assert(
        fc.property(fc.string({ unit: "binary" }), (text) => {
            const shown = escapeControls(text);
            expect(shown).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u);
            expect(escapeControls(shown)).toBe(shown);
            if (!/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(text)) expect(shown).toBe(text);
        }),
        { numRuns: 1_000 },
    );
});

test("an error that quotes somebody's words steers nothing", () => {
    const error = new PortcullisError({
        code: "InvalidInput",
        problem: `"${evil}" is no name.`,
        remedy: evil,
    });
    expect(error.message).toBe(`"${escapeMultiline(evil)}" is no name. ${escapeMultiline(evil)}`);
    expect([error.problem, error.remedy]).toEqual([
        `"${escapeMultiline(evil)}" is no name.`,
        escapeMultiline(evil),
    ]);
});
