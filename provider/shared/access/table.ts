/** Formats the table, shown in previews and deployments, of who has access and how, and the fields of a refusal. */
import { groupBy } from "../group-by";
import { locatePage } from "../manual";
import { toShortLine } from "../text/one-line";
import { wrapText } from "../text/wrap";

/** For example `{ who: "ada", how: "with their certificates, from anywhere" }`. */
export interface AccessEntry {
    readonly who: string;
    readonly how: string;
}

/** OUTSCALE's wording for a rule without a certificate, and for such a rule that admits every address. */
export const BY_KEY_ALONE = "with an access key alone";
export const EVERYBODY = "everybody (0.0.0.0/0)";

/** Of 80 columns, Pulumi's indentation takes 4. */
export const LINE_WIDTH = 76;
const LABEL_WIDTH = 22;
const NAME_COLUMN_WIDTH = 24;
/** A row lists this many names, then "and N more". */
export const MAX_NAMES = 12;

export function formatSection(heading: string, entries: readonly AccessEntry[]): readonly string[] {
    return entries.length === 0 ? [] : [heading, ...formatRows(entries)];
}

/** Formats one row for each distinct `how`, listing everyone who has access that way. */
export function formatRows(entries: readonly AccessEntry[]): readonly string[] {
    return [...groupBy(entries, ({ how }) => how)].flatMap(([how, same]) => {
        const names = new Set(same.map(({ who }) => toShortLine(who)));
        const omittedCount = names.size - MAX_NAMES;
        const nameList =
            [...names].slice(0, MAX_NAMES).join(", ") + (omittedCount > 0 ? ` and ${omittedCount} more` : "");
        if (nameList.length < NAME_COLUMN_WIDTH - 2)
            return [`  ${nameList.padEnd(NAME_COLUMN_WIDTH - 2)}${toShortLine(how)}`.trimEnd()];
        const lines = formatParagraph(nameList);
        return how === "" ? lines : [...lines, `${" ".repeat(NAME_COLUMN_WIDTH)}${toShortLine(how)}`];
    });
}

/** Wraps and indents text that goes below a heading. */
export function formatParagraph(text: string): readonly string[] {
    return wrapText(text, LINE_WIDTH - 2).map((line) => `  ${line}`);
}

/** Formats entries in a column, with the label on the first line. Returns no lines if there are no entries. */
export function formatField(label: string, entries: readonly string[]): readonly string[] {
    return entries
        .flatMap((entry) => wrapText(entry, LINE_WIDTH - LABEL_WIDTH))
        .map((text, index) => `  ${index === 0 ? label : ""}`.padEnd(LABEL_WIDTH) + text);
}

/** Formats a refusal's last line. The path does not fit into the column, and must not be wrapped. */
export function formatManualLine(): string {
    return `  Manual: ${locatePage("docs/concepts/lockouts.md")}`;
}

/** Begins the warning about a confirmed lock-out. The heading of a comment repeats it. */
export const CONFIRMED_LOCKOUT = "A lock-out is confirmed";

/** The same for what an adoption removes. */
export const CONFIRMED_REMOVAL = "A removal is confirmed";

/** The same for a rule that admits people outside the organisation. */
export const OPEN_TO_STRANGERS = "Strangers can get in";

/** Begins what a preview says of values that only the update will have. */
export const NOT_KNOWN = "Not known yet";

/** How many callers lose and gain something. One whose way in is replaced counts as both. */
export interface Counts {
    readonly losses: number;
    readonly gains: number;
    readonly unchanged?: number;
}

export function formatCounts({ losses, gains, unchanged = 0 }: Counts): string {
    return [
        ...(losses === 0 ? [] : [`${losses} ${losses === 1 ? "loses" : "lose"} access`]),
        ...(gains === 0
            ? []
            : [`${gains} ${gains === 1 ? "gains" : "gain"}${losses === 0 ? " access" : ""}`]),
        ...(unchanged === 0 ? [] : [`${unchanged} unchanged`]),
    ].join(", ");
}
