/** Lists the differences between two versions of a gate as rows, each with the values that differ. */
import { isDeepStrictEqual } from "node:util";
import { groupBy, sortDistinct } from "../group-by";
import { joinNames } from "../text/join-names";
import { toAnyOf } from "./alternatives";
import { excludeEqual, type GateChange } from "./compare";
import { conditionsOverlap, createCoverageCheck, listOverlapping, splitEntries } from "./coverage";
import { compareRoles, nameRole } from "./entry-rights";
import {
    APPLIES,
    formatHow,
    isFullyKnown,
    isHidden,
    listAlternatives,
    listExceptions,
    listValues,
    listWords,
    readCondition,
    type Entry,
} from "./gate";
import { identifyRole } from "./rights";
import type { Row } from "./result";

/** What it means that an entry lacks a condition, unless it has its own words for that. */
const UNRESTRICTED = new Map([
    ["address", "from anywhere"],
    ["session", "for any command"],
]);
const SHORT_DIGEST_LENGTH = 8;
/** A row is true beside any counterpart. The nearest only makes it shorter. */
const MAX_CANDIDATES = 256;

/**
 * Lists the losses, then the gains.
 * @param unsettled the entries that an unfinished deployment may have left
 */
export function listRows(change: GateChange, unsettled: readonly Entry[] = []): readonly Row[] {
    const { gate, before, after, lost, narrowed, gained, rights } = change;
    const [removed, added] = [excludeEqual(before, after), excludeEqual(after, before)];
    const isGain = new Set(gained);
    const remainders = added.filter(
        (entry) => !isGain.has(entry) && listOverlapping(narrowed, entry.conditions).length > 0,
    );
    const common = before.length === 0 ? [] : listCommonWords([...before, ...after, ...unsettled]);
    const [callersBefore, callersAfter] = [groupBy(before, identifyCaller), groupBy(after, identifyCaller)];
    const toRows = (
        sign: Row["sign"],
        entries: readonly Entry[],
        others: readonly Entry[],
        listNotes?: (entry: Entry) => readonly string[],
    ): Row[] => {
        const findCounterpart = createCounterpartSearch(entries.length === 0 ? [] : others);
        const [own, opposite] = sign === "-" ? [callersBefore, callersAfter] : [callersAfter, callersBefore];
        // No other row says what a new caller gets, even if everybody has that policy.
        const listOmitted = (entry: Entry): readonly string[] =>
            sign === "+" && !opposite.has(identifyCaller(entry))
                ? common.filter((text) => text !== findPolicyPhrase(entry))
                : common;
        const described = entries.map((entry) => ({
            entry,
            details: [
                ...describeEntry(
                    entry,
                    findCounterpart(entry),
                    listOmitted(entry),
                    listWholeLists(entry, own, opposite),
                ),
                ...(listNotes?.(entry) ?? []),
            ],
        }));
        return mergePolicies(described).map(({ entry, details }) => toRow(sign, entry, entry.who, details));
    };
    const toRightsRows = (wanted: Row["sign"]): Row[] => {
        const own = rights.filter(({ sign }) => sign === wanted);
        const byRole = groupBy(own, ({ entry }) => nameRole(entry));
        return [...byRole].flatMap(([role, changes]) => {
            const count = new Set(changes.map(({ entry }) => entry.who)).size;
            const who = count > 1 ? `${role} (${count} subjects)` : role;
            return changes.flatMap(({ entry, details }) =>
                details.map((text) => toRow(wanted, entry, who, [text])),
            );
        });
    };
    const coverage = createCoverageCheck(after);
    const leftovers = excludeEqual(unsettled, [...before, ...after])
        .flatMap((entry) => splitEntries([entry], after))
        .filter(({ conditions, role }) => role?.rights !== undefined || coverage(conditions) !== "all");
    const doubt = isFullyKnown(gate) ? [] : ["perhaps"];
    return [
        ...toRows("-", [...lost, ...narrowed], [...added, ...after], () => doubt),
        ...toRightsRows("-"),
        ...toRows("-", leftovers, [], () => ["left by an unfinished update"]),
        ...toRows("+", remainders, narrowed).map((row) => ({ ...row, isRemainder: true })),
        ...toRows("+", gained, [...removed, ...before], (entry) => listWidened(entry, removed)),
        ...toRightsRows("+"),
    ];
}

interface DescribedEntry {
    readonly entry: Entry;
    readonly details: readonly string[];
}

function findPolicyPhrase({ how }: Entry): string | undefined {
    return how.find(([, ...about]) => about.includes("policy"))?.[0];
}

/** Vault's gates have an entry for each policy of a caller. Those that would print the same otherwise are one row. */
function mergePolicies(described: readonly DescribedEntry[]): readonly DescribedEntry[] {
    const groups = groupBy(described, (each) => {
        const { entry, details } = each;
        const position = isHidden(entry) ? -1 : details.indexOf(findPolicyPhrase(entry) ?? "");
        return position < 0 ? each : JSON.stringify([identifyCaller(entry), details.with(position, "")]);
    });
    return [...groups.values()].flatMap((same) => {
        const policies = sortDistinct(same.flatMap(({ entry }) => listValues(entry.conditions.policy)));
        if (policies.length < 2) return same;
        const [{ entry, details }] = same;
        const merged = `with the policies ${joinNames(policies)}`;
        return { entry, details: details.map((text) => (text === findPolicyPhrase(entry) ? merged : text)) };
    });
}

function toRow(sign: Row["sign"], entry: Entry, who: string, details: readonly string[]): Row {
    const words = isHidden(entry) ? { who: "[secret]", how: "" } : { who, how: details.join(", ") };
    return { sign, ...words, caller: identifyCaller(entry) };
}

/** A subject that has two roles, or is in two clusters, counts twice. */
export function identifyCaller({ who, conditions }: Entry): string {
    return JSON.stringify([who, conditions.role, ...listValues(conditions.authMount)]);
}

/** Lists the phrases that all entries share, such as the issuer. The first one is always printed. */
function listCommonWords(entries: readonly Entry[]): readonly string[] {
    const [first = [], ...others] = entries.map(listWords);
    return first.slice(1).filter((part) => others.every((parts) => parts.includes(part)));
}

type ByCaller = ReadonlyMap<string, readonly Entry[]>;

/**
 * Lists the attributes for which a row holds with each of its caller's several values, so that it need not name them.
 * They are named if they change and no other row shows that.
 */
function listWholeLists(entry: Entry, own: ByCaller, opposite: ByCaller): readonly string[] {
    const caller = identifyCaller(entry);
    return Object.entries(entry.conditions).flatMap(([name, condition]) => {
        if (!("anyOf" in condition)) return [];
        const listParts = (side: ByCaller) =>
            (side.get(caller) ?? []).map(({ conditions }) => listAlternatives(conditions[name]));
        const isWhole = (side: ByCaller): boolean =>
            isDeepStrictEqual(toAnyOf(listParts(side).flat()), condition);
        const isSplit = listParts(own).some(({ length }) => length < condition.anyOf.length);
        return isWhole(own) && (isSplit || isWhole(opposite)) ? name : [];
    });
}

/** Returns a function that finds the most similar entry, among those with the same name or the same words. */
function createCounterpartSearch(others: readonly Entry[]): (entry: Entry) => Entry | undefined {
    const visible = others.filter((other) => !isHidden(other));
    const keys = [({ who }: Entry): string => who, formatHow].flatMap((getKey) => [
        (entry: Entry): string => JSON.stringify([getKey(entry), entry.conditions.role]),
        getKey,
    ]);
    const indexes = keys.map((getKey) => ({ getKey, groups: groupBy(visible, getKey) }));
    return (entry) =>
        indexes
            .map(({ getKey, groups }) => groups.get(getKey(entry)))
            .find((candidates) => candidates !== undefined)
            ?.slice(0, MAX_CANDIDATES)
            .map((other) => ({ other, distance: listDifferences(entry, other).length }))
            .sort((a, b) => a.distance - b.distance)[0]?.other;
}

function listDifferences({ conditions: a }: Entry, { conditions: b }: Entry): readonly string[] {
    return Object.keys({ ...a, ...b })
        .filter((name) => readCondition(a[name]) !== readCondition(b[name]))
        .sort();
}

function describeEntry(
    entry: Entry,
    counterpart: Entry | undefined,
    common: readonly string[],
    wholeLists: readonly string[],
): readonly string[] {
    const how = entry.how.filter(([, ...about]) => !about.some((name) => wholeLists.includes(name)));
    const words = listWords({ ...entry, how }).filter((text) => !common.includes(text));
    const values = (counterpart === undefined ? [] : listDifferences(entry, counterpart)).flatMap((name) => {
        const value = readCondition(entry.conditions[name]);
        if (readCondition(counterpart?.conditions[name]) === APPLIES) return `without ${name}`;
        const unrestricted = value === undefined ? UNRESTRICTED.get(name) : undefined;
        if (unrestricted !== undefined) return words.includes(unrestricted) ? [] : unrestricted;
        const isShown =
            value === APPLIES ||
            wholeLists.includes(name) ||
            (value === entry.who && value !== counterpart?.who) ||
            hasOwnPhrase(entry, counterpart, name) ||
            (value === "false" && hasOwnPhrase(counterpart, entry, name));
        return isShown ? [] : `${name} ${shortenDigests(value ?? "(any)") || "(none)"}`;
    });
    const admitted = Object.entries(counterpart?.conditions ?? {}).flatMap(([name, condition]) =>
        listExceptions(condition)
            .filter((like) => conditionsOverlap(entry.conditions, { [name]: { like } }))
            .map((like) => `including ${like}`),
    );
    const hasSameRights =
        counterpart?.who === entry.who && identifyRole(counterpart.role) === identifyRole(entry.role);
    const isStripped =
        !hasSameRights &&
        counterpart?.role?.rights?.length === 0 &&
        listDifferences(entry, counterpart).length === 0;
    const details = [...words, ...values, ...admitted];
    if (isStripped) {
        const end = counterpart.role?.limits ? "and is allowed nothing" : "and is left without any policy";
        return [...details, ...describeRights(entry), end];
    }
    // A role's rights have rows of their own.
    return hasSameRights || entry.role?.rights ? details : [...details, ...describeRights(entry)];
}

/** Returns whether an entry describes an attribute in words that the other does not have. */
function hasOwnPhrase(entry: Entry | undefined, other: Entry | undefined, attribute: string): boolean {
    const known = other?.how.map(([text]) => text) ?? [];
    return entry?.how.some(([text, ...about]) => about.includes(attribute) && !known.includes(text)) === true;
}

/** Names the restrictions of the removed entries that this one includes, in their own words. */
function listWidened(entry: Entry, removed: readonly Entry[]): readonly string[] {
    const coverage = createCoverageCheck([entry]);
    const words = listWords(entry);
    const parts = listOverlapping(removed, entry.conditions)
        .filter((other) => !isHidden(other) && coverage(other.conditions) === "all")
        .flatMap(({ who, how, conditions }) => {
            // `describeEntry` names the conditions that are texts, and the exceptions from a pattern.
            const isNamed = (name: string): boolean =>
                [APPLIES, "*", "?*", who].includes(readCondition(conditions[name]) ?? "");
            const isPresent = (all: Entry["conditions"], name: string): boolean =>
                readCondition(all[name]) === "?*";
            return [
                ...how.flatMap(([text, ...about]) =>
                    text === who || words.includes(text) || about.some(isNamed) ? [] : text,
                ),
                ...Object.keys(conditions)
                    .filter((name) => isPresent(conditions, name) && !isPresent(entry.conditions, name))
                    .map((name) => `with the claim ${name}`),
            ];
        });
    return [...new Set(parts)].map((part) => `no longer only ${part}`);
}

function describeRights({ role }: Entry): readonly string[] {
    const { gainedRights, addedLimits } = compareRoles(undefined, role);
    return [...gainedRights, ...addedLimits];
}

function shortenDigests(value: string): string {
    return value.replaceAll(/\b[\da-f]{40,}\b/gi, (digest) => digest.slice(0, SHORT_DIGEST_LENGTH));
}
