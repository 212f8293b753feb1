/** A saved plan applies, for each ordinary change of AccountMfa. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import type { AccountMfaArgs } from "../../../sdk";
import { EC, OFFICE, serialsOf } from "../../support/outscale/account-program";
import {
    childrenOf,
    describeOnBothProviders,
    getsIn,
    mfa,
    README,
    useCredentials,
    type Scene,
} from "../../support/outscale/commands";
import { changesOf } from "../../support/shared/deployment";

describeOnBothProviders("a saved plan on the newest Pulumi", (scene) => {
    it("rotates the CA, and locks nobody out", async () => {
        const { stack, directory, emulator } = scene.deployment;
        const program = mfa({ authority: { ...EC, generation: 2 } });
        const run = { program, plan: join(directory, "plan.json") };
        await stack.preview(run);
        await stack.up(run);
        assert.ok(await getsIn(emulator, scene.holders.operator));
        assert.deepEqual(changesOf(await stack.preview({ program })), {});
    });
});

describe("on the older Pulumi", () => {
    before(() => {
        process.env.PORTCULLIS_OLDER_PULUMI = "1";
    });
    // The worker goes on to other files.
    after(() => {
        delete process.env.PORTCULLIS_OLDER_PULUMI;
    });
    describeOnBothProviders("a saved plan", testSavedPlans);
});

function testSavedPlans(scene: Scene): void {
    /** @param isOffline whether the preview has no credentials, as on a runner for pull requests */
    async function deployByPlan(change: Partial<AccountMfaArgs>, isOffline: boolean): Promise<void> {
        const { deployment } = scene;
        const run = { program: mfa(change), plan: join(deployment.directory, "plan.json") };
        useCredentials(deployment, isOffline ? undefined : deployment.emulator);
        const { stdout } = await deployment.stack.preview({ ...run, diff: true });
        assert.doesNotMatch(stdout + readFileSync(run.plan, "utf8"), /PRIVATE KEY/);
        useCredentials(deployment, deployment.emulator);
        await deployment.stack.up({ ...run, outputs: false });
    }

    it("applies for a life of changes, from the first deployment on", async () => {
        const { stack, emulator } = scene.deployment;
        await stack.destroy();
        const trustedSession = { maxAccessKeyExpiration: "90d", expire: { [emulator.accessKey]: "80d" } };
        const edits: readonly Partial<Record<keyof AccountMfaArgs, unknown>>[] = [
            { keepDefaultRule: true },
            { clients: { ...README.clients, ada: EC }, keepDefaultRule: false },
            {
                clients: { ada: EC, pipeline: { ...EC, validity: "200d" } },
                backupIpRanges: ["192.0.2.10/32"],
            },
            { authority: { ...EC, generation: 2 }, accessKeys: { ci: { lifetime: "60d" } } },
            {
                authority: { ...EC, generation: 3 },
                bundles: { ada: { password: "purple-monkey-dishwasher-53", iterations: 10_000 } },
            },
            { trustedSession, backupIpRanges: undefined },
        ];
        let change = {};
        for (const [index, edit] of edits.entries()) {
            change = { ...change, ...edit };
            await deployByPlan(change, index % 2 === Number(scene.isPlugin));
            change = { ...change, inUse: serialsOf({ outputs: await stack.outputs() }) };
        }
    });

    it("applies after `state delete` of a client", async () => {
        const { deployment } = scene;
        const urn = (await childrenOf(deployment))["account-client-pipeline"] ?? "";
        await deployment.stack.command(["state", "delete", urn, "--target-dependents", "--yes"]);
        await deployByPlan({}, false);
        assert.deepEqual(changesOf(await deployment.stack.preview()), {});
    });

    it("applies on an account that somebody has changed, if its preview had credentials", async () => {
        const { account } = scene.deployment;
        account.execute("CreateApiAccessRule", { IpRanges: ["0.0.0.0/0"] }, { sourceAddress: OFFICE });
        account.changeRules((rules) =>
            rules.filter(({ Description }) => !Description.endsWith("backup-rule")),
        );
        await deployByPlan({}, false);
        assert.deepEqual(
            account.rules().flatMap(({ IpRanges }) => IpRanges),
            [`${OFFICE}/32`],
        );
    });
}
