/** What the explorer goes through: every call stopped in each way, and shuffled orders, each named by its seed. */
import assert from "node:assert/strict";
import { seeded } from "../../support/shared/random";
import { nameFailure } from "../shared/runs";
import { countCalls, explore, prepare, type Prepared } from "./run";
import { addressScenarios, scenarios, trustedScenarios } from "./scenarios";
import type { CrashMode } from "./world";

const MODES: readonly CrashMode[] = ["before", "after", "lost"];

/** Every deployment of the model, ready to be interrupted. */
export async function preparedAll(): Promise<readonly Prepared[]> {
    const all = [...(await scenarios()), ...(await trustedScenarios()), ...(await addressScenarios())];
    return Promise.all(all.map((scenario) => prepare(scenario)));
}

/** Stops the deployment at every call, and returns the number of runs. */
async function exploreStops(point: Prepared, mode: CrashMode): Promise<number> {
    const calls = await countCalls(point);
    for (let at = 1; at <= calls; at += 1) {
        const crashes = [{ at, mode }];
        await nameFailure(`${point.scenario.name}, call ${at}, ${mode}`, () =>
            explore(point, { seed: at, crashes, parallel: 1, refreshAfterCrash: false }),
        );
    }
    return calls;
}

/** Stops each of the deployments at every call. */
export async function exploreAllStops(deployments: readonly Prepared[], mode: CrashMode): Promise<void> {
    let stops = 0;
    for (const deployment of deployments) stops += await exploreStops(deployment, mode);
    assert.ok(stops > 300, `only ${stops} stops`);
    console.log(`        ${stops} stops over ${deployments.length} deployments`);
}

/** Runs one deployment, with an order and crashes that the seed decides. */
export async function exploreOrder(prepared: readonly Prepared[], seed: number): Promise<void> {
    const random = seeded(seed * 7_919);
    const point = random.pick(prepared);
    const crashes = Array.from({ length: random.below(3) }, () => ({
        at: 1 + random.below(40),
        mode: random.pick(MODES),
    }));
    await nameFailure(`${point.scenario.name}, ${JSON.stringify(crashes)}`, () =>
        explore(point, {
            seed,
            crashes,
            parallel: 1 + random.below(6),
            refreshAfterCrash: random.chance(0.3),
        }),
    );
}
