/** Takes an OUTSCALE account through ten years with a moved clock. People do only what `up` and `status` print. */
import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "mocha";
import { SEED } from "../../support/shared/seed";
import { Calendar } from "../../support/years/calendar";
import { liveTenYears, recoverFromAbsence } from "../../support/years/account/runs";

describe("an OUTSCALE account over the years", function () {
    this.timeout(600_000);
    let calendar: Calendar;
    beforeEach(() => (calendar = new Calendar(SEED)));
    afterEach(() => {
        calendar.close();
    });

    it("refuses nobody for ten years, lists all who get in, and is mostly quiet", async () => {
        const { quietShare, stateGrowth } = await liveTenYears(calendar);
        console.log(`    status was quiet on ${(100 * quietShare).toFixed(1)}% of the days`);
        console.log(`    the state is ${stateGrowth.toFixed(3)} times that of a second year`);
        assert.ok(quietShare >= 0.9);
        assert.ok(stateGrowth <= 1.03);
    });

    it("comes back after 400 days in which only the pipeline ran", async () => {
        assert.deepEqual(await recoverFromAbsence(calendar, { firstDay: 15, hasPipeline: true }), []);
    });
});
