/** Crash safety, in process: a stop before every call, and shuffled orders. */
import { before, describe, it } from "mocha";
import { exploreAllStops, exploreOrder, preparedAll } from "../../../explore/outscale/plans";
import type { Prepared } from "../../../explore/outscale/run";
import { runSeeds } from "../../../explore/shared/runs";

/** How many shuffled orders there are. */
const ORDERS = Number(process.env.PORTCULLIS_EXPLORE_RUNS ?? "") || 1_000;

describe("crash safety of AccountMfa, explored further", function () {
    this.timeout(900_000 + ORDERS * 100);
    let deployments: readonly Prepared[];

    before(async () => {
        deployments = await preparedAll();
    });

    it("keeps everyone admitted with a stop before each call", () => exploreAllStops(deployments, "before"));

    it(`keeps everyone admitted over ${ORDERS} shuffled orders with crashes`, async () => {
        await runSeeds(ORDERS, (seed) => exploreOrder(deployments, seed));
    });
});
