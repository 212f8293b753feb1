/** The text of ~/.aws/config: one profile changes, every other byte stays. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    findSection,
    formatSection,
    readSection,
    withoutSection,
    withSection,
} from "../../../../../provider/aws/profile/section";
import { parseSettings } from "../../../../../provider/aws/profile/settings";
import { PortcullisError } from "../../../../../provider/shared/errors";

const at = (text: string, profile = "x") => findSection(text, profile, "/home/someone/.aws/config");
const put = (text: string, profile = "x", values: Record<string, string> = { credential_process: "p" }) => {
    const file = at(text, profile);
    return withSection(file, formatSection(file, values));
};
const take = (text: string, profile = "x") => withoutSection(at(text, profile));

const OTHERS = [
    "\uFEFF# mine\r\n[default]\r\nregion=eu-west-3\r\n\r\n",
    "[profile a]\ns3 =\n  max_concurrent_requests = 20\n  addressing_style = path\n\n; the end",
    '[profile "a b"]\nRegion : eu-west-1\n[sso-session s]\nsso_region = eu-west-1',
    "[profile a]\nregion = 1\n[profile a]\nregion = 2\n",
    "",
    "\n\n",
    "no section at all\r",
];

describe("a new section", () => {
    test("comes last, in the file's manner", () => {
        expect(put("[default]\nregion = r\n", "x", { credential_process: "p", region: "r" })).toBe(
            "[default]\nregion = r\n\n[profile x]\ncredential_process = p\nregion = r\n",
        );
        expect(put("[default]\r\nregion = r")).toBe(
            "[default]\r\nregion = r\r\n[profile x]\r\ncredential_process = p\r\n",
        );
        expect(put("", "default")).toBe("\n[default]\ncredential_process = p\n");
    });

    test.each(OTHERS)("goes again without a trace: %j", (text) => {
        const written = put(text);
        expect(written.startsWith(text)).toBe(true);
        expect(take(written)).toBe(text);
    });

    test("goes without a trace in any order, from any text", async () => {
        const line = fc.constantFrom(
            ...[
                "[default]",
                "[profile other]",
                "[preview]",
                " [x",
                "region = r",
                "s3 =",
                "  a = b",
                "#c",
                "",
            ],
            ...[";", " ", "\uFEFF", "]", "[profile b", "é = è"],
        );
        const text = fc
            .array(fc.tuple(line, fc.constantFrom("\n", "\r\n", "\r", "\n\n")), { maxLength: 8 })
            .chain((lines) => fc.constantFrom(lines.flat().join(""), lines.flat().slice(0, -1).join("")));
        const order = fc.shuffledSubarray(["x", "y", "z"], { minLength: 3 });
        await fc.assert(
            fc.property(text, order, order, (before, made, removed) => {
                const written = made.reduce((each, profile) => put(each, profile), before);
                for (const profile of made) expect(readSection(at(written, profile))).toMatch(/= p\r?\n$/);
                expect(removed.reduce((each, profile) => take(each, profile), written)).toBe(before);
            }),
            { numRuns: 500 },
        );
    });

    test("leaves what others wrote behind it since on lines of its own", () => {
        expect(take(`${put("[default]\nregion = r")}[profile b]\n`)).toBe(
            "[default]\nregion = r\n[profile b]\n",
        );
        expect(take(`${put("[default]\nregion = r\n")}\n# b\n[profile b]\n`)).toBe(
            "[default]\nregion = r\n\n# b\n[profile b]\n",
        );
        expect(take(`${put("")}[profile b]\n`)).toBe("[profile b]\n");
    });
});

describe("a section that is there", () => {
    const FOUND = "[profile x] # mine\nregion = r\ns3 =\n  a = b";

    test.each(["", "\n", "\n\n; of b\n[profile b]\nregion = r\n"])(
        "is replaced in its place, and given back: before %j",
        (after) => {
            const text = `[default]\n${FOUND}${after}`;
            expect(readSection(at(text))).toBe(FOUND + (after === "" ? "" : "\n"));
            const own = put(text);
            expect(own.startsWith("[default]\n[profile x]\ncredential_process = p\n")).toBe(true);
            expect(withSection(at(own), readSection(at(text)) ?? "")).toBe(text);
        },
    );

    test("is given back on lines of its own, where others wrote behind it since", () => {
        const own = `${put(FOUND)}[profile b]\n`;
        expect(withSection(at(own), FOUND)).toBe(`${FOUND}\n[profile b]\n`);
    });

    test.each([
        ['[profile "x"]', "x"],
        ["[profile 'x']", "x"],
        ["[ profile \t x ]", "x"],
        ["[profile x]; mine", "x"],
        ["\uFEFF[profile x]", "x"],
        ["[default]", "default"],
        ["[profile default]", "default"],
    ])("is found by %j", (header, profile) => {
        expect(readSection(at(`${header}\nregion = r\n`, profile))).toMatch(/^\[.*\n?region = r\n$/s);
    });

    test.each([
        "[x]",
        "[profile X]",
        "[sso-session x]",
        "[profilex]",
        "# [profile x]",
        "[default]",
        "[profile xy]",
    ])("is none of %j", (header) => {
        expect(readSection(at(`${header}\nregion = r\n`))).toBeUndefined();
    });

    test.each([
        [
            "[profile x]\nHIDDEN = 1\n[profile 'x']\n",
            /contains the profile "x" 2 times; nothing has been written/,
        ],
        ["[default]\nHIDDEN = 1\n  [profile x]\n", /contains the profile "x" with an indented header/],
    ])("is refused where tools disagree on it: %j", (text, problem) => {
        const found = (): unknown => at(text);
        expect(found).toThrow(PortcullisError);
        expect(found).toThrow(problem);
        expect(found).not.toThrow(/HIDDEN/);
    });
});

test("says its keys as written, with what is indented below them and what is repeated", () => {
    const text =
        "[profile x]\r\nRegion = r # no comment\r\n# c\r\ns3 =\r\n  a = b\r\n  c=d\r\nk=1=2\r\nk = 3\r\nbare\r\n";
    expect(parseSettings(text)).toEqual({
        region: "r # no comment",
        s3: "\na = b\nc=d",
        k: "1=2\n3",
        bare: "",
    });
});
