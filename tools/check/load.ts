/** How many jobs run at a time: as many as keep the processors busy, for tests of servers mostly wait. */
import { availableParallelism, cpus, freemem } from "node:os";

/** Whether one more job may start beside so many. */
export type MayStart = (running: number) => boolean;

/** Processor time since the machine started, over all cores. */
export interface Load {
    readonly idle: number;
    readonly all: number;
}

/** Timings within tests suffer where more than this wait for the same cores at once. */
const MOST = 8;
const IDLE_SHARE = 0.04;
/** Over which the share is taken: as long as a test file takes to get going. */
const SAMPLE_MS = 2_000;
/** What the largest test needs. */
const FREE_BYTES = 3 * 1024 ** 3;

/** One job for each core as far as there is memory, and more of them while the processors are partly idle. */
export function whileIdle(
    cores = availableParallelism(),
    { now, load, free }: { now: () => number; load: () => Load; free: () => number } = {
        now: () => performance.now(),
        load: readLoad,
        free: freemem,
    },
): MayStart {
    let [since, before] = [now(), load()];
    return (running) => {
        if (running > 0 && free() < FREE_BYTES) return false;
        if (running < cores) {
            [since, before] = [now(), load()];
            return true;
        }
        if (now() - since < SAMPLE_MS) return false;
        const after = load();
        const share = (after.idle - before.idle) / Math.max(1, after.all - before.all);
        [since, before] = [now(), after];
        return running < MOST && share > IDLE_SHARE;
    };
}

function readLoad(): Load {
    const times = cpus().map((core) => core.times);
    const idle = times.reduce((sum, core) => sum + core.idle, 0);
    const all = times.flatMap((core) => Object.values(core)).reduce((sum, time) => sum + time, 0);
    return { idle, all };
}
