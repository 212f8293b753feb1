/** The guard on the real engine: what would lock a protected identity out is refused, and nothing has changed. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { accountProgram, EC } from "../../../support/outscale/account-program";
import { openDeployment, OPENING, type Deployment } from "../../../support/shared/deployment";
import { failureOf } from "../../../support/shared/secrets";

const REMEDY = /\n +To fix it: {10}keep [^]*\n +If you mean it: {5}\S/;
const HELD =
    /'account-plan' has a problem:\s+This change would lock out operator and ci\.[^]*keep admitting the current certificates/;

describe("refusals on the real engine", function () {
    this.timeout(180_000);

    let deployment: Deployment;

    before(async function () {
        this.timeout(OPENING);
        deployment = await openDeployment({ program: accountProgram() });
        await deployment.stack.up({ outputs: false });
    });
    after(() => deployment.close());

    // In the preview, the new authority and its certificates are unknown.
    it("refuses a rotation without overlap; nothing is changed, and it can be taken back", async () => {
        const { account, stack } = deployment;
        const found = account.snapshot();
        const program = accountProgram({ authority: { ...EC, generation: 2, keepPrevious: false } });
        for (const run of [() => stack.preview({ program }), () => stack.up({ program })]) {
            const { message } = await failureOf(run());
            assert.match(message, HELD);
            assert.match(message, REMEDY);
            assert.deepEqual(account.snapshot(), found);
        }
        await stack.up({ outputs: false });
        assert.deepEqual(account.snapshot(), found);
        assert.deepEqual(Object.keys((await stack.preview()).changes), ["same"]);
    });
});
