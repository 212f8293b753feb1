/** Reads what a run printed about who gets in, as its user would. */
import { isInRange, readIssuer, type Caller } from "./callers";

/** The address of the emulated account's rule for Cockpit. */
export const COCKPIT = "46.231.144.177";

/** One of those whom a line of a table lists, and by what means. */
export interface Row {
    readonly who: string;
    readonly how: string;
}

const HEADINGS = {
    still: "Removed from the program, but still admitted:",
    opening: "This update grants access to:",
    reopened: "This run restores access for:",
} as const;
type Section = keyof typeof HEADINGS;
// The keys of a constant object.
const SECTIONS = Object.keys(HEADINGS) as Section[];

export interface Tables extends Readonly<Record<Section | "opens" | "noLonger", readonly Row[]>> {
    /** Whether the whole table, "Who gets in at…", was printed. */
    readonly isComplete: boolean;
    /** The ids of the rules that a table or a warning calls not managed. */
    readonly foreignRules: readonly string[];
}

export function parseTables(printed: string): Tables {
    const output = printed
        .replaceAll(/\n +\(account .*\)$/gm, "")
        .replaceAll("This update adds rules for:", HEADINGS.opening);
    const lines = output.split("\n");
    const table = [...output.matchAll(/Who gets in at the account: .*((?:\n[-+ ] .*)*)/g)].flatMap(
        ([, rows = ""]) => rows.split("\n"),
    );
    const readRows = (sign: string) =>
        parseDiff(table.filter((line) => line.startsWith(sign)).map((line) => line.slice(2)));
    const [opens, noLonger] = [[...readRows("+"), ...readRows(" ")], readRows("-")];
    const [still = [], opening = [], reopened = []] = SECTIONS.map((section) =>
        findBlocks(lines, HEADINGS[section]).flatMap(parseRows),
    );
    const foreign = [
        ...findBlocks(lines, "does not manage, also grant access:").flat(),
        ...lines.filter((line) => line.includes("rules that this program does not manage")),
    ];
    return {
        opens,
        noLonger,
        still,
        opening,
        reopened,
        isComplete: table.length > 0,
        foreignRules: findRuleIds(foreign.join("\n")),
    };
}

export function findRuleIds(text: string): readonly string[] {
    return text.match(/aar-[0-9a-f]+/g) ?? [];
}

/** The indented lines below each occurrence of a heading. */
function findBlocks(lines: readonly string[], heading: string): readonly (readonly string[])[] {
    return lines.flatMap((line, index) => {
        if (!line.endsWith(heading)) return [];
        const below = lines.slice(index + 1);
        const end = below.findIndex((each) => !each.startsWith("  "));
        return [end === -1 ? below : below.slice(0, end)];
    });
}

/** A row is "names: means", and its further lines are indented. */
function parseDiff(lines: readonly string[]): readonly Row[] {
    return lines
        .join("\n")
        .replaceAll("\n  ", " ")
        .split("\n")
        .filter((row) => row !== "")
        .flatMap((row) => {
            const [names = "", how = ""] = row.split(/: (?=with |perhaps)/);
            return names.split(", ").map((who) => ({ who, how }));
        });
}

const HOW = /(?:^|\s)((?:with (?:their|earlier|an?)|until \d).*)$/;

/** A long list of names takes lines of its own, and the means follow further right. */
function parseRows(block: readonly string[]): readonly Row[] {
    const entries: { names: string; how: string }[] = [];
    for (const line of block) {
        const how = HOW.exec(line)?.[1] ?? "";
        const names = line.slice(0, line.length - how.length).trim();
        const last = entries.at(-1);
        if (last !== undefined && (names === "" || last.names.endsWith(","))) {
            last.names = `${last.names} ${names}`.trim();
            last.how = how;
        } else entries.push({ names, how });
    }
    return entries.flatMap(({ names, how }) => names.split(", ").map((who) => ({ who, how })));
}

const RANGE = /\d+\.\d+\.\d+\.\d+(?:\/\d+)?/g;

/** Whether a reader of the row would expect that it is about this caller. */
export function namesCaller({ who, how }: Row, { address, certificate }: Caller): boolean {
    if (who.startsWith("Cockpit")) return address === COCKPIT;
    const ranges = who.match(RANGE);
    if (ranges !== null) return ranges.some((range) => isInRange(address, range));
    if (certificate === undefined) return false;
    if (who !== certificate.name && !who.includes(`"${readIssuer(certificate)}" issued`)) return false;
    return how.match(RANGE)?.some((range) => isInRange(address, range)) ?? true;
}
