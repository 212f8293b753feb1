/** Runs operations that AWS refuses for a session or a key, and follows the remedies, on the emulated cluster. */
import assert from "node:assert/strict";
import { after, afterEach, before, beforeEach, describe, it } from "mocha";
import { recordToken } from "../../../cli/cloudhsm/approve/record";
import { closeSession, type Client } from "../../../emulators/cloudhsm/commands";
import { runCommand } from "../../../emulators/cloudhsm/run";
import { updateCluster } from "../../../emulators/cloudhsm/store";
import { manifestDigest } from "../../../provider/cloudhsm/manifest/manifest";
import type { UserOperation } from "../../../provider/cloudhsm/operation/operation";
import { hsmGround, PASSWORD } from "../../support/cloudhsm/hsm-cluster";
import { hsmRuns, type HsmRuns } from "../../support/cloudhsm/hsm-runs";
import { NEW_PASSWORD, requestOf, type HsmLocation } from "../../support/cloudhsm/hsm-world";
import { assertAccessEnds } from "../../support/ended-access/suite";
import { readBlock } from "../../support/shared/pages";
import { foundOrSkip } from "../../support/shared/skip";

const LOGIN = "login --username payments --role crypto-user";

describe("AWS's conditions for changing a CloudHSM user", function () {
    this.timeout(120_000);
    let runs: HsmRuns;
    let at: HsmLocation;
    const clients: Client[] = [];
    const opened: HsmRuns[] = [];

    const request = (action: UserOperation["action"]) =>
        requestOf(runs.cluster, { action, username: "payments", role: "crypto-user" });

    function startCli(password = PASSWORD) {
        const client: Client = { folder: at.folder, promptPassword: () => password, session: undefined };
        clients.push(client);
        return (line: string) => runCommand(client, line.split(" "));
    }

    function cutConnections(): void {
        for (const client of clients.splice(0)) closeSession(client);
    }

    before(function () {
        foundOrSkip(this, hsmGround);
        runs = hsmRuns();
        opened.push(runs);
    });
    after(() => {
        for (const { remove } of opened) remove();
    });
    beforeEach(async () => {
        at = runs.place();
        await runs.run(at, request("createUser"), { newPassword: () => PASSWORD });
    });
    afterEach(cutConnections);

    for (const action of ["deleteUser", "changePassword"] as const)
        it(`names the session that blocks ${action}, and when unattended approvers sign again`, async () => {
            startCli()(LOGIN);
            const asked = request(action);
            const message = await runs.run(at, asked).catch(String);
            assert.match(message, /stop whatever is logged in as payments/);
            const [, count = "", time = ""] = /--tokens (\d).* only after (\S+Z)/.exec(message) ?? [];
            const expiresAt = new Date(time);
            const sign = (id: string, maxTokens: number) =>
                recordToken(
                    `${at.folder}/record.json`,
                    { manifest: manifestDigest(asked.manifest), id: id.repeat(64), expiresAt },
                    { maxTokens, now: new Date(expiresAt.getTime() + 1) },
                );
            assert.equal(await sign("a", 1), undefined);
            assert.notEqual(await sign("b", 1), undefined);
            assert.equal(await sign("b", Number(count)), undefined);
            cutConnections();
            assert.equal(await runs.run(at, asked), "done");
        });

    it("names the keys that block a deletion, which succeeds once they are deleted", async () => {
        const runAsOwner = (line: string): string => {
            const type = startCli();
            type(LOGIN);
            const { text, hasFailed } = type(line);
            cutConnections();
            assert.equal(hasFailed, false, text);
            return text;
        };
        runAsOwner("key generate-symmetric aes --label cards --key-length-bytes 32");
        const asked = request("deleteUser");
        await assert.rejects(
            runs.run(at, asked),
            /payments must delete them first \(`key list`, `key delete`/,
        );
        assert.match(runAsOwner("key list"), /cards/);
        runAsOwner("key delete --filter attr.label=cards");
        assert.equal(await runs.run(at, asked), "done");
    });

    it("takes the quorum key of a user with MFA whose password is changed, and of nobody else", async () => {
        for (const username of ["dave", "alice"])
            await runs.run(
                at,
                requestOf(runs.cluster, { action: "changePassword", username, role: "admin" }),
            );
        const keyless = updateCluster(at.folder, ({ users }) =>
            users.filter(({ role, quorumKey }) => role === "admin" && quorumKey === undefined),
        );
        assert.deepEqual(
            keyless.map(({ username }) => username),
            ["alice"],
        );
    });

    it("changes a leaked password, though the thief is logged in and logs in again when cut off", async () => {
        const covers = "A CloudHSM password";
        const [wrongLogin = "", list = ""] = readBlock("docs/emergency/leaked.md", covers, "text").split(
            "\n",
        );
        const type = startCli();
        const thief = startCli();
        thief(LOGIN);
        const signsIn = () => Promise.resolve(!startCli()(LOGIN).hasFailed);
        await assertAccessEnds({
            covers,
            holder: {
                signsIn,
                keepsAccess: () => Promise.resolve(!thief("key list").hasFailed),
                listed: /payments/,
            },
            steps: [
                async () => {
                    for (let attempt = 0; attempt < 15; attempt += 1) type(wrongLogin);
                    assert.match(type(list).text, /"payments",[^}]*"locked": "true"/);
                    await assert.rejects(runs.run(at, request("changePassword")), /logged in as payments/);
                },
                async () => {
                    cutConnections();
                    assert.equal(await signsIn(), false);
                },
                () => runs.run(at, request("changePassword")),
            ],
            carryOn: () => Promise.resolve(),
            readStatus: () => Promise.resolve(type(list).text),
        });
        assert.equal(startCli(NEW_PASSWORD)(LOGIN).hasFailed, false);
    });
});
