/** Decides whether a lock-out is meant: `allowLockout` confirms its losses, and no others. */
import { sortDistinct } from "../group-by";
import { canonicalJson, digestValue } from "../canonical-json";
import type { GateChange } from "./compare";
import { conditionsOverlap } from "./coverage";
import { listValues, type Entry } from "./gate";
import type { Removal } from "./removals";

const TOKEN_PREFIX = "from-";
const PART_LENGTH = 8;

/**
 * Returns the value of `allowLockout` that confirms these losses. It has a part for each gate and adopted object,
 * because a preview may know only some of those that its deployment knows.
 * @param given a value whose parts are kept
 */
export function computeLockoutToken(
    changes: readonly (GateChange | Removal)[],
    secretRevision: number,
    given = "",
): string {
    return (
        TOKEN_PREFIX +
        given.slice(TOKEN_PREFIX.length) +
        changes.map((change) => digestLosses(change, secretRevision)).join("")
    );
}

export function confirmsLosses(
    token: string | undefined,
    change: GateChange | Removal,
    secretRevision: number,
): boolean {
    return token?.startsWith(TOKEN_PREFIX) === true && token.includes(digestLosses(change, secretRevision));
}

function digestLosses(change: GateChange | Removal, secretRevision: number): string {
    if ("items" in change)
        return digestValue([change.from, change.identity ?? change.items.toSorted()]).slice(0, PART_LENGTH);
    const { gate, before, after, lost, narrowed } = change;
    // A short digest of a secret address could be reversed by trying all addresses, so its position stands for it.
    const listOwn = ({ conditions }: Entry): string[] => Object.values(conditions).flatMap(listValues);
    // The parts of one entry can have the same position in two changes, but then not the same values.
    const values = sortDistinct(before.filter(({ isSecret }) => isSecret).flatMap(listOwn));
    const positions = new Map(values.map((value, index) => [value, index]));
    const identify = (entry: Entry): string =>
        canonicalJson(
            entry.isSecret === true
                ? [
                      secretRevision,
                      before.indexOf(entry),
                      listOwn(entry)
                          .map((value) => positions.get(value) ?? -1)
                          .sort((a, b) => a - b),
                  ]
                : entry.conditions,
        );
    const remainders = after.filter(({ conditions }) =>
        narrowed.some((entry) => conditionsOverlap(conditions, entry.conditions)),
    );
    const losses = [lost, narrowed, remainders].map((entries) => entries.map(identify).sort());
    return digestValue([gate.id, losses]).slice(0, PART_LENGTH);
}
