/** Finds what the callers of an entry gain and lose, if they are still admitted. */
import { AWS_POLICY } from "../iam/arn";
import { canonicalJson } from "../canonical-json";
import { groupBy } from "../group-by";
import { memoizeWeak } from "../memo";
import { createCoverageCheck, listOverlapping } from "./coverage";
import { isHidden, readCondition, type Entry } from "./gate";
import {
    identifyRole,
    isAboutEverything,
    isStatement,
    subtractRights,
    type Right,
    type Role,
} from "./rights";
import { findBoundary, listSharedParts, subtractIncluded } from "./statements/difference";
import { formatLimit, formatRight, formatStatement } from "./statements/text";

/** Returns the entry as a caller who must still get in: one who has rights needs to keep some. */
export function toCaller(entry: Entry): Entry {
    if (entry.role?.rights === undefined) return entry;
    const hasRights = { equals: String(entry.role.rights.length > 0) };
    return { ...entry, conditions: { ...entry.conditions, hasRights } };
}

/** Returns the entry as a rule that admits callers. Without rights, it is no way in for one who had some. */
export function toRule(entry: Entry): Entry {
    if (entry.role?.rights?.length === 0) return toCaller(entry);
    return entry.hasAllRights === true ? withoutPolicy(entry) : entry;
}

/** Vault's gates have an entry for each policy of a caller. Without that condition, those entries are equal. */
export function withoutPolicy(entry: Entry): Entry {
    const { policy: _policy, ...conditions } = entry.conditions;
    return { ...entry, conditions };
}

/** Returns a text that is equal for entries that admit the same callers with the same rights, for as long. */
export const identifyEntry = memoizeWeak(({ conditions, role, notAfter = "" }: Entry): string =>
    canonicalJson([conditions, identifyRole(role), notAfter]),
);

export interface RightsChange {
    /** Today's entry. It is secret if its successor is. */
    readonly entry: Entry;
    readonly sign: "-" | "+";
    readonly details: readonly string[];
}

/** Finds what an entry's callers lose, by the planned entry that admits them for longest, if there is one. */
export function findLostRights(entry: Entry, after: readonly Entry[]): RightsChange | undefined {
    const [next] = listOverlapping(after, entry.conditions).sort((a, b) => readEnd(b) - readEnd(a));
    if (next === undefined) return undefined;
    return toChange(entry, next, "-", [
        ...listKnownLosses(entry, next),
        ...(readEnd(next) < readEnd(entry) ? [`after ${String(next.notAfter)}`] : []),
    ]);
}

/** Finds what an entry's callers gain by each added entry, unless another of today's gives them that already. */
export function findGainedRights(
    entry: Entry,
    added: readonly Entry[],
    before: readonly Entry[],
): RightsChange[] {
    return listOverlapping(added, entry.conditions).flatMap((next) => {
        const givesAsMuch = (other: Entry): boolean =>
            listGainedRights(other, next).length === 0 &&
            [entry, next].some(({ conditions }) => createCoverageCheck([other])(conditions) === "all");
        if (listOverlapping(before, next.conditions).some(givesAsMuch)) return [];
        return toChange(entry, next, "+", listGainedRights(entry, next)) ?? [];
    });
}

/** Finds how the rights differ in the roles that callers join or leave. All the rights of a new role are a gain. */
export function findRoleChanges({
    before,
    after,
    gained,
    lost,
}: Readonly<Record<"before" | "after" | "gained" | "lost", readonly Entry[]>>): RightsChange[] {
    const createSearch = (entries: readonly Entry[]) => {
        const byRole = groupBy(entries.filter(hasRights), nameRole);
        return (entry: Entry): Entry | undefined => {
            const same = byRole.get(nameRole(entry));
            return same?.find((each) => !isHidden(each)) ?? same?.[0];
        };
    };
    const [findLast, findNext] = [createSearch(before), createSearch(after)];
    const isGone = (entry: Entry): boolean =>
        hasRights(entry) && !isHidden(entry) && !entry.role?.otherRights?.length && !findNext(entry);
    const gone = groupBy(lost.filter(isGone), ({ who }) => who);
    return [
        ...lost.flatMap((entry) => {
            const next = findNext(entry);
            // The row of a caller who is left without any right lists those that go.
            if (next === undefined || next.role?.rights?.length === 0) return [];
            return toChange(entry, next, "-", listKnownLosses(entry, next)) ?? [];
        }),
        ...[...groupBy(gained.filter(hasRights), nameRole).values()].flatMap((entries) => {
            const first = entries.find((entry) => !isHidden(entry)) ?? entries[0];
            const last = findLast(first);
            const details = last ? listRoleGains(last, first) : describeNewRole(first, gone.get(first.who));
            return entries.flatMap((entry) => toChange(entry, last ?? entry, "+", details) ?? []);
        }),
    ];
}

/** Any role that goes gives a true comparison. The nearest only makes it shorter. */
const MAX_FORMER_ROLES = 8;

/** @param former the caller's entries of roles that go. A renamed role is compared with one, if that takes fewer rows. */
function describeNewRole({ role }: Entry, former: readonly Entry[] = []): readonly string[] {
    const whole = compareRoles(undefined, role);
    const comparisons = (hasUnknownRight(role) ? [] : former.slice(0, MAX_FORMER_ROLES)).map((entry) => {
        const { gainedRights, liftedLimits, lostRights, addedLimits } = compareRoles(entry.role, role);
        const losses = lostRights.map((text) => `no longer ${text}`);
        return [
            `the rights of ${nameRole(entry)}`,
            ...gainedRights,
            ...liftedLimits,
            ...losses,
            ...addedLimits,
        ];
    });
    return comparisons.reduce(
        (shortest, each) => (each.length < shortest.length ? each : shortest),
        [...whole.gainedRights, ...whole.addedLimits],
    );
}

function hasRights({ role }: Entry): boolean {
    return role?.rights !== undefined;
}

function hasUnknownRight(role: Role | undefined): boolean {
    return role?.rights?.some((right) => "name" in right && right.unknown !== undefined) === true;
}

/** Rights belong to a role, so their change is shown once, and not for each of its subjects. */
export function nameRole({ who, conditions }: Entry): string {
    const role = readCondition(conditions.role);
    return role === undefined ? who : `role ${role}`;
}

/** Whoever has all rights loses none with another policy. But the account's own policies may also deny. */
export function findLiftedPolicies(
    entry: Entry,
    before: readonly Entry[],
    after: readonly Entry[],
): RightsChange | undefined {
    const [last, next] = [before, after].map((entries) =>
        listOverlapping(entries, withoutPolicy(entry).conditions).find(({ hasAllRights }) => hasAllRights),
    );
    if (last === undefined || next === undefined) return undefined;
    const isDetached = entry.hasAllRights !== true && listOverlapping(after, entry.conditions).length === 0;
    const names = [
        ...(isDetached ? [readCondition(entry.conditions.policy)] : []).filter((name) => name !== undefined),
        ...compareRoles(entry.role, next.role).lostPolicies,
    ];
    return toChange(
        entry,
        next,
        "+",
        names.map((name) => `no longer limited by whatever ${name} denies`),
    );
}

/** Lists the rights that `next` lacks, and the limits that only it has. */
export function listLostRights(entry: Entry, next: Entry): readonly string[] {
    const { lostRights, addedLimits } = compareRoles(entry.role, next.role);
    return [...(next.hasAllRights === true ? [] : lostRights), ...addedLimits];
}

function listKnownLosses(entry: Entry, next: Entry): readonly string[] {
    const { addedLimits, gainedRights } = compareRoles(entry.role, next.role);
    // A policy that is not known yet may still have the rights that seem to go.
    if (hasUnknownRight(next.role)) return addedLimits;
    const left = stopsAllowingAll(entry, next) ? gainedRights.map((text) => `is left with ${text}`) : [];
    return [...listLostRights(entry, next), ...left];
}

function listRoleGains(entry: Entry, next: Entry): readonly string[] {
    const { gainedRights, liftedLimits } = compareRoles(entry.role, next.role);
    return [...(stopsAllowingAll(entry, next) ? [] : gainedRights), ...liftedLimits];
}

/** What takes the place of all rights is no gain. */
function stopsAllowingAll(entry: Entry, next: Entry): boolean {
    return entry.hasAllRights === true && next.hasAllRights !== true;
}

function listGainedRights(entry: Entry, next: Entry): readonly string[] {
    const isLonger = readEnd(next) > readEnd(entry);
    return [
        ...listRoleGains(entry, next),
        ...(isLonger
            ? [`also after ${String(entry.notAfter)}, until ${next.notAfter ?? "it is revoked"}`]
            : []),
    ];
}

type RoleChange = Readonly<
    Record<"lostRights" | "lostPolicies" | "addedLimits" | "gainedRights" | "liftedLimits", readonly string[]>
>;

const NO_ROLE: Role = {};
const compareWith = memoizeWeak((before: Role) =>
    memoizeWeak((after: Role) => describeChange(before, after)),
);

/** Compares two roles once, however many entries have them. */
export function compareRoles(before = NO_ROLE, after = NO_ROLE): RoleChange {
    return compareWith(before)(after);
}

/** Some rights or limits, and those of them that may be printed. Without that list, nothing is secret. */
type Side = readonly [all: readonly Right[] | undefined, nonSecret: readonly Right[] | undefined];

function describeChange(before: Role, after: Role): RoleChange {
    const hasBoundaries = [before, after].every(({ limits }) => findBoundary(limits));
    const rights = (role: Role): Side => [role.rights, role.nonSecret?.rights];
    const limits = (role: Role): Side => [
        role.limits?.filter((limit) => {
            const allows = findBoundary([limit]);
            return !allows || !(hasBoundaries || allows.some((each) => isAboutEverything(each)));
        }),
        role.nonSecret?.limits,
    ];
    const boundary = (role: Role): Side => [
        hasBoundaries ? findBoundary(role.limits) : [],
        role.nonSecret && (findBoundary(role.nonSecret.limits) ?? []),
    ];
    const limitedBy = (limit: Right): string => `limited by ${formatLimit(limit)}`;
    const lost = findDifference(rights(before), rights(after));
    const held = [...(before.rights ?? []), ...(before.otherRights ?? [])];
    return {
        lostRights: formatDifference(lost, "goes"),
        lostPolicies: lost.parts.flatMap((right) =>
            "name" in right && !AWS_POLICY.test(right.name) ? right.name : [],
        ),
        addedLimits: [
            ...formatDifference(findDifference(limits(after), limits(before)), "comes", limitedBy),
            ...formatDifference(findDifference(boundary(before), boundary(after)), "goes").map(
                (text) => `its boundary no longer allows ${text}`,
            ),
        ],
        gainedRights: formatDifference(
            findDifference(rights(after), [held, before.nonSecret?.rights]),
            "comes",
        ),
        liftedLimits: [
            ...formatDifference(
                findDifference(limits(before), limits(after)),
                "goes",
                (limit) => `no longer ${limitedBy(limit)}`,
            ),
            ...formatDifference(findDifference(boundary(after), boundary(before)), "comes").map(
                (text) => `its boundary also allows ${text}`,
            ),
        ],
    };
}

interface Difference {
    /** What only one side has. All that is secret is one "[secret]". */
    readonly parts: readonly Right[];
    /** What the other side has, and may be printed. */
    readonly others: readonly Right[];
}

function findDifference(own: Side, other: Side): Difference {
    const listSecrets = ([all, nonSecret]: Side): Right[] =>
        nonSecret ? subtractRights(all, nonSecret) : [];
    const listPrintable = (side: Side): Right[] => subtractRights(side[0], listSecrets(side));
    const hasSecret = subtractIncluded(listSecrets(own), other[0]).length > 0;
    const parts = [
        ...subtractIncluded(listPrintable(own), other[0]),
        ...(hasSecret ? [{ name: "[secret]" }] : []),
    ];
    return { parts, others: parts.length === 0 ? [] : listPrintable(other) };
}

/**
 * Returns one text for all that has only a name, and one for each statement. A statement that goes says what is left of
 * it, and one that comes names the conditions that it had, since no other row shows either.
 */
function formatDifference(
    { parts, others }: Difference,
    change: "comes" | "goes",
    format: (right: Right) => string = formatRight,
): string[] {
    const names = parts.flatMap((right) =>
        isStatement(right) ? [] : format({ ...right, name: right.name.replace(AWS_POLICY, "") }),
    );
    const statements = parts.filter(isStatement).map((part) => formatPart(part, others, change, format));
    return [...(names.length === 0 ? [] : [names.join(", ")]), ...statements];
}

export function formatPart(
    part: Right,
    others: readonly Right[],
    change: "comes" | "goes",
    format: (right: Right) => string,
): string {
    if (!isStatement(part)) return format(part);
    const shared = listSharedParts(part, others)
        .filter(({ proviso }) => change === "goes" || proviso !== undefined)
        .map((each) => formatStatement(each, part));
    const words = change === "goes" ? "except" : "no longer only";
    return format(part) + (shared.length === 0 ? "" : `, ${words} ${shared.join("; ")}`);
}

function toChange(
    entry: Entry,
    next: Entry,
    sign: "-" | "+",
    details: readonly string[],
): RightsChange | undefined {
    if (details.length === 0) return undefined;
    return { entry: isHidden(next) ? { ...entry, isSecret: true, role: undefined } : entry, sign, details };
}

function readEnd({ notAfter = "9999" }: Entry): number {
    return Date.parse(notAfter);
}
