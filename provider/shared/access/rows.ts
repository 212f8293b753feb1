/** Lists the differences between two versions of a gate as rows, each with the values that differ. */
import { toShortLine } from "../text/one-line";
import { wrapText } from "../text/wrap";
import { excludeEqual, type GateChange } from "./compare";
import { conditionsOverlap, createCoverageCheck } from "./coverage";
import { APPLIES, isFullyKnown, listExceptions, readCondition, type Entry } from "./gate";
import { LINE_WIDTH } from "./table";

export interface Row {
    readonly sign: "-" | "+";
    readonly entry: Entry;
    readonly who: string;
    readonly details: readonly string[];
    /** Whether the row only shows what remains of a narrowed entry, which is no gain. */
    readonly isRemainder?: boolean;
}

/** The attributes that gates put into words in `how`, and that would only be repeated. */
const WORDED_ATTRIBUTES = [
    "address",
    "authority",
    "caller",
    "droppedExclusions",
    "excludedAddresses",
    "hasSessionTags",
    "isEncrypted",
    "mfa",
    "policy",
    "session",
];
/** What it means that an entry lacks one of those, for which `how` has no words. */
const UNRESTRICTED = new Map([
    ["address", "from anywhere"],
    ["session", "for any command"],
]);
const SHORT_DIGEST_LENGTH = 8;

/**
 * Lists the losses, then the gains.
 * @param unsettled the entries that an unfinished deployment may have left
 */
export function listRows(change: GateChange, unsettled: readonly Entry[] = []): readonly Row[] {
    const { gate, before, after, lost, narrowed, gained, rights } = change;
    const [removed, added] = [excludeEqual(before, after), excludeEqual(after, before)];
    const remainders = added.filter(
        (entry) =>
            !gained.includes(entry) &&
            narrowed.some(({ conditions }) => conditionsOverlap(conditions, entry.conditions)),
    );
    const common = before.length === 0 ? [] : listCommonWords([...before, ...after, ...unsettled]);
    const toRow = (sign: Row["sign"], entry: Entry, others: readonly Entry[], ...notes: string[]): Row => ({
        sign,
        entry,
        who: entry.who,
        details: [...describeEntry(entry, findCounterpart(entry, others), common), ...notes],
    });
    const toRightsRows = (sign: Row["sign"], part: "lost" | "gained"): Row[] =>
        rights
            .filter((each) => each[part].length > 0)
            .map(({ entry, [part]: names }) => ({
                sign,
                entry,
                who: nameRole(entry),
                details: names.map(shortenRight),
            }));
    const coverage = createCoverageCheck(after);
    const leftovers = excludeEqual(unsettled, [...before, ...after]).filter(
        ({ conditions, rights: own }) => own !== undefined || coverage(conditions) !== "all",
    );
    const doubt = isFullyKnown(gate) ? [] : ["perhaps"];
    return [
        ...[...lost, ...narrowed].map((entry) => toRow("-", entry, [...added, ...after], ...doubt)),
        ...toRightsRows("-", "lost"),
        ...leftovers.map((entry) => toRow("-", entry, [], "left by an unfinished update")),
        ...remainders.map((entry) => ({ ...toRow("+", entry, narrowed), isRemainder: true })),
        ...gained.map((entry) => toRow("+", entry, [...removed, ...before], ...listWidened(entry, removed))),
        ...toRightsRows("+", "gained"),
    ];
}

/** Formats the rows. Those that differ only in their names are merged, and no name is left out. */
export function formatDiff(rows: readonly Row[]): readonly string[] {
    const merged = new Map<string, { sign: string; details: string; names: Set<string> }>();
    for (const { sign, entry, who, details: parts } of rows) {
        const details = entry.isSecret === true ? "" : parts.map(shortenAlternatives).join(", ");
        const row = merged.get(sign + details) ?? { sign, details, names: new Set() };
        row.names.add(entry.isSecret === true ? "[secret]" : toShortLine(who));
        merged.set(sign + details, row);
    }
    return [...merged.values()].flatMap(({ sign, details, names }) => {
        const text = [...names].join(", ") + (details === "" ? "" : `: ${details}`);
        return wrapText(text, LINE_WIDTH - 4).map(
            (line, index) => `${sign} ${index === 0 ? "" : "  "}${line}`,
        );
    });
}

/** Lists the parts of `how` that all entries share, such as the issuer. The first part is always printed. */
function listCommonWords(entries: readonly Entry[]): readonly string[] {
    const [first = [], ...others] = entries.map(({ how }) => how.split(", "));
    return first.slice(1).filter((part) => others.every((parts) => parts.includes(part)));
}

/** Finds the entry that is most like this one, among those with the same name or in the same group. */
function findCounterpart(entry: Entry, others: readonly Entry[]): Entry | undefined {
    const visible = others.filter(({ isSecret }) => isSecret !== true);
    const named = visible.filter(({ who }) => who === entry.who);
    const candidates = named.length > 0 ? named : visible.filter(({ how }) => how === entry.how);
    const ofSameRole = candidates.filter((other) => !listDifferences(entry, other).includes("role"));
    return (ofSameRole.length > 0 ? ofSameRole : candidates)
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
): readonly string[] {
    const words = entry.how.split(", ").filter((part) => part !== "" && !common.includes(part));
    const shared = [counterpart?.who, ...(counterpart?.how.split(", ") ?? [])];
    const own = [entry.who, ...words].filter((part) => !shared.includes(part));
    const shown = new Set(own.flatMap((part) => [part, ...part.split(" ")]));
    const values = (counterpart === undefined ? [] : listDifferences(entry, counterpart)).flatMap((name) => {
        const value = shortenDigests(readCondition(entry.conditions[name]) ?? "(any)") || "(none)";
        if (readCondition(counterpart?.conditions[name]) === APPLIES) return `without ${name}`;
        const unrestricted = name in entry.conditions ? undefined : UNRESTRICTED.get(name);
        if (unrestricted !== undefined) return entry.how.includes(unrestricted) ? [] : unrestricted;
        const isWorded = WORDED_ATTRIBUTES.includes(name) && entry.how !== counterpart?.how;
        return isWorded || value === APPLIES || shown.has(value.replace(/^\?\*$/, "*"))
            ? []
            : `${name} ${value}`;
    });
    const admitted = Object.entries(counterpart?.conditions ?? {}).flatMap(([name, condition]) =>
        listExceptions(condition)
            .filter((like) => conditionsOverlap(entry.conditions, { [name]: { like } }))
            .map((like) => `including ${like}`),
    );
    const hasSameRights =
        counterpart?.who === entry.who &&
        String(describeRights(counterpart)) === String(describeRights(entry));
    const isStripped =
        !hasSameRights &&
        counterpart?.rights?.length === 0 &&
        listDifferences(entry, counterpart).length === 0;
    return [
        ...words,
        ...values,
        ...admitted,
        ...(hasSameRights ? [] : describeRights(entry)),
        ...(isStripped
            ? [counterpart.limits === undefined ? "and is left without any policy" : "and is allowed nothing"]
            : []),
    ];
}

/** Names the restrictions of the removed entries that this one includes, in their own words. */
function listWidened(entry: Entry, removed: readonly Entry[]): readonly string[] {
    const coverage = createCoverageCheck([entry]);
    const words = entry.how.split(", ");
    const parts = removed
        .filter(({ conditions }) => conditionsOverlap(entry.conditions, conditions))
        .filter(({ conditions, isSecret }) => isSecret !== true && coverage(conditions) === "all")
        .flatMap(({ how, conditions }) => [
            // `describeEntry` names the conditions that are texts, and the exceptions from a pattern.
            ...how
                .split(", ")
                .filter(
                    (part) =>
                        !words.includes(part) && !(part in conditions) && !/^except |^\S+ \*( |$)/.test(part),
                ),
            ...Object.keys(conditions)
                .filter(
                    (name) =>
                        readCondition(conditions[name]) === "?*" &&
                        readCondition(entry.conditions[name]) !== "?*",
                )
                .map((name) => `with the claim ${name}`),
        ]);
    return [...new Set(parts)].map((part) => `no longer only ${part}`);
}

function describeRights({ rights = [], limits = [] }: Entry): readonly string[] {
    return [...rights, ...limits.map((limit) => `limited by ${limit}`)].map(shortenRight);
}

/** Rights belong to a role, so their change is shown once, and not for each of its subjects. */
function nameRole({ who, conditions }: Entry): string {
    const role = readCondition(conditions.role);
    return role === undefined ? who : `role ${role}`;
}

function shortenRight(right: string): string {
    return right.replace(/arn:[\w-]+:iam::aws:policy\//, "");
}

/** The gain may be the last of many alternatives. */
function shortenAlternatives(part: string): string {
    return part.split(" or ").map(toShortLine).join(" or ");
}

function shortenDigests(value: string): string {
    return value.replaceAll(/\b[\da-f]{40,}\b/gi, (digest) => digest.slice(0, SHORT_DIGEST_LENGTH));
}
