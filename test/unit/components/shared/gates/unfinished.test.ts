/** What an update stores of its writes, and what the next makes of the service's answer. test/e2e/shared/unfinished-update has the real engine. */
import { describe, expect, jest, test } from "@jest/globals";
import { completeAttempt } from "../../../../../components/shared/grants/attempt";
import { addDropped, describeBefore, listPending } from "../../../../../components/shared/grants/last-update";
import { lacksChange } from "../../../../../components/shared/grants/left-out";
import {
    describeCreate,
    isRelabelled,
    listChanges,
    mergeWrites,
} from "../../../../../components/shared/grants/planned-writes";
import type { GrantKind } from "../../../../../components/shared/grants/services";
import { compareWithService, findLeftovers } from "../../../../../components/shared/grants/unfinished";
import { digestValue } from "../../../../../components/shared/grants/grant-values";
import { UNKNOWN } from "../../../../../provider/engine/resource";
import type { Attempt, Write } from "../../../../../provider/shared/access/attempt";
import { disagreementError } from "../../../../../provider/shared/text/disagreement";

const ROLE = "aws:iam/role:Role";
const GRANT = { type: ROLE, suffix: "ci" };
const URN = `urn:pulumi:prod::shop::portcullis:index:FederatedCredentials$${ROLE}::sso-ci`;
const toChild = (assumeRolePolicy: string) => ({
    ...GRANT,
    urn: URN,
    formerName: undefined,
    outputs: { assumeRolePolicy },
});
const toRecord = (attempt: number) => ({
    ...toChild(""),
    type: "shared:AccessRecord",
    suffix: "access",
    outputs: { attempt },
});
const toWrite = (...properties: string[]): Write => ({ ...GRANT, properties, created: [] });
const WRITE = toWrite("assumeRolePolicy");
const DIGESTS = [{ ...GRANT, values: { assumeRolePolicy: digestValue("old") }, inputs: {} }];
const toAttempt = (more: Partial<Attempt> = {}): Attempt => ({
    number: 2,
    grants: [],
    deletions: [],
    writes: [WRITE],
    ...more,
});
const toKind = (...found: Record<string, unknown>[]): GrantKind => ({
    naming: ["name"],
    find: () =>
        Promise.resolve(
            found.map((properties) => ({ properties, remove: `delete ${String(properties.name)}` })),
        ),
});

describe("an update lists", () => {
    const last = { children: [toChild("old")], digests: DIGESTS };
    const list = (input: string | undefined, known = last, refreshed?: Record<string, unknown>) =>
        listChanges(GRANT, { assumeRolePolicy: input && digestValue(input) }, known, refreshed);

    test("a property whose input has changed, or is not known yet", () => {
        expect([list("new"), list(undefined), list("old")]).toEqual([WRITE.properties, WRITE.properties, []]);
    });

    test("no property that only a transform makes differ from its input", () => {
        const digests = DIGESTS.map((each) => ({
            ...each,
            inputs: { assumeRolePolicy: digestValue("given") },
        }));
        expect(list("given", { ...last, digests })).toEqual([]);
    });

    test("a property that it puts back after a refresh", () => {
        expect(list("old", last, { assumeRolePolicy: "by hand" })).toEqual(WRITE.properties);
    });

    const describeRole = (kind: GrantKind, all: unknown = "ci", hasSecrets = false) =>
        describeCreate(kind, "sso-ci", new Map([["name", { all, nonSecret: all, hasSecrets }]]));

    test("no grant that only has another label", () => {
        const isMoved = (trust: string, declared: [string, boolean][] = []) =>
            isRelabelled(
                GRANT,
                { assumeRolePolicy: digestValue(trust) },
                [toChild("old")],
                new Map(declared),
            );
        expect([isMoved("old"), isMoved("new"), isMoved("old", [[GRANT.suffix, true]])]).toEqual([
            true,
            false,
            false,
        ]);
    });

    test("a new object only if the service was seen to have none of its name", async () => {
        expect(await describeRole(toKind(), "ci", true)).toMatchObject([
            { values: { name: "ci" }, secrets: ["ci"] },
        ]);
        expect(await describeRole(toKind({ name: "ci" }))).toEqual([]);
        expect(await describeRole(toKind(), UNKNOWN)).toEqual([]);
        for (const find of [() => Promise.resolve(undefined), () => Promise.reject(new Error("denied"))])
            expect(await describeRole({ naming: ["name"], find })).toEqual([]);
    });

    test("what an unfinished update was writing too", () => {
        const creating = (name: string): Write => ({
            ...toWrite(name),
            created: [{ child: "c", values: { name }, secrets: [] }],
        });
        const [merged, ...others] = mergeWrites([creating("a"), creating("b")], [creating("b")]);
        expect([merged?.properties, merged?.created.length, others]).toEqual([["a", "b"], 2, []]);
    });
});

describe("the attempt", () => {
    const last = toAttempt({ deployers: { own: { identity: "ci", added: [] } } });
    const baseline = { deployed: [], unsettled: undefined, children: [], attempt: last, recordedNumber: 2 };
    const planned = {
        ...last,
        writes: undefined,
        deployers: { own: { identity: "ci", added: [] }, last: { identity: "ci", added: [] } },
    };

    test("stays as it is in an update without a change", () => {
        expect(completeAttempt(planned, [], baseline)).toBe(last);
    });

    test("gets ahead of the record with any write, and names another deployer", () => {
        expect(completeAttempt(planned, [WRITE], baseline).number).toBe(3);
        const deployers = { own: { identity: "next", added: [] } };
        expect(completeAttempt({ ...planned, deployers }, [], baseline)).toMatchObject({
            number: 2,
            deployers,
        });
    });
});

describe("the next run", () => {
    const child = toChild("old");

    test.each<[string, Attempt, ReturnType<typeof toRecord>[], Write[]]>([
        ["nothing after a finished update", toAttempt(), [toRecord(2)], []],
        ["the writes of an unfinished one", toAttempt(), [toRecord(1)], [WRITE]],
        [
            "every grant if release 0.7.0 left it unfinished",
            toAttempt({ writes: undefined }),
            [toRecord(1)],
            [WRITE],
        ],
        [
            "a grant that was to be deleted",
            toAttempt({ deletions: [`${ROLE}::sso-ci`] }),
            [toRecord(2)],
            [toWrite()],
        ],
        ["every grant once `destroy` has deleted the record", toAttempt({ writes: [] }), [], [toWrite()]],
    ])("looks up %s", (_title, attempt, records, pending) => {
        expect(listPending({ children: [child, ...records], attempt, digests: DIGESTS })).toEqual(pending);
    });

    test("looks up a child that it declares again, if the last update had dropped it and the state still has it", () => {
        const last = { children: [child], attempt: toAttempt(), digests: [], pending: [] };
        const list = (changes: object, declared = [GRANT]) =>
            addDropped({ ...last, ...changes }, declared).pending;
        expect(list({})).toEqual([toWrite()]);
        expect(list({ pending: [WRITE] })).toEqual([WRITE]);
        for (const changes of [
            { digests: DIGESTS },
            { children: [] },
            { attempt: toAttempt({ writes: undefined }) },
        ])
            expect(list(changes)).toEqual([]);
        expect(list({}, [])).toEqual([]);
    });

    test("takes an unfinished write neither for a change by hand, nor for deployed", () => {
        const last = { children: [toChild("new")], attempt: toAttempt(), digests: DIGESTS };
        expect(describeBefore({ ...last, pending: [WRITE] })).toMatchObject({
            mayDiffer: false,
            isAhead: true,
        });
        expect(describeBefore({ ...last, pending: [] })).toMatchObject({ mayDiffer: true, isAhead: false });
    });

    test("does not take the generated name of an unfinished replacement for a change by hand", () => {
        const children = [{ ...toChild("new"), outputs: { assumeRolePolicy: "new", name: "ci-2" } }];
        const digests = DIGESTS.map((each) => ({
            ...each,
            values: { ...each.values, name: digestValue("ci-1") },
        }));
        const before = describeBefore({ children, attempt: toAttempt(), digests, pending: [WRITE] });
        expect(before).toMatchObject({ mayDiffer: false, isAhead: true });
    });

    test("finds a revert that `--exclude` has kept from a grant", () => {
        const digests = { input: "old", actual: "new", last: "old" };
        expect([lacksChange(digests, false, true), lacksChange(digests, false, false)]).toEqual([
            true,
            false,
        ]);
    });
});

describe("the service", () => {
    const trusting = (assumeRolePolicy: unknown) => ({ assumeRolePolicy, maxSessionDuration: 1 });
    const kept = { before: trusting("new"), after: trusting("new") };
    const answer = (trust: unknown) => jest.fn(() => Promise.resolve(trusting(trust)));

    test("agrees without a read, whatever else was changed by hand", async () => {
        const read = answer("old");
        const kind = toKind({ ...trusting("new"), maxSessionDuration: 2 });
        expect([await compareWithService(WRITE, kept, kind, read), read.mock.calls]).toEqual([undefined, []]);
    });

    test("disagrees only if a refresh would find that too", async () => {
        const kind = toKind(trusting("old"));
        expect(await compareWithService(WRITE, kept, kind, answer("old"))).toEqual(WRITE.properties);
        expect(await compareWithService(WRITE, kept, kind, answer("new"))).toBeUndefined();
        expect(await compareWithService(WRITE, kept, undefined, answer("old"))).toEqual(WRITE.properties);
        expect(await compareWithService(WRITE, kept, undefined, answer(UNKNOWN))).toBeUndefined();
    });

    test("is not asked for what this run writes again", async () => {
        const rewritten = { before: trusting("old"), after: trusting("new") };
        expect(await compareWithService(WRITE, rewritten, toKind(), answer("other"))).toBeUndefined();
    });

    test("disagrees if the provider's retry has only read the old value back", async () => {
        const inputs = { assumeRolePolicy: digestValue("new") };
        const compare = (before: string, after: string) =>
            compareWithService(
                WRITE,
                { before: trusting(before), after: trusting(after), inputs },
                toKind(trusting(after)),
                answer(after),
            );
        expect(await compare("new", "old")).toEqual(WRITE.properties);
        expect([await compare("old", "new"), await compare("new", "new")]).toEqual([undefined, undefined]);
    });

    test("shows that an object was deleted", async () => {
        expect(await compareWithService(toWrite(), kept, toKind(), answer("new"))).toEqual([]);
    });

    const created = { child: "sso-ci", values: { name: "ci" }, secrets: [], trust: digestValue("new") };
    const find = (trust: string, holders: Record<string, unknown>[] = [], more = {}) =>
        findLeftovers(
            {
                readResources: () =>
                    Promise.resolve(
                        holders.map((outputs) => ({ ...toChild(""), types: "", name: "", outputs })),
                    ),
            },
            [{ ...toWrite(), created: [{ ...created, ...more }] }],
            [],
            () => Promise.resolve(toKind({ name: "ci", id: "ci-id", assumeRolePolicy: trust })),
        );

    test("shows what was created and lost, unless the stack has it, or somebody else has made it since", async () => {
        expect(await find("new")).toEqual([{ child: "sso-ci", remove: "delete ci" }]);
        for (const holder of [{ name: "ci" }, { name: "former", id: "ci-id" }])
            expect(await find("new", [holder])).toEqual([]);
        expect(await find("another team's")).toEqual([]);
    });

    test("shows a lost object with a generated name, although the retry has created another", async () => {
        const retry = (name: string | undefined, ...names: string[]) =>
            findLeftovers(
                { readResources: () => Promise.resolve([]) },
                [{ ...toWrite(), created: [{ child: "sso-ci", values: { name }, secrets: [] }] }],
                [{ grant: { ...GRANT, props: { name } } as never, outputs: { name: names.at(-1) } }],
                () => Promise.resolve(toKind(...names.map((each) => ({ name: each })))),
            );
        expect(await retry(undefined, "ci-1", "ci-2")).toEqual([{ child: "sso-ci", remove: "delete ci-1" }]);
        expect([await retry(undefined, "ci-2"), await retry("ci", "ci")]).toEqual([[], []]);
    });

    test("keeps a secret name out of the command", async () => {
        expect(await find("new", [], { secrets: ["ci"] })).toMatchObject([{ remove: "delete [secret]" }]);
    });
});

test("the stop renews the provider's credentials in the state first", () => {
    const stale = [{ urn: URN, properties: [], provider: "aws" }];
    expect(disagreementError("sso", "prod", stale, []).message).toContain(
        "  pulumi up --yes --stack prod --target aws && pulumi refresh ",
    );
});

test("the stop has one command, which names only what differs", () => {
    const stale = [{ urn: URN, properties: ["assumeRolePolicy"] }];
    const leftovers = [{ child: "sso-new", remove: "aws iam delete-role --role-name new" }];
    expect(disagreementError("sso", "organization/shop/prod", stale, leftovers).message).toBe(
        `An update of "sso" failed or was cut short while it wrote to the service:
  sso-new was created, but is not in the state.
  sso-ci did not match the state in assumeRolePolicy.
Run this command with the stack's credentials, which touches nothing else, and then repeat the update:
  aws iam delete-role --role-name new && pulumi refresh --run-program=false --yes --stack prod --target '${URN}'`,
    );
});
