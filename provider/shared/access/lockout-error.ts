/** Builds the error for a change that is refused because it would lock callers out of a gate. */
import { canonicalJson } from "../canonical-json";
import { PortcullisError } from "../errors";
import { joinNamesTruncated } from "../text/join-names";
import { toShortLine } from "../text/one-line";
import { suggestName } from "../text/suggest-name";
import { wrapText } from "../text/wrap";
import type { GateChange } from "./compare";
import type { Entry } from "./gate";
import { formatField, LINE_WIDTH, MAX_NAMES } from "./table";
import { formatNames, toRow } from "./text";

export interface Lockout {
    readonly change: GateChange;
    /** Whether nobody who gets in today would still get in. */
    readonly isTotal: boolean;
    /** The items of `protect` that would be admitted, but not in any way that works today. */
    readonly replaced: readonly string[];
    /** The items of `protect` that would not be admitted at all. */
    readonly removed: readonly string[];
}

interface RefusedAccess {
    readonly lockouts: readonly Lockout[];
    /** The items of `protect` that no gate admits, before or after the change. */
    readonly unmatched: readonly string[];
    readonly changes: readonly GateChange[];
    /** The value of `allowLockout` that confirms the change. */
    readonly token: string;
}

const MAX_ENTRIES = 6;

export function lockoutError({ lockouts, unmatched, changes, token }: RefusedAccess): PortcullisError {
    const entries = changes.flatMap(({ after }) => after);
    const problem = [
        ...lockouts.flatMap(({ change, isTotal, replaced, removed }) => {
            const who = isTotal ? "everybody" : formatItems([...replaced, ...removed]);
            return [
                ...wrapText(`This change would lock out ${who}. Nothing was changed.`, LINE_WIDTH),
                ...formatField("Where:", [toShortLine(change.gate.title)]),
                ...formatField("What would be lost:", formatEntries([...change.lost, ...change.narrowed])),
                ...formatField(
                    "What would remain:",
                    change.after.length === 0 ? ["nobody"] : formatEntries(change.after),
                ),
                ...formatHiddenDifferences(change),
            ];
        }),
        ...(unmatched.length === 0
            ? []
            : [
                  ...wrapText(
                      `\`protect\` lists ${formatItems(unmatched)}, which would not get in.`,
                      LINE_WIDTH,
                  ),
                  ...formatField(
                      "Who would get in:",
                      entries.length === 0 ? ["nobody"] : formatEntries(entries),
                  ),
              ]),
    ];
    const fixes = [
        ...new Set(lockouts.map(({ change }) => change.gate.fix)),
        ...unmatched.slice(0, MAX_ENTRIES).map((item) => suggestItem(item, entries)),
    ];
    const toUnprotect = [...new Set([...lockouts.flatMap(({ removed }) => removed), ...unmatched])];
    const needsToken = lockouts.some(({ isTotal, replaced }) => isTotal || replaced.length > 0);
    const overrides = [
        ...(toUnprotect.length === 0 ? [] : [`leave ${formatItems(toUnprotect)} out of \`protect\``]),
        ...(needsToken ? [`set \`allowLockout: "${token}"\``] : []),
    ];
    const remedy = [
        ...formatField("To fix it:", fixes),
        ...formatField("If you mean it:", [overrides.join(", and ")]),
    ];
    return new PortcullisError({ code: "Lockout", problem: problem.join("\n"), remedy: remedy.join("\n") });
}

function formatItems(items: readonly string[]): string {
    return joinNamesTruncated(
        items.map((item) => toShortLine(item)),
        MAX_NAMES,
    );
}

/** Formats one line for each way in, with everyone who has it. */
function formatEntries(entries: readonly Entry[]): readonly string[] {
    const lines = [...new Set(entries.map((entry) => toRow(entry).how))].map((how) => {
        const names = formatNames(entries.filter((entry) => toRow(entry).how === how));
        return `${names} ${toShortLine(how)}`.trim();
    });
    const omittedCount = lines.length - MAX_ENTRIES;
    return [...lines.slice(0, MAX_ENTRIES), ...(omittedCount > 0 ? [`and ${omittedCount} more`] : [])];
}

/** Names the attributes in which a lost entry differs from a remaining one that is printed in the same words. */
function formatHiddenDifferences({ lost, after }: GateChange): readonly string[] {
    const names = lost.slice(0, MAX_ENTRIES).flatMap((entry) => {
        const row = canonicalJson(toRow(entry));
        const twin = after.find((other) => canonicalJson(toRow(other)) === row);
        if (twin === undefined) return [];
        const read = ({ conditions }: Entry, name: string): string => canonicalJson(conditions[name] ?? null);
        return Object.keys({ ...entry.conditions, ...twin.conditions }).filter(
            (name) => read(entry, name) !== read(twin, name),
        );
    });
    return names.length === 0 ? [] : formatField("What differs:", [[...new Set(names)].join(", ")]);
}

function suggestItem(item: string, entries: readonly Entry[]): string {
    const names = entries.flatMap(({ who, groups = [], isSecret }) =>
        isSecret === true ? [] : [who, ...groups],
    );
    const suggestion = suggestName(item, names);
    return suggestion === undefined
        ? `give ${toShortLine(item)} access, with a credential that is valid today`
        : `write ${toShortLine(suggestion)} instead of ${toShortLine(item)}`;
}
