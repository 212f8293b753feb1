/** How often the settings' password is tried at the emulated HSMs, which lock a user out after five wrong ones. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, before, beforeEach, describe, it } from "mocha";
import { z } from "zod";
import { connectHsm, SETTINGS_FILE_VARIABLE, type HsmAccess } from "../../../provider/cloudhsm/connect";
import { hsmCluster, hsmGround, PASSWORD, type HsmCluster } from "../../support/cloudhsm/hsm-cluster";
import { CLUSTER_ID } from "../../support/cloudhsm/hsm-world";
import { foundOrSkip } from "../../support/shared/skip";

const state = z.object({ users: z.array(z.object({ username: z.string(), wrongPasswords: z.number() })) });

describe("the login of an update", function () {
    let cluster: HsmCluster;
    before(function () {
        foundOrSkip(this, hsmGround);
    });
    beforeEach(() => {
        cluster = hsmCluster();
    });
    afterEach(() => {
        cluster.remove();
    });

    function accessBy(password: string, more: object = {}): HsmAccess {
        const settings = join(cluster.folder, "settings.json");
        const given = { command: cluster.command, username: "admin", password, ...more };
        writeFileSync(settings, JSON.stringify(given), { mode: 0o600 });
        return connectHsm(() => undefined, { [SETTINGS_FILE_VARIABLE]: settings });
    }
    const wrongOnes = (): number | undefined =>
        state
            .parse(JSON.parse(readFileSync(join(cluster.folder, "cluster.json"), "utf8")))
            .users.find(({ username }) => username === "admin")?.wrongPasswords;

    it("is tried once where it is refused, however many operations need it", async () => {
        const access = accessBy("an-older-password");
        for (let operation = 0; operation < 6; operation += 1) {
            await assert.rejects(access.open(CLUSTER_ID), /five wrong passwords lock the user out/);
        }
        assert.equal(wrongOnes(), 1);
        const session = await accessBy(PASSWORD).open(CLUSTER_ID);
        await session.close();
        assert.equal(wrongOnes(), 0);
    });

    it("is tried after another user was refused, and shows in the transcript that the settings name", async () => {
        const transcript = join(cluster.folder, "transcript");
        const access = accessBy(PASSWORD, { transcript });
        const bob = { username: "bob", role: "admin", password: PASSWORD } as const;
        await assert.rejects(access.open(CLUSTER_ID, bob), /refused to log in as bob/);
        await (await access.open(CLUSTER_ID)).close();
        assert.match(readFileSync(transcript, "utf8"), /login --username bob.*login --username admin/s);
    });
});
