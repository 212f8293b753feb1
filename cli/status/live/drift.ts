/** Decides, for every check of `status --live`, what a difference from the program means (docs/adr/0084). */
import { PortcullisError } from "../../../provider/shared/errors";
import { sortDistinct } from "../../../provider/shared/group-by";
import { joinNames } from "../../../provider/shared/text/join-names";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { joinSentences, markSecretNeed, MAX_LISTED, type Verdict } from "./probe";

/** One fact about a service. `text` is a sentence, and `undo` the step that brings the service back to the program. */
export type Observation =
    /** An object that the program declares is different, or missing. Default `undo`: an update with a refresh. */
    | { readonly kind: "changed"; readonly text: string; readonly undo?: string | undefined }
    /** Something gives access to or through an object of the stack. No update removes it, because Pulumi does not know it. */
    | { readonly kind: "added"; readonly text: string; readonly undo: string; readonly path?: string }
    /** An object of others stands beside the stack's, an addition can only take access away, or a part cannot be seen. */
    | { readonly kind: "beside" | "restricting" | "unchecked"; readonly text: string };

export type Observations = readonly Observation[];

const LISTS = {
    changed: "differences",
    added: "differences",
    beside: "additions",
    restricting: "additions",
    unchecked: "unchecked",
} as const satisfies Record<Observation["kind"], keyof Verdict>;

const REFRESH_STEP = "To undo a change, run `pulumi up --refresh`.";
const KEEP_STEP = "To keep a change, first declare it in the program.";

export function changed(text: string, undo?: string): Observation {
    return { kind: "changed", text, undo };
}

/** @param command removes the addition */
export function added(text: string, command: string): Observation & { readonly kind: "added" } {
    return { kind: "added", text, undo: `Run \`${command}\`.` };
}

/** Quotes the words for a shell, because whoever made an addition chose its name. */
export function formatCommand(...words: readonly string[]): string {
    return words.map((word) => shellQuote(word)).join(" ");
}

/**
 * Waits for all parts of a check. A part that fails makes the verdict unknown, unless another has found a difference.
 * @param unchanged the text if all is as declared
 */
export async function judgeDrift(
    parts: readonly (Observations | Promise<Observations>)[],
    unchanged: string,
): Promise<Verdict> {
    const results = await Promise.allSettled(parts.map((part) => Promise.resolve(part)));
    const seen = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
    const failures = results.flatMap((result): unknown[] =>
        result.status === "rejected" ? [result.reason] : [],
    );
    const verdict = judgeObservations(seen, unchanged);
    if (failures.length === 0) return verdict;
    if (verdict.state === "attention") {
        const reasons = failures.map((failure) =>
            failure instanceof PortcullisError ? failure.message : "A part whose request failed.",
        );
        return { ...verdict, unchecked: sortDistinct([...(verdict.unchecked ?? []), ...reasons]) };
    }
    const [failure] = failures;
    // The caller explains any other failure.
    if (!(failure instanceof PortcullisError)) throw failure;
    const text = `The check is incomplete. ${failure.problem}`;
    return { ...verdict, state: "unknown", text, remedy: failure.remedy, ...markSecretNeed(failure) };
}

export function judgeObservations(seen: Observations, unchanged: string): Verdict {
    const list = (name: keyof Verdict) =>
        sortDistinct(seen.flatMap(({ kind, text }) => (LISTS[kind] === name ? text : [])));
    const [differences, additions, unchecked] = [list("differences"), list("additions"), list("unchecked")];
    const lists = { ...(additions.length > 0 && { additions }), ...(unchecked.length > 0 && { unchecked }) };
    if (differences.length === 0) {
        const text = unchecked.length === 0 ? unchanged : "The parts that could be checked are as deployed.";
        return { state: "ok", text, ...lists };
    }
    const steps = seen.flatMap((each) => ("undo" in each ? (each.undo ?? []) : []));
    const needsRefresh = seen.some((each) => each.kind === "changed" && each.undo === undefined);
    const strayPaths = seen.flatMap((each) => ("path" in each ? (each.path ?? []) : []));
    return {
        state: "attention",
        text: joinSentences(differences),
        // The update comes last, so that it cannot take an addition for granted.
        remedy: [...sortDistinct(steps), ...(needsRefresh ? [REFRESH_STEP] : []), KEEP_STEP],
        ...(differences.length > MAX_LISTED && { differences }),
        ...(strayPaths.length > 0 && { strayPaths }),
        ...lists,
    };
}

/** Says which values were added and removed, such as "has gained a and lost b". Undefined if both sets are equal. */
export function describeSetChange(deployed: readonly string[], live: readonly string[]): string | undefined {
    const describe = (verb: string, values: readonly string[], others: readonly string[]): string[] => {
        const known = new Set(others);
        const difference = [...new Set(values)].filter((value) => !known.has(value));
        return difference.length === 0 ? [] : [`${verb} ${joinNames(difference)}`];
    };
    const changes = [...describe("gained", live, deployed), ...describe("lost", deployed, live)];
    return changes.length === 0 ? undefined : `has ${changes.join(", and ")}`;
}
