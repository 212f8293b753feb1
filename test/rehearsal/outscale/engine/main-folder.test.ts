/** A project whose `main` is in a subfolder, where Pulumi starts its providers, and whose backend is relative. */
import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "mocha";
import { startOutscaleEmulator } from "../../../../emulators/outscale";
import { outscale, Provider } from "../../../../sdk";
import { useCredentials } from "../../../support/outscale/commands";
import { openDeployment, OPENING, skipWherePlain } from "../../../support/shared/deployment";

/** With a second provider, only the export shows whose account the deployed rule is in. */
const declare = (name: string) => () => {
    new Provider("shop");
    new outscale.ApiAccessRule(name, { ipRanges: ["192.0.2.1/32"] });
    return Promise.resolve();
};

describe("a project with `main` in a subfolder", function () {
    this.timeout(OPENING);

    it("is exported from its own backend, and gets no second one", async function () {
        skipWherePlain(this);
        const environment = { PULUMI_BACKEND_URL: "file://." };
        const deployment = await openDeployment({ program: declare("old"), config: () => ({}), environment });
        const other = await startOutscaleEmulator();
        const { stack, emulator, directory } = deployment;
        const source = join(directory, "project", "src");
        mkdirSync(source);
        writeFileSync(join(source, "index.js"), "");
        appendFileSync(join(directory, "project", "Pulumi.yaml"), "main: src/index.js\n");
        try {
            useCredentials(deployment, emulator);
            await stack.up({ outputs: false });
            useCredentials(deployment, other);
            await assert.rejects(stack.up({ program: declare("new") }), /This stack belongs to/);
            assert.deepEqual(readdirSync(source), ["index.js"]);
        } finally {
            await Promise.all([deployment.close(), other.stop()]);
        }
    });
});
