/** Lists the only tests that CI may skip, and turns any other skip into a failure. */
import type { Counts } from "./counts";

/** The reason for each, by the start of the tests' full title. */
const ALLOWED_SKIPS: Readonly<Record<string, string>> = {
    "the root project by plain pulumi commands": "Pulumi's host for Node is in no package registry",
    "stacks for the operator v2.": "CI's proxy for Go modules does not serve version 2 of Pulumi's operator",
};

export function findSkipReason(title: string): string | undefined {
    return Object.entries(ALLOWED_SKIPS).find(([start]) => title.startsWith(start))?.[1];
}

export function failUnlistedSkips({ passed, failed, skipped }: Counts): Counts {
    const unlisted = skipped.filter((title) => findSkipReason(title) === undefined);
    const remedy = 'CI may not skip this test. Provide what its line "skipped: …" above asks for.';
    return {
        passed,
        failed: [...failed, ...unlisted.map((title) => `${title}\n    ${remedy}`)],
        skipped: skipped.filter((title) => !unlisted.includes(title)),
    };
}
