/** Gates that releases deployed on the real engine: today's code changes no access, and still refuses their lock-outs. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { buildProgram, listGateStacks, withGateStack } from "../../support/shared/releases/gate-stacks";
import { releasesWith } from "../../support/shared/releases/releases";
import { countResources } from "../../support/shared/releases/stack-record";
import { failureOf } from "../../support/shared/secrets";

/** The types that hold the code of SSH's functions and scripts, which a release may update. */
const CODE_TYPES = ["aws:lambda/function:Function", "aws:ssm/document:Document"];

/** 0.6.0 replaces the Vault nodes of these releases, with these steps. */
const WITH_OLDER_NODES = ["0.4.0", "0.5.0"];
const NODE_STEPS = /^update .*:(LaunchTemplate|Group|NodeRelease)::|:SecretVersion::\S+-service-version$/;

async function assertUnchanged(stack: EngineStack, release: string): Promise<void> {
    const { changes, resources, diagnostics, stdout } = await stack.preview({ diff: true });
    const { same = 0, update = 0, replace = 0, ...others } = changes;
    assert.deepEqual([same + update + replace, others], [await countResources(stack), {}], stdout);
    const changed = resources.filter(({ operation, type, urn }) => {
        if (WITH_OLDER_NODES.includes(release) && NODE_STEPS.test(`${operation} ${urn}`)) return false;
        const mayUpdate = type.startsWith("pulumi:providers:") || CODE_TYPES.includes(type);
        return operation === "replace" || (operation === "update" && !mayUpdate);
    });
    assert.deepEqual(changed, [], stdout);
    assert.doesNotMatch(
        diagnostics.map(({ message }) => message).join("\n"),
        /Who gets in|Portcullis cannot check|did not finish/i,
    );
}

describe("the gates of a release", function () {
    this.timeout(600_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    for (const release of releasesWith("gates.ts")) {
        for (const recorded of listGateStacks(release)) {
            it(`stay as they are, refuse lock-outs, and go: ${recorded.name} of ${release.name}`, async function () {
                await withGateStack(this, recorded, async ({ stack, home }) => {
                    await assertUnchanged(stack, release.name);

                    // One preview each, because the engine stops at the first refusal.
                    for (const [gate, lockout] of Object.entries(recorded.listLockouts(home))) {
                        const program = buildProgram(recorded, home, { [gate]: lockout });
                        const { message } = await failureOf(stack.preview({ program }));
                        assert.match(message, /would lock out/, `${gate}: ${message}`);
                    }

                    await stack.command(["state", "unprotect", "--all", "--yes"]);
                    await stack.destroy();
                    assert.equal(await countResources(stack), 0);
                });
            });
        }
    }
});
