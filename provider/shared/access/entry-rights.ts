/** Finds what the callers of an entry gain and lose, if they are still admitted. */
import { canonicalJson } from "../canonical-json";
import { createCoverageCheck, listOverlapping } from "./coverage";
import { isHidden, readCondition, type Entry } from "./gate";
import {
    formatLimit,
    formatRight,
    identifyRole,
    isStatement,
    subtractRights,
    type Right,
    type Role,
} from "./rights";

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
export function identifyEntry({ conditions, role, notAfter = "" }: Entry): string {
    return canonicalJson([conditions, identifyRole(role), notAfter]);
}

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
        ...listLostRights(entry, next),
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

function listGainedRights(entry: Entry, next: Entry): readonly string[] {
    const isLonger = readEnd(next) > readEnd(entry);
    return [
        ...compareRoles(entry.role, next.role).gains,
        ...(isLonger
            ? [`also after ${String(entry.notAfter)}, until ${next.notAfter ?? "it is revoked"}`]
            : []),
    ];
}

type RoleChange = Readonly<
    Record<"lostRights" | "lostPolicies" | "addedLimits" | "gains", readonly string[]>
>;

const AWS_POLICY = /^arn:[\w-]+:iam::aws:policy\//;
const NO_ROLE: Role = {};
const changes = new WeakMap<Role, Map<Role, RoleChange>>();

/** Compares two roles once, however many entries have them. */
export function compareRoles(before = NO_ROLE, after = NO_ROLE): RoleChange {
    const known = changes.get(before) ?? new Map<Role, RoleChange>();
    if (before !== NO_ROLE) changes.set(before, known);
    const change = known.get(after) ?? describeChange(before, after);
    known.set(after, change);
    return change;
}

function describeChange(before: Role, after: Role): RoleChange {
    const gained = subtractRights(after.rights, [...(before.rights ?? []), ...(before.otherRights ?? [])]);
    const lost = subtractRights(before.rights, after.rights, "implied");
    // No row shows the loss of a right that a wider one includes, so the gain names the conditions that go.
    const widened = subtractRights(subtractRights(before.rights, after.rights), lost).filter(
        (right) => isStatement(right) && right.proviso !== undefined,
    );
    const formatRights = (rights: readonly Right[], { nonSecret }: Role): string[] =>
        hideSecrets(rights, nonSecret?.rights).map((right) => formatRight(right));
    const formatOwnLimits = ({ limits, nonSecret }: Role, other: Role): string[] =>
        hideSecrets(subtractRights(limits, other.limits), nonSecret?.limits).map(
            (limit) => `limited by ${formatLimit(limit)}`,
        );
    const policies = lost.filter((right) => "name" in right && !AWS_POLICY.test(right.name));
    return {
        lostRights: formatRights(lost, before),
        lostPolicies: hideSecrets(policies, before.nonSecret?.rights).flatMap((right) =>
            "name" in right ? right.name : [],
        ),
        addedLimits: formatOwnLimits(after, before),
        gains: [
            ...formatRights(gained, after),
            ...formatRights(gained.length === 0 ? [] : widened, before).map(
                (text) => `no longer only ${text}`,
            ),
            ...formatOwnLimits(before, after).map((text) => `no longer ${text}`),
        ],
    };
}

/** Replaces all that `nonSecret` lacks with one "[secret]". Without that list, nothing is secret. */
function hideSecrets(rights: readonly Right[], nonSecret: readonly Right[] | undefined): readonly Right[] {
    const secret = nonSecret === undefined ? [] : subtractRights(rights, nonSecret);
    return secret.length === 0 ? rights : [...subtractRights(rights, secret), { name: "[secret]" }];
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
