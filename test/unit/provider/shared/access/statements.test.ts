/** What the table says when a role's statements, denials or boundary become wider or narrower. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { compareGates } from "../../../../../provider/shared/access/compare";
import { compareRoles } from "../../../../../provider/shared/access/entry-rights";
import type { Entry } from "../../../../../provider/shared/access/gate";
import { formatTable } from "../../../../../provider/shared/access/result";
import { isStatement, type Role, type Statement } from "../../../../../provider/shared/access/rights";
import {
    applyTotalDenial,
    subtractIncluded,
} from "../../../../../provider/shared/access/statements/difference";
import { formatRight } from "../../../../../provider/shared/access/statements/text";
import { describeGateChange } from "../../../../../provider/shared/access/text";

function on(actions: string, resources = "*", parts?: Record<string, unknown>): Statement {
    return {
        actions: actions.split(" "),
        resources: resources.split(" "),
        ...(parts && { proviso: { digest: JSON.stringify(parts), parts } }),
    };
}
const when = (operator: string, ...values: unknown[]) =>
    on("s3:Get", "*", { Condition: { [operator]: { key: values } } });
const bounded = (...allows: Statement[]): Role => ({ limits: [{ name: "the boundary", allows }] });

function compare(before: Role, after: Role) {
    const { gainedRights, liftedLimits, lostRights, addedLimits } = compareRoles(before, after);
    return { gains: [...gainedRights, ...liftedLimits], losses: [...lostRights, ...addedLimits] };
}

describe.each<[string, Statement, Statement]>([
    ["an action", on("s3:Get"), on("s3:*")],
    ["a resource", on("s3:Get", "a/b"), on("s3:Get", "a/*")],
    ["no condition", when("Bool", true), on("s3:Get")],
    ["one more value", when("StringEquals", "a"), when("StringEquals", "a", "b")],
    ["a pattern", when("StringEquals", "ab"), when("StringLike", "a*")],
    ["a literal star", when("StringEquals", "a*"), when("StringLike", "a*")],
    ["an ARN", when("ArnLike", "arn:a/b"), when("ArnEquals", "arn:a/*")],
    ["a negated operator", when("StringNotEquals", "a", "b"), when("StringNotEquals", "a")],
    ["a negated pattern", when("StringNotLike", "a*"), when("StringNotLike", "ab*")],
    ["IfExists", when("StringEquals", "a"), when("StringEqualsIfExists", "a")],
    ["ForAllValues", when("ForAllValues:StringEquals", "a"), when("ForAllValues:StringEquals", "a", "b")],
    ["a range", when("IpAddress", "10.0.0.0/24"), when("IpAddress", "10.0.0.0/8")],
    ["an excluded range", when("NotIpAddress", "10.0.0.0/8"), when("NotIpAddress", "10.0.0.0/24")],
    ["a number", when("NumericLessThan", 9), when("NumericLessThan", "10")],
    [
        "a date",
        when("DateGreaterThan", "2030-01-01T00:00:00Z"),
        when("DateGreaterThan", "2029-01-01T00:00:00Z"),
    ],
    ["NotAction", on("*", "*", { NotAction: ["iam:*", "kms:*"] }), on("*", "*", { NotAction: "IAM:*" })],
    ["NotAction for a list", on("s3:Get"), on("*", "*", { NotAction: "iam:*" })],
    ["NotResource", on("s3:Get", "*", { NotResource: "a/*" }), on("s3:Get", "*", { NotResource: "a/b" })],
])("%s", (_title, narrow, wide) => {
    const GAIN = { gains: [expect.any(String)], losses: [] };
    const LOSS = { gains: [], losses: [expect.any(String)] };

    test("wider is only a gain, and narrower only a loss", () => {
        expect(compare({ rights: [narrow] }, { rights: [wide] })).toEqual(GAIN);
        expect(compare({ rights: [wide] }, { rights: [narrow] })).toEqual(LOSS);
        expect(compare(bounded(narrow), bounded(wide))).toEqual(GAIN);
        expect(compare(bounded(wide), bounded(narrow))).toEqual(LOSS);
    });

    test("in a denial, it is the other way round", () => {
        expect(compare({ limits: [narrow] }, { limits: [wide] })).toEqual(LOSS);
        expect(compare({ limits: [wide] }, { limits: [narrow] })).toEqual(GAIN);
    });
});

test.each<[string, Statement, Statement]>([
    ["other values", when("StringEquals", "a"), when("StringEquals", "b")],
    ["a negation", when("StringEquals", "a"), when("StringNotEquals", "a")],
    ["another qualifier", when("ForAnyValue:StringEquals", "a"), when("ForAllValues:StringEquals", "a")],
    ["a star that is no wildcard", when("StringEquals", "a*"), when("StringEquals", "ab")],
    ["an escaped star", on("s3:Get", "a${*}"), on("s3:Get", "a${aws:username}")],
    ["a resource's case", on("s3:Get", "A*"), on("s3:Get", "ab")],
    ["an excluded action", on("iam:Get*"), on("*", "*", { NotAction: "iam:*Role" })],
    ["a variable", on("s3:Get", "a/${aws:username}"), on("s3:Get", "*", { NotResource: "a/root" })],
    ["a malformed condition", on("s3:Get", "*", { Condition: 1 }), on("s3:Get", "*", { Condition: 2 })],
])("neither includes the other: %s", (_title, one, other) => {
    expect(compare({ rights: [one] }, { rights: [other] })).toEqual({
        gains: [expect.any(String)],
        losses: [expect.any(String)],
    });
});

test.each<[Statement[], Statement[], string]>([
    [[when("StringEquals", "a")], [when("StringEquals", "a", "b")], "s3:Get on * if key StringEquals b"],
    [[on("s3:*", "a")], [on("s3:Get", "a")], "s3:* on a, except s3:Get"],
    [[on("s3:Get", "*")], [on("s3:Get", "a b")], "s3:Get on *, except on a and b"],
    [[on("*")], [on("*", "*", { NotAction: "iam:*" })], "iam:* on *"],
    [[], [on("*", "*", { NotAction: "iam:*" })], "* but not iam:* on *"],
    [
        [],
        [on("kms:Use s3:Get s3:Put", "arn:aws:s3:::b/x/* arn:aws:s3:::b/y/* arn:aws:sqs:::q")],
        "kms:Use and s3:{Get, Put} on arn:aws:s3:::b/{x, y}/* and arn:aws:sqs:::q",
    ],
    [[when("StringEquals", "a"), when("StringEquals", "b")], [when("StringEquals", "a", "b")], ""],
])("the difference %# reads as expected", (before, after, text) => {
    expect(
        Object.values(compare({ rights: before }, { rights: after }))
            .flat()
            .join("\n"),
    ).toBe(text);
});

test("the difference has each request that only its side allows, and none that its side does not", async () => {
    const pick = (...items: string[]) => fc.subarray(items, { minLength: 1 });
    const statement = fc
        .tuple(
            pick("a:x", "a:*", "b:x", "*"),
            fc.subarray(["a:x", "a:*", "b:*"]),
            fc.constantFrom("StringEquals", "StringNotEquals", "StringLike", "StringEqualsIfExists", ""),
            pick("u", "v", "u*"),
        )
        .map(([actions, NotAction, operator, key]) =>
            on(NotAction.length > 0 ? "*" : actions.join(" "), "*", {
                ...(NotAction.length > 0 && { NotAction }),
                ...(operator && { Condition: { [operator]: { key } } }),
            }),
        );
    const like = (patterns: readonly string[], text: string) =>
        patterns.some((each) => new RegExp(`^${each.replace("*", ".*")}$`).test(text));
    const allows = (statements: readonly Statement[], action: string, value?: string) =>
        statements.some(({ actions, proviso }) => {
            // The cast is safe: the statements above have this form, and so have their parts.
            const { NotAction = [], Condition = {} } = (proviso?.parts ?? {}) as {
                NotAction?: string[];
                Condition?: Record<string, { key: string[] }>;
            };
            const holds = Object.entries(Condition).every(([operator, { key }]) => {
                if (value === undefined) return /Not|IfExists/.test(operator);
                return operator === "StringLike"
                    ? like(key, value)
                    : key.includes(value) !== operator.includes("Not");
            });
            return holds && like(actions, action) && !like(NotAction, action);
        });
    const statements = fc.array(statement, { maxLength: 3 });
    await fc.assert(
        fc.property(statements, statements, (own, others) => {
            const rest = subtractIncluded(own, others).filter(isStatement);
            return ["a:x", "a:y", "b:x", "b:y", "c:x"].every((action) =>
                ["u", "uu", "u*", "v", "w", undefined].every((value) => {
                    const [isOwn, isOther, isRest] = [own, others, rest].map((each) =>
                        allows(each, action, value),
                    );
                    return isRest === true ? isOwn : isOwn === false || isOther;
                }),
            );
        }),
        { numRuns: 1000 },
    );
});

test("a secret statement is named neither as the difference, nor as what is left of another", () => {
    const [wide, secret] = [on("s3:*"), on("s3:Get", "hush")];
    const hidden = (...rights: Statement[]): Role => ({
        rights: [...rights, secret],
        nonSecret: { rights, limits: [] },
    });
    expect(compare({ rights: [wide] }, hidden())).toEqual({ gains: [], losses: [formatRight(wide)] });
    expect(compare({ rights: [] }, hidden(wide)).gains).toEqual(["[secret]", formatRight(wide)]);
    const boundary = { ...bounded(secret), nonSecret: { rights: [], limits: [] } };
    expect(compare(bounded(on("kms:*")), boundary).gains).toEqual(["its boundary also allows [secret]"]);
});

describe("the table", () => {
    const RIGHTS = [on("kms:Use", "k"), on("s3:Get", "b"), on("sqs:Send", "q")];
    const role = (name: string, subjects: string[], rights: Role["rights"] = RIGHTS): Entry[] =>
        subjects.map((who) => ({
            who,
            how: [
                [who, "subject"],
                [`as role ${name}`, "role"],
            ],
            conditions: { role: { equals: name }, subject: { equals: who } },
            role: { rights },
        }));
    function listLines(before: Entry[], after: Entry[]) {
        const toGates = (entries: Entry[]) => [{ id: "", title: "", fix: "", recovery: "", entries }];
        return compareGates(toGates(before), toGates(after), new Date()).flatMap((change) =>
            formatTable(describeGateChange(change))?.split("\n").slice(1),
        );
    }

    test("has one row for a new subject", () => {
        expect(listLines(role("ci", ["a"]), role("ci", ["a", "b"]))).toEqual(["+ b: as role ci"]);
    });

    test("has a new role's rights once", () => {
        expect(listLines([], role("ci", ["a", "b"], [on("s3:*")]))).toEqual([
            "+ a, b: as role ci",
            "+ role ci (2 subjects): s3:* on *",
        ]);
    });

    test("has the change of a role's rights, although none of its subjects stays", () => {
        expect(listLines(role("ci", ["a"]), role("ci", ["b"], [...RIGHTS.slice(1), on("iam:*")]))).toEqual(
            expect.arrayContaining(["- role ci: kms:Use on k", "+ role ci: iam:* on *"]),
        );
    });

    test("compares a renamed role with the former one", () => {
        expect(listLines(role("ci", ["a"]), role("cd", ["a"], [...RIGHTS, on("iam:*")]))).toEqual([
            "- a: as role ci",
            "+ a: as role cd",
            "+ role cd: the rights of role ci",
            "+ role cd: iam:* on *",
        ]);
    });

    test("has no gain for what replaces all rights", () => {
        const before = role("ci", ["a"], [{ name: "All" }]).map((entry) => ({
            ...entry,
            hasAllRights: true,
        }));
        expect(listLines(before, role("ci", ["a"], [{ name: "Read" }]))).toEqual([
            "- role ci: All",
            "- role ci: is left with Read",
        ]);
    });

    test("shows no loss that an unknown policy may make up for", () => {
        expect(listLines(role("ci", ["a"]), role("ci", ["a"], [{ name: "it", unknown: "policy" }]))).toEqual([
            "+ role ci: it (an output)",
            "  Not known yet: policy.",
        ]);
    });

    test("writes what many subjects have in common once", () => {
        const subjects = Array.from("abcdef", (name) => `repo:example/app-${name}:*`);
        expect(listLines(role("ci", ["a"]), role("ci", ["a", ...subjects]))).toEqual([
            "+ repo:example/app-{a, b, c, d, e, f}:*: as role ci",
        ]);
    });
});

test.each<[string, Role, number]>([
    ["a boundary of other actions", bounded(on("ec2:*")), 0],
    ["a boundary of other resources", bounded(on("s3:*", "b/*")), 0],
    ["a denial of all its actions", { limits: [on("s3:*")] }, 0],
    [
        "a denial and a boundary together",
        { limits: [on("s3:Get"), { name: "it", allows: [on("s3:Get")] }] },
        0,
    ],
    ["a boundary with one of its actions", bounded(on("s3:G*")), 1],
    ["a denial of one action", { limits: [on("s3:Get")] }, 1],
    ["a denial under a condition", { limits: [{ ...when("Bool", true), actions: ["s3:*"] }] }, 1],
    ["a boundary that was not read", { limits: [{ name: "the boundary" }] }, 1],
])("with %s, a role has rights only if one is left", (_title, limits, count) => {
    expect(applyTotalDenial({ ...limits, rights: [on("s3:Get s3:Put", "a/*")] }).rights).toHaveLength(count);
});

test("a boundary that allows everything takes nothing away", () => {
    expect(compare({}, bounded(on("*")))).toEqual({ gains: [], losses: [] });
    expect(compare(bounded(on("*")), bounded(on("s3:*"))).losses).toHaveLength(1);
});
