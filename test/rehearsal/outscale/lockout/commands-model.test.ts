/**
 * AccountMfa under random sequences of edits, Pulumi commands, changes by hand and wrong credentials, on the real engine.
 * After each step everybody protected gets in, everybody who gets in was named by the last output, no other account was
 * touched, and some program still deploys.
 */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { describeSequence, runSequence } from "../../../support/outscale/model/sequence";
import { Tally } from "../../../support/outscale/model/tally";
import { OPENING, skipWherePlain } from "../../../support/shared/deployment";
import { listSeeds, SEED } from "../../../support/shared/seed";

/** One for each way of serving the resources. */
const SEQUENCES = 3;
/** A sequence on the dynamic provider that every run repeats. */
const FIXED_SEED = 300;

const STEPS = Number(process.env.PORTCULLIS_MODEL_STEPS ?? "") || undefined;

describe("AccountMfa under random Pulumi commands", function () {
    this.timeout(600_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    if (STEPS === undefined) {
        for (const seed of new Set([FIXED_SEED, ...listSeeds(SEQUENCES)])) {
            it(`keeps its promises with ${describeSequence(seed)}`, async () => {
                const failure = await runSequence(seed, new Tally());
                if (failure !== undefined) assert.fail(failure);
            });
        }
        return;
    }

    it(`keeps its promises for ${STEPS} steps, from seed ${SEED} on`, async function () {
        this.timeout(0);
        const tally = new Tally();
        const failures: string[] = [];
        for (let seed = SEED; tally.steps < STEPS; seed++) {
            const failure = await runSequence(seed, tally);
            console.log(failure === undefined ? `${describeSequence(seed)} holds` : `\n${failure}\n`);
            if (failure !== undefined) failures.push(failure.split("\n", 1).join());
        }
        console.log(tally.describe());
        assert.ok(failures.length === 0, `${failures.length} sequences failed:\n${failures.join("\n")}`);
    });
});
