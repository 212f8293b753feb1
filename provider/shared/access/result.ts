/** Describes what a change does at a gate, as data, and formats it as the table of who gains and loses access. */
import { groupBy } from "../group-by";
import { foldNames, joinNames } from "../text/join-names";
import { sanitizeLine, toShortLine } from "../text/one-line";
import { wrapText } from "../text/wrap";
import { formatCounts, formatParagraph, LINE_WIDTH, NOT_KNOWN, type Counts } from "./table";

export interface Row {
    /** "~" is a subject that moves, which counts as a loss and as a gain. */
    readonly sign: "-" | "+" | "~";
    readonly who: string;
    /** Such as "with their certificates, from anywhere". It may be empty. */
    readonly how: string;
    /** Rows count once for each caller. Default: `who`. */
    readonly caller?: string;
    /** Whether the row only shows what remains of a narrowed entry, which is no gain. Default: false. */
    readonly isRemainder?: boolean;
}

export interface Warning {
    readonly text: string;
    /** What a verdict must take from it. "unknown": it depends on a value that the preview lacks. Default: nothing. */
    readonly kind?: "confirmedLockout" | "confirmedRemoval" | "openToStrangers" | "unknown";
    /** Set if it is about the program, although the rest of its result is about a change. */
    readonly isStanding?: true;
}

/** Without rows, unknown values and notes, a result has no table. */
export interface AccessResult {
    /** Completes "Who gets in at". Without it, the table has no heading. */
    readonly title?: string;
    /** Names the account, its region and the key's source. A fleet compares its accounts' tables without it. */
    readonly account?: string | undefined;
    readonly rows?: readonly Row[];
    /** How many callers neither lose nor gain anything. */
    readonly unchanged?: number;
    /** Whether other resources of the stack may change what these callers have. Default: false. */
    readonly isPartial?: boolean;
    /** What decides access, and cannot be seen. With any, the rows may be incomplete. */
    readonly unknown?: readonly string[];
    /** The lines below the rows, wrapped and indented. */
    readonly notes?: readonly string[];
    readonly warnings?: readonly Warning[];
}

/** What a component or a resource prints. Text is a note that no verdict depends on. */
export type Message = string | AccessResult;

export function countRows(rows: readonly Row[] = []): Counts {
    const count = (wanted: Row["sign"]): number =>
        new Set(
            rows
                .filter(({ sign, isRemainder }) => [wanted, "~"].includes(sign) && isRemainder !== true)
                .map(({ who, caller = who }) => caller),
        ).size;
    return { losses: count("-"), gains: count("+") };
}

/** Returns the table, or undefined if the result has none. */
export function formatTable(result: AccessResult): string | undefined {
    const { title, account, rows = [], unchanged = 0, unknown = [], notes = [] } = result;
    if (rows.length + unknown.length + notes.length === 0) return undefined;
    const counts =
        formatCounts({ ...countRows(rows), unchanged }) ||
        (unknown.length > 0 ? "not known yet" : "no change");
    const scope = result.isPartial === true && unchanged > 0 ? " by this component" : "";
    return [
        ...(title === undefined ? [] : [`Who gets in at ${toShortLine(title)}: ${counts}${scope}`]),
        ...(account === undefined ? [] : [`  (${sanitizeLine(account)})`]),
        ...formatDiff(rows),
        ...(unknown.length === 0 ? [] : formatParagraph(`${NOT_KNOWN}: ${joinNames(unknown)}.`)),
        ...notes,
    ].join("\n");
}

export interface Table extends Counts {
    readonly text: string;
    readonly rows: readonly Pick<Row, "sign" | "who" | "how">[];
    readonly accountLine?: string | undefined;
    readonly hasUnknown?: boolean;
}

/** Reads back what `formatTable` has written. Returns undefined for any other text. */
export function parseTable(text: string): Table | undefined {
    const [, counts, accountLine] = /^Who gets in at .*: (.*)$(?:\n( {2}\(.*\))$)?/m.exec(text) ?? [];
    if (counts === undefined) return undefined;
    const rows = [...text.replaceAll(/\n[-+~] {3}/g, " ").matchAll(/^([-+~]) (.*?)(?:: (.*))?$/gm)].map(
        ([, sign, who = "", how = ""]) =>
            ({ sign: sign === "+" || sign === "-" ? sign : "~", who, how }) as const,
    );
    // A secret argument is masked wherever it stands, and so may hide a part of the heading.
    const count = (word: string, sign: string): number =>
        counts.includes("[secret]")
            ? rows.filter((row) => row.sign === sign || row.sign === "~").length
            : Number(new RegExp(`(\\d+) ${word}`).exec(counts)?.[1] ?? 0);
    const hasUnknown = text.includes(`\n  ${NOT_KNOWN}: `);
    return { text, rows, accountLine, hasUnknown, losses: count("lose", "-"), gains: count("gain", "+") };
}

/** A few names are easier to read, and to search for, if each is written out. */
const MAX_WHOLE_NAMES = 5;

/**
 * Formats the rows. Those that differ only in their names are merged, and no name is left out. Every line has the sign,
 * so that GitHub colours all of a wrapped row.
 */
export function formatDiff(rows: readonly Record<"sign" | "who" | "how", string>[]): readonly string[] {
    return [...groupBy(rows, ({ sign, how }) => sign + how).values()].flatMap((same) => {
        const [sign, how] = [same[0].sign, sanitizeLine(same[0].how)];
        const names = [...new Set(same.map(({ who }) => toShortLine(who)))];
        const list = names.length > MAX_WHOLE_NAMES ? foldNames(names, /[-:/]/g) : names;
        const text = list.join(", ") + (how === "" ? "" : `: ${how}`);
        return wrapText(text, LINE_WIDTH - 4).map(
            (line, index) => `${sign} ${index === 0 ? "" : "  "}${line}`,
        );
    });
}

export function toWarnings(texts: readonly string[], kind?: Warning["kind"]): AccessResult {
    return { warnings: texts.map((text) => ({ text, ...(kind && { kind }) })) };
}
