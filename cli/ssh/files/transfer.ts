/** Copies the bytes of one open file into another, several chunks concurrently. */
import { awaitAll } from "../../../workloads/ssh/lambda/concurrency";
import type { OpenFile } from "./side";

export interface TransferOptions {
    /** The input's path, for errors. */
    readonly source: string;
    readonly signal?: AbortSignal;
    readonly onCopied?: (bytes: number) => void;
}

/** The largest chunk that all SFTP servers accept. */
export const CHUNK_BYTES = 32_768;
/** Keeps half a megabyte in flight, so that latency does not slow the copy to a distant machine. */
const CONCURRENT_CHUNKS = 16;

/** Copies the file and returns the number of bytes copied. Bytes appended to the input during the copy are ignored. */
export async function transferBytes(
    input: OpenFile,
    output: Pick<OpenFile, "write">,
    options: TransferOptions,
): Promise<number> {
    const { size } = input;
    if (size === 0) return transferToEnd(input, output, options);
    const { source, signal, onCopied } = options;
    let nextOffset = 0;
    const takeNextOffset = (): number | undefined => {
        const start = nextOffset;
        nextOffset += CHUNK_BYTES;
        return start < size ? start : undefined;
    };
    await runConcurrently(
        Math.min(CONCURRENT_CHUNKS, Math.ceil(size / CHUNK_BYTES)),
        takeNextOffset,
        async (start) => {
            const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, size - start));
            for (let copied = 0; copied < chunk.length;) {
                signal?.throwIfAborted();
                const bytesRead = await input.read(chunk.subarray(copied), start + copied);
                if (bytesRead === 0)
                    throw new Error(
                        `${source} became shorter while it was copied. Copy it again once nothing writes to it.`,
                    );
                await output.write(chunk.subarray(copied, copied + bytesRead), start + copied);
                copied += bytesRead;
                onCopied?.(bytesRead);
            }
        },
    );
    return size;
}

/** Copies sequentially until EOF. Some files, such as those in `/proc`, report a size of 0 but have content. */
async function transferToEnd(
    input: OpenFile,
    output: Pick<OpenFile, "write">,
    { signal, onCopied }: TransferOptions,
): Promise<number> {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let position = 0; ;) {
        signal?.throwIfAborted();
        const bytesRead = await input.read(buffer, position);
        if (bytesRead === 0) return position;
        await output.write(buffer.subarray(0, bytesRead), position);
        position += bytesRead;
        onCopied?.(bytesRead);
    }
}

/**
 * Processes items until none is left or one fails. Waits for the running items before throwing. `p-limit` would need a
 * promise in advance for each chunk of a file.
 */
export async function runConcurrently<Item>(
    concurrency: number,
    takeNext: () => Item | undefined,
    work: (item: Item) => Promise<void>,
): Promise<void> {
    let hasFailed = false;
    const processItems = async (): Promise<void> => {
        try {
            for (let item = takeNext(); item !== undefined && !hasFailed; item = takeNext()) await work(item);
        } catch (error) {
            hasFailed = true;
            throw error;
        }
    };
    await awaitAll(Array.from({ length: concurrency }, processItems));
}
