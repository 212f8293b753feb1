/** A client's profile on the real engine: led to the deployment's own account, and refused before anything is made. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { outscale } from "../../../../sdk";
import { openDeployment, OPENING, type Deployment } from "../../../support/shared/deployment";

function program(): Promise<Record<string, unknown>> {
    new outscale.SdkProfile("sdk", { profile: "gate", accessKeyId: "AK", secretKey: "SK" });
    return Promise.resolve({});
}

describe("a profile that names no region", function () {
    this.timeout(240_000);

    let deployment: Deployment;
    const file = (): string => join(deployment.home, ".osc", "config.json");

    before(async function () {
        this.timeout(OPENING);
        deployment = await openDeployment({ program, account: { region: "cloudgouv-eu-west-1" } });
    });
    after(() => deployment.close());

    it("is refused at preview where its file could not be written", async () => {
        mkdirSync(dirname(file()));
        writeFileSync(file(), '{ "mine": {}, }');
        await assert.rejects(
            deployment.stack.preview(),
            /path: The profile file .*config\.json is not valid JSON/,
        );
        writeFileSync(file(), '{ "mine": {} }');
    });

    it("leads to the region and endpoint of the stack's configuration", async () => {
        await deployment.stack.up();
        const { region, endpoint } = deployment.emulator;
        assert.equal(region, "cloudgouv-eu-west-1");
        assert.deepEqual(JSON.parse(readFileSync(file(), "utf8")), {
            mine: {},
            gate: { access_key: "AK", secret_key: "SK", region, endpoints: { api: endpoint } },
        });
        assert.deepEqual((await deployment.stack.preview()).changes, { same: 2 });
    });
});
