/** Holds the comparison of statements against one that lists every pair of an action and a resource. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    addDeployedRights,
    describeRights,
} from "../../../../../components/aws/federated-credentials/rights";
import { compareRoles } from "../../../../../provider/shared/access/entry-rights";
import { matchesAny } from "../../../../../provider/shared/access/patterns";
import {
    identifyRole,
    isStatement,
    normalizeRights,
    subtractRights,
    type Right,
} from "../../../../../provider/shared/access/rights";
import { subtractIncluded } from "../../../../../provider/shared/access/statements/difference";
import { formatRight } from "../../../../../provider/shared/access/statements/text";
import { storedGateSchema, toStoredGate } from "../../../../../provider/shared/access/stored/gates";

const pick = (...items: string[]) => fc.subarray(items, { minLength: 1 });
const statements = fc.array(
    fc.record(
        {
            actions: pick("s3:get", "s3:put", "s3:*", "kms:use", "*"),
            resources: pick("a", "ab", "a*", "b"),
            proviso: fc
                .constantFrom("one", "two")
                .map((digest) => ({ digest, parts: { Condition: digest } })),
        },
        { requiredKeys: ["actions", "resources"], noNullPrototype: true },
    ),
    { maxLength: 4 },
);
const listPairs = (rights: readonly Right[]) =>
    rights
        .filter(isStatement)
        .flatMap(({ actions, resources, proviso }) =>
            actions.flatMap((action) =>
                resources.map((resource) => [action, resource, proviso?.digest ?? ""] as const),
            ),
        );
const toSet = (pairs: readonly unknown[]) => new Set(pairs.map(String));

test("the normal form has the same pairs, however they are divided into statements", async () => {
    await fc.assert(
        fc.property(statements, (rights) => {
            const singles = rights.flatMap((right) =>
                right.actions.flatMap((action) =>
                    right.resources.map((resource) => ({
                        ...right,
                        actions: [action],
                        resources: [resource],
                    })),
                ),
            );
            expect(toSet(listPairs(normalizeRights(rights)))).toEqual(toSet(listPairs(rights)));
            expect(normalizeRights(singles.reverse())).toEqual(normalizeRights(rights));
        }),
    );
});

test("the difference has exactly the pairs that the other side lacks, or does not imply", async () => {
    await fc.assert(
        fc.property(statements, statements, (rights, others) => {
            const [own, known] = [listPairs(rights), listPairs(others)];
            const isImplied = ([action, resource, proviso]: (typeof own)[number]) =>
                known.some(
                    (each) =>
                        matchesAny([each[0]], action) &&
                        matchesAny([each[1]], resource) &&
                        ["", proviso].includes(each[2]),
                );
            expect(toSet(listPairs(subtractRights(rights, others)))).toEqual(
                toSet(own.filter((pair) => !toSet(known).has(String(pair)))),
            );
            expect(toSet(listPairs(subtractIncluded(rights, others)))).toEqual(
                toSet(own.filter((pair) => !isImplied(pair))),
            );
        }),
    );
});

const Condition = { Bool: { "aws:SecureTransport": "true" } };
const toRole = (...Statement: object[]) =>
    describeRights({
        inline: {
            own: { Statement: Statement.map((each) => ({ Effect: "Allow", Resource: ["a", "b"], ...each })) },
        },
    }).role;
const GET = { Action: ["s3:Get", "s3:List"] };
const TEXT = "s3:Get and s3:List on a and b";
const IF = "if aws:SecureTransport Bool true";
const LIMITED = `${TEXT} ${IF}`;

test.each<[string, object[], object[], string[], string[]]>([
    [
        "a new condition is a loss that says what is left",
        [GET],
        [{ ...GET, Condition }],
        [`${TEXT}, except ${IF}`],
        [],
    ],
    [
        "a dropped condition is a gain that names it",
        [{ ...GET, Condition }],
        [GET],
        [],
        [`${TEXT}, no longer only ${IF}`],
    ],
    ["a wider action names no condition", [GET], [{ Action: "s3:*" }], [], ["s3:* on a and b"]],
    [
        "another right does not widen the lost one",
        [{ ...GET, Condition }],
        [{ Action: "kms:*" }],
        [LIMITED],
        ["kms:* on a and b"],
    ],
    ["dividing a statement changes nothing", [GET], [{ Action: "S3:LIST" }, { Action: "s3:Get" }], [], []],
])("%s", (_title, before, after, lostRights, gains) => {
    expect(compareRoles(toRole(...before), toRole(...after))).toEqual({
        lostRights,
        gainedRights: gains,
        liftedLimits: [],
        addedLimits: [],
        lostPolicies: [],
    });
});

const GATE = { id: "", title: "", fix: "", recovery: "" };

test("a role is stored once, and its entries share it again when they are read", () => {
    const role = toRole(GET);
    const gate = { ...GATE, entries: ["ada", "bob"].map((who) => ({ who, how: [], conditions: {}, role })) };
    const text = JSON.stringify(toStoredGate(gate));
    expect(text.match(/s3:Get/g)).toHaveLength(1);
    const read = storedGateSchema.parse(JSON.parse(text));
    expect(read).toEqual(gate);
    expect(read.entries[0]?.role).toBe(read.entries[1]?.role);
});

test("the rights that 0.6.0 recorded are those of the same policy today, unless it shortened them", () => {
    const role = toRole({ ...GET, Condition }, { Effect: "Deny", Action: "s3:Put", Resource: "a" });
    const digest = role.rights?.find(isStatement)?.proviso?.digest;
    const read = (rights: string[]) =>
        storedGateSchema.parse({
            ...GATE,
            entries: [
                { who: "ada", how: "as role a", conditions: {}, rights, limits: ["a denial of s3:Put on a"] },
            ],
        }).entries[0]?.role;
    const pairs = ["s3:Get on a", "s3:Get on b", "s3:List on a", "s3:List on b"];
    const listChanges = (rights: string[]) => Object.values(compareRoles(read(rights), role)).flat();
    expect(listChanges(pairs.map((pair) => `${pair} with Condition ${digest}`))).toEqual([]);
    expect(listChanges(pairs)).not.toEqual([]);
    expect(read(["s3:Get on 600 resources (0123abcd)"])).toBeUndefined();
});

test("a condition that 0.6.0 recorded as a digest is spelt out from the deployed policy, unless that is secret", () => {
    const digest = toRole({ ...GET, Condition }).rights?.find(isStatement)?.proviso?.digest;
    const entries = [
        { who: "ada", how: "", conditions: {}, rights: [`s3:Get on a with Condition ${digest}`] },
    ];
    const policy = JSON.stringify({ Statement: { Effect: "Allow", ...GET, Resource: "a", Condition } });
    const read = (secretNames: string[]) => {
        const child = {
            urn: "",
            type: "",
            suffix: "",
            formerName: undefined,
            outputs: { policy },
            secretNames,
        };
        const [gate] = addDeployedRights([storedGateSchema.parse({ ...GATE, entries })], [child]);
        return gate?.entries[0]?.role?.rights?.map((right) => formatRight(right));
    };
    expect(read([])).toEqual([`s3:Get on a ${IF}`]);
    expect(read(["policy"])).toEqual([`s3:Get on a with Condition ${digest}`]);
});

test("neither the order of a condition's values counts, nor whether a single one is in a list", () => {
    const toStatement = (vpcs: string[], team: unknown) => ({
        ...GET,
        Condition: { StringEquals: { "aws:SourceVpc": vpcs, "aws:PrincipalTag/team": team } },
    });
    const [deployed, reordered] = [toStatement(["a", "b"], "ops"), toStatement(["b", "a"], ["ops"])];
    const digest = toRole(deployed).rights?.find(isStatement)?.proviso?.digest;
    const rights = ["s3:Get on a", "s3:Get on b", "s3:List on a", "s3:List on b"].map(
        (pair) => `${pair} with Condition ${digest}`,
    );
    const former = storedGateSchema.parse({
        ...GATE,
        entries: [{ who: "ada", how: "", conditions: {}, rights }],
    });
    const policy = JSON.stringify({ Statement: [{ Effect: "Allow", Resource: ["a", "b"], ...deployed }] });
    const child = { urn: "", type: "", suffix: "", formerName: undefined, outputs: { policy } };
    for (const role of [toRole(deployed), addDeployedRights([former], [child])[0]?.entries[0]?.role]) {
        expect(identifyRole(role)).toBe(identifyRole(toRole(reordered)));
        expect(Object.values(compareRoles(role, toRole(reordered))).flat()).toEqual([]);
        expect(compareRoles(role, toRole(toStatement(["a", "c"], "ops"))).gainedRights).toHaveLength(1);
    }
});
