/** Marks the entries and the rights that were derived from secrets, so that no table shows them. */
import { splitGates } from "../../../provider/shared/access/coverage";
import {
    formatHow,
    mapEntries,
    markSecretEntries,
    type Access,
    type Entry,
    type Gate,
} from "../../../provider/shared/access/gate";
import { identifyRole, type Role } from "../../../provider/shared/access/rights";
import { canonicalJson } from "../../../provider/shared/canonical-json";

/** Marks what `complete` has, and `nonSecret` lacks because it was described without the secrets. */
export function markSecrets(complete: Access, nonSecret: Access): Access {
    const identify = ({ role: _role, hasAllRights: _all, isSecret: _secret, ...caller }: Entry): string =>
        canonicalJson(caller);
    // A list may have secret values beside others. Both sides are split alike, so that their parts match.
    const split = ({ gates }: Access): Gate[] => splitGates(gates, nonSecret.gates);
    const known = new Map(listNonSecret(split(nonSecret)).map((entry) => [identify(entry), entry]));
    // The entries of one role must go on sharing one object.
    const roles = new Map<Role, Role>();
    const mark = (entry: Entry): Entry => {
        const [plain, { role }] = [known.get(identify(entry)), entry];
        if (plain && identifyRole(plain.role) === identifyRole(role)) return entry;
        if (plain === undefined || role === undefined) return { ...entry, isSecret: true };
        const { rights = [], limits = [] } = plain.role ?? {};
        const marked = roles.get(role) ?? { ...role, nonSecret: { rights, limits } };
        roles.set(role, marked);
        return { ...entry, isSecret: true, role: marked };
    };
    return { ...complete, gates: mapEntries(split(complete), mark) };
}

/** A revision may rebuild entries from the deployed children, which do not show what was secret. */
export function inheritSecrecy(revised: readonly Gate[], recorded: readonly Gate[]): readonly Gate[] {
    const identify = (entry: Entry): string => canonicalJson([entry.who, formatHow(entry), entry.conditions]);
    return revised.flatMap((gate) => {
        const original = recorded.find(({ id }) => id === gate.id);
        if (original?.entries.some(({ isSecret }) => isSecret) !== true) return gate;
        const known = new Set(listNonSecret(splitGates([original], recorded)).map(identify));
        return markSecretEntries(splitGates([gate], recorded), (entry) => !known.has(identify(entry)));
    });
}

export function listNonSecret(gates: readonly Gate[]): Entry[] {
    return gates.flatMap(({ entries }) => entries.filter(({ isSecret }) => isSecret !== true));
}
