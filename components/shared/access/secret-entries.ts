/** Marks the entries of gates that are derived from secrets, so that no table shows them. */
import {
    formatHow,
    markSecretEntries,
    type Access,
    type Entry,
    type Gate,
} from "../../../provider/shared/access/gate";
import { identifyRole } from "../../../provider/shared/access/rights";
import { canonicalJson } from "../../../provider/shared/canonical-json";

/** Marks the entries of `complete` that are missing from `nonSecret`, which was described without the secrets. */
export function markSecrets(complete: Access, nonSecret: Access): Access {
    const identify = ({ role, ...entry }: Entry): string => canonicalJson([entry, identifyRole(role)]);
    return { ...complete, gates: markDifferences(complete.gates, nonSecret.gates, identify) };
}

/** A revision may rebuild entries from the deployed children, which do not show what was secret. */
export function inheritSecrecy(revised: readonly Gate[], recorded: readonly Gate[]): readonly Gate[] {
    return revised.flatMap((gate) => {
        const original = recorded.find(({ id }) => id === gate.id);
        return original?.entries.some(({ isSecret }) => isSecret)
            ? markDifferences([gate], [original], (entry) =>
                  canonicalJson([entry.who, formatHow(entry), entry.conditions]),
              )
            : gate;
    });
}

function markDifferences(
    gates: readonly Gate[],
    others: readonly Gate[],
    identify: (entry: Entry) => string,
): Gate[] {
    const known = new Set(
        others.flatMap(({ entries }) => entries.filter(({ isSecret }) => isSecret !== true).map(identify)),
    );
    return markSecretEntries(gates, (entry) => !known.has(identify(entry)));
}
