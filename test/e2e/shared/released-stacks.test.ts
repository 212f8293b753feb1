/** Stacks that releases made: today's code changes nothing on their accounts, and takes them down again. */
import { before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import {
    assertMovesToPlugin,
    assertStaysAndGoes,
    assertUpgrades,
    findStack,
    MOVED_IN_CI,
    STACKS_IN_CI,
} from "../../support/shared/releases/released-stacks";

describe("a stack of a release", function () {
    this.timeout(240_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    for (const recorded of STACKS_IN_CI.filter(({ isOfLastRelease }) => isOfLastRelease)) {
        it(`deploys with no replacement and no lost access, and is then protected: ${recorded.title}`, async function () {
            await assertUpgrades(this, recorded);
        });
    }

    for (const recorded of STACKS_IN_CI.filter(({ isOfLastRelease }) => !isOfLastRelease)) {
        it(`stays as it is, and goes: ${recorded.title}`, async function () {
            await assertStaysAndGoes(this, recorded);
        });
    }

    it(`moves to the plugin, which changes nothing on the account: ${MOVED_IN_CI}`, async () => {
        await assertMovesToPlugin(findStack(MOVED_IN_CI));
    });
});
