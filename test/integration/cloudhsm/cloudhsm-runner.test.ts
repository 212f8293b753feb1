/** The runner of approved operations: what it refuses before a token is made, and before one is spent. */
import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { resizeCluster, type Cluster } from "../../../emulators/cloudhsm/state";
import { updateCluster } from "../../../emulators/cloudhsm/store";
import { appendEntry } from "../../../provider/cloudhsm/ledger/ledger-file";
import { manifestDigest } from "../../../provider/cloudhsm/manifest/manifest";
import type { HsmOperation } from "../../../provider/cloudhsm/operation/operation";
import { openExchange } from "../../../provider/cloudhsm/exchange/exchange";
import type { ApprovedRequest } from "../../../provider/cloudhsm/runner/checks";
import { hsmGround, PASSWORD } from "../../support/cloudhsm/hsm-cluster";
import { hsmRuns, type HsmRuns } from "../../support/cloudhsm/hsm-runs";
import { sessionWithin } from "../../support/cloudhsm/hsm-session";
import { ledgerOf, policyFor, requestOf, type HsmLocation } from "../../support/cloudhsm/hsm-world";
import { approvalData, tokenText } from "../../support/cloudhsm/quorum";
import { foundOrSkip } from "../../support/shared/skip";
import { Stopper } from "../../support/shared/stopping";

const CREATE: HsmOperation = { action: "createUser", username: "payments", role: "crypto-user" };
const DELETE: HsmOperation = { action: "deleteUser", username: "carol", role: "admin" };
const CHANGE: HsmOperation = { action: "changePassword", username: "dave", role: "admin" };

describe("the runner of approved operations", function () {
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

    const asked = (operation: HsmOperation, ...more: readonly string[]): ApprovedRequest =>
        requestOf(runs.cluster, operation, ["alice", "bob", ...more]);

    async function assertUntouched(at: HsmLocation): Promise<void> {
        assert.deepEqual(at.carriedOut, []);
        assert.deepEqual((await ledgerOf(at)).entries, []);
    }

    const refusals: readonly (readonly [what: string, () => ApprovedRequest, RegExp])[] = [
        [
            "too few approvals",
            () => requestOf(runs.cluster, CREATE, ["alice"]),
            /1 of 2 approvals \(alice\).*Ask 1 of admin, bob, carol, dave to run `portcullis approve`/s,
        ],
        ["one approver twice", () => requestOf(runs.cluster, CREATE, ["alice", "alice"]), /1 of 2 approvals/],
        [
            "a manifest that has ended",
            () => requestOf(runs.cluster, CREATE, undefined, { notAfter: "2020-01-01T00:00:00Z" }),
            /expired on 2020/,
        ],
        [
            "another operation than was approved",
            () => ({ ...asked(CREATE), operation: { ...CREATE, role: "admin" } }),
            /not the one in the manifest/,
        ],
        [
            "another cluster",
            () => ({ ...asked(CREATE), cluster: "cluster-aaaaaaaaaaa" }),
            /is for cluster-likphkxygsn/,
        ],
        [
            "a ledger that lacks what the manifest follows",
            () => requestOf(runs.cluster, CREATE, undefined, { previous: "a".repeat(64) }),
            /lacks the entry/,
        ],
        [
            "a user who is there already",
            () => asked({ action: "createUser", username: "alice", role: "admin" }),
            /already has the result of this operation/,
        ],
        [
            "a new password for a user who is not there",
            () => asked({ ...CHANGE, role: "crypto-user" }),
            /has no user dave with the role crypto-user/,
        ],
        [
            "a quorum that nobody could reach",
            () => asked({ action: "setQuorumValue", service: "user", value: 6 }),
            /nobody could administer the cluster again/,
        ],
        [
            "a quorum that only admins could reach whom the policy does not name",
            () => {
                const { approvers, ...policy } = policyFor(runs.cluster);
                const few = { ...policy, approvers: approvers.slice(0, 3) };
                const raise: HsmOperation = { action: "setQuorumValue", service: "user", value: 4 };
                return requestOf(runs.cluster, raise, undefined, {}, few);
            },
            /leave 3 who can approve \(admin, alice, bob\), but 4 approvals are required/,
        ],
    ];
    for (const [what, request, said] of refusals) {
        it(`refuses ${what}, before any token is made`, async () => {
            const at = runs.place();
            const stopper = new Stopper();
            await assert.rejects(runs.run(at, request(), { stopper }), said);
            await assertUntouched(at);
            assert.ok(!stopper.calls.includes("session.generateToken"));
        });
    }

    it("has nobody sign in vain where nothing says the new password", async () => {
        const at = runs.place();
        const stopper = new Stopper();
        const newPassword = (): never => {
            throw new Error("Nothing says it.");
        };
        await assert.rejects(runs.run(at, asked(CREATE), { stopper, newPassword }), /Nothing says it/);
        await assertUntouched(at);
        assert.ok(!stopper.calls.includes("session.generateToken"));
    });

    it("needs as many approvals as the cluster asks for, where the policy says fewer", async () => {
        const at = runs.place();
        updateCluster(at.folder, ({ quorumValues }) => void (quorumValues.user = 3));
        const signers = ["alice", "bob", "carol"];
        await assert.rejects(runs.run(at, asked(CREATE), { signers }), /has 2 of 3 approvals/);
        await assertUntouched(at);
        assert.equal(await runs.run(at, asked(CREATE, "carol"), { signers }), "done");
    });

    it("lets in again an approver who was locked out, also where too few are left to change the numbers", async () => {
        const at = runs.place();
        updateCluster(at.folder, (cluster) => {
            cluster.quorumValues.quorum = 5;
            userOf(cluster, "dave").wrongPasswords = 5;
        });
        assert.equal(await runs.run(at, asked(CHANGE)), "done");
    });

    it("takes signatures of approvers whom a stranger has locked out, where too few others are left", async () => {
        const at = runs.place();
        updateCluster(at.folder, (cluster) => {
            for (const name of ["alice", "bob", "carol", "dave"]) userOf(cluster, name).wrongPasswords = 5;
        });
        let ahead = 0;
        const options = { now: () => new Date(Date.now() + ahead), meanwhile: () => void (ahead = 590_000) };
        assert.equal(await runs.run(at, asked(CHANGE), options), "done");
    });

    const userOf = ({ users }: Cluster, name: string): Cluster["users"][number] => {
        const user = users.find(({ username }) => username === name);
        assert.ok(user);
        return user;
    };
    const changes: readonly (readonly [string, HsmOperation, (cluster: Cluster) => unknown, RegExp])[] = [
        [
            "one who signed was deleted",
            CREATE,
            (cluster) => (cluster.users = cluster.users.filter((user) => user !== userOf(cluster, "bob"))),
            /bob signed the token, but can no longer approve/,
        ],
        [
            "one who signed was locked out",
            CREATE,
            (cluster) => (userOf(cluster, "alice").wrongPasswords = 5),
            /alice signed the token, but can no longer approve/,
        ],
        [
            "more approvals became needed",
            CREATE,
            ({ quorumValues }) => (quorumValues.user = 3),
            /now requires 3 approvals, but the token has 2/,
        ],
        [
            "an HSM was added",
            CREATE,
            (cluster) => {
                resizeCluster(cluster, cluster.hsms.length + 1);
            },
            /covers (\d) HSMs, but the cluster has (?!\1)\d/,
        ],
        [
            "somebody did it by hand",
            CREATE,
            ({ users }) => users.push({ username: "payments", role: "crypto-user", wrongPasswords: 0 }),
            /already has the result of this operation/,
        ],
        [
            "it came to leave too few approvers",
            DELETE,
            ({ quorumValues }) => (quorumValues.quorum = 5),
            /leave 4 who can approve.*nobody could administer the cluster again/,
        ],
    ];
    for (const [what, operation, work, said] of changes) {
        it(`spends no token where ${what} while signatures were awaited`, async () => {
            const at = runs.place();
            const stopper = new Stopper();
            const meanwhile = (): void => {
                updateCluster(at.folder, work);
            };
            await assert.rejects(runs.run(at, asked(operation, "carol"), { stopper, meanwhile }), said);
            await assertUntouched(at);
            assert.ok(stopper.calls.includes("session.deleteTokens"));
        });
    }

    it("spends no token where the manifest ended while signatures were awaited", async () => {
        const at = runs.place();
        let ahead = 0;
        const options = {
            now: () => new Date(Date.now() + ahead),
            meanwhile: () => void (ahead = 3_700_000),
        };
        await assert.rejects(runs.run(at, asked(CREATE), options), /The manifest expired on/);
        await assertUntouched(at);
    });

    it("spends no token that too few have signed, and says who is missing", async () => {
        const at = runs.place();
        updateCluster(at.folder, (cluster) => (userOf(cluster, "dave").wrongPasswords = 5));
        let ahead = 0;
        const options = {
            signers: ["alice", "dave"],
            now: () => new Date(Date.now() + ahead),
            meanwhile: () => void (ahead = 590_000),
        };
        await assert.rejects(
            runs.run(at, asked(CREATE), options),
            /expired with 1 of 2 signatures \(alice\)\. Nothing was changed\. Ask 1 of bob to run/,
        );
        await assertUntouched(at);
    });

    it("says that others have to approve where one of those who did is no longer there", async () => {
        const at = runs.place();
        updateCluster(
            at.folder,
            (cluster) => (cluster.users = cluster.users.filter((one) => one.username !== "bob")),
        );
        let ahead = 0;
        const options = { now: () => new Date(Date.now() + ahead), meanwhile: () => void (ahead = 590_000) };
        const words =
            /expired with 1 of 2 signatures \(alice\).*Ask others to approve the manifest with `--additional`/;
        await assert.rejects(runs.run(at, asked(CREATE), options), words);
    });

    it("takes no signature of an approver who has not approved the manifest: one with another key could spoil any token", async () => {
        const at = runs.place();
        let ahead = 0;
        const options = {
            signers: ["alice", "dave"],
            now: () => new Date(Date.now() + ahead),
            meanwhile: () => void (ahead = 590_000),
        };
        await assert.rejects(
            runs.run(at, asked(CREATE), options),
            /expired with 1 of 2 signatures \(alice\)/,
        );
        await assertUntouched(at);
    });

    it("runs no manifest again, whoever names it", async () => {
        const at = runs.place();
        const request = asked(CREATE);
        await runs.run(at, request);
        const again = { ...request.manifest, notAfter: "2999-01-01T00:00:00Z" };
        const replayed = { ...asked(CREATE), manifest: again };
        await assert.rejects(runs.run(at, replayed), /was already used/);
        assert.equal(await runs.run(at, request), "done");
        assert.deepEqual(at.carriedOut, [CREATE]);
    });

    it("refuses a ledger that was cut between entries, and lacks what the program has done", async () => {
        const at = runs.place();
        const request = asked(CREATE);
        await runs.run(at, request);
        const done = [manifestDigest(request.manifest)];
        writeFileSync(at.ledgerFile, "");
        updateCluster(
            at.folder,
            (cluster) => (cluster.users = cluster.users.filter((one) => one.role === "admin")),
        );
        // It is the first manifest, so that it names nothing that the ledger would have to have.
        await assert.rejects(runs.run(at, { ...request, completedManifests: done }), /already used/);
        assert.equal(await runs.run(at, { ...asked(DELETE), completedManifests: done }), "done");
        assert.deepEqual(at.carriedOut, [CREATE, DELETE]);
    });

    const harmless: HsmOperation = { action: "setQuorumValue", service: "user", value: 2 };
    for (const [entered, words] of [
        [DELETE, /was done \(delete "carol" .*\), but the cluster shows otherwise/],
        [harmless, /was done \(delete "carol" .*\), but its entry is for a different operation/],
    ] as const) {
        it(`believes no record of what the cluster does not show, entered as ${entered.action}`, async () => {
            const at = runs.place();
            const request = asked(DELETE);
            const { manifest } = request;
            const { nonce, cluster, requester } = manifest;
            for (const event of ["begun", "done"] as const) {
                const clock = { now: () => new Date(), sleep: () => Promise.resolve() };
                await appendEntry(at.ledgerFile, clock, {
                    event,
                    at: clock.now().toISOString(),
                    manifest: manifestDigest(manifest),
                    nonce,
                    cluster,
                    requester,
                    operation: entered,
                    approvers: ["alice", "bob"],
                });
            }
            await assert.rejects(runs.run(at, request), words);
            assert.deepEqual(at.carriedOut, []);
        });
    }

    it("takes the place of a token that another session left", async () => {
        const at = runs.place();
        const other = await sessionWithin(at.folder, {
            username: "admin",
            role: "admin",
            password: PASSWORD,
        });
        await other.generateToken("user");
        assert.equal(await runs.run(at, asked(CREATE)), "done");
        await other.close();
    });

    it("removes the token of a run that was stopped, between which and its own no agent would choose", async () => {
        const at = runs.place();
        const request = asked(CREATE);
        const room = openExchange(join(at.folder, "shared"));
        await room.postToken(request.manifest, tokenText(approvalData("admin", new Date())));
        const waiting: number[] = [];
        const meanwhile = async (): Promise<void> => {
            waiting.push((await room.tokens()).length);
        };
        assert.equal(await runs.run(at, request, { meanwhile }), "done");
        assert.deepEqual(waiting, [1]);
        assert.deepEqual(readdirSync(join(at.folder, "shared")), []);
    });

    it("tries no password that the HSMs refused to set", async () => {
        const at = runs.place();
        const login = { username: "dave", role: "admin", password: PASSWORD } as const;
        const dave = await sessionWithin(at.folder, login);
        await assert.rejects(runs.run(at, asked(CHANGE)), /refused to change the password of the user dave/);
        await dave.close();
        assert.deepEqual(at.tried, []);
        assert.deepEqual(
            (await ledgerOf(at)).entries.map(({ event }) => event),
            ["begun", "undone"],
        );
        await (await sessionWithin(at.folder, login)).close();
    });
});
