/** Approved operations by several runs: stopped at every call, with others in between, at once, and in any order. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { updateCluster } from "../../../emulators/cloudhsm/store";
import { hsmRefusalError } from "../../../provider/cloudhsm/cli/errors";
import type { HsmOperation } from "../../../provider/cloudhsm/operation/operation";
import { hsmGround, PASSWORD } from "../../support/cloudhsm/hsm-cluster";
import { hsmRuns, type HsmRuns } from "../../support/cloudhsm/hsm-runs";
import { sessionWithin } from "../../support/cloudhsm/hsm-session";
import { ledgerOf, NEW_PASSWORD, requestOf, type HsmLocation } from "../../support/cloudhsm/hsm-world";
import { inLanes } from "../../support/shared/lanes";
import { seeded } from "../../support/shared/random";
import { listSeeds } from "../../support/shared/seed";
import { foundOrSkip } from "../../support/shared/skip";
import { Stopped, Stopper, type Stop } from "../../support/shared/stopping";

const OPERATIONS: readonly HsmOperation[] = [
    { action: "createUser", username: "payments", role: "crypto-user" },
    { action: "deleteUser", username: "carol", role: "admin" },
    { action: "changePassword", username: "dave", role: "admin" },
    { action: "setQuorumValue", service: "quorum", value: 3 },
    { action: "removeMfa", username: "alice", role: "admin" },
];
const [CREATE, DELETE, CHANGE] = OPERATIONS as readonly [HsmOperation, HsmOperation, HsmOperation]; // it has more
/** Most of a run is waiting for the disk. */
const LANES = [1, 2, 3, 4];
/** How many orders are tried. */
const ORDERS = 8;

describe("runs of approved operations", function () {
    this.timeout(300_000);
    let runs: HsmRuns;
    /** Nothing was opened where the suite is skipped. */
    const opened: (() => void)[] = [];

    before(function () {
        foundOrSkip(this, hsmGround);
        runs = hsmRuns();
        opened.push(runs.remove);
    });
    after(() => {
        for (const close of opened) close();
    });

    const eventsAt = async (at: HsmLocation): Promise<string> =>
        (await ledgerOf(at)).entries.map(({ event }) => event).join();
    /** Has it stopped once before and once after each call that a whole run makes. */
    async function atEveryCall(
        operation: HsmOperation,
        work: (at: HsmLocation, stop: Stop, moment: string) => Promise<void>,
    ): Promise<void> {
        const stopper = new Stopper();
        const unstopped = runs.place();
        assert.equal(await runs.run(unstopped, requestOf(runs.cluster, operation), { stopper }), "done");
        assert.deepEqual(unstopped.carriedOut, [operation]);
        assert.ok(stopper.calls.length >= 25, stopper.calls.join());
        const stops = stopper.calls.flatMap((call, index) =>
            (["before", "after"] as const).map((phase) => ({ call, phase, nth: index + 1 })),
        );
        await inLanes(
            LANES,
            stops.map((stop) => () => work(runs.place(), stop, `${stop.phase} ${stop.call} (${stop.nth})`)),
        );
    }

    for (const operation of OPERATIONS) {
        it(`stopped before and after every call, do once, and record, what they have to: ${operation.action}`, () =>
            atEveryCall(operation, async (at, stop, moment) => {
                const request = requestOf(runs.cluster, operation);
                const stopped = runs.run(at, request, { stopper: new Stopper(stop) });
                const outcome = await stopped.catch((error: unknown) => error);
                // What is left to do after the record is to tidy up.
                assert.ok(outcome === "done" || outcome instanceof Error, moment);
                assert.equal(await runs.run(at, request), "done", moment);
                assert.deepEqual(at.carriedOut, [operation], moment);
                assert.match(await eventsAt(at), /^(begun,undone,)?begun,done$/, moment);
                assert.ok(at.tried.length <= 1, moment);
                const { entries } = await ledgerOf(at);
                assert.deepEqual([...(entries.at(-1)?.approvers ?? [])].sort(), ["alice", "bob"], moment);
            }));
    }

    it("delete no user again whom another operation has created anew since", () =>
        atEveryCall(DELETE, async (at, stop, moment) => {
            const request = requestOf(runs.cluster, DELETE);
            await runs.run(at, request, { stopper: new Stopper(stop) }).catch(() => undefined);
            const wasDeleted = at.carriedOut.length === 1;
            const again: HsmOperation = { action: "createUser", username: "carol", role: "admin" };
            const other = runs.run(at, requestOf(runs.cluster, again));
            if (wasDeleted) assert.equal(await other, "done", moment);
            else await assert.rejects(other, /already has the result of this operation/, moment);
            assert.equal(await runs.run(at, request), "done", moment);
            assert.deepEqual(at.carriedOut, wasDeleted ? [DELETE, again] : [DELETE], moment);
        }));

    for (const [what, values] of [
        ["", { user: 2, quorum: 2 }],
        [", without a quorum too", { user: 1, quorum: 1 }],
    ] as const) {
        it(`do it once where several are there at once, for the same operation or another${what}`, async () => {
            const at = runs.place();
            updateCluster(at.folder, ({ quorumValues }) => Object.assign(quorumValues, values));
            const requests = [DELETE, CHANGE, CREATE].map((one) => requestOf(runs.cluster, one));
            const ended = await Promise.all([...requests, ...requests].map((one) => runs.run(at, one)));
            assert.deepEqual(new Set(ended), new Set(["done"]));
            assert.equal(at.carriedOut.length, 3);
            assert.equal(await eventsAt(at), "begun,done,begun,done,begun,done");
        });
    }

    it("try a password once for each time that a change was begun, and none of who is locked out", async () => {
        const begun = async (operation = CHANGE): Promise<HsmLocation> => {
            const at = runs.place();
            const stopper = new Stopper();
            await runs.run(runs.place(), requestOf(runs.cluster, operation), { stopper });
            const nth = stopper.calls.indexOf("session.run") + 1;
            const stopped = new Stopper({ nth, phase: "before" });
            await assert.rejects(runs.run(at, requestOf(runs.cluster, operation), { stopper: stopped }));
            assert.equal(await eventsAt(at), "begun");
            return at;
        };
        const at = await begun();
        // Others settle it, and are refused: five wrong passwords would lock dave out.
        const refused = requestOf(runs.cluster, { action: "createUser", username: "bob", role: "admin" });
        const newPassword = (): string => {
            throw hsmRefusalError("say dave's new password", "");
        };
        await assert.rejects(
            runs.run(at, refused, { newPassword }),
            /An earlier run was interrupted.*change the password of "dave".*say dave's new password/,
        );
        for (let time = 1; time <= 6; time += 1)
            await assert.rejects(runs.run(at, refused), /already has the result/);
        assert.deepEqual(at.tried, ["dave"]);
        assert.equal(await eventsAt(at), "begun,undone");

        // Alice's alone would not let her in.
        const factored: HsmOperation = { action: "changePassword", username: "alice", role: "admin" };
        const other = await begun(factored);
        assert.equal(await runs.run(other, requestOf(runs.cluster, factored)), "done");
        assert.deepEqual(other.tried, []);

        const locked = await begun();
        updateCluster(locked.folder, ({ users }) => {
            for (const user of users) if (user.username === "dave") user.wrongPasswords = 5;
        });
        assert.equal(await runs.run(locked, requestOf(runs.cluster, CHANGE)), "done");
        assert.deepEqual(locked.tried, []);
        const login = { username: "dave", role: "admin" as const };
        await (await sessionWithin(locked.folder, { ...login, password: NEW_PASSWORD })).close();
        await assert.rejects(sessionWithin(locked.folder, { ...login, password: PASSWORD }), /Login failed/);
    });

    it("come to the same end in every order, stopped anywhere, two at a time", async () => {
        for (const seed of listSeeds(ORDERS)) {
            const random = seeded(seed);
            const at = runs.place();
            const signers = ["alice", "bob", "dave"];
            const requests = OPERATIONS.map((operation) => requestOf(runs.cluster, operation, signers));
            const stops = Array.from({ length: 12 }, () => ({
                request: random.pick(requests),
                stop: { nth: 1 + random.below(45), phase: random.pick(["before", "after"] as const) },
            }));
            const stopped = stops.map(({ request, stop }) => async () => {
                await runs.run(at, request, { signers, stopper: new Stopper(stop) }).catch(() => undefined);
            });
            await inLanes([1, 2], stopped);
            for (const request of requests) {
                assert.equal(await runs.run(at, request, { signers }), "done", `seed ${seed}`);
            }
            const count = (operation: HsmOperation): number =>
                at.carriedOut.filter((one) => one === operation).length;
            assert.deepEqual(OPERATIONS.map(count), [1, 1, 1, 1, 1], `seed ${seed}`);
            const { entries } = await ledgerOf(at);
            assert.equal(entries.filter(({ event }) => event === "done").length, 5, `seed ${seed}`);
        }
    });

    it("are stopped by a stop that is seen", async () => {
        const stopper = new Stopper({ nth: 1, phase: "before" });
        await assert.rejects(runs.run(runs.place(), requestOf(runs.cluster, DELETE), { stopper }), Stopped);
    });
});
