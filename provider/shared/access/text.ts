/** Formats the table, shown in previews and deployments, of who gains and who loses access at a gate. */
import { joinNames, joinNamesTruncated } from "../text/join-names";
import { toShortLine } from "../text/one-line";
import type { GateChange } from "./compare";
import { formatHow, listUnknown, type Entry } from "./gate";
import { formatHeading, formatParagraph, MAX_NAMES, type AccessEntry } from "./table";
import { formatDiff, listRows, type Row } from "./rows";

/**
 * Returns the table, or undefined if nobody gains or loses access.
 * @param unsettled the entries that an unfinished deployment may have left
 */
export function formatGateChange(change: GateChange, unsettled: readonly Entry[] = []): string | undefined {
    const { gate, before, after } = change;
    const rows = listRows(change, unsettled);
    const unknown = listUnknown(gate);
    if (unknown.length + rows.length === 0) return undefined;
    const listCallers = (wanted: Row["sign"]): ReadonlySet<string> =>
        new Set(
            rows
                .filter(({ sign, isRemainder }) => sign === wanted && isRemainder !== true)
                .map(({ entry }) => identifyCaller(entry)),
        );
    const [losers, gainers] = [listCallers("-"), listCallers("+")];
    const unchanged = new Set(before.map(identifyCaller).filter((id) => !losers.has(id) && !gainers.has(id)));
    const paragraph = (heading: string, items: readonly string[] = []) =>
        items.length === 0 ? [] : formatParagraph(`${heading} ${joinNames(items)}.`);
    const valid = new Set(after);
    const invalid = gate.entries.filter((entry) => !valid.has(entry));
    return [
        formatHeading(gate.title, { losses: losers.size, gains: gainers.size, unchanged: unchanged.size }),
        ...formatDiff(rows),
        ...paragraph("Not known yet:", unknown),
        ...paragraph(
            "Credentials that are not valid today:",
            invalid.length === 0 ? [] : [formatNames(invalid)],
        ),
        ...paragraph("Portcullis cannot check", gate.unchecked),
    ].join("\n");
}

/**
 * Returns the table of what no entry shows, such as a longer session, or undefined if there is nothing.
 * @param gains each `how` says what `who` may newly do
 * @param unknown the arguments that may give more, and that a preview does not know
 */
export function formatGains(
    title: string,
    gains: readonly AccessEntry[],
    unknown: readonly string[] = [],
): string | undefined {
    if (gains.length + unknown.length === 0) return undefined;
    const rows = gains.map(({ who, how }): Row => ({
        sign: "+",
        entry: { who, how: [], conditions: {} },
        who,
        details: [how],
    }));
    const counts = { losses: 0, gains: new Set(gains.map(({ who }) => who)).size };
    const doubt = unknown.length === 0 ? [] : formatParagraph(`Not known yet: ${joinNames(unknown)}.`);
    return [formatHeading(title, counts), ...formatDiff(rows), ...doubt].join("\n");
}

/** A subject that has two roles counts twice. */
function identifyCaller({ who, conditions }: Entry): string {
    return JSON.stringify([who, conditions.role]);
}

/** Returns the printable parts of an entry. */
export function toRow(entry: Entry): AccessEntry {
    return entry.isSecret === true ? { who: "[secret]", how: "" } : { who: entry.who, how: formatHow(entry) };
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
        `This change takes ${formatItems(items)} out of \`protect\`, and also removes or reduces their access to ${title}. Check that you mean both.`,
    ];
}

/** A provider prints only plain lines. `portcullis comment` recognises warnings by this prefix. */
export function markWarnings(warnings: readonly string[]): readonly string[] {
    return warnings.map((text) => `warning: ${text}`);
}
