/** Recovers an OUTSCALE account after 400 days of neglect. People do only what `up` and `status` print. */
import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "mocha";
import { SEED } from "../../support/shared/seed";
import { Calendar } from "../../support/years/calendar";
import { recoverFromAbsence } from "../../support/years/account/runs";

describe("an OUTSCALE account after a long absence", function () {
    this.timeout(600_000);
    let calendar: Calendar;
    beforeEach(() => (calendar = new Calendar(SEED)));
    afterEach(() => {
        calendar.close();
    });

    it("comes back after 400 days in which nothing ran", async () => {
        await recoverFromAbsence(calendar, { firstDay: 15, hasPipeline: false });
    });

    it("comes back after 400 days in which only the pipeline ran, and never failed although it missed a renewal", async () => {
        assert.deepEqual(await recoverFromAbsence(calendar, { firstDay: 1, hasPipeline: true }), []);
    });
});
