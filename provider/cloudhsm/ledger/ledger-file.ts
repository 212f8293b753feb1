/** Reads the ledger, a file that logs CloudHSM operations, and appends to it atomically, one process at a time. */
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { acquireLock, type Clock } from "../../shared/files/lock";
import { locateFile, readBytesIfExists } from "../../shared/files/location";
import { anyEncodingFormat, changeFile } from "../../shared/files/store";
import { LIMITS } from "../../shared/input/limits";
import { completeLedger, type StoredOperation } from "./completion";
import { formatNextLine, readLedger, type Ledger, type LedgerEntry, type LedgerEvent } from "./ledger";
import { withSubject } from "../../shared/errors";

/** Another process may hold the lock for ten minutes while it waits for people to approve an operation. */
const LOCK_TIMEOUT_MS = 11 * 60_000;

const FORMAT = anyEncodingFormat(LIMITS.ledger);

/** Reads the ledger (empty if missing), with the entries that only the state has. Throws if it was altered. */
export async function readLedgerFile(path: string, stored: readonly StoredOperation[] = []): Promise<Ledger> {
    const bytes = await readBytesIfExists(await locateFile(path), FORMAT.limit);
    const text = bytes === undefined ? "" : FORMAT.decode(bytes, path);
    return withSubject(path, () => readLedger(completeLedger(text, stored)));
}

/** Adds the entries that only the state has to the file, and returns the ledger. Throws if it was altered. */
export async function completeLedgerFile(
    path: string,
    clock: Clock,
    stored: readonly StoredOperation[],
): Promise<Ledger> {
    const ledger = await readLedgerFile(path, stored);
    if (ledger.head === (await readLedgerFile(path)).head) return ledger;
    const complete = (text = "") => ({
        text: completeLedger(text, stored),
        write: [],
        remove: [],
        result: ledger,
    });
    return changeFile(path, clock, complete, FORMAT);
}

/**
 * Appends an entry and flushes it to disk. Throws if the ledger is corrupt, unwritable, or conflicts with the event.
 */
export async function appendEntry(path: string, clock: Clock, event: LedgerEvent): Promise<LedgerEntry> {
    const append = (oldText = "") => {
        const line = formatNextLine(readLedger(oldText), event);
        const text = oldText.trimEnd() === "" ? line : `${oldText.trimEnd()}\n${line}`;
        const newEntry = readLedger(text).entries.at(-1);
        // Unreachable: `text` ends with the line that was just added.
        if (newEntry === undefined) throw new Error("the ledger lost its entry");
        // `write` and `remove` list other files to change along with this one. The ledger has none.
        return { text, write: [], remove: [], result: newEntry };
    };
    return changeFile(path, clock, append, FORMAT);
}

/**
 * Runs `work` under a lock that all users of this ledger share. `lockName` may contain letters, digits, `-` and `_`.
 * @throws PortcullisError `InvalidConfiguration` if a live process still holds the lock after eleven minutes
 */
export async function withLedgerLock<T>(
    path: string,
    lockName: string,
    clock: Clock,
    work: () => Promise<T>,
): Promise<T> {
    const { realPath } = await locateFile(path);
    await mkdir(dirname(realPath), { recursive: true, mode: 0o700 });
    // Use a separate lock, because `work` appends entries under the ledger file's own lock.
    const lock = await acquireLock(`${realPath}.${lockName}`, clock, LOCK_TIMEOUT_MS);
    try {
        return await work();
    } finally {
        await lock.release();
    }
}
