/** The stacks of releases that CI leaves out, and the recording of new ones. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";
import {
    listGateStacks,
    recordGateStack,
    withGateStack,
    type GateStack,
} from "../../support/shared/releases/gate-stacks";
import { recordStack, withRecordedStack } from "../../support/shared/releases/recorded-stack";
import {
    assertMovesToPlugin,
    assertStaysAndGoes,
    chooseStacksForCi,
    findStack,
    MOVED_IN_CI,
    STACKS,
} from "../../support/shared/releases/released-stacks";
import { releasesWith } from "../../support/shared/releases/releases";
import { countResources } from "../../support/shared/releases/stack-record";

describe("a stack of a release that CI leaves out", function () {
    this.timeout(600_000);
    let directory: string;

    before(async function () {
        directory = mkdtempSync(join(tmpdir(), "portcullis-recorded-"));
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    const inCi = chooseStacksForCi();
    for (const recorded of STACKS.filter((stack) => !inCi.includes(stack))) {
        it(`stays as it is, and goes: ${recorded.title}`, async function () {
            await assertStaysAndGoes(this, recorded);
        });
    }

    // A quorum has nothing on the account.
    const dynamic = STACKS.filter(({ name, isOnPlugin }) => name !== "quorum" && !isOnPlugin);
    for (const recorded of dynamic.filter(({ title }) => title !== MOVED_IN_CI)) {
        it(`moves to the plugin, which changes nothing on the account: ${recorded.title}`, async () => {
            await assertMovesToPlugin(recorded);
        });
    }

    it("can be recorded, with its account and its files", async () => {
        const recorded = { ...findStack("single of 0.1.0"), folder: join(directory, "single") };
        await recordStack({ ...recorded, accessKey: "OWNKEY00000000000000" });
        await withRecordedStack(recorded, async ({ stack }) => {
            const { changes, stdout } = await stack.preview({ refresh: true, diff: true });
            assert.deepEqual(changes, { same: await countResources(stack) }, stdout);
        });
    });

    for (const known of releasesWith("gates.ts").slice(-1).flatMap(listGateStacks)) {
        it(`can be recorded, with its gates: ${known.name}`, async function () {
            // The last deployment of 0.6.0 adds an open subject, which a new stack must confirm.
            const { FederatedCredentials = {} } = known.earlier?.[0] ?? {};
            const program: GateStack["program"] = (home, changes) =>
                known.program(home, { ...changes, FederatedCredentials });
            const recorded = { ...known, program, folder: join(directory, known.name) };
            await recordGateStack(recorded);
            await withGateStack(this, recorded, async ({ stack }) => {
                const { changes, stdout } = await stack.preview({ diff: true });
                assert.deepEqual(changesOf({ changes }), {}, stdout);
            });
        });
    }
});
