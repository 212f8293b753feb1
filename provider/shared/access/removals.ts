/**
 * Describes what `allowLockout` must confirm besides a gate's losses, such as what an adoption removes (docs/adr/0081),
 * and computes the value that confirms both.
 */
import { canonicalJson, digestValue } from "../canonical-json";
import { sortDistinct } from "../group-by";
import { toShortLine } from "../text/one-line";
import { wrapText } from "../text/wrap";
import type { Warning } from "./result";
import { CONFIRMED_LOCKOUT, CONFIRMED_REMOVAL, LINE_WIDTH } from "./table";
import { nameArgument } from "../text/naming";
import type { GateChange } from "./compare";
import { conditionsOverlap } from "./coverage";
import { listValues, type Entry } from "./gate";

export interface Removal {
    /**
     * "swap" removes all that clients rely on, "opening" and "openPrincipal" what keeps strangers out, and
     * "protection" a block of the program that protects. "subject" adds one that admits nobody. "halfway" removes a
     * right only until the update has ended, and "deployer" the right to undo the update. Default: "adoption".
     */
    readonly kind?: keyof typeof PROBLEMS;
    /** The object, such as `the role "deploy"`. */
    readonly from: string;
    /** The identity that must be a deployer for this to count. Default: it always counts. */
    readonly deployer?: string;
    /** What it has, and the program does not declare. It may be empty. For an opening or a subject, whom it newly admits. */
    readonly items: readonly string[];
    /** What the confirmation is bound to. Default: `items`. */
    readonly identity?: unknown;
    /** Completes "To fix it:". */
    readonly fix: string | readonly string[];
    /** The commands that `fix` refers to. Default: none. */
    readonly commands?: readonly string[];
}

const PROBLEMS = {
    adoption: "This change would remove what the program does not declare",
    swap: "This change would lock out whoever relies on today's values, because none of them stays",
    opening:
        "This change would let strangers in: anyone can get a token from the issuer, and these subjects leave the owner open",
    openPrincipal: "This change would let strangers in: nothing limits these principals to your own callers",
    halfway:
        "This change could lock out a role halfway, and for good if the update fails there, because Pulumi writes its policies one by one",
    deployer:
        "This change could lock out whoever deploys as this role, which might no longer write its own policies or boundary, even to undo the change",
    subject: "This change has a subject that probably no token has",
    protection: "This change would end a protection, because the program no longer declares it",
};

export function formatRefusedRemovals(removals: readonly Removal[], outcome: string): readonly string[] {
    return Object.entries(PROBLEMS).flatMap(([kind, problem]) => {
        const lines = formatRemovals(removals, kind);
        return lines.length === 0 ? [] : [...wrapText(`${problem}. ${outcome}.`, LINE_WIDTH), ...lines];
    });
}

const CONFIRMATIONS = [
    ["adoption", CONFIRMED_REMOVAL, "confirmedRemoval"],
    ["protection", CONFIRMED_REMOVAL, "confirmedRemoval"],
    ["swap", CONFIRMED_LOCKOUT, "confirmedLockout"],
    ["halfway", CONFIRMED_LOCKOUT, "confirmedLockout"],
    ["deployer", CONFIRMED_LOCKOUT, "confirmedLockout"],
    ["subject", `${CONFIRMED_LOCKOUT}, unless tokens have this subject`, "confirmedLockout"],
] as const;

/** An opening needs no warning here: its gate has one for as long as it is open. */
export function formatConfirmedRemovals(removals: readonly Removal[]): readonly Warning[] {
    return CONFIRMATIONS.flatMap(([wanted, start, kind]): Warning[] => {
        const lines = formatRemovals(removals, wanted);
        const heading = `${start}. Remove ${nameArgument("allowLockout")} after this deployment.`;
        return lines.length === 0 ? [] : [{ text: [heading, ...lines].join("\n"), kind }];
    });
}

/** Names every item, however many there are: the confirmation covers them all. */
function formatRemovals(removals: readonly Removal[], wanted: string): readonly string[] {
    const [word, sign] = ["opening", "openPrincipal", "subject"].includes(wanted)
        ? ["To", "+"]
        : ["From", "-"];
    const formatItem = (item: string): string[] =>
        wrapText(item, LINE_WIDTH - 6).map((line, index) => `  ${index === 0 ? sign : " "} ${line}`);
    return removals
        .filter(({ kind = "adoption" }) => kind === wanted)
        .flatMap(({ from, items }) => [`  ${word} ${toShortLine(from)}:`, ...items.flatMap(formatItem)]);
}

const TOKEN_PREFIX = "from-";
const PART_LENGTH = 8;

/**
 * Returns the value of `allowLockout` that confirms these losses. It has a part for each gate and adopted object,
 * because a preview may know only some of those that its deployment knows.
 * @param given a value whose parts are kept
 */
export function computeLockoutToken(
    changes: readonly (GateChange | Removal)[],
    secretRevision: number,
    given = "",
): string {
    return (
        TOKEN_PREFIX +
        given.slice(TOKEN_PREFIX.length) +
        changes.map((change) => digestLosses(change, secretRevision)).join("")
    );
}

export function confirmsLosses(
    token: string | undefined,
    change: GateChange | Removal,
    secretRevision: number,
): boolean {
    return token?.startsWith(TOKEN_PREFIX) === true && token.includes(digestLosses(change, secretRevision));
}

function digestLosses(change: GateChange | Removal, secretRevision: number): string {
    if ("items" in change)
        return digestValue([change.from, change.identity ?? change.items.toSorted()]).slice(0, PART_LENGTH);
    const { gate, before, after, lost, narrowed } = change;
    // A short digest of a secret address could be reversed by trying all addresses, so its position stands for it.
    const listOwn = ({ conditions }: Entry): string[] => Object.values(conditions).flatMap(listValues);
    // The parts of one entry can have the same position in two changes, but then not the same values.
    const values = sortDistinct(before.filter(({ isSecret }) => isSecret).flatMap(listOwn));
    const positions = new Map(values.map((value, index) => [value, index]));
    const identify = (entry: Entry): string =>
        canonicalJson(
            entry.isSecret === true
                ? [
                      secretRevision,
                      before.indexOf(entry),
                      listOwn(entry)
                          .map((value) => positions.get(value) ?? -1)
                          .sort((a, b) => a - b),
                  ]
                : entry.conditions,
        );
    const remainders = after.filter(({ conditions }) =>
        narrowed.some((entry) => conditionsOverlap(conditions, entry.conditions)),
    );
    const losses = [lost, narrowed, remainders].map((entries) => entries.map(identify).sort());
    return digestValue([gate.id, losses]).slice(0, PART_LENGTH);
}
