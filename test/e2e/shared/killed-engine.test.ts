/** What a killed engine leaves behind: no process of the provider, and no call of it cut short. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { outscale, pki } from "../../../sdk";
import { listDescendants, isRunning } from "../../../tools/pulumi/processes";
import { writeExecutable } from "../../../tools/pulumi/launchers";
import { openDeployment, OPENING, type Deployment } from "../../support/shared/deployment";

function program(): Promise<Record<string, unknown>> {
    const { certificatePem } = new pki.CertificateAuthority("authority", { commonName: "Gate" });
    new outscale.Ca("gate", { caPem: certificatePem });
    return Promise.resolve({});
}

/** As Pulumi's own launcher: the shell stays between the engine and Node. */
const LAUNCHER = `#!/bin/sh
script=$(node -e "console.log(require.resolve('@pulumi/pulumi/cmd/dynamic-provider'))")
if [ ! -z "$script" ]; then
    node "$script" "$@"
fi
`;

const PROCESSES = [
    ["dynamic resources", false],
    ["the plugin", true],
] as const;

for (const [what, plugin] of PROCESSES) {
    describe(`an engine that is killed alone, with ${what}`, function () {
        let deployment: Deployment;
        let left: readonly number[] = [];

        before(async function () {
            this.timeout(OPENING);
            deployment = await openDeployment({ program, plugin });
            if (!plugin)
                writeExecutable(join(deployment.directory, "bin", "pulumi-resource-pulumi-nodejs"), LAUNCHER);
        });
        after(async () => {
            for (const pid of left.filter(isRunning)) process.kill(pid, "SIGKILL");
            await deployment.close();
        });

        it("takes the provider's process with it, which first ends the call that is under way", async () => {
            const { emulator, stack, account } = deployment;
            emulator.faults.onCall = async ({ call, phase }) => {
                const engine = stack.pid();
                if (call !== "CreateCa" || phase !== "before" || engine === undefined) return;
                left = listDescendants(engine);
                process.kill(engine, "SIGKILL");
                await sleep(1_000);
            };
            await assert.rejects(stack.up());
            assert.equal(left.length, plugin ? 1 : 2, "Node, and a launcher's shell where it stays");
            const from = Date.now();
            while (left.some(isRunning) && Date.now() - from < 20_000) await sleep(100);
            assert.deepEqual(left.filter(isRunning), []);
            assert.equal(account.snapshot().cas.length, 1);
        });
    });
}
