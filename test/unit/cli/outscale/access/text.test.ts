/** The report as text: its sections, its words for losses, its width, and characters that a terminal would act upon. */
import { describe, expect, test } from "@jest/globals";
import type { AccessReport, KeyReport, Loss } from "../../../../../cli/outscale/explain/report";
import { formatColumns } from "../../../../../cli/shared/terminal/columns";
import { renderReport } from "../../../../../cli/outscale/access/text";

const key = (changes: Partial<KeyReport> = {}): KeyReport => ({
    id: "AK1",
    user: null,
    state: "ACTIVE",
    tag: null,
    expiresAt: null,
    isTrusted: false,
    isUsable: true,
    isLastUsable: false,
    isCalling: false,
    ...changes,
});

const rule = (id: string, without: readonly Loss[], isLast = false): AccessReport["rules"][number] => ({
    id,
    description: "",
    caIds: [],
    cns: [],
    ipRanges: ["192.0.2.0/24"],
    summary: `${id} [IP 192.0.2.0/24]`,
    verdicts: [{ identity: "ada", verdict: "admitted", reason: "from every address of the identity" }],
    without,
    isLast,
});

const report = (changes: Partial<AccessReport> = {}): AccessReport => ({
    version: 1,
    source: { kind: "account", endpoint: "https://api.invalid/api/v1", region: "eu-west-2" },
    at: "2026-06-15T12:00:00.000Z",
    identities: [
        { name: "ada", sourceIp: "192.0.2.7", certificate: null, verdict: "admitted", by: ["aar-1"] },
    ],
    rules: [rule("aar-1", [{ identity: "ada", effect: "lockedOut" }])],
    authorities: [],
    keys: null,
    policy: null,
    notes: [],
    ...changes,
});

test("the whole of it", () => {
    const certificate = {
        commonName: "Authority",
        notBefore: "2026-01-01T00:00:00.000Z",
        notAfter: "2027-01-01T00:00:00.000Z",
        fingerprint: "00",
    };
    const named = { description: "", fingerprint: "00", without: [] };
    const text = renderReport(
        report({
            authorities: [
                { ...named, id: "ca-1", description: "first", certificate, rules: ["aar-1"] },
                { ...named, id: "ca-2", certificate: null, rules: [] },
            ],
            keys: [key({ isLastUsable: true, isCalling: true })],
            policy: {
                maxAccessKeyExpirationSeconds: 0,
                requireTrustedEnv: false,
                secureMode: false,
                blockers: ["The rule is open."],
                losses: [{ identity: "ada", effect: "lockedOut" }],
            },
            notes: ["Something was not read."],
        }),
    );
    expect(text).toBe(`The OUTSCALE account at https://api.invalid/api/v1 (eu-west-2)
Checked for 2026-06-15T12:00:00.000Z.

SUMMARY
  admitted        1 of 1: ada
  on one rule     1 of 1: ada, whom no other rule admits
  no certificate  1 of 1 rules require no certificate: R1

IDENTITIES
  NAME  VERDICT   BY  FROM       CERTIFICATE
  ada   admitted  R1  192.0.2.7  none

ACCESS RULES
  R1  aar-1 [IP 192.0.2.0/24]
      admitted  ada: from every address of the identity

CERTIFICATE AUTHORITIES
  A1  ca-1  named by R1; CN Authority, until 2027-01-01; "first"
  A2  ca-2  named by -; certificate not known

ACCESS KEYS
  AK1  root user  ACTIVE  never expires

IF REMOVED
  rule R1  ada would no longer be admitted
  CA A1    nobody would lose access
  CA A2    nobody would lose access; no rule names it
  key AK1  the root user would have no usable key left; this command uses it

TRUSTED SESSION
  off; no maximum lifetime of access keys
  blocked by: The rule is open.
  without the rules that name no CA: ada would no longer be admitted

NOTES
  -  Something was not read.
`);
});

test("what there is nothing of, and what is not known", () => {
    const nothing = report({
        source: { kind: "state", file: "state.json", stack: null },
        identities: [],
        rules: [],
    });
    expect(renderReport(nothing)).toBe(`The OUTSCALE account of the stack (unnamed), according to state.json
Checked for 2026-06-15T12:00:00.000Z.

IDENTITIES
  none

ACCESS RULES
  none

CERTIFICATE AUTHORITIES
  none

ACCESS KEYS
  not known

IF REMOVED
  none

TRUSTED SESSION
  not known
`);
});

/** The line of the text that begins so, without its beginning. */
const lineOf = (text: string, beginning: string): string | undefined =>
    text
        .split("\n")
        .map((line) => line.trim())
        .find((line) => line.startsWith(beginning))
        ?.slice(beginning.length)
        .trim();

test.each<[readonly Loss[], boolean, string]>([
    [[], false, "nobody would lose access"],
    [[], true, "nobody would lose access; it is the last rule, which the API refuses to delete"],
    [
        [
            { identity: "ada", effect: "lockedOut" },
            { identity: "bob", effect: "narrowed" },
            { identity: "cy", effect: "uncertain" },
            { identity: "di", effect: "lockedOut" },
        ],
        false,
        "ada and di would no longer be admitted; bob would be admitted from fewer addresses; cy might lose access",
    ],
])("the losses %j", (losses, isLast, expected) => {
    const text = renderReport(report({ rules: [rule("aar-1", losses, isLast)] }), { width: 300 });
    expect(lineOf(text, "rule R1")).toBe(expected);
});

test.each<[Partial<KeyReport>, string, string]>([
    [{}, "root user  ACTIVE  never expires", "the root user has another usable key"],
    [
        { user: "bob", isLastUsable: true, expiresAt: "2027-01-01T00:00:00.000Z" },
        "EIM user bob  ACTIVE  expires 2027-01-01T00:00:00.000Z",
        "the EIM user bob would have no usable key left",
    ],
    [
        { isUsable: false, expiresAt: "2026-01-01T00:00:00.000Z" },
        "root user  ACTIVE  expired 2026-01-01T00:00:00.000Z",
        "no effect: the key is not usable",
    ],
    [
        { isUsable: false, state: "INACTIVE" },
        "root user  INACTIVE  never expires",
        "no effect: the key is not usable",
    ],
    [
        { isUsable: false, expiresAt: "soon", isCalling: true },
        "root user  ACTIVE  expires soon",
        "no effect: the key is not usable; this command uses it",
    ],
])("the key %j", (changes, shown, lost) => {
    const text = renderReport(report({ keys: [key(changes)] }));
    expect([lineOf(text, "AK1"), lineOf(text, "key AK1")]).toEqual([shown, lost]);
});

test("the secure mode is named", () => {
    const policy = {
        maxAccessKeyExpirationSeconds: 3600,
        requireTrustedEnv: true,
        secureMode: true,
        blockers: [],
        losses: [],
    };
    expect(renderReport(report({ policy }))).toMatch(
        /secure mode: only access keys work that were made in Cockpit/,
    );
});

test("a trusted session that is on, and what contradicts it", () => {
    const policy = {
        maxAccessKeyExpirationSeconds: 3600,
        requireTrustedEnv: true,
        secureMode: false,
        blockers: ["A rule is open."],
        losses: [],
    };
    const [, session = ""] = renderReport(report({ policy })).split("TRUSTED SESSION\n");
    expect(session).toBe(
        "  on; access keys expire after at most 3600 seconds\n  violated by: A rule is open.\n",
    );
});

describe("of a large account", () => {
    const numbers = Array.from({ length: 1_000 }, (_, index) => index);
    const refused = [3, 700];
    const identities = numbers.map((index): AccessReport["identities"][number] => ({
        name: `person ${index}`,
        sourceIp: null,
        certificate: null,
        verdict: refused.includes(index) ? "refused" : "admitted",
        by: refused.includes(index) ? [] : numbers.slice(0, 500).map((each) => `aar-${each}`),
    }));
    const verdicts = numbers.map((index): AccessReport["rules"][number]["verdicts"][number] => ({
        identity: `person ${index}`,
        ...(index < 500
            ? { verdict: "admitted", reason: "from every address of the identity" }
            : { verdict: "refused", reason: `reason ${index}` }),
    }));
    const large = report({
        identities,
        rules: numbers.map((index) => ({
            ...rule(`aar-${index}`, index === 0 ? [{ identity: "person 5", effect: "lockedOut" }] : []),
            verdicts,
        })),
        policy: {
            maxAccessKeyExpirationSeconds: 0,
            requireTrustedEnv: false,
            secureMode: false,
            blockers: numbers.map((index) => `Rule ${index} is open.`),
            losses: [],
        },
    });

    test("the text says first who does not get in and who hangs on one rule, and counts what is many", () => {
        const text = renderReport(large, { width: 300 });
        const [, summary = ""] = text.split("SUMMARY\n");
        expect(summary.split("\n").slice(1, 3)).toEqual([
            "  refused         2 of 1000: person 3 and person 700",
            "  on one rule     1 of 1000: person 5, whom no other rule admits",
        ]);
        expect(text).toContain(
            `  R1000  aar-999 [IP 192.0.2.0/24]
      admitted  person 0, person 1, person 2, person 3, person 4, person 5, person 6, person 7, person 8, person 9 and 490 more: from every address of the identity
      refused   500 identities, for different reasons
`,
        );
        expect(text).toContain(
            "  another rule  nobody would lose access (R2, R3, R4, R5, R6, R7, R8, R9, R10, R11 and 989 more)\n",
        );
        expect(text).toContain("  blocked by: Rule 9 is open.\n  and 990 more\n");
        expect(text.split("\n").length).toBeLessThan(4_100);
    });

    test("everything is there where it is asked for", () => {
        const few = { ...large, rules: large.rules.slice(0, 20) };
        const text = renderReport(few, { width: 300, isDetailed: true });
        expect(text).not.toMatch(/ more\b|different reasons/);
        expect(text.match(/refused +person 999: reason 999\n/g)).toHaveLength(20);
        expect(lineOf(text, "rule R20")).toBe("nobody would lose access");
    });
});

describe("formatColumns", () => {
    test("are as wide as their widest cell, and the last is broken at spaces", () => {
        const rows = [
            ["a", "bb", "one two three four five six seven eight nine ten"],
            ["aaa", "b", "x"],
        ];
        expect(formatColumns(rows, 2, 40)).toEqual([
            "  a    bb  one two three four five six",
            "           seven eight nine ten",
            "  aaa  b   x",
        ]);
    });

    test("break nothing below thirty characters, nor within a word", () => {
        const word = "w".repeat(50);
        expect(formatColumns([["a".repeat(20), `one ${word} two three`]], 0, 10)).toEqual([
            `${"a".repeat(20)}  one`,
            `${" ".repeat(22)}${word}`,
            `${" ".repeat(22)}two three`,
        ]);
    });

    test("never let a control or format character through", () => {
        const evil = "a\u001b[31m\u009b\u202e\u200b\r\n\u2028b";
        expect(formatColumns([[evil, evil]], 0, 200)).toEqual([
            Array(2).fill("a\\u{1b}[31m\\u{9b}\\u{202e}\\u{200b}\\u{d}\\u{a}\\u{2028}b").join("  "),
        ]);
    });

    test("of no rows are no lines", () => {
        expect(formatColumns([], 2, 80)).toEqual([]);
    });
});

test("verdicts are painted, and nothing moves by it", () => {
    const admitted = {
        name: "refused",
        sourceIp: "192.0.2.7",
        certificate: null,
        verdict: "admitted" as const,
        by: ["aar-1"],
    };
    const shown = report({
        identities: [
            admitted,
            { ...admitted, name: "bob", verdict: "refused", by: [] },
            { ...admitted, name: "cy", verdict: "refused" },
        ],
    });
    const painted = renderReport(shown, { paint: (colour, text) => `<${colour} ${text}>` });
    expect(painted.match(/<[^>]+>/g)).toEqual([
        ...["<green admitted>", "<yellow in part>", "<red refused>"],
        ...["<green admitted>", "<red refused>", "<yellow in part>"],
        "<green admitted>",
    ]);
    expect(painted.replaceAll(/<\w+ ([^>]+)>/g, "$1")).toBe(renderReport(shown));
});
