/** Decides whether a lock-out is meant: `allowLockout` confirms its losses, or it undoes the last change. */
import { createHash } from "node:crypto";
import { canonicalJson } from "../canonical-json";
import type { GateChange } from "./compare";
import { conditionsOverlap } from "./coverage";
import type { Entry, Gate } from "./gate";
import { toCaller } from "./rights";

const TOKEN_PREFIX = "from-";
const PART_LENGTH = 8;

/** Digests of who got in before the last change, by the gate's id. They may stand for secrets. */
export type PreviousAccess = Readonly<Record<string, string>>;

/**
 * Returns the value of `allowLockout` that confirms these losses. It has a part for each gate, because a preview may
 * know only some of the gates that its deployment knows.
 */
export function computeLockoutToken(changes: readonly GateChange[], secretRevision: number): string {
    return TOKEN_PREFIX + changes.map((change) => digestLosses(change, secretRevision)).join("");
}

export function confirmsLosses(
    token: string | undefined,
    change: GateChange,
    secretRevision: number,
): boolean {
    return token?.startsWith(TOKEN_PREFIX) === true && token.includes(digestLosses(change, secretRevision));
}

function digestLosses({ gate, before, after, lost, narrowed }: GateChange, secretRevision: number): string {
    // A short digest of a secret address could be reversed by trying all addresses, so its position stands for it.
    const identify = (entry: Entry): string =>
        canonicalJson(entry.isSecret === true ? [secretRevision, before.indexOf(entry)] : entry.conditions);
    const remainders = after.filter(({ conditions }) =>
        narrowed.some((entry) => conditionsOverlap(conditions, entry.conditions)),
    );
    const losses = [lost, narrowed, remainders].map((entries) => entries.map(identify).sort());
    return digestValue([gate.id, losses]).slice(0, PART_LENGTH);
}

/** Returns a digest of who gets in. A gate that does not exist admits nobody. */
export function digestGate(gate: Gate | undefined): string {
    const callers = (gate?.entries ?? []).map((entry) => canonicalJson(toCaller(entry).conditions));
    return digestValue([...new Set(callers)].sort());
}

/**
 * Returns what to store with the planned gates. A change that was undone is forgotten: it probably locked somebody
 * out, so making it again needs its confirmation again.
 */
export function advancePrevious(
    deployed: readonly Gate[],
    planned: readonly Gate[],
    previous: PreviousAccess = {},
): PreviousAccess {
    const ids = new Set([...Object.keys(previous), ...deployed.map(({ id }) => id)]);
    const digests = [...ids].flatMap((id) => {
        const [last, next] = [deployed, planned].map((gates) =>
            digestGate(gates.find((gate) => gate.id === id)),
        );
        const digest = last === next ? previous[id] : last;
        // Closing a gate is never a way back in, so one that admitted nobody is not remembered.
        const isForgotten = digest === undefined || digest === digestGate(undefined) || next === previous[id];
        return isForgotten ? [] : [[id, digest] as const];
    });
    return Object.fromEntries(digests);
}

export function digestValue(value: unknown): string {
    return createHash("sha256").update(canonicalJson(value)).digest("hex");
}
