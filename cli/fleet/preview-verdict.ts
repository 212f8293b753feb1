/** Decides how a preview ended and what it does to access, for the comment's heading and for pipelines. */
import type { Mark } from "../../provider/shared/text/marks";
import type { Outcome, PreviewOutput } from "./preview-output";

/** What `--verdict` prints. `null` stands where the text cannot show that the answer is `false` or 0. */
export type Verdict = ReturnType<typeof decideVerdict>;

/** @param outcome how the command ended. Default: read from its output */
export function decideVerdict(preview: PreviewOutput, outcome?: Outcome) {
    const { marks, removedGates, outputs, hasResults, hasSameOutputs } = preview;
    const sum = (field: keyof Mark): number => marks.reduce((total, mark) => total + (mark[field] ?? 0), 0);
    const verdict = decideEnding(preview, outcome);
    const complete = verdict === "passed" && hasResults && sum("unknown") === 0;
    const orUnknown = <T extends number | boolean>(value: T): T | null =>
        complete || Number(value) > 0 ? value : null;
    const changes = sum("gains") + sum("losses") + sum("confirmedLockout") + sum("confirmedRemoval");
    return {
        verdict,
        /** Whether the preview passed, and knew every value that decides who gets in. */
        complete,
        changesAccess: orUnknown(changes + removedGates.length > 0),
        gains: orUnknown(sum("gains")),
        losses: orUnknown(sum("losses")),
        removedGates: orUnknown(removedGates.length),
        openToStrangers: orUnknown(sum("openToStrangers") > 0),
        confirmedLockout: orUnknown(sum("confirmedLockout") > 0),
        confirmedRemoval: orUnknown(sum("confirmedRemoval") > 0),
        changesOutputs: outputs !== "" || hasSameOutputs ? orUnknown(outputs !== "") : null,
    };
}

function decideEnding({ problem, isRefused, errors }: PreviewOutput, outcome?: Outcome) {
    if (problem !== undefined) return "unreadable";
    if (isRefused) return "refused";
    return outcome === "failure" || errors.length > 0 ? "failed" : "passed";
}
