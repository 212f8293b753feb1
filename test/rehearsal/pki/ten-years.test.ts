/** Takes Vault's CAs through ten years with a moved clock. People do only what `up` and `status` print. */
import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "mocha";
import { SEED } from "../../support/shared/seed";
import { Calendar, TEN_YEARS } from "../../support/years/calendar";
import { countStoredExpired, findRefused } from "../../support/years/vault/checks";
import { VaultLife } from "../../support/years/vault/life";

describe("three tiers and Vault's administrators", function () {
    this.timeout(900_000);
    let calendar: Calendar;
    let life: VaultLife;
    beforeEach(() => {
        calendar = new Calendar(SEED);
        life = new VaultLife(calendar);
    });
    afterEach(() => {
        calendar.close();
        life.platform.folder.close();
    });

    it("refuse nobody for ten years, and list everybody who gets in", async () => {
        await life.start("outside");
        life.planEvents();
        await life.live(TEN_YEARS);
        const { quietDays, stateSizes } = life;
        calendar.note(`the state's size by month: ${stateSizes.join(" ")}`);
        // The size rises and falls with the certificates that overlap, so the peaks of both halves are compared.
        const growth = Math.max(...stateSizes.slice(60)) / Math.max(...stateSizes.slice(0, 60));
        console.log(`    status was quiet on ${((100 * quietDays) / TEN_YEARS).toFixed(1)}% of the days`);
        console.log(`    the state's peak is ${growth.toFixed(3)} times that of the first five years`);
        const expiredCount = countStoredExpired(life.platform);
        console.log(`    it still has ${expiredCount} expired certificates`);
        assert.ok(quietDays >= 0.9 * TEN_YEARS);
        // Only the second half has a second root and intermediate.
        assert.ok(growth <= 1.25);
        // Chains are dropped at the next change, so those of the root that has just ended are still there.
        assert.ok(expiredCount <= 12);
    });

    for (const { age, rootAgeDays, refused } of [
        { age: "a new root", rootAgeDays: 0, refused: [] },
        { age: "a root that ends meanwhile", rootAgeDays: 3_300, refused: ["new leaves"] },
    ])
        it(`come back by the printed steps after 400 days of neglect, under ${age}`, async () => {
            await life.start("VaultCluster", rootAgeDays);
            await life.neglect(400);
            const everybody = ["platform", "alice", "nodes", "server", "leaf", ...refused];
            assert.deepEqual(Object.keys(findRefused(life.platform)), everybody);
            await life.recover(10);
            assert.equal(life.platform.cluster.hasRootToken, false);
            await life.live(31);
            assert.equal(life.quietDays, 31);
        });
});
