/** Variations of an update that did not finish: through the plugin, after a killed destroy, without the component. */
import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "mocha";
import { FederatedCredentials } from "../../../sdk/aws";
import { listRoles } from "../../support/aws/lives/account";
import { openAws } from "../../support/failed-updates/aws-gates";
import { WatchedCalls } from "../../support/failed-updates/calls";
import { findPrintedCommand, runPrintedCommand } from "../../support/failed-updates/suite";
import { oidc, toRun } from "../../support/shared/components/refactored-wrapper";
import { RemoteComponent } from "../../support/shared/languages/examples";
import { failureOf } from "../../support/shared/secrets";

const all = { Version: "2012-10-17", Statement: [{ Effect: "Allow", Action: "*", Resource: "*" }] };
const toArgs = (...subjects: string[]) => ({
    oidc,
    roles: { ci: { subjects, inlinePolicies: { all } } },
    deletionProtection: false,
});
const inNode = (...subjects: string[]) => toRun(() => new FederatedCredentials("sso", toArgs(...subjects)));
const inPlugin = (...subjects: string[]) =>
    toRun(() => new RemoteComponent("portcullis:FederatedCredentials", "sso", toArgs(...subjects)));

describe("an update that did not finish, on AWS's provider", function () {
    this.timeout(600_000);
    const [calls, closers] = [new WatchedCalls(), new Array<() => unknown>()];
    let gate: Awaited<ReturnType<typeof openAws>>;

    beforeEach(async function () {
        calls.listLockedOut = () => Promise.resolve([]);
        gate = await openAws({ calls, hook: this, onEnd: (close) => void closers.push(close) });
    });
    afterEach(async () => {
        for (const close of closers.splice(0).reverse()) await close();
    });

    async function kill(name: string, start: () => Promise<unknown>): Promise<void> {
        calls.reset({ name, kill: () => void gate.stack.kill() });
        await assert.rejects(start(), /killed/);
        calls.reset();
        await gate.stack.cancel();
    }

    async function followStop(run: ReturnType<typeof toRun>, expected: RegExp): Promise<void> {
        const { message } = await failureOf(gate.stack.up(run));
        assert.match(message, expected);
        await runPrintedCommand(gate, findPrintedCommand(message) ?? assert.fail(message), run.program);
    }

    it("leaves no policy that blocks `destroy`", async () => {
        await kill("PutRolePolicy ci all", () => gate.stack.up(inNode("ada")));
        await gate.stack.destroy();
        assert.ok(calls.names.includes("DeleteRolePolicy ci all"), calls.names.join(", "));
        assert.deepEqual(await listRoles(gate.aws), []);
    });

    it("stops the revert through the plugin too", async () => {
        await gate.stack.up(inPlugin("ada"));
        await kill("UpdateAssumeRolePolicy ci", () => gate.stack.up(inPlugin("ada", "eve")));
        await followStop(inPlugin("ada"), /sso-ci did not match the state/);
        assert.match((await gate.stack.up(inPlugin("ada"))).stdout, /- eve/);
    });

    it("restores what a killed destroy has deleted", async () => {
        await gate.stack.up(inNode("ada"));
        await kill("DeleteRolePolicy ci all", () => gate.stack.destroy());
        await followStop(inNode("ada"), /sso-ci-all-policy was deleted/);
        await gate.stack.up(inNode("ada"));
        assert.ok(calls.names.includes("PutRolePolicy ci all"), calls.names.join(", "));
    });

    it("leaves a lost role to Pulumi's warning if the component has left the program", async () => {
        await kill("CreateRole ci", () => gate.stack.up(inNode("ada")));
        assert.match(
            (await gate.stack.up(toRun(() => undefined))).stdout,
            /sso-ci, interrupted while creating/,
        );
    });
});
