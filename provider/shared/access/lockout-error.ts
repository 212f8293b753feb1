/** Builds the error for a change that is refused because it would lock callers out of a gate. */
import { PortcullisError } from "../errors";
import { groupBy } from "../group-by";
import { joinNames } from "../text/join-names";
import { toShortLine } from "../text/one-line";
import { suggestName } from "../text/suggest-name";
import { wrapText } from "../text/wrap";
import type { GateChange } from "./compare";
import type { AffectedDeployer } from "./deployer";
import { isHidden, type Entry, type Gate } from "./gate";
import { formatRefusedRemovals, type Removal } from "./removals";
import { formatField, formatManualLine, LINE_WIDTH } from "./table";
import { formatItems, formatNames, toRow } from "./text";
import { formatDiff } from "./result";
import { listRows } from "./rows";
import { conditionsOverlap, createCoverageCheck } from "./coverage";
import { nameArgument } from "../text/naming";

export interface Lockout {
    readonly change: GateChange;
    /** Whether nobody who gets in today would still get in. */
    readonly isTotal: boolean;
    /** What would have to be known for a pipeline's subject to move. Default: nothing. */
    readonly doubt?: string | undefined;
    /** The people and items of `protect` that would be admitted, but not in any way that works today. */
    readonly replaced: readonly string[];
    /** The items of `protect` that would not be admitted at all. */
    readonly removed: readonly string[];
    /** Those who deploy, and would lose every way in that works today. */
    readonly deployers: readonly AffectedDeployer[];
    /** Takes the place of the gate's advice, unless the lock-out is total. */
    readonly fix: string | undefined;
}

interface RefusedAccess {
    readonly lockouts: readonly Lockout[];
    /** The items of `protect` that no gate admits, before or after the change. */
    readonly unmatched: readonly string[];
    readonly removals: readonly Removal[];
    readonly changes: readonly GateChange[];
    /** The value of `allowLockout` that confirms the change. */
    readonly token: string;
    readonly outcome: string;
}

const MAX_ENTRIES = 6;
const MAX_LINES = 12;
const RIGHTS_FIX =
    "keep one of the role's policies, and let no denial or boundary take all that it allows. To replace a policy, add the new one and deploy first";

export function formatVictims({ isTotal, replaced, removed, deployers }: Lockout): string {
    return isTotal
        ? "everybody"
        : formatItems([...replaced, ...removed, ...deployers.map(({ name }) => name)]);
}

/** Builds the error for an update that cannot tell whether it locks somebody out. */
export function undecidedError(
    who: string,
    { title, unknown = [] }: Pick<Gate, "title" | "unknown">,
): PortcullisError {
    return new PortcullisError({
        code: "Lockout",
        problem: `This change might lock ${who} out of ${title}: it depends on ${joinNames(unknown)}, whose resource this run has not deployed. No access was changed.`,
        remedy: "If that resource has failed, fix it. Then run `pulumi up` with it among the targets, or without `--target`.",
    });
}

export function lockoutError(refused: RefusedAccess): PortcullisError {
    const { lockouts, unmatched, removals, changes, token, outcome } = refused;
    const entries = changes.flatMap(({ after }) => after);
    const problem = [
        ...lockouts.flatMap((lockout) => {
            const { change, isTotal, deployers } = lockout;
            const who = formatVictims(lockout);
            const reasons = isTotal ? [] : deployers.map(({ name, reason }) => `${name}: ${reason}`);
            return [
                ...wrapText(`This change would lock out ${who}. ${outcome}.`, LINE_WIDTH),
                ...formatField("Where:", [toShortLine(change.gate.title)]),
                ...formatField("Always protected:", reasons),
                ...formatField("Not known:", lockout.doubt === undefined ? [] : [lockout.doubt]),
                ...formatChanges(lockout),
            ];
        }),
        ...formatRefusedRemovals(removals, outcome),
        ...formatUnmatched(unmatched, entries),
    ];
    // What an adoption removes, or a mistaken subject, is also the cause of the lock-outs.
    const hasCause = removals.some(({ kind = "adoption" }) => kind === "adoption" || kind === "subject");
    const fixes = [
        ...new Set([...(hasCause ? [] : lockouts.map(chooseFix)), ...removals.flatMap(({ fix }) => fix)]),
        ...unmatched.slice(0, MAX_ENTRIES).map((item) => suggestItem(item, entries)),
    ];
    const toUnprotect = [...new Set([...lockouts.flatMap(({ removed }) => removed), ...unmatched])];
    const needsToken = lockouts.some(
        ({ isTotal, replaced, deployers }) => isTotal || replaced.length + deployers.length > 0,
    );
    const overrides = [
        ...(toUnprotect.length === 0
            ? []
            : [`leave ${formatItems(toUnprotect)} out of ${nameArgument("protect")}`]),
        ...(needsToken || removals.length > 0 ? [`set ${nameArgument("allowLockout", `"${token}"`)}`] : []),
    ];
    const remedy = [
        ...formatField("To fix it:", fixes),
        ...new Set(removals.flatMap(({ commands = [] }) => commands.map((command) => `    ${command}`))),
        ...formatField("If you mean it:", [overrides.join(", and ")]),
        formatManualLine(),
    ];
    return new PortcullisError({ code: "Lockout", problem: problem.join("\n"), remedy: remedy.join("\n") });
}

function formatUnmatched(items: readonly string[], entries: readonly Entry[]): readonly string[] {
    if (items.length === 0) return [];
    const problem = `${nameArgument("protect")} lists ${formatItems(items)}, which would have no access.`;
    const admitted = entries.length === 0 ? ["nobody"] : formatEntries(entries);
    return [...wrapText(problem, LINE_WIDTH), ...formatField("Access would go to:", admitted)];
}

/** A caller whose way in is lost, although they can still sign in, has lost all rights. */
function chooseFix({ change, deployers, isTotal, fix }: Lockout): string {
    const { gate, lost, after } = change;
    const coverage = createCoverageCheck(after);
    return lost.length > 0 && lost.every(({ conditions }) => coverage(conditions) === "all")
        ? RIGHTS_FIX
        : (findSourceIpFix(change) ?? (isTotal ? undefined : (deployers[0]?.fix ?? fix)) ?? gate.fix);
}

/** Returns the advice if callers of AWS roles, whose entries have a path, lose nothing but addresses. */
function findSourceIpFix({ before, after }: GateChange): string | undefined {
    const coverage = createCoverageCheck(after);
    const reduced = before.filter(({ conditions }) => coverage(conditions) !== "all");
    const fromAnywhere = createCoverageCheck(
        after.map(({ conditions: { address: _address, ...conditions }, ...entry }) => ({
            ...entry,
            conditions,
        })),
    );
    const isAboutAddress = ({ conditions }: Entry): boolean =>
        "rolePath" in conditions && fromAnywhere(conditions) === "all";
    if (reduced.length === 0 || !reduced.every(isAboutAddress)) return undefined;
    return reduced.every((entry) =>
        after.some(({ conditions }) => conditionsOverlap(conditions, entry.conditions)),
    )
        ? `list the caller's address in ${nameArgument("protect")} too, and keep it within the ranges of aws:SourceIp`
        : `list both ranges in aws:SourceIp, and deploy. Once the callers come from the new one, remove the old range, and its addresses from ${nameArgument("protect")}`;
}

/** Formats one line for each way in, with everyone who has it. */
function formatEntries(entries: readonly Entry[]): readonly string[] {
    const lines = [...groupBy(entries, (entry) => toRow(entry).how)].map(([how, same]) =>
        `${formatNames(same)} ${toShortLine(how)}`.trim(),
    );
    const omittedCount = lines.length - MAX_ENTRIES;
    return [...lines.slice(0, MAX_ENTRIES), ...(omittedCount > 0 ? [`and ${omittedCount} more`] : [])];
}

/** Formats the first losses and gains. Other rights are left out: a refusal does not wait until they are known. */
function formatChanges(lockout: Lockout): readonly string[] {
    const lines = formatDiff(listRows({ ...lockout.change, rights: [] }));
    const shown = ["-", "+"].flatMap((sign) => {
        const own = lines.filter((line) => line.startsWith(sign));
        if (own.length <= MAX_LINES + 1) return own;
        return [...own.slice(0, MAX_LINES), `${sign} and ${own.length - MAX_LINES} more lines`];
    });
    const notes = lines.some((line) => line.startsWith("+")) ? [explainAddedAccess(lockout)] : [];
    return [...shown.map((line) => `  ${line}`), ...formatField("The access with +:", notes)];
}

function explainAddedAccess({ change, isTotal, replaced, deployers }: Lockout): string {
    return change.gained.length > 0 && (isTotal || replaced.length + deployers.length > 0)
        ? "does not count until it is deployed, because nobody has seen it work yet"
        : "does not cover all of the access that is protected";
}

function suggestItem(item: string, entries: readonly Entry[]): string {
    const names = entries.flatMap((entry) => (isHidden(entry) ? [] : [entry.who, ...(entry.groups ?? [])]));
    const suggestion = suggestName(item, names);
    return suggestion === undefined
        ? `give ${toShortLine(item)} access, with a credential that is valid today`
        : `write ${toShortLine(suggestion)} instead of ${toShortLine(item)}`;
}
