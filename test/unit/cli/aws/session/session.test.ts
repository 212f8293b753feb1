/** One sign-in for many callers, whoever is killed and whatever is damaged. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { serializeCacheEntry } from "../../../../../cli/aws/session/cache-entry";
import { VirtualCallers, type Login } from "../../../../support/aws/virtual-callers";

const MINUTE = 60_000;
const LOGIN: Login = { takesMs: 3_000, lifeMs: 60 * MINUTE };
/** Go's SDK kills after 60 seconds. */
const LIMIT = 50_000;

async function callersAtOnce(count: number, login: Login): Promise<VirtualCallers> {
    const callers = new VirtualCallers(() => login);
    for (let index = 0; index < count; index++) callers.call(index, { startsAt: index });
    await callers.run();
    return callers;
}

test("a hundred callers sign in once", async () => {
    const { logins, ended } = await callersAtOnce(100, LOGIN);
    expect(logins).toHaveLength(1);
    expect([...ended.values()].filter(({ credentials }) => credentials !== undefined)).toHaveLength(100);
});

test("a wrong password is tried once by a hundred callers, and again by who comes later", async () => {
    const callers = new VirtualCallers(() => ({ ...LOGIN, fails: "wrongPassword" }));
    for (let index = 0; index < 100; index++) callers.call(index, { startsAt: index });
    callers.call(100, { startsAt: 5_000 });
    await callers.run();
    // Each has looked at the file before.
    expect(callers.logins).toEqual([2, 5_002]);
    expect([...callers.ended.values()].map(({ reason }) => reason)).toEqual(Array(101).fill("wrongPassword"));
});

test("callers wait for a user who takes nine minutes, but not for a suspended process", async () => {
    const slow = await callersAtOnce(3, { ...LOGIN, takesMs: 9 * MINUTE });
    expect(slow.logins).toHaveLength(1);
    expect([...slow.ended.values()].map(({ reason }) => reason)).toEqual([undefined, undefined, undefined]);
    const stuck = await callersAtOnce(2, { ...LOGIN, takesMs: 30 * MINUTE });
    expect(stuck.ended.get(1)?.reason).toBe("busy");
});

/** One caller gets a session of an hour. The others call at these minutes, and their sign-ins go as `later` says. */
async function callLater(minutes: readonly number[], later: Partial<Login>, isForced = false) {
    const callers = new VirtualCallers((index) => ({ ...LOGIN, ...(index === 0 ? { takesMs: 1 } : later) }));
    for (const [index, minute] of [0, ...minutes].entries())
        callers.call(index, { startsAt: minute * MINUTE, isForced: isForced && index === 1 });
    await callers.run();
    const results = minutes.map((_minute, index) => {
        const { credentials, reason } = callers.ended.get(index + 1) ?? {};
        return reason ?? ((credentials?.expiration.getTime() ?? 0) > 61 * MINUTE ? "new" : "old");
    });
    return { callers, results, tried: callers.logins.slice(1).map((at) => Math.floor(at / MINUTE)) };
}

test("a session is renewed once less than 15 minutes remain", async () => {
    expect(await callLater([44, 46, 47], {})).toMatchObject({ results: ["old", "new", "new"], tried: [46] });
});

test("nobody waits for another caller's early renewal", async () => {
    const { callers, results } = await callLater([50, 50.01], {});
    expect(results).toEqual(["new", "old"]);
    expect(callers.ended.get(2)?.at).toBeLessThan(50.01 * MINUTE + 10);
});

test.each(["unreachable", "wrongPassword"] as const)(
    "an early renewal that fails with %s is quiet, and rare",
    async (fails) => {
        const minutes = Array.from({ length: 13 }, (_none, index) => 46 + index);
        const { results, tried } = await callLater(minutes, { fails });
        expect(new Set(results)).toEqual(new Set(["old"]));
        expect(tried).toEqual([46, 51, 56]);
    },
);

test("in the last minute the sign-in may take its time, and a failure only shows after expiry", async () => {
    expect((await callLater([59.5], { takesMs: 2 * MINUTE })).results).toEqual(["new"]);
    const { results } = await callLater([59.5, 59.99, 61], { fails: "unreachable" });
    expect(results).toEqual(["old", "unreachable", "unreachable"]);
});

test("a forced renewal replaces a good session, and keeps it on failure", async () => {
    expect((await callLater([10, 11], {}, true)).results).toEqual(["new", "new"]);
    expect((await callLater([10, 11], { fails: "unreachable" }, true)).results).toEqual([
        "unreachable",
        "old",
    ]);
});

test("1,000 random runs with kills, damage and expiry: nobody hangs, or gets what has expired or is another's", async () => {
    const credentials = { accessKeyId: "ASIA", secretAccessKey: "secret", sessionToken: "another's" };
    const far = new Date(1_000 * MINUTE);
    const foreign = serializeCacheEntry("another request", {
        place: "here",
        credentials: { ...credentials, expiration: far },
    });
    const damages: Readonly<Record<string, (text: string) => string>> = {
        cut: (text) => text.slice(0, text.length / 2),
        emptied: () => "",
        exchanged: () => foreign,
        expired: (text) => text.replace(/"expiration":"[^"]*"/, '"expiration":"1970-01-01T00:00:00.000Z"'),
    };
    const moment = fc
        .tuple(fc.constantFrom(0, 44 * MINUTE, 90 * MINUTE), fc.integer({ min: 0, max: 20_000 }))
        .map(([wave, later]) => wave + later);
    const caller = fc.record({
        startsAt: moment,
        life: fc.option(fc.integer({ min: 0, max: 20_000 }), { nil: undefined }),
    });
    const login = fc.record({
        takesMs: fc.oneof({ weight: 4, arbitrary: fc.integer({ min: 1, max: 5_000 }) }, fc.constant(44_000)),
        lifeMs: fc.integer({ min: 16, max: 60 }).map((minutes) => minutes * MINUTE),
        fails: fc.constantFrom(
            undefined,
            undefined,
            undefined,
            "wrongPassword" as const,
            "unreachable" as const,
        ),
    });
    const damage = fc.record({
        at: moment,
        file: fc.constantFrom("session" as const, "failure" as const),
        how: fc.constantFrom(...Object.keys(damages)),
    });
    const plan = fc.record({
        callers: fc.array(caller, { minLength: 2, maxLength: 8 }),
        logins: fc.array(login, { minLength: 8, maxLength: 8 }),
        damage: fc.array(damage, { maxLength: 4 }),
    });
    await fc.assert(
        fc.property(plan, async (run) => {
            const world = new VirtualCallers((index) => {
                const { fails, ...rest } = run.logins[index % run.logins.length] ?? {
                    ...LOGIN,
                    fails: undefined,
                };
                return { ...rest, ...(fails && { fails }) };
            });
            for (const [index, { startsAt, life }] of run.callers.entries()) {
                world.call(index, { startsAt, diesAt: life === undefined ? undefined : startsAt + life });
            }
            for (const { at, file, how } of run.damage) world.damage(at, file, damages[how] ?? String);
            await world.run();
            expect(world.most).toBeLessThanOrEqual(1);
            for (const [index, { startsAt, life }] of run.callers.entries()) {
                const end = world.ended.get(index);
                if (life === undefined) expect(end).toBeDefined();
                if (end === undefined) continue;
                expect(end.at - startsAt).toBeLessThan(run.callers.length * LIMIT);
                if (end.credentials === undefined) continue;
                expect(end.credentials.sessionToken).toBe("the request");
                expect(end.credentials.expiration.getTime() - end.at).toBeGreaterThan(0);
            }
        }),
        { numRuns: 1_000 },
    );
});
