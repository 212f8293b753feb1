/** Gates that the last release deployed on the real engine: today's code changes no access, and still refuses their lock-outs. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { withRecordedHsms } from "../../support/cloudhsm/hsm-control-plane";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import {
    assertRefusesLockouts,
    assertUnchanged,
    NODE_RESOURCES,
    readObjects,
    signInWithSecretIds,
} from "../../support/shared/releases/gate-checks";
import { buildProgram, listGateStacks, withGateStack } from "../../support/shared/releases/gate-stacks";
import { isLastRelease, releasesWith } from "../../support/shared/releases/releases";
import { assertFinishes, UNFINISHED_STACK } from "../../support/shared/releases/unfinished-stack";
import { assertProtectedUntil, listChanges, upgradeStack } from "../../support/shared/releases/upgrade";

describe("the gates of the last release", function () {
    this.timeout(600_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    for (const release of releasesWith("gates.ts").filter(isLastRelease)) {
        for (const recorded of listGateStacks(release)) {
            it(`refuse lock-outs, deploy with no replacement and no lost access, and are protected: ${recorded.name} of ${release.name}`, async function () {
                await withGateStack(this, recorded, async ({ stack, home }) => {
                    await assertRefusesLockouts(recorded, { stack, home });

                    const before = await readObjects(stack);
                    const update = await upgradeStack(stack);
                    assertUnchanged(update);
                    assert.deepEqual(
                        listChanges(update).filter(({ urn }) => NODE_RESOURCES.test(urn)),
                        [],
                    );
                    assert.deepEqual(await readObjects(stack), before);
                    // The third secret id has ended the first.
                    if (recorded.name === "vault")
                        assert.deepEqual(await signInWithSecretIds(home), [400, 200, 200]);

                    const { components = [] } = recorded;
                    const off = Object.fromEntries(
                        components.map((key) => [key, { deletionProtection: false }]),
                    );
                    await withRecordedHsms(stack, () =>
                        assertProtectedUntil(stack, components.length, buildProgram(recorded, home, off)),
                    );
                });
            });
        }
    }

    for (const release of releasesWith(UNFINISHED_STACK).filter(isLastRelease)) {
        it(`finish an update with a plain \`up\`, and replace nothing: unfinished of ${release.name}`, async function () {
            await assertFinishes(this, release);
        });
    }
});
