/** Parses and extends the ledger, a log of CloudHSM operations: JSON lines, each with the previous line's digest. */
import { createHash } from "node:crypto";
import { z } from "zod";
import { canonicalJson } from "../../shared/canonical-json";
import { PortcullisError } from "../../shared/errors";
import { tryParseJson } from "../../shared/json";
import { clusterIdSchema, digestSchema, usernameSchema } from "../names";
import { hsmOperationSchema } from "../operation/operation-schema";

/** The `previous` digest of the first entry. */
export const GENESIS = "0".repeat(64);

const entrySchema = z.strictObject({
    /**
     * `begun` is written before the operation runs. `done` follows if it took effect, and `undone` if it did not. Only
     * an `undone` operation may begin again.
     */
    event: z.enum(["begun", "done", "undone"]),
    at: z.iso.datetime(),
    /** The digest of the manifest, the file that describes the operation and that approvers sign. */
    manifest: digestSchema,
    /** The manifest's random value, which no other manifest may use. */
    nonce: z.string().regex(/^[0-9a-f]{32}$/),
    cluster: clusterIdSchema,
    requester: usernameSchema,
    operation: hsmOperationSchema,
    /** Who signed the HSMs' quorum token. If the HSMs required no such token, who signed the manifest. */
    approvers: z.array(usernameSchema).readonly(),
    previous: digestSchema,
});

/** One step of an operation. Contains no secrets. */
export type LedgerEvent = Readonly<Omit<z.output<typeof entrySchema>, "previous">>;

export interface LedgerEntry extends LedgerEvent {
    readonly previous: string;
    /** SHA-256 of the entry's line without the line ending, in hexadecimal. Computed, not stored. */
    readonly digest: string;
}

export interface Ledger {
    readonly entries: readonly LedgerEntry[];
    /** The digest of the last entry, or `GENESIS` if the ledger is empty. */
    readonly head: string;
}

export const EMPTY_LEDGER: Ledger = { entries: [], head: GENESIS };

/** Parses a ledger, and throws `InvalidInput` if its hash chain is broken. */
export function readLedger(text: string): Ledger {
    // The final line ending is optional, and CRLF gives the same digests as LF. A partial line is an error: writes are
    // atomic, and skipping the line would lose an operation.
    const content = text.trimEnd();
    const lines = content === "" ? [] : content.split(/\r?\n/);
    if (lines.length > 0 && !lines.some((line) => entrySchema.safeParse(tryParseJson(line)).success))
        throw new PortcullisError({
            code: "InvalidInput",
            problem: "The ledger has no valid entry, so it may be another kind of file. Nothing was run.",
            remedy: "Check that the path names the ledger. If it does, restore it from Git, and find out who changed it.",
        });
    const entries: LedgerEntry[] = [];
    const history = new History();
    for (const line of lines) {
        const lineNumber = entries.length + 1;
        const entry = parseEntry(line, lineNumber, entries.at(-1)?.digest ?? GENESIS);
        const conflict = history.findConflict(entry);
        if (conflict !== undefined)
            throw corruptLedgerError(`has an invalid entry at line ${lineNumber}: ${conflict}`);
        history.add(entry);
        entries.push(entry);
    }
    return { entries, head: entries.at(-1)?.digest ?? GENESIS };
}

function parseEntry(line: string, lineNumber: number, expectedPrevious: string): LedgerEntry {
    const parsed = entrySchema.safeParse(tryParseJson(line));
    const isCanonical = parsed.success && canonicalJson(parsed.data) === line;
    if (!isCanonical)
        throw corruptLedgerError(`is invalid at line ${lineNumber}, which Portcullis did not write`);
    if (parsed.data.previous !== expectedPrevious) {
        throw corruptLedgerError(
            `is broken before line ${lineNumber}: earlier lines were changed, removed or moved`,
        );
    }
    return { ...parsed.data, digest: digestLine(line) };
}

export function digestLine(line: string): string {
    return createHash("sha256").update(line).digest("hex");
}

/** Returns the last event recorded for a manifest digest, or "unused" if there is none. */
export function getManifestStatus({ entries }: Ledger, manifest: string): LedgerEvent["event"] | "unused" {
    return entries.findLast((entry) => entry.manifest === manifest)?.event ?? "unused";
}

/** Returns the cluster's operation that was begun but has no recorded outcome. There is at most one. */
export function findUnresolvedEntry({ entries }: Ledger, cluster: string): LedgerEntry | undefined {
    const last = entries.findLast((entry) => entry.cluster === cluster);
    return last?.event === "begun" ? last : undefined;
}

/** Formats the line for an event. Throws `InvalidInput` if the event cannot follow the ledger's entries. */
export function formatNextLine(ledger: Ledger, event: LedgerEvent): string {
    const conflict = new History(ledger.entries).findConflict(event);
    if (conflict === undefined) return `${canonicalJson({ ...event, previous: ledger.head })}\n`;
    throw new PortcullisError({
        code: "InvalidInput",
        problem: `Cannot add this entry to the ledger: ${conflict}. Nothing was written, and no operation was run.`,
        remedy: "Write a new manifest for another operation, and have it approved.",
    });
}

/** Indexes the last event of each manifest, nonce and cluster, so that an entry is checked in constant time. */
class History {
    private readonly byManifest = new Map<string, LedgerEvent>();
    private readonly byNonce = new Map<string, LedgerEvent>();
    private readonly byCluster = new Map<string, LedgerEvent>();

    constructor(events: readonly LedgerEvent[] = []) {
        for (const event of events) this.add(event);
    }

    public add(event: LedgerEvent): void {
        this.byManifest.set(event.manifest, event);
        this.byNonce.set(event.nonce, event);
        this.byCluster.set(event.cluster, event);
    }

    /** Returns the reason why the event cannot come next, or undefined if it can. */
    public findConflict({ event, manifest, nonce, cluster }: LedgerEvent): string | undefined {
        if ((this.byNonce.get(nonce)?.manifest ?? manifest) !== manifest) {
            return "another manifest has already used its nonce";
        }
        const status = this.byManifest.get(manifest)?.event;
        const statusConflict = `the operation of this manifest is ${status === undefined ? "not recorded as begun" : `already recorded as ${status}`}`;
        if (event !== "begun") return status === "begun" ? undefined : statusConflict;
        if (status === "begun" || status === "done") return statusConflict;
        // A second operation could hide whether the unresolved one took effect.
        return this.byCluster.get(cluster)?.event === "begun"
            ? "another operation on this cluster was begun, and its result is not known yet"
            : undefined;
    }
}

export function corruptLedgerError(detail: string, hint = ""): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        problem: `The ledger ${detail}. Nothing was run.`,
        remedy: `Restore it from Git, and find out who changed it.${hint}`,
    });
}
