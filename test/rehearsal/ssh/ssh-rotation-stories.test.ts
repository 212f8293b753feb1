/** The rotation of SSH keys in process, over thousands of runs beside workers that come and go. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { runSeeds } from "../../explore/shared/runs";
import { tellRandom } from "../../explore/ssh/scenarios";

/** Each is some 40 runs of the function. More where asked for, never fewer. */
const STORIES = Math.max(400, Number(process.env.PORTCULLIS_EXPLORE_RUNS ?? 0) || 0);

describe("the rotation of SSH keys, in random stories", function () {
    this.timeout(900_000 + STORIES * 1_000);

    it(`locks nobody out, revives no key and leaves nothing behind over ${STORIES} stories of random trouble`, async () => {
        let runs = 0;
        await runSeeds(STORIES, async (seed) => {
            runs += (await tellRandom(seed)).runs;
        });
        console.log(`        ${runs} runs of the function`);
        assert.ok(runs > STORIES * 10, `only ${runs} runs of the function`);
    });
});
