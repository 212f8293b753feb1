/** The rotation of SSH keys in process, struck at every call. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { nameFailure } from "../shared/runs";
import { MODES, tellStruck } from "./scenarios";

describe("the rotation of SSH keys, explored in process", function () {
    this.timeout(900_000);

    it("locks nobody out and leaves nothing behind, with each call stopped before, after, or its answer lost", async () => {
        const { calls } = await tellStruck(() => undefined, true);
        assert.ok(calls > 100, `only ${calls} calls`);
        let runs = 0;
        for (let at = 1; at <= calls; at += 1) {
            for (const mode of MODES) {
                for (const isRetried of [true, false]) {
                    const strike = (call: number) => (call === at ? mode : undefined);
                    const name = `call ${at}, ${mode}, ${isRetried ? "retried" : "left to the schedule"}`;
                    runs += (await nameFailure(name, () => tellStruck(strike, isRetried))).runs;
                }
            }
        }
        console.log(`        ${calls} calls, each struck in 6 ways: ${runs} runs of the function`);
    });
});
