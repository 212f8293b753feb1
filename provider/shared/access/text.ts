/** Describes who gains and who loses access at a gate, and names its entries in messages. */
import { joinNamesTruncated } from "../text/join-names";
import { toShortLine } from "../text/one-line";
import type { GateChange } from "./compare";
import { findRoleChanges } from "./entry-rights";
import { formatHow, isHidden, listUnknown, type Entry } from "./gate";
import type { AccessResult } from "./result";
import { identifyCaller, listRows } from "./rows";
import { extractMoves } from "./subjects/moves";
import { formatParagraph, MAX_NAMES, type AccessEntry } from "./table";
import { nameArgument } from "../text/naming";

/** @param unsettled the entries that an unfinished deployment may have left */
export function describeGateChange(change: GateChange, unsettled: readonly Entry[] = []): AccessResult {
    const { gate, before, invalid } = change;
    const { title } = gate;
    const rights = [...change.rights, ...findRoleChanges(change)];
    const moves = extractMoves({ ...change, rights });
    const [rows, unknown] = [[...moves.rows, ...listRows(moves.rest, unsettled)], listUnknown(gate)];
    if (unknown.length + rows.length === 0) return { title };
    const changed = new Set(rows.flatMap(({ caller, isRemainder }) => (isRemainder === true ? [] : caller)));
    const unchanged = new Set(before.map(identifyCaller).filter((caller) => !changed.has(caller))).size;
    const note = `Credentials that are not valid today: ${formatNames(invalid)}.`;
    return { title, rows, unchanged, unknown, notes: invalid.length === 0 ? [] : formatParagraph(note) };
}

/**
 * Describes what no entry shows, such as a longer session.
 * @param gains each `how` says what `who` may newly do
 * @param unknown the arguments that may give more, and that a preview does not know
 */
export function describeGains(
    title: string,
    gains: readonly AccessEntry[],
    unknown: readonly string[] = [],
    losses: readonly AccessEntry[] = [],
): AccessResult {
    const toRows = (sign: "+" | "-", entries: readonly AccessEntry[]) =>
        entries.map((entry) => ({ sign, ...entry }));
    return { title, rows: [...toRows("-", losses), ...toRows("+", gains)], unknown };
}

/** Returns the printable parts of an entry. */
export function toRow(entry: Entry): AccessEntry {
    return isHidden(entry) ? { who: "[secret]", how: "" } : { who: entry.who, how: formatHow(entry) };
}

/** Lists the entries' names for use in a sentence. */
export function formatNames(entries: readonly Entry[]): string {
    return formatItems(entries.map((entry) => toRow(entry).who));
}

export function formatItems(items: readonly string[]): string {
    return joinNamesTruncated([...new Set(items.map(toShortLine))], MAX_NAMES);
}

/** A search and replace changes `protect` along with what it names, so that alone is no sign of intent. */
export function formatUnprotectedWarning(items: readonly string[], title: string): readonly string[] {
    if (items.length === 0) return [];
    return [
        `This change takes ${formatItems(items)} out of ${nameArgument("protect")}, and also removes or reduces their access to ${title}. Check that you mean both.`,
    ];
}
