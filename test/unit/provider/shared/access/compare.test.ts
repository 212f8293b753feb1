/** Comparisons of gates with excluded patterns, against trying every short subject. */
import { expect, test } from "@jest/globals";
import { compareGates, listReduced, takesAway } from "../../../../../provider/shared/access/compare";
import { createCoverageCheck } from "../../../../../provider/shared/access/coverage";
import type { Entry } from "../../../../../provider/shared/access/gate";
import { toRole } from "../../../../support/shared/access";

const PATTERNS = ["*", "a*", "*b", "ab", "a?"];
const SUBJECTS = ["a", "b", "aa", "ab", "ba", "bb", "aab", "aba"];
const CONDITIONS = PATTERNS.flatMap((like) =>
    [[], ["*b"], ["ab"], ["aa*"]].map((except) => ({ like, except })),
);

const matches = (pattern: string, text: string) =>
    new RegExp(`^${pattern.replace("?", ".").replace("*", ".*")}$`).test(text);
const listAdmitted = ({ like, except }: (typeof CONDITIONS)[number]) =>
    SUBJECTS.filter((text) => matches(like, text) && !except.some((each) => matches(each, text)));
const toEntry = (subject: { like: string }, more = {}) => ({
    who: "ci",
    how: [],
    conditions: { subject },
    ...more,
});
const toGates = (entry: ReturnType<typeof toEntry>) => [
    { id: "a", title: "", fix: "", recovery: "", entries: [entry] },
];

test("a single subject is decided exactly, and `all` and `none` are never wrong", () => {
    for (const rule of CONDITIONS) {
        const [coverage, admitted] = [createCoverageCheck([toEntry(rule)]), listAdmitted(rule)];
        expect(SUBJECTS.map((equals) => coverage({ subject: { equals } }))).toEqual(
            SUBJECTS.map((text) => (admitted.includes(text) ? "all" : "none")),
        );
        for (const subject of CONDITIONS) {
            const wrong = listAdmitted(subject).map((text) => (admitted.includes(text) ? "none" : "all"));
            expect(wrong).not.toContain(coverage({ subject }));
        }
    }
});

test("every loss in a table counts as taking access away, and a further right does not", () => {
    const variants = [
        toRole(["a"]),
        toRole([]),
        toRole(undefined, ["b"]),
        { notAfter: "2999-01-01" },
        { notBefore: "2999-01-01" },
        {},
    ];
    const gates = CONDITIONS.slice(0, 6).flatMap((subject) =>
        variants.map((more) => toGates(toEntry(subject, more))),
    );
    const pairs = gates.flatMap((before) => gates.map((after) => [before, after] as const));
    const losses = pairs.filter((pair) =>
        compareGates(...pair, new Date()).some(
            (change) => change.lost.length + listReduced(change).length > 0,
        ),
    );
    expect(new Set(losses.map((pair) => takesAway(...pair)))).toEqual(new Set([true]));
    expect(takesAway(toGates(toEntry({ like: "*" })), toGates(toEntry({ like: "*" }, toRole(["a"]))))).toBe(
        false,
    );
});

test("a renewed CA is a gain when it joins the old one, and none when the old one goes", () => {
    const [old, renewed] = ["2030-01-01", "2040-01-01"].map((notAfter) =>
        toEntry({ like: "a" }, { notAfter }),
    );
    const listGains = (...versions: (typeof old)[][]) => {
        const [before = [], after = []] = versions.map((entries) => [
            { id: "a", title: "", fix: "", recovery: "", entries: entries.flatMap((entry) => entry ?? []) },
        ]);
        return compareGates(before, after, new Date("2027-01-01"))[0]?.rights.flatMap(({ sign, details }) =>
            sign === "+" ? details : [],
        );
    };
    expect(listGains([old], [old, renewed])).toEqual(["also after 2030-01-01, until 2040-01-01"]);
    expect(listGains([old, renewed], [renewed])).toEqual([]);
    expect(listGains([renewed], [old, renewed])).toEqual([]);
});

test("several ranges only cover one together if each admits the caller's other attributes", () => {
    const admit = (within: string, like: string) => ({
        ...toEntry({ like }),
        conditions: { address: { within }, subject: { like } },
    });
    const target = { address: { within: "10.0.0.0/24" }, subject: { like: "a*" } };
    const cover = (subject: string) =>
        createCoverageCheck([admit("10.0.0.0/25", "a*"), admit("10.0.0.128/25", subject)]);
    expect([cover("a*")(target), cover("ab")(target)]).toEqual(["all", "some"]);
});

const [ADMINISTRATOR, READER] = ["AdministratorAccess", "ReadOnlyAccess"].map(
    (name) => `arn:aws:iam::aws:policy/${name}`,
);
const asRole = (...names: (string | undefined)[]) => [
    toEntry({ like: "a" }, { ...toRole(names.map(String)), hasAllRights: true }),
];
const inVault = (...policies: string[]) =>
    policies.map((equals) => ({
        who: "ops",
        how: [],
        conditions: { policy: { equals } },
        hasAllRights: equals === "admin",
    }));

test.each([
    ["a role's own policy", asRole(ADMINISTRATOR, "limit"), asRole(ADMINISTRATOR), 1],
    ["a policy of AWS", asRole(ADMINISTRATOR, READER), asRole(ADMINISTRATOR), 0],
    ["a policy in Vault", inVault("admin", "limit"), inVault("admin"), 1],
    ["a policy of somebody who only becomes an administrator", inVault("limit"), inVault("admin"), 0],
])(
    "taking %s from an administrator counts as a gain only if it may have denied something",
    (_title, before, after, count) => {
        const toGate = (entries: Entry[]) => [{ id: "a", title: "", fix: "", recovery: "", entries }];
        const [change] = compareGates(toGate(before), toGate(after), new Date());
        expect(change?.rights.map(({ sign, details }) => `${sign} ${String(details)}`)).toEqual(
            Array(count).fill("+ no longer limited by whatever limit denies"),
        );
    },
);
