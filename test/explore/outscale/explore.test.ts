/** Crash safety, in process: a stop after every call, and every call's answer lost. */
import { before, describe, it } from "mocha";
import { exploreAllStops, preparedAll } from "./plans";
import type { Prepared } from "./run";

describe("crash safety of AccountMfa, explored in process", function () {
    this.timeout(900_000);
    let deployments: readonly Prepared[];

    before(async () => {
        deployments = await preparedAll();
    });

    it("keeps everyone admitted with a stop after each call", () => exploreAllStops(deployments, "after"));

    it("keeps everyone admitted with each call's answer lost", () => exploreAllStops(deployments, "lost"));
});
