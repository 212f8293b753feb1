/** The guide's steps and the checks of the state on the real engine, while every `pulumi stack export` fails. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "mocha";
import { startOutscaleEmulator } from "../../../../emulators/outscale";
import { outscale } from "../../../../sdk";
import { getsIn, mfa, useCredentials } from "../../../support/outscale/commands";
import { changesOf, openDeployment, OPENING, skipWherePlain } from "../../../support/shared/deployment";

describe("a stack whose providers cannot export it", function () {
    this.timeout(OPENING);

    for (const plugin of [false, true])
        it(`follows the guide, and stays in its account, ${plugin ? "with" : "without"} the plugin`, async function () {
            skipWherePlain(this);
            const deployment = await openDeployment({ program: mfa(), config: () => ({}), plugin });
            const other = await startOutscaleEmulator();
            const { stack, emulator, directory } = deployment;
            const launcher = join(directory, "bin", "pulumi");
            const denial = '[ "$2" != export ] || { echo "error: no right to export" >&2; exit 1; }';
            writeFileSync(
                launcher,
                readFileSync(launcher, "utf8").replace("\n", () => `\n${denial}\n`),
            );
            const onlyRule = () =>
                Promise.resolve({ id: new outscale.ApiAccessRule("vpn", { ipRanges: ["192.0.2.1/32"] }).id });
            try {
                useCredentials(deployment, emulator);
                await stack.up({ program: mfa({ keepDefaultRule: true }), outputs: false });
                const { stdout } = await stack.preview({ diff: true });
                assert.ok(stdout.split("\n").length <= 40, stdout);
                await stack.up({ outputs: false });
                assert.deepEqual(changesOf(await stack.preview()), {});
                await assert.rejects(stack.preview({ program: mfa({}, {}, "main") }), /the option aliases/);
                assert.equal(await getsIn(emulator), false);

                const before = other.account.snapshot();
                useCredentials(deployment, other);
                await assert.rejects(stack.up({ program: onlyRule }), /This stack belongs to/);
                assert.deepEqual(other.account.snapshot(), before);
                useCredentials(deployment, emulator);
                await stack.destroy();
                assert.equal(await getsIn(emulator), true);
            } finally {
                await Promise.all([deployment.close(), other.stop()]);
            }
        });
});
