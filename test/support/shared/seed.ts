/** The seed of every random choice of test cases. Loading this file also seeds fast-check. */
import * as fc from "fast-check";

const DEFAULT_SEED = 300;

/** PORTCULLIS_SEED, or a fixed seed if that is not set. */
export const SEED = parseSeed(process.env.PORTCULLIS_SEED ?? "");

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: SEED });

/** Lists consecutive seeds from SEED on, so that setting PORTCULLIS_SEED to one that failed runs it first. */
export function listSeeds(count: number): readonly number[] {
    return Array.from({ length: count }, (_, index) => SEED + index);
}

function parseSeed(text: string): number {
    if (text === "") return DEFAULT_SEED;
    if (/^\d{1,15}$/.test(text)) return Number(text);
    throw new Error(`PORTCULLIS_SEED must be a non-negative integer of at most 15 digits, not "${text}".`);
}
