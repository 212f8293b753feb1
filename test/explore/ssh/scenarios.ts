/** What a cluster goes through: one rotation after the other, stopped at each call, and days of random trouble. */
import { seeded } from "../../support/shared/random";
import { Cluster } from "./cluster";
import type { Strike } from "./runs";

const [MINUTE, HOUR] = [60_000, 3_600_000];

export const MODES = ["before", "after", "lost"] as const;

/** What a story came to. */
export interface Told {
    /** Runs of the function. */
    readonly runs: number;
    /** Their calls of AWS and logins. */
    readonly calls: number;
    /** How often another key became current. */
    readonly changes: number;
}

/**
 * Two rotations, whose steps are delivered twice, a launch, and the passes that remove the first key, struck once.
 * @param isRetried whether Secrets Manager tries a rotation again that was struck; the schedule does in any case
 */
export async function tellStruck(strike: Strike, isRetried: boolean): Promise<Told> {
    const ways = { isFirstCurrent: false, keepsPendingLabel: true, lag: 0 };
    const cluster = await Cluster.start(1, 3, { overlapHours: 1, maxAbsent: "0", ...ways });
    const { clock } = cluster.place;
    cluster.strike = strike;
    await cluster.live(async () => {
        for (let count = 0; count < 2; count += 1) {
            await cluster.rotate({ times: 2 });
            await cluster.settle();
            if (isRetried) cluster.retry();
            await cluster.settle();
            await clock.sleep(HOUR);
        }
        cluster.launch(20_000);
        await cluster.settle();
        cluster.pass();
        await cluster.settle();
    });
    return toldOf(cluster);
}

/** Days in which anything may happen, from a seed: peace comes after 10 to 50 events. */
export async function tellRandom(seed: number): Promise<Told> {
    const random = seeded(seed);
    const cluster = await Cluster.start(seed, 2 + random.below(5), {
        overlapHours: random.pick([2, 12]),
        maxAbsent: random.pick(["0", "1", "10%", "40%"]),
        isFirstCurrent: random.chance(0.3),
        keepsPendingLabel: random.chance(0.5),
        lag: random.pick([0, 0, 1, 3]),
    });
    const { clock, promised } = cluster.place;
    cluster.strike = () => (random.chance(0.02) ? random.pick(MODES) : undefined);
    const delivery = () => ({
        times: 1 + random.below(2),
        ...(random.chance(0.3) && { shuffle: random.below(1_000_000) }),
        ...(random.chance(0.3) && { stopAfter: random.below(8) }),
    });
    const launch = (): void => {
        cluster.launch(random.below(2 * MINUTE));
    };
    const events: readonly (readonly [number, () => void | Promise<void>])[] = [
        [30, () => cluster.rotate(delivery(), random.chance(0.9))],
        [
            15,
            () => {
                cluster.retry();
            },
        ],
        [
            20,
            () => {
                cluster.pass();
            },
        ],
        [
            25,
            () => {
                cluster.disturb();
            },
        ],
        [8, launch],
        [
            4,
            () => {
                cluster.terminate();
            },
        ],
        [4, () => cluster.rollBack()],
        [
            4,
            () => {
                cluster.raiseOverlap();
            },
        ],
    ];
    const weighted = events.flatMap(([weight, event]) => Array.from({ length: weight }, () => event));
    await cluster.live(async () => {
        await cluster.rotate();
        for (let left = 10 + random.below(40); left > 0 && promised.broken.length === 0; left -= 1) {
            await clock.sleep(random.pick([1_000, MINUTE, 20 * MINUTE, HOUR, 5 * HOUR]) * random.next());
            await random.pick(weighted)();
        }
    });
    return toldOf(cluster);
}

function toldOf({ runs, place }: Cluster): Told {
    return { runs, calls: place.calls, changes: place.promised.changes };
}
