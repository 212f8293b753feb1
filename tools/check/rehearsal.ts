/** Decides what the rehearsal repeats of CI, and with which seed. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { GATE_TESTS, isInSuite } from "./plan";

/** The files of CI that the rehearsal runs again, by what differs there. */
export interface Repeats {
    readonly inJestWithSeed: readonly string[];
    readonly withSeed: readonly string[];
    readonly onOlderPulumi: readonly string[];
}

export function selectRepeats(paths: readonly string[]): Repeats {
    return {
        inJestWithSeed: paths.filter((path) => isInSuite(path, "unit", "simulated") && isRandomTest(path)),
        withSeed: paths.filter(
            (path) => isInSuite(path, "explore", "integration", "e2e") && isRandomTest(path),
        ),
        onOlderPulumi: paths.filter((path) => GATE_TESTS.includes(path)),
    };
}

/** Whether a test draws its cases from PORTCULLIS_SEED. */
function isRandomTest(path: string): boolean {
    return /from "(fast-check|.*\/seed)"|\brunSeeds\(/.test(readFileSync(path, "utf8"));
}

/** Returns the same seed on every machine that has this commit, so that a part fails again when it runs alone. */
export function deriveSeedFromCommit(): string {
    const commit = execFileSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" });
    return String(Number.parseInt(commit.slice(0, 7), 16));
}
