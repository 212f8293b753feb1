/** Compares a gate with its last finished deployment, to find who gains and who loses access. */
import { subtractEntries } from "./alternatives";
import { canonicalJson } from "../canonical-json";
import { groupBy } from "../group-by";
import { createCoverageCheck, hasAlternatives, listOverlapping, splitEntries } from "./coverage";
import { isHidden, listEntries, listValidEntries, type Entry, type Gate } from "./gate";
import {
    findGainedRights,
    findLiftedPolicies,
    findLostRights,
    identifyEntry,
    toCaller,
    toRule,
    type RightsChange,
} from "./entry-rights";
import { identifyRole, subtractRights, type Role } from "./rights";

export interface GateChange {
    /** The planned gate. */
    readonly gate: Gate;

    /** The entries that are valid today, split where the change treats their alternatives differently. */
    readonly before: readonly Entry[];
    /** The planned entries that are valid today, split likewise. */
    readonly after: readonly Entry[];
    /** The planned entries that have expired, or are not valid yet. */
    readonly invalid: readonly Entry[];
    /** The planned entries that admit someone who is not admitted today, now or from a later date. */
    readonly gained: readonly Entry[];
    /** Today's entries of which no caller is still admitted. */
    readonly lost: readonly Entry[];
    /** Today's entries of which only some callers are still admitted. */
    readonly narrowed: readonly Entry[];
    /** How the rights change of those who are still admitted. */
    readonly rights: readonly RightsChange[];
}

/** Compares gates by id. A gate that is no longer planned admits nobody. */
export function compareGates(
    deployed: readonly Gate[],
    planned: readonly Gate[],
    now: Date,
): readonly GateChange[] {
    const removed = deployed
        .filter(({ id }) => !planned.some((gate) => gate.id === id))
        .map((gate): Gate => ({ ...gate, entries: [], unknown: [] }));
    return [...planned, ...removed].map((gate) => {
        const last = deployed.find(({ id }) => id === gate.id);
        const [valid, next] = [listValidEntries(last, now), listValidEntries(gate, now)];
        const [before, after] = [splitEntries(valid, next), splitEntries(next, valid)];
        const [changedBefore, changedAfter] = [excludeEqual(before, next), excludeEqual(after, valid)];
        const [coverageBefore, coverageAfter] = [
            createCoverageCheck(valid),
            createCoverageCheck(next.map(toRule)),
        ];
        const coverages = changedBefore.map((entry) => coverageAfter(toCaller(entry).conditions));
        const kept = changedBefore.filter((_entry, index) => coverages[index] !== "none");
        // No later deployment would show a credential that only becomes valid after this one.
        const listFuture = (each?: Gate) =>
            each?.entries.filter(({ notBefore = "" }) => new Date(notBefore) > now) ?? [];
        const added = [
            ...changedAfter,
            ...splitEntries(excludeEqual(listFuture(gate), listFuture(last)), valid),
        ];
        const gained = added.filter(({ conditions }) => coverageBefore(conditions) !== "all");
        // An entry that admits nobody new may still last longer than one that stays, as a renewed CA does.
        const [unchanged, covered] = [excludeEqual(before, changedBefore), excludeEqual(added, gained)];
        const isValid = new Set(next);
        return {
            gate,
            before,
            after,
            invalid: gate.entries.filter((entry) => !isValid.has(entry)),
            gained,
            lost: changedBefore.filter((_entry, index) => coverages[index] === "none"),
            narrowed: changedBefore.filter((_entry, index) => coverages[index] === "some"),
            rights: [
                ...kept.flatMap((entry) => findLostRights(entry, after) ?? []),
                ...kept.flatMap((entry) => findGainedRights(entry, added, before)),
                ...kept.flatMap((entry) => findLiftedPolicies(entry, before, after) ?? []),
                ...unchanged.flatMap((entry) => findGainedRights(entry, covered, before)),
            ],
        };
    });
}

/**
 * Returns whether a change may take access away: a way in or one of its rights goes, is limited, or is replaced. A wider
 * replacement counts, because it may fail. If this returns false, `compareGates` finds no loss.
 */
export function takesAway(deployed: readonly Gate[], planned: readonly Gate[]): boolean {
    const identify = ({ who, notBefore = "", notAfter = "" }: Entry) =>
        canonicalJson([who, notBefore, notAfter]);
    const includes = (next: Role | undefined, role: Role | undefined): boolean =>
        identifyRole(next) === identifyRole(role) ||
        (identifyRole({ limits: next?.limits }) === identifyRole({ limits: role?.limits }) &&
            subtractRights(role?.rights, next?.rights).length === 0);
    return deployed.some(({ id, entries }) => {
        const kept = groupBy(listEntries(planned, id), identify);
        return entries.some((entry) => {
            const successors = listOverlapping(kept.get(identify(entry)) ?? [], entry.conditions);
            const equals = successors.filter(({ role }) => includes(role, entry.role));
            return subtractEntries(entry, equals).length > 0;
        });
    });
}

/** Returns the entries, or their parts, that `others` does not have with the same conditions and rights. */
export function excludeEqual(entries: readonly Entry[], others: readonly Entry[]): readonly Entry[] {
    const known = new Set(others.map(identifyEntry));
    const hasLists = [...entries, ...others].some(hasAlternatives);
    return entries.flatMap((entry) => {
        if (known.has(identifyEntry(entry))) return [];
        const isAlike = ({ role, notAfter }: Entry): boolean =>
            notAfter === entry.notAfter && identifyRole(role) === identifyRole(entry.role);
        return hasLists
            ? subtractEntries(entry, listOverlapping(others, entry.conditions).filter(isAlike))
            : entry;
    });
}

/** Returns whether no planned entry that is known admits anyone who gets in today, auxiliary entries aside. */
export function losesEverybody({ before, lost }: GateChange): boolean {
    return countRegular(before) > 0 && countRegular(lost) === countRegular(before);
}

/** Returns the names of the administrators or other people whom an entry admits. A pipeline has none. */
export type ListPeople = (entry: Entry, change: GateChange) => readonly string[];

/** Lists the people who stay in the program but lose every way in, and those with all rights if none of them keeps one. */
export function listLockedOutPeople(change: GateChange, listPeople: ListPeople): readonly string[] {
    const { gate, before, after, lost } = change;
    const list = (entry: Entry): readonly string[] => listPeople(entry, change);
    const kept = before.filter((entry) => !lost.includes(entry) && list(entry).length > 0);
    // A name also stays in use if somebody who gets in today moves under it.
    const moved = excludeEqual(kept, after).flatMap((entry) => listOverlapping(after, entry.conditions));
    const [admitted, declared] = [
        new Set([...kept, ...moved].flatMap(list)),
        new Set(gate.entries.flatMap(list)),
    ];
    const keepsAllRights = kept.some(({ hasAllRights }) => hasAllRights === true);
    return lost.flatMap((entry) => {
        const isLast = entry.hasAllRights === true && !keepsAllRights;
        const name = list(entry).find((each) => isLast || (declared.has(each) && !admitted.has(each)));
        return name !== undefined && isHidden(entry) ? "[secret]" : (name ?? []);
    });
}

/** Lists the entries that still admit somebody, but fewer callers or with fewer rights. */
export function listReduced({ narrowed, rights }: GateChange): readonly Entry[] {
    return [
        ...new Set([...narrowed, ...rights.filter(({ sign }) => sign === "-").map(({ entry }) => entry)]),
    ];
}

export function countRegular(entries: readonly Entry[]): number {
    return entries.filter(({ isAuxiliary }) => isAuxiliary !== true).length;
}
