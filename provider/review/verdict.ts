/** Decides how a preview ended and what it does to access, for the comment's heading and for pipelines. */
import { formatParagraph } from "../shared/access/table";
import type { PlanReview } from "./review-plan";

export type Outcome = "success" | "failure";

/** What `--verdict` prints. `null` stands where the plan cannot show that the answer is `false` or 0. */
export type Verdict = ReturnType<typeof decideVerdict>;

/**
 * @param review undefined if the input is no plan
 * @param outcome how the command ended. Default: read from its plan
 */
export function decideVerdict(review: PlanReview | undefined, outcome?: Outcome) {
    const {
        tables = [],
        warnings = [],
        unread = [],
        openings = [],
        removedGates = [],
        outputs,
    } = review ?? {};
    const sum = (field: "gains" | "losses"): number =>
        tables.reduce((total, table) => total + table[field], 0);
    const has = (wanted: string): boolean => warnings.some(({ kind }) => kind === wanted);
    const verdict = decideEnding(review, outcome);
    const hasUnknown = unread.length > 0 || has("unknown") || tables.some((table) => table.hasUnknown);
    const complete = verdict === "passed" && !hasUnknown;
    const orUnknown = <T extends number | boolean>(value: T): T | null =>
        complete || Number(value) > 0 ? value : null;
    const isConfirmed = has("confirmedLockout") || has("confirmedRemoval");
    return {
        verdict,
        /** Whether the preview passed, and the review could read all that decides who gets in. */
        complete,
        changesAccess: orUnknown(isConfirmed || sum("gains") + sum("losses") + removedGates.length > 0),
        gains: orUnknown(sum("gains")),
        losses: orUnknown(sum("losses")),
        removedGates: orUnknown(removedGates.length),
        openToStrangers: orUnknown(openings.length > 0 || has("openToStrangers")),
        confirmedLockout: orUnknown(has("confirmedLockout")),
        confirmedRemoval: orUnknown(has("confirmedRemoval")),
        changesOutputs: outputs === undefined ? null : orUnknown(outputs.length > 0),
    };
}

function decideEnding(review: PlanReview | undefined, outcome?: Outcome) {
    if (review === undefined) return "unreadable";
    if (review.refusals.length > 0 || review.violations.some(({ level }) => level === "mandatory"))
        return "refused";
    return outcome === "failure" || review.hasFailed ? "failed" : "passed";
}

export function formatUnread(unread: readonly string[]): readonly string[] {
    return unread.length === 0 ? [] : [["Not read:", ...unread.flatMap(formatParagraph)].join("\n")];
}
