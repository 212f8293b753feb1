/** Shares one input stream among workers that read at different times. Reading it first would hang on a quiet pipe. */
import { errorCode } from "../../../provider/shared/error-code";
import { createSpool } from "./spool";

export interface InputReader {
    /** Returns the next chunk, or undefined at the end. */
    readonly next: () => Promise<Buffer | undefined>;
    readonly close: () => void;
}

/** The shared stream. Each worker calls `open` to read it, or `skip` if it will never read it. */
export interface SharedInput {
    /** @throws Error if the start of the input has been discarded */
    readonly open: () => InputReader;
    readonly skip: () => void;
    readonly close: () => Promise<void>;
}

const DEFAULT_MEMORY_BYTES = 16 * 1_024 * 1_024;

/**
 * Shares a stream, buffering its newest bytes in memory. While any worker has yet to start, bytes that overflow the
 * buffer move to the spool (a temporary file). After that, old bytes are dropped once every worker has read them, so an
 * endless stream uses bounded space.
 */
export function shareStream(
    source: InputReader,
    workerCount: number,
    { memoryBytes, spool } = { memoryBytes: DEFAULT_MEMORY_BYTES, spool: createSpool() },
): SharedInput {
    const chunksByOffset = new Map<number, Buffer>();
    const readers = new Set<{ position: number }>();
    let unstartedWorkers = workerCount;
    // Offsets in the stream. The spool holds [0, spooledBytes), and memory holds [bufferStart, bufferEnd).
    let [spooledBytes, bufferStart, bufferEnd] = [0, 0, 0];
    let hasEnded = false;
    let spoolFailure: string | undefined;
    let pendingFetch: Promise<void> | undefined;
    let notifyProgress = (): void => undefined;

    const evictOldestChunk = async (): Promise<void> => {
        const oldest = chunksByOffset.get(bufferStart) ?? Buffer.alloc(0);
        if (unstartedWorkers > 0 && spoolFailure === undefined) {
            try {
                await spool.append(oldest);
                spooledBytes += oldest.length;
            } catch (error) {
                spoolFailure = errorCode(error);
                return;
            }
        } else if ([...readers].some(({ position }) => position <= bufferStart)) {
            // A reader still needs the oldest chunk. Wait for any reader to advance; the caller then tries again.
            await new Promise<void>((resolve) => (notifyProgress = resolve));
            return;
        }
        chunksByOffset.delete(bufferStart);
        bufferStart += oldest.length;
    };
    const fetchChunk = async (): Promise<void> => {
        while (bufferEnd - bufferStart >= memoryBytes) await evictOldestChunk();
        const chunk = await source.next();
        if (chunk === undefined) hasEnded = true;
        else chunksByOffset.set(bufferEnd, chunk);
        bufferEnd += chunk?.length ?? 0;
        // If reading failed, the rejected promise stays in `pendingFetch`, so every reader gets the same error.
        pendingFetch = undefined;
    };
    const readAt = async (position: number): Promise<Buffer | undefined> => {
        while (position === bufferEnd && !hasEnded) await (pendingFetch ??= fetchChunk());
        return position < spooledBytes ? spool.read(position, spooledBytes) : chunksByOffset.get(position);
    };
    return {
        open: () => {
            unstartedWorkers -= 1;
            // The bytes between the spool's end and the buffer's start were dropped.
            if (bufferStart > spooledBytes) {
                throw new Error(
                    `Not started: standard input could not be buffered for this worker (${spoolFailure ?? "closed"}). ` +
                        "Set TMPDIR to a folder with more room, or --jobs to the number of workers.",
                );
            }
            const reader = { position: 0 };
            readers.add(reader);
            return {
                next: async () => {
                    const chunk = await readAt(reader.position);
                    reader.position += chunk?.length ?? 0;
                    notifyProgress();
                    return chunk;
                },
                close: () => {
                    readers.delete(reader);
                    notifyProgress();
                },
            };
        },
        skip: () => {
            unstartedWorkers -= 1;
        },
        close: async () => {
            source.close();
            await spool.close();
        },
    };
}
