/** `npm run acceptance -- outscale`, by a user whose credentials lead to an emulator of this test. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "mocha";
import { startOutscaleEmulator, type RunningEmulator } from "../../../emulators/outscale";
import { openEmulator } from "../../acceptance/mocks";
import type { Target } from "../../acceptance/project";
import { refusal, shapeOf, StagedAccount, type AccountShape } from "../../support/outscale/staged-account";
import { ACCEPTANCE_LIMIT, runAcceptance } from "../../support/shared/acceptance";
import { assertHidden } from "../../support/shared/secrets";

class StubbornAccount extends StagedAccount {
    refused = "";

    override execute(...call: Parameters<StagedAccount["execute"]>) {
        return call[0] === this.refused ? refusal(400, "4000", "Not now.") : super.execute(...call);
    }
}

describe("the acceptance test for OUTSCALE", function () {
    this.timeout(ACCEPTANCE_LIMIT);
    let folder: string;
    let account: StubbornAccount;
    let found: AccountShape;
    let emulator: RunningEmulator;
    let user: Required<Target>;
    let pid: number;

    beforeEach(async () => {
        folder = mkdtempSync(join(tmpdir(), "portcullis-user-"));
        writeFileSync(join(folder, "profiles.json"), '{ "default": {} }');
        account = new StubbornAccount();
        found = shapeOf(account);
        emulator = await startOutscaleEmulator({ account, directory: folder });
        user = await openEmulator(folder, emulator);
    });
    afterEach(async () => {
        await user.mock.close();
        for (const path of [folder, getStateFolder()]) rmSync(path, { recursive: true, force: true });
    });

    async function run(args: readonly string[], expected: number, more = {}): Promise<string> {
        // The cached programs are in the real home folder.
        const environment = {
            ...user.environment,
            HOME: homedir(),
            OSC_CONFIG_FILE: join(folder, "profiles.json"),
            ...more,
        };
        const { code, stdout, stderr } = await runAcceptance(["outscale", ...args], {
            environment,
            onStart: (id) => (pid = id),
        });
        assertHidden([emulator.secretKey, "PRIVATE KEY"], [["the output", stdout + stderr]]);
        assert.equal(code, expected, stdout + stderr);
        return stdout + stderr;
    }
    const getStateFolder = () => join(".portcullis", "acceptance", `outscale-${user.account}`);
    const hasState = () => existsSync(getStateFolder());

    it("passes on its own emulator without an id", async () => {
        const printed = await run([], 0, { npm_config_account: user.account });
        assert.match(printed, /^Report for the mocks of OUTSCALE/m);
        assert.doesNotMatch(printed, /not checked/);
        assert.equal(emulator.calls.length, 0);
    });

    it("refuses an id that is not the credentials' own", async () => {
        assert.match(await run(["--account", "999999999999"], 2), /not 999999999999/);
        assert.deepEqual([emulator.calls.length, hasState()], [1, false]);
    });

    it("gives the account back after Ctrl-C at the worst moment, and again during the cleanup", async () => {
        account.alter = (call, answer) => {
            if (call === "DeleteApiAccessRule") process.kill(-pid, "SIGINT");
            return answer;
        };
        assert.match(
            await run(["--account", user.account], 1),
            /not checked +it then shows no change: the run was interrupted/,
        );
        assert.deepEqual([shapeOf(account), hasState()], [found, false]);
    });

    it("keeps the state if the cleanup fails, and prints a command that finishes it", async () => {
        account.refused = "DeleteCa";
        const printed = await run(["--account", user.account], 1, { PORTCULLIS_SECOND_PROXY: "" });
        assert.match(printed, /not checked +the second address is refused.*names no proxy/);
        assert.match(printed, /^Left:[^]*new: authority ca-/m);
        account.refused = "";
        const [, remedy = ""] = /then run: npm run acceptance -- outscale (.*)/.exec(printed) ?? [];
        await run(remedy.split(" "), 0);
        assert.deepEqual([shapeOf(account), hasState()], [found, false]);
    });
});
