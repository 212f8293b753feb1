/** AccountMfa under one fixed sequence of edits, Pulumi commands and changes by hand. The rehearsal draws others. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { describeSequence, runSequence } from "../../../support/outscale/model/sequence";
import { Tally } from "../../../support/outscale/model/tally";
import { OPENING, skipWherePlain } from "../../../support/shared/deployment";

/** A sequence on the dynamic provider, which is the users' default. */
const SEED = 300;

describe("AccountMfa under a fixed sequence of Pulumi commands", function () {
    this.timeout(600_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    it(`keeps its promises with ${describeSequence(SEED)}`, async () => {
        const failure = await runSequence(SEED, new Tally());
        if (failure !== undefined) assert.fail(failure);
    });
});
