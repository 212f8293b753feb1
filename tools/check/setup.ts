/** Installs programs before any test starts. One that cannot be installed is a failure, so its tests never just skip. */
import { formatElapsed } from "../progress";
import { countFailures, type Counts } from "./counts";
import type { Progress } from "../progress";
import { status } from "./status";

export interface Program {
    readonly name: string;
    /** Finds or installs it. On failure it rejects, or returns the reason as `missing` or `why`. */
    readonly install: (progress: Progress) => Promise<object>;
    /** Builds take turns, so that each reuses the packages that the earlier ones compiled. Downloads run beside them. */
    readonly isBuilt?: boolean;
}

/** An installation that takes less was cached, and is not worth a line. */
const QUIET_MS = 2_000;

export async function installPrograms(programs: readonly Program[]): Promise<Counts> {
    const failures: string[] = [];
    const installInTurn = async (built: boolean): Promise<void> => {
        for (const { name, install } of programs.filter(({ isBuilt = false }) => isBuilt === built)) {
            const started = performance.now();
            const notice = setTimeout(() => {
                status.print(`== setup: installing ${name}`);
            }, QUIET_MS);
            const reason = await status.track((progress) => {
                progress.step(`installing ${name}`);
                return install(progress).then(findFailure, String);
            });
            clearTimeout(notice);
            const elapsed = performance.now() - started;
            if (reason !== undefined)
                failures.push(`setup: ${name} is not available, so its tests did not run\n    ${reason}`);
            else if (elapsed > QUIET_MS) status.print(`== setup: ${name}: ${formatElapsed(elapsed)}`);
        }
    };
    await Promise.all([installInTurn(true), installInTurn(false)]);
    return countFailures(...failures);
}

function findFailure(result: object): string | undefined {
    if ("missing" in result) return String(result.missing);
    return "why" in result ? String(result.why) : undefined;
}
