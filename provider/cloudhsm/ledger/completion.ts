/** Completes a ledger from the stack's state, which is ahead of it whenever a job has not committed it (docs/adr/0016). */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import { canonicalJson } from "../../shared/canonical-json";
import { corruptLedgerError, digestLine, readLedger, type Ledger, type LedgerEntry } from "./ledger";

const storedSchema = z.object({
    ledger: z.string(),
    /** The manifest's digest. */
    digest: z.string(),
    /** The digest of the entry that records it as done. */
    entry: z.string(),
    /** Absent if 0.4.0 or earlier ran the operation. */
    ledgerLines: z.array(z.string()).optional(),
});
export type StoredOperation = z.output<typeof storedSchema>;

/** Picks the operations of one ledger from the states of ApprovedOperation resources. */
export function listStoredOperations(states: readonly object[], path: string): readonly StoredOperation[] {
    return parseValidItems(storedSchema, states).filter(({ ledger }) => ledger === path);
}

/** Lists the lines since the previous finished operation. They include failed attempts, which have no state. */
export function listOperationLines({ entries }: Ledger, done: LedgerEntry): string[] {
    const end = entries.findIndex(({ digest }) => digest === done.digest);
    const start = entries.findLastIndex(({ event }, index) => index < end && event === "done") + 1;
    return entries.slice(start, end + 1).map(({ digest: _, ...entry }) => canonicalJson(entry));
}

/**
 * Appends the stored lines that continue the ledger's chain, so that every job writes the same bytes.
 * @throws PortcullisError `InvalidInput` if the ledger is corrupt, or records an operation differently
 */
export function completeLedger(text: string, stored: readonly StoredOperation[]): string {
    const { entries, head } = readLedger(text);
    const byManifest = new Map(stored.map((operation) => [operation.digest, operation]));
    const altered = entries.find((entry) => contradictsState(entry, byManifest.get(entry.manifest), head));
    if (altered !== undefined) {
        const line = entries.findIndex(({ manifest }) => manifest === altered.manifest) + 1;
        throw corruptLedgerError(
            `and the stack's state differ on the operation at line ${line}, or on an earlier one`,
            " If two jobs have each written that operation, delete that line and all later ones: `pulumi up` restores the entries that are in the state.",
        );
    }
    const byPrevious = new Map(
        stored
            .flatMap(({ ledgerLines = [] }) => ledgerLines)
            .map((line) => [/"previous":"(\w+)"/.exec(line)?.[1], line]),
    );
    let completed = entries.length === 0 ? "" : `${text.trimEnd()}\n`;
    for (let line = byPrevious.get(head); line !== undefined; line = byPrevious.get(digestLine(line)))
        completed += `${line}\n`;
    return completed;
}

/** A failed attempt is no contradiction: the job that succeeded may not have had it in its ledger. */
function contradictsState(
    { digest, ...entry }: LedgerEntry,
    stored: StoredOperation | undefined,
    head: string,
): boolean {
    if (stored === undefined) return false;
    if (entry.event === "done") return digest !== stored.entry;
    if (entry.event === "undone")
        return digestLine(canonicalJson({ ...entry, event: "done" })) === stored.entry;
    return digest === head && stored.ledgerLines?.includes(canonicalJson(entry)) === false;
}
