/** Entries with lists of alternatives, against the same entries multiplied out, and what their rows and records hold. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { describeGate, type TrustingRole } from "../../../../../components/aws/federated-credentials/access";
import { markSecrets } from "../../../../../components/shared/access/secret-entries";
import { restrictEntry, toAnyOf } from "../../../../../provider/shared/access/alternatives";
import { compareGates, excludeEqual, takesAway } from "../../../../../provider/shared/access/compare";
import { createCoverageCheck } from "../../../../../provider/shared/access/coverage";
import {
    formatHow,
    listAlternatives,
    type Alternative,
    type Entry,
    type Gate,
} from "../../../../../provider/shared/access/gate";
import { reviewAccess, type ReviewRequest } from "../../../../../provider/shared/access/review";
import { listRows } from "../../../../../provider/shared/access/rows";
import { serializeAccess } from "../../../../../provider/shared/access/stored/record";
import { canonicalJson } from "../../../../../provider/shared/canonical-json";
import { sortDistinct } from "../../../../../provider/shared/group-by";
import { readAccess, toRole } from "../../../../support/shared/access";

const now = new Date("2027-01-01");
const toGate = (entries: Entry[]): Gate => ({
    id: "main",
    title: "main",
    fix: "",
    recovery: "",
    protectBy: ["address"],
    entries,
});
const expand = (entries: readonly Entry[]): Entry[] =>
    entries.flatMap((entry) =>
        Object.entries(entry.conditions).reduce(
            (found, [name, condition]) =>
                found.flatMap((each) =>
                    listAlternatives(condition).map((one) => restrictEntry(each, name, [one])),
                ),
            [entry],
        ),
    );
const listCombinations = (entries: readonly Entry[] = []): string[] =>
    sortDistinct(expand(entries).map(({ conditions }) => canonicalJson(conditions)));
const review = (deployed: Gate, planned: Gate, more: Partial<ReviewRequest> = {}) =>
    reviewAccess({
        deployed: [deployed],
        planned: [planned],
        protect: [],
        allowLockout: undefined,
        now,
        ...more,
    });

const RANGES = ["10.0.0.0/24", "10.0.0.0/25", "10.0.0.128/25", "10.0.1.0/24", "10.0.1.0/25"];
const anyOf = (...all: Alternative[]) => fc.subarray(all, { minLength: 1 }).map(toAnyOf);
const conditions = fc.record(
    {
        clientId: anyOf({ equals: "x" }, { equals: "y" }, { equals: "z" }),
        sessionName: anyOf({ like: "a*" }, { equals: "ab" }, { like: "*b", except: ["ab"] }, { equals: "c" }),
        address: anyOf(...RANGES.map((within) => ({ within }))),
    },
    { requiredKeys: ["clientId"], noNullPrototype: true },
);
const gates = fc
    .array(
        fc.tuple(
            fc.constantFrom("ada", "bob"),
            conditions,
            fc.constantFrom(toRole(["read"]), toRole(["read", "write"])),
        ),
        { maxLength: 3 },
    )
    .map((all) =>
        toGate(
            all.map(([who, own, role]) => ({
                who,
                how: [],
                conditions: { subject: { equals: who }, ...own },
                ...role,
            })),
        ),
    );

test("lists are compared as their combinations are", async () => {
    const items = fc.subarray(["ada", "bob", "10.0.0.9/32", "10.0.1.0/24"], { maxLength: 2 });
    const decide = (deployed: Gate, planned: Gate, protect: string[]) => {
        const [change] = compareGates([deployed], [planned], now);
        const { refusal, results } = review(deployed, planned, { protect });
        const coverage = createCoverageCheck(planned.entries);
        return {
            parts: [change?.before, change?.after, change?.lost, change?.narrowed, change?.gained].map(
                listCombinations,
            ),
            lostRights: listCombinations(
                change?.rights.flatMap(({ sign, entry }) => (sign === "-" ? entry : [])),
            ),
            removed: listCombinations(excludeEqual(deployed.entries, planned.entries)),
            coverage: sortDistinct(expand(deployed.entries).map((entry) => coverage(entry.conditions))),
            takesAway: takesAway([deployed], [planned]),
            refusal: refusal?.message.split(".  ")[0]?.split("\n")[0],
            warnings: results.at(-1)?.warnings?.length,
        };
    };
    await fc.assert(
        fc.property(gates, gates, items, (deployed, planned, protect) => {
            expect(decide(deployed, planned, protect)).toEqual(
                decide(toGate(expand(deployed.entries)), toGate(expand(planned.entries)), protect),
            );
        }),
        { seed: 101, numRuns: 200 },
    );
});

const listNames = (prefix: string, length: number) =>
    Array.from({ length }, (_, index) => `${prefix}${index}`);
const signIn = (clientIds: string[], role: Partial<TrustingRole> = {}): Gate =>
    describeGate("sso", { oidc: { issuer: "https://sso.example.org", clientIds } }, [
        {
            name: "admin",
            subjects: ["ada"],
            sessionNames: ["s", "t", "u"],
            claims: { env: ["a", "b*"] },
            excludedClaims: { env: ["bb"] },
            ...role,
        },
    ]);
const printRows = (deployed: readonly Gate[], planned: Gate) =>
    compareGates(deployed, [planned], now).flatMap((change) =>
        listRows(change).map(({ sign, who, how }) => `${sign} ${who}: ${how}`),
    );
/** Reads the gate from a record in the form of release 0.6.0. */
const fromFormerRecord = (gate: Gate): Gate[] => {
    const entries = expand(gate.entries).map((entry) => ({ ...entry, how: formatHow(entry) }));
    return readAccess({ access: { gates: [{ ...gate, entries }], expiries: [] } }).gates;
};

test.each<[string, Gate, string[]]>([
    ["another order", signIn(["z", "y", "x"], { sessionNames: ["u", "t", "s"] }), []],
    ["a removed client", signIn(["x", "y"]), ["- ada: as role admin, client z"]],
    [
        "a removed session name",
        signIn(["x", "y", "z"], { sessionNames: ["s", "u"] }),
        ["- ada: as role admin, session name t"],
    ],
    ["two new clients", signIn(["v", "w", "x", "y", "z"]), ["+ ada: as role admin, client v or w"]],
    [
        "a list that is replaced",
        signIn(["x", "y", "z"], { sessionNames: ["p", "q"] }),
        ["- ada: as role admin, session name s or t or u", "+ ada: as role admin, session name p or q"],
    ],
    [
        "losses in two lists",
        signIn(["x", "y"], { sessionNames: ["s", "t"] }),
        ["- ada: as role admin, client x or y, session name u", "- ada: as role admin, client z"],
    ],
])("the rows of %s name only the values that matter", (_title, planned, rows) => {
    const deployed = signIn(["x", "y", "z"]);
    expect(printRows([deployed], planned)).toEqual(rows);
    expect(printRows(fromFormerRecord(deployed), planned)).toEqual(rows);
});

test("a record holds a role's lists once, however many subjects it has", () => {
    const gate = signIn(["x"], { subjects: listNames("user", 50), sessionNames: listNames("session", 50) });
    const access = serializeAccess({ gates: [gate], expiries: [] });
    // Once as a value, and once in the table's words.
    expect(access.match(/session49/g)).toHaveLength(2);
    expect(readAccess({ access }).gates).toEqual([gate]);
});

test("a secret value hides only its own part of an entry", () => {
    const [complete, plain] = [signIn(["x", "y", "z"]), signIn(["x", "y"])];
    const {
        gates: [marked],
    } = markSecrets({ gates: [complete], expiries: [] }, { gates: [plain], expiries: [] });
    expect(marked?.entries).toEqual([...plain.entries, { ...signIn(["z"]).entries[0], isSecret: true }]);
});

test.each([false, true])(
    "a token confirms the loss of one range and not of the next (secret: %p)",
    (isSecret) => {
        const ranges = ["10.0.0.0/24", "10.0.1.0/24", "10.0.2.0/24"];
        const from = (own: string[], client: string): Entry => ({
            who: client,
            how: [],
            isSecret,
            conditions: { clientId: { equals: client }, address: toAnyOf(own.map((within) => ({ within }))) },
        });
        const lose = (index: number, allowLockout?: string) =>
            review(
                toGate([from(ranges, "x")]),
                toGate([from(ranges.toSpliced(index, 1), "x"), from(ranges, "y")]),
                {
                    protect: ranges,
                    allowLockout,
                },
            ).refusal?.message;
        const [, token] = /allowLockout: "(.*?)"/.exec(lose(1)?.replaceAll(/\s+/g, " ") ?? "") ?? [];
        expect([lose(1, token), lose(2, token)]).toEqual([
            undefined,
            expect.stringContaining("would lock out"),
        ]);
    },
);
