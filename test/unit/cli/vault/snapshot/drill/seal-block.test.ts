/** The seal's file: what is read of it, and whatever is refused, so that nothing else gets into a configuration. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    parseSealFile,
    formatSealBlock,
    listSealSecrets,
} from "../../../../../../cli/vault/snapshot/drill/seal-block";

const parseSeal = (text: string) => parseSealFile(text).seal;
const AWSKMS = 'seal "awskms" {\n  region = "eu-west-3"\n  kms_key_id = "arn:aws:kms:eu-west-3:1:key/k"\n}';

test("a block is read, and written anew without its comments", () => {
    const text = `# ours\n/* of the\ncluster */ ${AWSKMS.replace("{", "{ // here")}\n// end`;
    expect(formatSealBlock(parseSeal(text))).toBe(AWSKMS);
    expect(parseSeal('seal transit { key_name = "k" tls_skip_verify = false n = 1.5 }')).toEqual({
        type: "transit",
        settings: [
            ["key_name", '"k"'],
            ["tls_skip_verify", "false"],
            ["n", "1.5"],
        ],
    });
});

const settings = fc.uniqueArray(
    fc.tuple(
        fc.stringMatching(/^[a-z_][a-z0-9_]{0,9}$/).filter((name) => name !== "disabled"),
        fc.oneof(
            fc.string({ maxLength: 20 }).map((text) => `"${text.replace(/["\\\n\r]|\$\{/g, "")}"`),
            fc.integer().map(String),
            fc.constantFrom("true", "false"),
        ),
    ),
    { selector: ([name]) => name, maxLength: 6 },
);

test("any block is read as it was written", async () => {
    await fc.assert(
        fc.property(settings, (pairs) => {
            // What was taken out of a text may have joined what stood around it.
            fc.pre(pairs.every(([, value]) => !value.includes("${")));
            const block = { type: "awskms", settings: pairs };
            expect(parseSeal(formatSealBlock(block))).toEqual(block);
        }),
    );
});

test("whatever stands before or behind a block is refused, unless it is a comment", async () => {
    const more = fc.string({ minLength: 1, maxLength: 30 }).filter((text) => !/^[\s#/]|^$/.test(text));
    await fc.assert(
        fc.property(more, (text) => {
            expect(() => parseSeal(`${AWSKMS}\n${text}`)).toThrow(/--seal-file/);
            expect(() => parseSeal(`${text}\n${AWSKMS}`)).toThrow(/--seal-file/);
        }),
    );
});

describe("refused, with nothing of the content in the error:", () => {
    test.each([
        ["an empty file", "", /does not begin with a seal block/],
        ["another stanza", 'listener "tcp" { hunter2 = 1 }', /does not begin with a seal block/],
        ["another stanza before", `storage "raft" {}\n${AWSKMS}`, /does not begin with a seal block/],
        ["another stanza behind", `${AWSKMS}\nlistener "tcp" {}`, /text after its seal block/],
        ["a second seal", `${AWSKMS}\n${AWSKMS}`, /text after its seal block/],
        ["a plugin that is no seal's", `${AWSKMS}\nplugin "secret" "aws" {}`, /text after its seal block/],
        ["another seal's plugin", `plugin "kms" "pkcs11" {}\n${AWSKMS}`, /plugin block whose type differs/],
        ["JSON", '{"seal": {"awskms": {}}}', /does not begin with a seal block/],
        ["a block without a type", "seal { }", /has no seal type/],
        ["an odd type", 'seal "a b" { }', /has no seal type/],
        [
            "a block within",
            'seal "awskms" { x { } }',
            /other than settings with plain values in its seal block/,
        ],
        [
            "a list",
            'seal "awskms" { x = ["hunter2"] }',
            /other than settings with plain values in its seal block/,
        ],
        [
            "a heredoc",
            'seal "awskms" { x = <<E\nhunter2\nE\n}',
            /other than settings with plain values in its seal block/,
        ],
        [
            "an interpolation",
            'seal "awskms" { x = "${"}\nlistener "tcp" {}" }',
            /other than settings with plain values in its seal block/,
        ],
        [
            "an end that is commented out",
            'seal "awskms" { x = 1 # }',
            /other than settings with plain values in its seal block/,
        ],
        [
            "a text without end",
            'seal "awskms" { x = "hunter2 }',
            /other than settings with plain values in its seal block/,
        ],
        [
            "a text of two lines",
            'seal "awskms" { x = "hunter2\n" }',
            /other than settings with plain values in its seal block/,
        ],
        ["a setting twice", 'seal "awskms" { x = 1 x = 2 }', /sets x twice/],
        ["Shamir's", 'seal "shamir" { }', /does not unseal by itself/],
        ["one that is disabled", 'seal "awskms" { disabled = "true" }', /does not unseal by itself/],
    ])("%s", (_what, text, why) => {
        const parse = () => parseSeal(text);
        expect(parse).toThrow(why);
        expect(parse).toThrow(
            expect.objectContaining({ code: "InvalidConfiguration", property: "--seal-file" }),
        );
        expect(parse).not.toThrow("hunter2");
    });
});

test("secret settings are known, so that they are kept out of errors", () => {
    const block = parseSeal(
        'seal "awskms" { region = "eu" access_key = "AK" secret_key = "SK" token = "T" current_key = "file:///k" pin = "1234" }',
    );
    expect(listSealSecrets(block)).toEqual(["AK", "SK", "T", "1234"]);
});
