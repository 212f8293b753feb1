/** Names an explorer's runs, so that a failure says how to repeat it. */
import { listSeeds } from "../../support/shared/seed";

/** Puts `name` in front of the error of a run that fails. */
export async function nameFailure<T>(name: string, run: () => Promise<T>): Promise<T> {
    try {
        return await run();
    } catch (error) {
        throw new Error(`${name}: ${String(error)}`, { cause: error });
    }
}

/** Makes one run for each of `count` seeds, up to the first that fails. */
export async function runSeeds(count: number, run: (seed: number) => Promise<void>): Promise<void> {
    for (const seed of listSeeds(count)) await nameFailure(`PORTCULLIS_SEED=${seed}`, () => run(seed));
}
