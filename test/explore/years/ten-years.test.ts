/** Lives through ten years with a moved clock. People do only what `up` and `status` print (docs/testing.md). */
import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "mocha";
import { SEED } from "../../support/shared/seed";
import { Calendar } from "../../support/years/calendar";
import { liveTenYears, recoverFromAbsence } from "./account/runs";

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

    it("comes back after 400 days in which nothing ran", async () => {
        await recoverFromAbsence(calendar, { firstDay: 15, hasPipeline: false });
    });

    it("comes back after 400 days in which only the pipeline ran", async () => {
        assert.deepEqual(await recoverFromAbsence(calendar, { firstDay: 15, hasPipeline: true }), []);
    });

    it("comes back after 400 days in which the pipeline missed the renewal, and then kept failing", async () => {
        const errors = await recoverFromAbsence(calendar, { firstDay: 1, hasPipeline: true });
        assert.ok(errors.length > 0);
        for (const error of errors)
            assert.match(error, /authority expired on .* from a backup address: 192/s);
    });
});
