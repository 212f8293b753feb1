/** Decides how a preview ended and what it does to access, for the comment's heading and for pipelines. */
import {
    CONFIRMED_LOCKOUT,
    CONFIRMED_REMOVAL,
    OPEN_TO_STRANGERS,
    parseHeading,
} from "../../provider/shared/access/table";
import type { Outcome, PreviewOutput } from "./preview-output";

/** What `--verdict` prints. `null` stands where the text cannot show that the answer is `false` or 0. */
export interface Verdict {
    readonly verdict: "passed" | "refused" | "failed" | "unreadable";
    /** Whether the preview passed, and knew every value that decides who gets in. */
    readonly complete: boolean;
    readonly changesAccess: boolean | null;
    readonly gains: number | null;
    readonly losses: number | null;
    readonly removedGates: number | null;
    readonly openToStrangers: boolean | null;
    readonly confirmedLockout: boolean | null;
    readonly confirmedRemoval: boolean | null;
    readonly changesOutputs: boolean | null;
}

/** How tables and warnings say that a value is missing until the deployment. */
const NOT_KNOWN = /not known yet|does not know yet/i;

/** @param outcome how the command ended. Default: read from its output */
export function decideVerdict(preview: PreviewOutput, outcome?: Outcome): Verdict {
    const { accessTables, warnings, removals, outputs } = preview;
    const verdict = decideEnding(preview, outcome);
    const complete =
        verdict === "passed" && ![...accessTables, ...warnings].some((text) => NOT_KNOWN.test(text));
    const orUnknown = <T extends number | boolean>(value: T): T | null =>
        complete || Number(value) > 0 ? value : null;
    const counts = accessTables.flatMap((table) =>
        table.split("\n", 2).flatMap((line) => parseHeading(line) ?? []),
    );
    const sum = (part: "losses" | "gains"): number => counts.reduce((total, each) => total + each[part], 0);
    const warns = (start: string): boolean => warnings.some((text) => text.startsWith(start));
    const isConfirmed = warns(CONFIRMED_LOCKOUT) || warns(CONFIRMED_REMOVAL);
    return {
        verdict,
        complete,
        changesAccess: orUnknown(sum("gains") + sum("losses") + removals.length > 0 || isConfirmed),
        gains: orUnknown(sum("gains")),
        losses: orUnknown(sum("losses")),
        removedGates: orUnknown(removals.length),
        openToStrangers: orUnknown(warns(OPEN_TO_STRANGERS)),
        confirmedLockout: orUnknown(warns(CONFIRMED_LOCKOUT)),
        confirmedRemoval: orUnknown(warns(CONFIRMED_REMOVAL)),
        changesOutputs: orUnknown(outputs !== ""),
    };
}

function decideEnding({ problem, isRefused, errors }: PreviewOutput, outcome?: Outcome): Verdict["verdict"] {
    if (problem !== undefined) return "unreadable";
    if (isRefused) return "refused";
    return outcome === "failure" || errors.length > 0 ? "failed" : "passed";
}
