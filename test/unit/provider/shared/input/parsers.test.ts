/** JSON, YAML and XML from users: what is accepted, and what an error says about the rest. */
import fc from "fast-check";
import { describe, expect, test } from "@jest/globals";
import { parse, stringify } from "yaml";
import { parseStateJson } from "../../../../../provider/engine/state-json";
import { checkJson, parseJson } from "../../../../../provider/shared/input/json";
import { LIMITS } from "../../../../../provider/shared/input/limits";
import { findXmlLimitError } from "../../../../../provider/shared/input/xml";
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
    test("is accepted exactly when JSON.parse accepts it", () => {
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
            ":",
        );
        fc.assert(
            fc.property(fc.json({ maxDepth: 3 }), fc.nat(), fc.nat(1), insert, (json, place, cut, added) => {
                const at = place % json.length;
                const text = json.slice(0, at) + added + json.slice(at + cut);
                const isAccepted = succeeds(() => {
                    checkJson(text, "It", { mayRepeat: () => true });
                });
                expect(isAccepted).toBe(succeeds(() => JSON.parse(text)));
            }),
            { numRuns: 1_000 },
        );
    });

    test.each([
        ['{\n "a": 1,\n}', "syntax error at line 2, column 8. Remove the comma after the last item."],
        ['[\n "C:\\secret"]', "syntax error at line 2, column 5. Write each backslash twice"],
        ['{"a": "secret"', "it ends too early"],
        ['{"a": {"b": 1,\n"\\u0062": "secret"}}', 'has a duplicate key "b" at line 2'],
        ["-----BEGIN secret", "It is not JSON."],
        [nest(101), "the limit of 100 levels"],
        [`[${"0,".repeat(99_999)}0]`, "more than 100,000 values"],
    ])("error %# names the cause, and no value", (text, message) => {
        expect(() => parseJson(text, "It")).toThrow(message);
        expect(() => parseJson(text, "It")).not.toThrow("secret");
    });

    test("is read up to the limits", () => {
        expect(parseJson(nest(100), "It")).toHaveLength(1);
        expect(parseJson(`[${"0,".repeat(99_998)}0]`, "It")).toHaveLength(99_999);
    });
});

describe("YAML", () => {
    test("has the value that the library gives it, with aliases", () => {
        fc.assert(
            fc.property(fc.jsonValue({ maxDepth: 3 }), (value) => {
                const text = stringify({ first: value, again: [value] });
                expect(parseYaml(text, "It")).toEqual(parse(text));
            }),
        );
    });

    const doubling = Array.from({ length: 30 }, (_, n) => `k${n + 1}: &k${n + 1} [*k${n}, *k${n}]\n`).join(
        "",
    );
    test.each([
        ['a: 1\n"a": 2', 'duplicate key "a" at line 2'],
        ["a: 1\n---\nb: 2", "at line 2 (MULTIPLE_DOCS)"],
        ["a: &a [*a]", "invalid alias at line 1"],
        [`k0: &k0 x\n${doubling}`, "more than 200,000 values"],
        [nest(5_000), "the limit of 100 levels"],
    ])("error %# names the cause", (text, message) => {
        expect(() => parseYaml(text, "It")).toThrow(message);
    });
});

test.each([
    ["<a>".repeat(101), "the limit of 100 levels"],
    ["<a></b>".repeat(101), "the limit of 100 levels"],
    ["<a/>".repeat(10_001), "more than 20,000 tags and attributes"],
    [`<?xml version="1.0"?><r>${'<v t="s">arn</v><e/>'.repeat(2_000)}</r>`, undefined],
])("XML %# is checked before it is parsed", (text, message) => {
    const reason = findXmlLimitError(text, "It", LIMITS.samlResponse)?.reason;
    expect(reason).toEqual(message && expect.stringContaining(message));
});

test.each([
    ["has an invalid merge", "%YAML 1.1\n---\n<<: 1"],
    ["a list or a mapping as a key at line 1", "name: {{ account }}"],
    ["more than 300,000 tokens", "\n".repeat(300_001)],
    ["nested deeper", `a: &a ${nest(60)}\nb: ${nest(60).replace("[]", "[*a]")}`],
])("YAML is refused: %s", (reason, text) => {
    expect(() => parseYaml(text, "The file")).toThrow(reason);
});

test.each([
    ["larger than 24 MB", () => JSON.stringify("x".repeat(LIMITS.ownState.bytes))],
    ["more than 300,000 values", () => JSON.stringify(",".repeat(LIMITS.ownState.values))],
    ["keys in one object", () => `{${Array.from({ length: 250_001 }, (_, key) => `"${key}":0`).join()}}`],
])("a state is refused: %s", (reason, buildOutputs) => {
    const text = `{"resources":[{"type":"portcullis:index:AccountMfa","outputs":${buildOutputs()}}]}`;
    expect(() => parseStateJson(text, "The state")).toThrow(reason);
});
