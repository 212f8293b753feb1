/** QuorumPolicy against the emulated cluster: keys are registered, values raised, and nothing that would lock everybody out. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, beforeEach, describe, it } from "mocha";
import { hsmRefusalError } from "../../../provider/cloudhsm/cli/errors";
import { openAnonymousSession, openSession } from "../../../provider/cloudhsm/cli/session";
import { confirmCluster } from "../../../provider/cloudhsm/cluster-identity";
import { connectHsm, SETTINGS_FILE_VARIABLE, type HsmAccess } from "../../../provider/cloudhsm/connect";
import { quorumPolicy, type QuorumPolicyInputs } from "../../../provider/cloudhsm/quorum-policy";
import { Declarations } from "../../../provider/engine/declarations";
import type { Context } from "../../../provider/engine/resource";
import type { HsmSession } from "../../../provider/cloudhsm/session";
import { hsmCluster, hsmGround, PASSWORD, type HsmCluster } from "../../support/cloudhsm/hsm-cluster";
import { sessionWithin } from "../../support/cloudhsm/hsm-session";
import { CLUSTER_ID, policyFor } from "../../support/cloudhsm/hsm-world";
import { commandsIn, paste } from "../../support/cloudhsm/pasted";
import { foundOrSkip } from "../../support/shared/skip";

const pem = (key: KeyObject): string => key.export({ type: "spki", format: "pem" });

function contextOf(client: HsmAccess): Context<HsmAccess> {
    return {
        client,
        now: () => new Date(),
        declared: new Declarations(),
        sleep: () => Promise.resolve(),
    };
}

function valuesOf(cluster: HsmCluster): unknown {
    return JSON.parse(
        execFileSync(cluster.command, ["quorum", "token-sign", "list-quorum-values"], { encoding: "utf8" }),
    );
}
const valued = (user: number, quorum: number, ofCluster = 1): unknown => ({
    error_code: 0,
    data: { user, quorum, cluster: ofCluster },
});

describe("QuorumPolicy on a new cluster", function () {
    let cluster: HsmCluster;
    /** Nothing was opened where the suite is skipped. */
    const opened: (() => void)[] = [];

    before(function () {
        foundOrSkip(this, hsmGround);
        cluster = hsmCluster({ admins: [] });
        opened.push(cluster.remove);
    });
    after(() => {
        for (const close of opened) close();
    });

    it("says how the cluster is activated", async () => {
        const login = { username: "admin", role: "admin", password: PASSWORD } as const;
        await assert.rejects(
            openSession({ command: [cluster.command], login }),
            /Activate the cluster.*`cluster activate`/,
        );
        execFileSync(cluster.command, ["cluster", "activate", "--password", PASSWORD]);
    });

    it("says what people have to do, in order, by commands that work when they are pasted", async () => {
        const { folder, command } = cluster;
        const names = ["admin", "alice", "bob"];
        const approvers = names.map((username) => {
            execFileSync("openssl", ["genrsa", "-out", `${username}.key`, "2048"], {
                cwd: folder,
                stdio: "ignore",
            });
            const quorumKey = execFileSync("openssl", ["rsa", "-in", `${username}.key`, "-pubout"], {
                cwd: folder,
                stdio: ["ignore", "pipe", "ignore"],
            });
            return { username, quorumKey: quorumKey.toString() };
        });
        const inputs = { cluster: CLUSTER_ID, approvers, approvals: { user: 2, quorum: 3 } };
        const settings = join(folder, "settings.json");
        const given = { command, username: "admin", password: PASSWORD };
        const update = async (more: object = {}) => {
            writeFileSync(settings, JSON.stringify({ ...given, ...more }), { mode: 0o600 });
            const client = connectHsm(() => undefined, { [SETTINGS_FILE_VARIABLE]: settings });
            return quorumPolicy.create(inputs, contextOf(client));
        };
        const message = await update().then(
            () => assert.fail("nobody could administer the cluster"),
            (error: unknown) => String(error),
        );
        assert.match(message, /requires 3 approvers, but of the 3 in the policy, none can/);
        assert.match(
            message,
            /1\. admin has no registered key.*`quorumKeyFile`.*2\. alice and bob are not.*3\. alice/s,
        );
        assert.deepEqual(valuesOf(cluster), valued(1, 1));

        const lines = commandsIn(message);
        const desk = { folder, command, password: PASSWORD };
        await paste(lines, desk);
        const own = lines.slice(lines.indexOf("quit") + 1);
        assert.match(own.join(), /change-password --username alice.*register/);
        await paste(
            own.map((line) => line.replaceAll("alice", "bob")),
            desk,
        );
        const { state } = await update({ quorumKeyFile: join(folder, "admin.key") });
        assert.deepEqual(state.pending, []);
        assert.deepEqual(valuesOf(cluster), valued(2, 3));
    });
});

describe("QuorumPolicy on the emulated cluster", function () {
    let cluster: HsmCluster;
    let inputs: QuorumPolicyInputs;
    let bob: ReturnType<typeof pairOf>;
    /** Nothing was opened where a test is skipped. */
    const opened: (() => void)[] = [];

    beforeEach(function () {
        foundOrSkip(this, hsmGround);
        bob = pairOf();
        cluster = hsmCluster({ admins: ["admin", "alice"] });
        opened.push(cluster.remove);
        cluster.as("admin", ["user", "create", "--username", "bob", "--role", "admin"]);
        inputs = {
            cluster: CLUSTER_ID,
            approvers: [...policyFor(cluster).approvers, { username: "bob", quorumKey: pem(bob.publicKey) }],
            approvals: { user: 2, quorum: 3 },
        };
    });
    after(() => {
        for (const close of opened) close();
    });

    function as(username: string, more: Partial<HsmAccess> = {}): Context<HsmAccess> {
        const unused = (): never => assert.fail("not needed here");
        return contextOf({
            command: cluster.command,
            username: () => username,
            open: () => sessionWithin(cluster.folder, { username, role: "admin", password: PASSWORD }),
            openAnonymous: () => openAnonymousSession({ command: [cluster.command] }),
            getNewPassword: unused,
            openExchange: unused,
            quorumKey: () => undefined,
            ...more,
        });
    }
    const withKey = (username: string, key: KeyObject): Context<HsmAccess> =>
        as(username, { quorumKey: () => key });
    /** What the HSMs know: the emulator's own record. */
    const registeredKey = (username: string): string | undefined => {
        const { users } = JSON.parse(readFileSync(join(cluster.folder, "cluster.json"), "utf8")) as {
            readonly users: readonly { readonly username: string; readonly quorumKey?: string }[];
        };
        return users.find((user) => user.username === username)?.quorumKey;
    };

    it("sets nothing while too few have registered their keys", async () => {
        await assert.rejects(
            quorumPolicy.create(inputs, as("admin")),
            /requires 3 approvers.*only admin and alice can.*bob has no registered key/s,
        );
        assert.deepEqual(valuesOf(cluster), valued(1, 1));
    });

    it("registers no other key than the policy's", async () => {
        await assert.rejects(
            quorumPolicy.create(inputs, withKey("bob", pairOf().privateKey)),
            /not the policy's key for bob/,
        );
        assert.equal(registeredKey("bob"), undefined);
    });

    it("registers the key of whoever logs in, sets the values, and has nothing more to say", async () => {
        const { id, state } = await quorumPolicy.create(inputs, withKey("bob", bob.privateKey));
        assert.equal(id, CLUSTER_ID);
        assert.deepEqual(state.pending, []);
        assert.deepEqual(valuesOf(cluster), valued(2, 3));
        assert.deepEqual((await quorumPolicy.read(id, state, as("admin")))?.state, state);
        assert.deepEqual(quorumPolicy.diff(state, inputs, new Date()).changed, []);
    });

    it("has the approvers who are missing created by approval, once the quorum is set", async () => {
        const dave = { username: "dave", quorumKey: pem(pairOf().publicKey) };
        const more = { ...inputs, approvers: [...inputs.approvers, dave] };
        const { state } = await quorumPolicy.create(more, withKey("bob", bob.privateKey));
        assert.match(
            state.pending[0] ?? "",
            /^dave .* ApprovedOperation .*action: "createUser", username: "dave"/,
        );
    });

    it("says once that the key of whoever logs in may be another", async () => {
        const two = { ...inputs, approvals: { user: 2, quorum: 2 } };
        const { state } = await quorumPolicy.create(two, as("admin"));
        assert.match(state.pending.join(), /admin has a registered key, but the HSMs do not show which/);
        assert.deepEqual(quorumPolicy.diff(state, two, new Date()).changed, ["isSettled"]);
        const again = await quorumPolicy.update("", state, two, as("admin"));
        assert.match(again.pending.join("|"), /^bob has no registered key[^|]*$/);
        // A preview tells what people have to do only where the engine sees no change.
        assert.deepEqual(quorumPolicy.diff(again, two, new Date()).changed, []);
    });

    it("registers a changed key of whoever logs in, and says once what the others run", async () => {
        const { state } = await quorumPolicy.create(inputs, withKey("bob", bob.privateKey));
        const [newBob, newAlice] = [pairOf(), pairOf()];
        const keys: Readonly<Record<string, string>> = {
            bob: pem(newBob.publicKey),
            alice: pem(newAlice.publicKey),
        };
        const wanted: QuorumPolicyInputs = {
            ...inputs,
            approvers: inputs.approvers.map(({ username, quorumKey }) => ({
                username,
                quorumKey: keys[username] ?? quorumKey,
            })),
        };
        await assert.rejects(
            quorumPolicy.update("", state, wanted, withKey("bob", bob.privateKey)),
            /not the policy's key for bob/,
        );
        const told = await quorumPolicy.update("", state, wanted, withKey("bob", newBob.privateKey));
        assert.equal(registeredKey("bob"), keys.bob);
        assert.match(told.pending.join("|"), /^alice has a new key in the policy[^|]*--username alice[^|]*$/);

        writeFileSync(join(cluster.folder, "alice.key"), pkcs8(newAlice.privateKey), { mode: 0o600 });
        const desk = { folder: cluster.folder, command: cluster.command, password: PASSWORD };
        await paste(commandsIn(told.pending.join()), desk);
        assert.equal(registeredKey("alice"), keys.alice);
        assert.deepEqual((await quorumPolicy.update("", told, wanted, as("admin"))).pending, []);
    });

    it("changes no value once there is a quorum, and names the operations that do", async () => {
        const { state } = await quorumPolicy.create(inputs, withKey("bob", bob.privateKey));
        const wanted = { ...inputs, approvals: { user: 3, quorum: 3, cluster: 2 } };
        const after = await quorumPolicy.update("", state, wanted, as("admin"));
        assert.match(
            after.pending.join(),
            /service: "user", value: 3 \}, then .*service: "cluster", value: 2/,
        );
        assert.deepEqual(quorumPolicy.diff(after, wanted, new Date()).changed, ["isSettled"]);
        assert.deepEqual(valuesOf(cluster), valued(2, 3));
    });

    it("never lowers a value, also where the HSMs would let one administrator do it", async () => {
        cluster.as("admin", setValue("user", 3));
        const { state } = await quorumPolicy.create(inputs, withKey("bob", bob.privateKey));
        assert.deepEqual(valuesOf(cluster), valued(3, 3));
        assert.match(state.pending.join(), /user: 3, not 2.*service: "user", value: 2 \}/);
    });

    it("continues where it was killed between two values", async () => {
        const login = { username: "bob", role: "admin", password: PASSWORD } as const;
        const context = as("bob", {
            quorumKey: () => bob.privateKey,
            open: () => openSession({ command: [cluster.command], login }),
        });
        cluster.change({ crash: { command: "quorum token-sign set-quorum-value", when: "after" } });
        await assert.rejects(quorumPolicy.create(inputs, context), /exited before it answered.*next update/);
        assert.deepEqual(valuesOf(cluster), valued(2, 1));
        const { state } = await quorumPolicy.create(inputs, context);
        assert.deepEqual(valuesOf(cluster), valued(2, 3));
        assert.deepEqual(state.pending, []);
    });

    it("leaves a way back where an approver is deleted while it sets the values", async () => {
        const open = async (): Promise<HsmSession> => {
            const session = await sessionWithin(cluster.folder, {
                username: "bob",
                role: "admin",
                password: PASSWORD,
            });
            return {
                ...session,
                run: async (operation, options) => {
                    // The HSMs count administrators, also without keys.
                    const names = [
                        ["create", "keyless"],
                        ["delete", "alice"],
                    ] as const;
                    const commands = names.map(([verb, name]) => [
                        ...["user", verb, "--username", name, "--role", "admin"],
                    ]);
                    if (operation.action === "setQuorumValue" && operation.service === "user")
                        cluster.as("admin", ...commands);
                    await session.run(operation, options);
                },
            };
        };
        await assert.rejects(
            quorumPolicy.create(inputs, as("bob", { quorumKey: () => bob.privateKey, open })),
            /requires 3 approvers.*only admin and bob can.*already set user to 2\. Until quorum is set as well, any administrator.*\n {6}quit\nThe next update resumes from this step\./s,
        );
        // With 3 for quorum, nobody could change a number or reach one again.
        assert.deepEqual(valuesOf(cluster), valued(2, 1));
    });

    it("says what is open, and why perhaps, where the HSMs take the first value and refuse the second", async () => {
        const equal = { ...inputs, approvals: { user: 2, quorum: 2 } };
        const context = as("admin", {
            open: async () => {
                const session = await sessionWithin(cluster.folder, {
                    username: "admin",
                    role: "admin",
                    password: PASSWORD,
                });
                return {
                    ...session,
                    // As a cluster would that wants the value of `user` to be lower: the emulator allows equal ones.
                    run: (operation, options) =>
                        operation.action === "setQuorumValue" && operation.service === "quorum"
                            ? Promise.reject(hsmRefusalError("set it", "Invalid quorum value provided."))
                            : session.run(operation, options),
                };
            },
        });
        await assert.rejects(
            quorumPolicy.create(equal, context),
            /"Invalid quorum value provided\."\. .*already set user to 2\. Until quorum is set as well, any administrator.*set quorum to 3/,
        );
        assert.deepEqual(valuesOf(cluster), valued(2, 1));
    });

    it("sees at refresh what has changed in the cluster", async () => {
        const { state } = await quorumPolicy.create(inputs, withKey("bob", bob.privateKey));
        const approvers = inputs.approvers.filter(({ username }) => username !== "alice");
        const fewer = { ...state, approvers, approvals: { user: 2, quorum: 2 } };
        const found = await quorumPolicy.read(CLUSTER_ID, fewer, as("admin"));
        assert.match(
            found?.state.pending.join("|") ?? "",
            /^alice has a registered key.*\|.*quorum: 3, not 2/s,
        );
    });

    it("sees at refresh that somebody has lowered a value", async () => {
        const hsmSerials = await confirmCluster(as("admin").client, { cluster: CLUSTER_ID, serials: [] });
        const state = {
            ...inputs,
            approvals: { user: 2, quorum: 2 },
            pending: [],
            isSettled: true,
            hsmSerials,
        };
        const found = await quorumPolicy.read(CLUSTER_ID, state, as("admin"));
        assert.equal(found?.state.isSettled, false);
        assert.match(found.state.pending.join("|"), /approvals for the service user is now 1 instead of 2/);
    });
});

function pairOf(): { readonly publicKey: KeyObject; readonly privateKey: KeyObject } {
    return generateKeyPairSync("rsa", { modulusLength: 2_048 });
}

function pkcs8(key: KeyObject): string | Buffer {
    return key.export({ type: "pkcs8", format: "pem" });
}

function setValue(service: string, value: number): readonly string[] {
    const flags = ["--service", service, "--value", value.toString()];
    return ["quorum", "token-sign", "set-quorum-value", ...flags];
}
