/** A key that is used in another region than its own: the error names the region, and the setting that it came from. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { startOutscaleEmulator, type RunningEmulator } from "../../../emulators/outscale";
import { provider } from "../../../sdk/runtime";
import { currentAuthority } from "../../support/pki/certificates";

describe("a call to a wrong region", () => {
    let emulator: RunningEmulator;

    before(async () => {
        emulator = await startOutscaleEmulator({ region: "us-east-2" });
    });
    after(() => emulator.stop());

    it("is refused with the region that was configured", async () => {
        const stack = new Map([
            ["outscale:endpoint", emulator.endpoint],
            ["outscale:caFile", emulator.caFile],
            ["outscale:accessKeyId", emulator.accessKey],
            ["outscale:secretKeyId", emulator.secretKey],
            ["outscale:region", "eu-west-2"],
        ]);
        const served = provider("outscale:Ca");
        await served.configure({ config: { get: (key) => stack.get(key) } });
        const { certificatePem: caPem } = await currentAuthority();
        const { inputs } = await served.check({}, { caPem });
        await assert.rejects(served.create(inputs), (error: unknown) => {
            assert.ok(error instanceof Error);
            assert.match(error.message, /^OUTSCALE refused ReadCas .*code 1/);
            assert.match(error.message, / The region is "eu-west-2" \(from outscale:region\)\.$/);
            assert.equal(error.name, "OutscaleError");
            return true;
        });
    });
});
