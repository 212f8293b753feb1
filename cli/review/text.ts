/** Formats the review of a plan, for people and as JSON. */
import type { PlanReview } from "../../provider/review/review-plan";
import { formatUnread, type Verdict } from "../../provider/review/verdict";

export function formatReview(review: PlanReview, { complete, changesAccess }: Verdict): string {
    const { tables, unread, lacksSames } = review;
    const [warnings, errors] = [listWarnings(review), listErrors(review)];
    return [
        ...tables.map(({ text }) => text),
        ...(complete && changesAccess === false ? ["Nobody gains or loses access."] : []),
        ...formatUnread(unread),
        ...(lacksSames && tables.length > 0
            ? ["Add --show-sames to see everybody who has an edited policy, and what they keep."]
            : []),
        ...warnings.map((text) => `warning: ${text}`),
        ...errors.map((text) => `error: ${text}`),
    ].join("\n\n");
}

export function toJson(review: PlanReview, verdict: Verdict): object {
    return {
        ...verdict,
        tables: review.tables.map(({ text, rows }) => ({ text, rows })),
        unread: review.unread,
        warnings: listWarnings(review),
        errors: listErrors(review),
    };
}

function listViolations({ violations }: PlanReview, areMandatory: boolean): readonly string[] {
    return violations
        .filter(({ level }) => (level === "mandatory") === areMandatory)
        .map(({ policy, resource, message }) => `${resource} violates the policy ${policy}: ${message}`);
}

function listWarnings(review: PlanReview): readonly string[] {
    return [
        ...review.openings,
        ...review.removedGates.map(({ type, name, effect }) => `Removing the ${type} "${name}" ${effect}.`),
        ...review.warnings.map(({ text }) => text),
        ...listViolations(review, false),
    ];
}

function listErrors(review: PlanReview): readonly string[] {
    return [
        ...review.refusals.map(({ resource, reason }) =>
            resource === undefined ? reason : `${resource}: ${reason}`,
        ),
        ...listViolations(review, true),
        ...review.errors,
    ];
}
