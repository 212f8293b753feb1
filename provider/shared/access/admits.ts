/** Answers whether a gate admits a given caller. */
import { mapValues } from "../group-by";
import { isRange, parseRange, rangesOverlap } from "../ranges";
import { createCoverageCheck, toCondition } from "./coverage";
import {
    isFullyKnown,
    listValidEntries,
    readExactValue,
    type Condition,
    type Entry,
    type Gate,
} from "./gate";
import { matchesAny } from "./patterns";
import { formatRight } from "./statements/text";

/** What a caller presents, by attribute: `{ address: "10.0.4.7" }`, or `{ subject: "ada", role: "admin" }`. */
export type Caller = Readonly<Record<string, string>>;

/**
 * A firewall's rule checks one of these, and has an empty condition on the other, which only keeps the two kinds of
 * rules apart in comparisons. On any other attribute, an empty condition means that the caller must present nothing.
 */
const NETWORK_ATTRIBUTES = ["address", "securityGroup"];

/**
 * Returns whether the caller gets in by an entry that checks at least one of its attributes, or that checks nothing.
 * The entry's conditions on other attributes count as met. Returns undefined if the answer depends on an argument that
 * is not known.
 */
export function admitsCaller(gate: Gate, caller: Caller, now: Date): boolean | undefined {
    const target = mapValues(caller, (value, name) => toCondition(name, value));
    const candidates = listValidEntries(gate, now).flatMap((entry) => {
        const conditions = listConditions(entry, caller.address);
        if (conditions === undefined) return [];
        // An AWS role's policies are its rights. One that it has counts as a condition that the caller meets.
        if (caller.policy !== undefined && entry.conditions.policy === undefined) {
            if (entry.role?.rights?.some((right) => formatRight(right) === caller.policy) !== true) return [];
            conditions.push(["policy", { like: "*" }]);
        }
        const relevant = conditions.filter(([name]) => Object.hasOwn(caller, name));
        // Such an entry is somebody else's. Otherwise any certificate would get in by an entry for an address.
        if (relevant.length === 0 && conditions.length > 0) return [];
        return { ...entry, conditions: Object.fromEntries(relevant) };
    });
    if (createCoverageCheck(candidates)(target) === "all") return true;
    return isFullyKnown(gate) ? false : undefined;
}

/**
 * Lists the conditions that an entry really sets, with sshd's patterns and exclusions evaluated for the address.
 * Returns undefined if the entry may exclude the address.
 */
function listConditions(entry: Entry, address: string | undefined): [string, Condition][] | undefined {
    const conditions = new Map(Object.entries(entry.conditions));
    for (const name of NETWORK_ATTRIBUTES)
        if (readExactValue(conditions.get(name)) === "") conditions.delete(name);
    if (address === undefined || !isRange(address)) return [...conditions];
    const exclusions = readExactValue(conditions.get("excludedAddresses"))?.split(" ") ?? [];
    if (exclusions.some((exclusion) => mayExclude(exclusion, address))) return undefined;
    const allowed = conditions.get("address");
    const isAllowed =
        allowed === undefined
            ? exclusions.length > 0
            : "like" in allowed && matchesPattern(allowed.like, address) === true;
    if (isAllowed) conditions.set("address", { within: address });
    return [...conditions];
}

function mayExclude(exclusion: string, address: string): boolean {
    return isRange(exclusion)
        ? rangesOverlap(parseRange(exclusion), parseRange(address))
        : matchesPattern(exclusion, address) !== false;
}

/** sshd matches a pattern against the address as text. Returns undefined for a range of several addresses. */
function matchesPattern(pattern: string, address: string): boolean | undefined {
    const { first, last } = parseRange(address);
    if (first !== last) return undefined;
    return matchesAny([pattern], address.replace(/\/.*/, ""));
}
