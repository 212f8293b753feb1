/** On the real engine, a stack follows octl's mark once, and then stays with its closed account. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { startOutscaleEmulator, type RunningEmulator } from "../../../emulators/outscale";
import { deriveAccountId } from "../../../emulators/outscale/calls/accounts";
import { AccountMfa } from "../../../sdk";
import { EC } from "../../support/outscale/account-program";
import { writeProfiles } from "../../support/outscale/marked-profiles";
import { runPortcullis } from "../../support/shared/portcullis";
import {
    changesOf,
    openDeployment,
    OPENING,
    OUTSIDE,
    type Deployment,
} from "../../support/shared/deployment";

function program(): Promise<void> {
    new AccountMfa("account", {
        authority: EC,
        clients: { operator: EC },
        backupIpRanges: ["192.0.2.10/32"],
        deletionProtection: false,
    });
    return Promise.resolve();
}

for (const plugin of [false, true]) {
    describe(`octl's mark, ${plugin ? "with" : "without"} the plugin`, function () {
        this.timeout(400_000);
        let deployment: Deployment;
        let other: RunningEmulator;

        before(async function () {
            this.timeout(OPENING);
            other = await startOutscaleEmulator();
            deployment = await openDeployment({ program, plugin, config: () => ({}) });
        });
        after(() => Promise.all([deployment.close(), other.stop()]));

        it("chooses a new stack's account, and never moves the stack", async () => {
            const { stack, home, account, emulator: own } = deployment;
            const [id, untouched] = [deriveAccountId(account.snapshot()), other.account.snapshot()];
            writeProfiles(home, { default: other, work: own }, "work");
            await assert.rejects(stack.preview(), /pulumi config set \w+:profile work/);

            writeProfiles(home, { sandbox: other, work: own }, "work");
            const { stdout } = await stack.up();
            assert.ok(
                stdout.includes(`(account ${id}, region eu-west-2, key from profile "work" in ~/`),
                stdout,
            );
            assert.equal(account.admits({ sourceAddress: OUTSIDE }), false);
            writeFileSync(join(home, "state.json"), JSON.stringify(await stack.exportState()));
            const status = await runPortcullis(["status", "--state", "state.json"], { directory: home });
            assert.ok(status.out.includes(`"account" (${id}, eu-west-2)`), status.out);

            writeProfiles(home, { default: other, sandbox: other, work: own }, "sandbox");
            assert.deepEqual(changesOf(await stack.up()), {});
            assert.deepEqual(other.calls, []);

            // On a colleague's machine, only the stack's certificate shows which profile is right.
            writeProfiles(home, { default: other, theirs: own }, "theirs");
            assert.deepEqual(changesOf(await stack.preview()), {});
            assert.deepEqual(changesOf(await stack.refresh()), {});
            await stack.destroy();
            assert.equal(account.admits({ sourceAddress: OUTSIDE }), true);
            assert.deepEqual(other.account.snapshot(), untouched);
        });
    });
}
