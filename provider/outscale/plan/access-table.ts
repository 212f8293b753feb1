/** Formats the table of who gains and who loses access to an OUTSCALE account. */
import { compareGates } from "../../shared/access/compare";
import { conditionsOverlap } from "../../shared/access/coverage";
import { readCondition, type Entry as GateEntry } from "../../shared/access/gate";
import {
    EVERYBODY,
    formatHeading,
    formatRows,
    formatSignedRows,
    type AccessEntry,
} from "../../shared/access/table";
import { ANY_IPV4 } from "../../shared/ranges";
import { isHolder, type Access, type Entry } from "./planned-entries";

export const OTHER_RULES_TITLE = "These rules, which this program does not manage, also grant access:";

export interface Comparison {
    readonly before: Access;
    readonly after: Access;
    /** Whether the program makes its own CAs. A new one then gives nobody else a certificate. Default: false. */
    readonly isMade?: boolean;
    /** Whom the rules admit that the program does not manage. Default: nobody. */
    readonly unmanaged?: readonly Entry[];
    /** Descriptions of those rules, unless they are in `knownRules`. Default: none. */
    readonly unknownRules?: readonly string[];
    readonly earlier: {
        /** The sections on replaced certificates that still get in. */
        readonly lines: readonly string[];
        /** The removed clients in those sections, who lose nothing yet. */
        readonly leavers: readonly string[];
        /** The clients who may still use a certificate that the update ends. Default: none. */
        readonly losses?: readonly AccessEntry[];
    };
}

/** Returns undefined if nobody gains or loses access, and no replaced certificate still gets in. */
export function formatAccessTable(comparison: Comparison): string | undefined {
    const { after, earlier, unknownRules = [] } = comparison;
    const [gained, losses] = [findGains(comparison), listLosses(comparison)];
    // Where another rule makes up for one that goes, nobody loses access, but the table says by which.
    const isSame = gained.size === 0 && listLosses({ ...comparison, unmanaged: [] }).length === 0;
    if (isSame && earlier.lines.length === 0) return undefined;
    const gains = [...gained].map((entry) => explainGain(entry, comparison));
    const unchanged = after.entries.filter((entry) => !gained.has(entry));
    const count = (...entries: readonly AccessEntry[]): number => new Set(entries.map(({ who }) => who)).size;
    const counts = {
        losses: count(...losses),
        gains: count(...gains),
        unchanged: count(...losses, ...gains, ...unchanged) - count(...losses, ...gains),
    };
    return [
        formatHeading("the account", counts),
        ...formatSignedRows("-", losses),
        ...formatSignedRows("+", gains),
        // This table also reflects the live account, which may have been changed by hand, so it names everybody.
        ...formatRows(unchanged),
        ...(unknownRules.length === 0 ? [] : [OTHER_RULES_TITLE, ...unknownRules.map((rule) => `  ${rule}`)]),
        ...earlier.lines,
    ].join("\n");
}

/** A holder gains even what a rule has admitted before, if that holder had no certificate for it. */
export function findGains({ before, after, isMade = false }: Comparison): ReadonlySet<Entry> {
    const findBy = (convert: (entry: Entry) => Entry): readonly Entry[] => {
        const planned = new Map(after.entries.map((entry) => [convert(entry), entry]));
        return compareEntries(before.entries.map(convert), [...planned.keys()]).gained.flatMap(
            (entry) => planned.get(entry) ?? [],
        );
    };
    const gained = new Set([
        ...findBy((entry) => (isMade ? omitCondition(entry, "authority") : entry)),
        ...findBy(toHolderEntry).filter(isHolder),
    ]);
    return new Set(after.entries.filter((entry) => gained.has(entry)));
}

function toHolderEntry(entry: Entry): Entry {
    const holder = { equals: isHolder(entry) ? entry.who : "" };
    return { ...entry, conditions: { ...omitCondition(entry, "authority").conditions, holder } };
}

/** A CA that goes has one row for all its certificates, unless one that is not known yet may be its renewal. */
function listLosses({
    before,
    after,
    isMade = false,
    unmanaged = [],
    earlier,
}: Comparison): readonly AccessEntry[] {
    const widen = (entry: Entry): Entry =>
        omitCondition(entry, entry.who === EVERYBODY ? "caller" : "authority");
    const { lost, narrowed } = compareEntries(
        before.entries.map(widen),
        [...after.entries, ...unmanaged].map(widen),
    );
    const dropped = [...before.authorities]
        .filter(([key]) => !after.authorities.has(key) && (isMade || !after.authorities.has("")))
        .map(([, name]) => ({ who: `holders of certificates that "${name}" issued`, how: "" }));
    // Before a first deployment, the account has only its default rules, which need no explanation.
    const isFirst = before.entries.every(({ conditions }) => "caller" in conditions);
    return [
        ...[...lost, ...narrowed]
            .filter(({ who }) => !earlier.leavers.includes(who))
            .map(({ who, how }) => ({ who, how: isFirst ? "" : how })),
        ...dropped,
        ...(earlier.losses ?? []),
    ];
}

function compareEntries(before: Entry[], after: Entry[]): Record<"gained" | "lost" | "narrowed", Entry[]> {
    const rows = new Map<GateEntry, Entry>();
    const toGates = (list: Entry[]) => {
        const entries = list.map((row) => {
            const entry = { ...row, how: [] };
            rows.set(entry, row);
            return entry;
        });
        return [{ id: "api", title: "", fix: "", recovery: "", entries }];
    };
    // The entries have no dates.
    const [change] = compareGates(toGates(before), toGates(after), new Date(0));
    const toRows = (entries: readonly GateEntry[] = []) => entries.flatMap((entry) => rows.get(entry) ?? []);
    return { gained: toRows(change?.gained), lost: toRows(change?.lost), narrowed: toRows(change?.narrowed) };
}

function omitCondition(entry: Entry, name: string): Entry {
    const { [name]: _omitted, ...conditions } = entry.conditions;
    return { ...entry, conditions };
}

/** Adds a holder's new CA, and the conditions that some of the entry's callers had to meet so far, and that it lacks. */
function explainGain(entry: Entry, { before, after, isMade = false }: Comparison): AccessEntry {
    const { who, how, conditions } = omitCondition(entry, "authority");
    const former = before.entries.filter(
        (other) => "certificate" in other.conditions && conditionsOverlap(other.conditions, conditions),
    );
    const isDropped = (name: string, any: string | undefined): boolean =>
        readCondition(conditions[name]) === any &&
        former.length > 0 &&
        former.every((other) => readCondition(other.conditions[name]) !== any);
    const dropped = [
        ...(isDropped("certificate", undefined) ? ["certificate"] : []),
        ...(isDropped("certificate", "*") && !how.endsWith("not known yet") ? ["common name"] : []),
        ...(isDropped("address", ANY_IPV4) ? ["address"] : []),
    ];
    const key = readCondition(entry.conditions.authority) ?? "";
    const hasNewCa =
        !isMade && isHolder(entry) && before.authorities.size > 0 && !before.authorities.has(key);
    const notes = [
        ...(hasNewCa
            ? [
                  key === ""
                      ? "by a CA that is not known yet"
                      : `by the new CA "${String(after.authorities.get(key))}"`,
              ]
            : []),
        ...(dropped.length === 0 ? [] : [`no longer limited by ${dropped.join(" or ")}`]),
    ];
    return { who, how: [how, ...notes].join(", ") };
}
