/** JSON and YAML from users: what is accepted, and what an error says about the rest. */
import * as fc from "fast-check";
import { describe, expect, test } from "@jest/globals";
import { parse, stringify } from "yaml";
import { parseJson } from "../../../../../provider/shared/input/json";
import { parseYaml } from "../../../../../provider/shared/input/yaml";

const nest = (levels: number): string => "[".repeat(levels) + "]".repeat(levels);

function succeeds(action: () => unknown): boolean {
    try {
        action();
        return true;
    } catch {
        return false;
    }
}

describe("JSON", () => {
    test("is accepted exactly when JSON.parse accepts it", async () => {
        const insert = fc.constantFrom(
            "",
            ",",
            '"',
            "\\",
            "\n",
            " ",
            "]",
            "}",
            "0",
            "-",
            ".",
            "e",
            "\0",
            "\u00a0",
            "\t",
            ":",
        );
        await fc.assert(
            fc.property(fc.json({ maxDepth: 3 }), fc.nat(), fc.nat(1), insert, (json, place, cut, added) => {
                const at = place % json.length;
                const text = json.slice(0, at) + added + json.slice(at + cut);
                const isAccepted = succeeds(() => {
                    parseJson(text, "It", { mayRepeat: () => true });
                });
                expect(isAccepted).toBe(succeeds(() => JSON.parse(text)));
            }),
            { numRuns: 1_000 },
        );
    });

    test.each([
        ['{\n "a": 1,\n}', "syntax error at line 2, column 8. Remove the comma after the last item."],
        ['[\n "C:\\secret"]', "syntax error at line 2, column 2. Write each backslash twice"],
        ['{"a": "secret"', "CloseBraceExpected"],
        ['{"a": {"b": 1,\n"\\u0062": "secret"}}', 'has a duplicate key "b" at line 2'],
        ['{"a\\\\": 1, "b" : "\\": secret", "b": 2}', 'has a duplicate key "b" at line 1'],
        ["-----BEGIN secret", "It is not JSON."],
        ['{"a": secret}', "syntax error at line 1, column 7"],
        ["// secret\n{}", "Remove the comment"],
        ["\uFEFF \n", "It is empty."],
        [nest(501), "the limit of 500 levels"],
        [nest(1_000_000), "the limit of 500 levels"],
    ])("error %# names the cause, and no value", (text, message) => {
        expect(() => parseJson(text, "It")).toThrow(message);
        expect(() => parseJson(text, "It")).not.toThrow("secret");
    });

    test("may be nested up to the limit, and repeat a key in another object", () => {
        expect(parseJson(nest(500), "It")).toHaveLength(1);
        expect(parseJson('{"a":{"a":1,"b":[{"a":1},{"a":1}]},"b":1}', "It")).toHaveProperty("b", 1);
    });

    test.each(["\uFEFF", "\uFEFF\uFEFF"])("may begin with %j", (mark) => {
        expect(parseJson(`${mark}{"a":1}`, "It")).toEqual({ a: 1 });
    });
});

describe("YAML", () => {
    test("has the value that the library gives it, with aliases", async () => {
        await fc.assert(
            fc.property(fc.jsonValue({ maxDepth: 3 }), (value) => {
                const text = stringify({ first: value, again: [value] });
                expect(parseYaml(text, "It")).toEqual(parse(text));
            }),
        );
    });

    test("may be nested up to the limit, and use one anchor very often", () => {
        expect(parseYaml(nest(500), "It")).toHaveLength(1);
        expect(parseYaml(`- &a {b: 1}\n${"- *a\n".repeat(2_000)}`, "It")).toHaveLength(2_001);
    });

    const doubling = Array.from({ length: 30 }, (_, n) => `k${n + 1}: &k${n + 1} [*k${n}, *k${n}]\n`).join(
        "",
    );
    test.each([
        ['a: 1\n"a": 2', 'duplicate key "a" at line 2'],
        ["a: 1\n---\nb: 2", "at line 2 (MULTIPLE_DOCS)"],
        ["a: &a [*a]", "invalid alias at line 1"],
        [`k0: &k0 x\n${doubling}`, "more than 1,000,000 values"],
        [nest(5_000), "the limit of 500 levels"],
        [`${"- ".repeat(50_000)}a`, "the limit of 500 levels"],
    ])("error %# names the cause", (text, message) => {
        expect(() => parseYaml(text, "It")).toThrow(message);
    });
});

test.each([
    ["has an invalid merge", "%YAML 1.1\n---\n<<: 1"],
    ["a list or a mapping as a key at line 1", "name: {{ account }}"],
    ["nested deeper", `a: &a ${nest(300)}\nb: ${nest(300).replace("[]", "[*a]")}`],
])("YAML is refused: %s", (reason, text) => {
    expect(() => parseYaml(text, "The file")).toThrow(reason);
});
