/** Checks the comparison of wildcard patterns against regular expressions over all short texts. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    containsPattern,
    parsePattern,
    patternsOverlap,
    toLiteralPattern,
} from "../../../../../provider/shared/access/patterns";

const listTexts = (length: number): string[] =>
    length === 0 ? [""] : ["", ...listTexts(length - 1).flatMap((text) => [`a${text}`, `b${text}`])];
// Two patterns of four characters that overlap have a common text of at most eight.
const TEXTS = listTexts(8);
const pattern = fc.string({ unit: fc.constantFrom("a", "b", "*", "?"), maxLength: 4 });
const toRegExp = (text: string) => new RegExp(`^${text.replaceAll("*", ".*").replaceAll("?", ".")}$`);
const listMatches = (text: string) => TEXTS.filter((candidate) => toRegExp(text).test(candidate));

test("patterns overlap exactly if a text matches both", async () => {
    await fc.assert(
        fc.property(pattern, pattern, (a, b) => {
            const expected = listMatches(a).some((text) => toRegExp(b).test(text));
            expect(patternsOverlap(parsePattern(a), parsePattern(b))).toBe(expected);
        }),
    );
});

test("a pattern is never said to contain one that matches more", async () => {
    await fc.assert(
        fc.property(pattern, pattern, (outer, inner) => {
            const hasOtherMatch = listMatches(inner).some((text) => !toRegExp(outer).test(text));
            expect(hasOtherMatch && containsPattern(parsePattern(outer), parsePattern(inner))).toBe(false);
        }),
    );
});

test("a pattern contains exactly the texts that it matches", async () => {
    await fc.assert(
        fc.property(pattern, fc.constantFrom(...listTexts(4)), (outer, text) => {
            expect(containsPattern(parsePattern(outer), toLiteralPattern(text))).toBe(
                toRegExp(outer).test(text),
            );
        }),
    );
});

test.each([
    ["repo:acme/*", "repo:acme/app:*", true],
    ["repo:acme/app:*", "repo:acme/*", false],
    ["repo:acme/?", "repo:acme/*", false],
])("%s contains %s: %s", (outer, inner, expected) => {
    expect(containsPattern(parsePattern(outer), parsePattern(inner))).toBe(expected);
});

test("a star in a literal is no wildcard", () => {
    expect(patternsOverlap(toLiteralPattern("a*"), toLiteralPattern("ab"))).toBe(false);
});
