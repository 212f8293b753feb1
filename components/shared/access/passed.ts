/** Tells a component that its change has passed, and what its policies must still wait for. */
import type { Decision } from "./decide";
import type { Check } from "./declaration";
import { reviewDecision } from "./review-change";
import type { Table } from "./table";

export interface Passed {
    readonly isConfirmed: boolean;
    /** Also waits for the rights that are outputs. */
    readonly rightsPassed: Promise<unknown>;
    /** Refuses a lock-out by these rights, which stand in for outputs that wait for it. It prints no table. */
    readonly reviewRights: (rights: object, outcome: string) => Promise<unknown>;
}

export function describePassed(
    { context }: Check,
    decided: Promise<Decision>,
    table: Table,
): Promise<Passed> {
    const passed = decided.then((decision): Passed => {
        const settings = {
            ...decision.settings,
            all: decision.settings.early,
            toRecord: Promise.resolve({}),
        };
        return {
            isConfirmed: decision.isConfirmed,
            rightsPassed: table.content,
            reviewRights: (rights, outcome) =>
                context.guard(() =>
                    reviewDecision(context, { rights, described: [] }, { ...decision, settings }, outcome),
                ),
        };
    });
    // Avoid an unhandled rejection: the resources that wait for the check report its failure.
    passed.catch(() => undefined);
    return passed;
}
