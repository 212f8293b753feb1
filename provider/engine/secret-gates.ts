/** Hides secret inputs in the review of a resource that is a gate itself, and so has no AccessRecord. */
import { createHash } from "node:crypto";
import type { Gate } from "../shared/access/gate";
import type { ReviewRequest } from "../shared/access/review";
import { canonicalJson } from "../shared/canonical-json";
import { isSecretInput } from "./secret-inputs";

/**
 * Marks the secret entries, and the secret items of `protect`.
 * @param getInputName returns the input from which a gate's entries come
 * @param last the last deployment's state or inputs
 */
export function hideSecretInputs(
    change: ReviewRequest,
    getInputName: (gate: Gate) => string,
    inputs: unknown,
    last: unknown,
): ReviewRequest {
    const mark = (gate: Gate, ...sources: readonly unknown[]): Gate =>
        isSecretInput(getInputName(gate), ...sources)
            ? { ...gate, entries: gate.entries.map((entry) => ({ ...entry, isSecret: true })) }
            : gate;
    // No record counts revisions here. Each entry has the digest of a key, so a digest of all is hard to reverse.
    const conditions = change.deployed.flatMap(({ entries }) => entries.map((entry) => entry.conditions));
    return {
        ...change,
        deployed: change.deployed.map((gate) => mark(gate, inputs, last)),
        planned: change.planned.map((gate) => mark(gate, inputs)),
        secretItems: [
            ...(isSecretInput("protect", inputs) ? change.protect : []),
            ...(isSecretInput("protect", last) ? (change.lastProtect ?? []) : []),
        ],
        secretRevision: createHash("sha256").update(canonicalJson(conditions)).digest().readUInt32BE(),
    };
}
