/** Decides whether a caller that `protect` lists keeps access through a change of a gate. */
import { restrictEntry } from "./alternatives";
import { excludeEqual } from "./compare";
import {
    conditionsOverlap,
    coversAttribute,
    createCoverageCheck,
    splitEntries,
    toCondition,
} from "./coverage";
import { listAlternatives, listValues, readCondition, type Alternative, type Entry } from "./gate";
import { findLostRights, withoutPolicy } from "./entry-rights";
import { matchesAny } from "./patterns";
import { groupBy } from "../group-by";

/** A gate's valid entries before and after a change. */
export interface GateEntries {
    readonly before: readonly Entry[];
    readonly after: readonly Entry[];
    /** The attributes whose values `protect` may list instead of a name. */
    readonly protectBy: readonly string[];
    /** The addresses in `protect`. They say where callers are, so a range may shrink around them. */
    readonly addresses: readonly string[];
}

export type Protection =
    /** The gate admits the caller neither before nor after the change. */
    | "unrelated"
    | "kept"
    /** The caller is admitted afterwards, but not with the credentials or from the addresses that work today. */
    | "replaced"
    /** The caller is not admitted afterwards. For a range or a pattern, it is enough that a part is not. */
    | "removed";

/**
 * An item of `protect` is an entry's name, a group's name, or a value such as an address. If it is several of these
 * today, such as a role and a subject that are both called "admin", each of them must keep access.
 */
export function checkProtection(listed: string, whole: GateEntries): Protection {
    const [item, gate] = selectCluster(listed, whole);
    const isCaller = ({ who, isNamedAfterGroup = false }: Entry): boolean =>
        who === item && !isNamedAfterGroup;
    const isMember = ({ groups = [] }: Entry): boolean => groups.includes(item);
    const hasOtherName = (entry: Entry): boolean => !isCaller(entry) && !isMember(entry);
    const results = [isCaller, isMember]
        .filter((isNamed) => gate.before.some(isNamed))
        .map((isNamed) => checkName(item, gate, isNamed));
    if (results.length === 0)
        return gate.after.every(hasOtherName) ? checkValue(item, gate) : checkNewName(item, gate);
    const hasAccount = ({ conditions }: Entry): boolean =>
        matchesAny(listValues(conditions.serviceAccount), item);
    if (
        gate.before.some((entry) => hasOtherName(entry) && (hasValue(entry, item, gate) || hasAccount(entry)))
    )
        results.push(checkValue(item, gate));
    if (results.every((result) => result === "kept")) return "kept";
    return results.every((result) => result === "removed") ? "removed" : "replaced";
}

/** At Vault, "label:namespace/name" is that account among the entries of one cluster. Other items concern all entries. */
function selectCluster(item: string, gate: GateEntries): readonly [item: string, gate: GateEntries] {
    const [, label, account] = /^([^:]+):([^:/]+\/[^:/]+)$/.exec(item) ?? [];
    if (label === undefined || account === undefined) return [item, gate];
    const isInCluster = ({ who, groups = [], conditions }: Entry): boolean =>
        "serviceAccount" in conditions && groups.includes(`${label}:${who}`);
    const [before, after] = [gate.before.filter(isInCluster), gate.after.filter(isInCluster)];
    return before.length + after.length === 0 ? [item, gate] : [account, { ...gate, before, after }];
}

/** Checks a name that only the planned entries have. It must not hide the loss of a value that gets in today. */
function checkNewName(item: string, gate: GateEntries): Protection {
    const isValueToday = gate.before.some((entry) => hasValue(entry, item, gate));
    return isValueToday && checkValue(item, gate) !== "kept" ? "replaced" : "kept";
}

function checkName(item: string, gate: GateEntries, isNamed: (entry: Entry) => boolean): Protection {
    const before = gate.before.filter(isNamed);
    // A removed entry may be named after its value, which a wider entry still admits.
    if (!gate.after.some(isNamed))
        return before.some((entry) => hasValue(entry, item, gate)) ? checkValue(item, gate) : "removed";
    const keepsAccess = (entry: Entry): boolean => {
        const remaining = gate.after.filter(({ conditions }) =>
            conditionsOverlap(conditions, entry.conditions),
        );
        // A group keeps access if one member does. A single caller may be anywhere in its address range.
        return remaining.length > 0 && (entry.who !== item || keepsAddresses(entry, remaining, gate));
    };
    return holdsInEachCluster(before, keepsAccess) ? "kept" : "replaced";
}

/**
 * At Vault, a name in another cluster is another caller. Each auth method must keep one of its entries, unless another
 * that trusts the same issuer and keys does.
 */
function holdsInEachCluster(entries: readonly Entry[], keepsAccess: (entry: Entry) => boolean): boolean {
    const toTrust = ({ conditions: { issuer, key } }: Entry) => ({
        ...(issuer && { issuer }),
        ...(key && { key }),
    });
    const methods = [...groupBy(entries, ({ conditions }) => readCondition(conditions.authMount)).values()];
    const kept = methods.filter((own) => own.some(keepsAccess)).flat();
    return methods.every((own) =>
        own.some((entry) => kept.some((other) => conditionsOverlap(toTrust(entry), toTrust(other)))),
    );
}

/** Returns whether the entry lists exactly this value. A wider pattern or range does not count. */
function hasValue({ conditions }: Entry, value: string, { protectBy }: GateEntries): boolean {
    return protectBy.some((attribute) => listValues(conditions[attribute]).includes(value));
}

/** Returns whether one of the entry's ranges still gets in. */
function keepsAddresses({ conditions }: Entry, remaining: readonly Entry[], gate: GateEntries): boolean {
    return listAlternatives(conditions.address ?? { within: "0.0.0.0/0" }).some((address) => {
        if (!("within" in address) || coversAttribute(remaining, "address", address)) return true;
        const inside = gate.addresses.filter((within) =>
            conditionsOverlap({ address }, { address: { within } }),
        );
        return (
            inside.length > 0 && inside.every((within) => coversAttribute(remaining, "address", { within }))
        );
    });
}

function checkValue(value: string, gate: GateEntries): Protection {
    const results = gate.protectBy.map((attribute): Protection => {
        const condition = toCondition(attribute, value);
        const restriction = { [attribute]: condition };
        const admits = (entry: Entry): boolean => admitsValue(entry, attribute, condition);
        const [before, after] = [gate.before.filter(admits), gate.after.filter(admits)];
        if (before.length + after.length === 0) return "unrelated";
        if (!coversAttribute(after, attribute, condition)) return "removed";
        const keepsAccess = (entry: Entry): boolean =>
            after.some(({ conditions }) =>
                conditionsOverlap(conditions, { ...entry.conditions, ...restriction }),
            );
        return holdsInEachCluster(before, keepsAccess) ? "kept" : "replaced";
    });
    return results.find((result) => result !== "unrelated") ?? "unrelated";
}

/** An entry without a condition on the attribute admits any address, but a misspelt name must not match. */
function admitsValue({ conditions }: Entry, attribute: string, condition: Alternative): boolean {
    return (
        (attribute in conditions || "within" in condition) &&
        conditionsOverlap(conditions, { [attribute]: condition })
    );
}

/**
 * Returns whether one of the item's ways in stays whole: with all its callers, and all their rights. Returns undefined
 * if the item does not get in today.
 */
export function keepsWholeWay(item: string, gate: GateEntries): boolean | undefined {
    const entries = selectEntries(...selectCluster(item, gate));
    if (entries.length === 0) return undefined;
    const coverage = createCoverageCheck(gate.after);
    const toWay = (entry: Entry): Entry => ({
        who: "",
        how: [],
        conditions: withoutPolicy(entry).conditions,
    });
    const isReduced = (entry: Entry): boolean =>
        coverage(entry.conditions) !== "all" || findLostRights(entry, gate.after) !== undefined;
    return excludeEqual(entries.map(toWay), entries.filter(isReduced).map(toWay)).length > 0;
}

/** Selects today's entries by name, or else the parts of them that admit the item as a value. */
function selectEntries(item: string, { before, protectBy }: GateEntries): readonly Entry[] {
    const named = before.filter(({ who, groups = [] }) => who === item || groups.includes(item));
    if (named.length > 0) return named;
    return protectBy.flatMap((attribute) => {
        const condition = toCondition(attribute, item);
        const value = { who: item, how: [], conditions: { [attribute]: condition } };
        return splitEntries(before, [value])
            .filter((entry) => admitsValue(entry, attribute, condition))
            .map((entry) =>
                coversAttribute([entry], attribute, condition)
                    ? restrictEntry(entry, attribute, [condition])
                    : entry,
            );
    });
}
