/** Verifies a Vault snapshot archive in a worker thread, so that the CPU-heavy check does not stall network I/O. */
import { on } from "node:events";
import { isMainThread, parentPort, Worker, workerData, type MessagePort } from "node:worker_threads";
import { errorCode } from "../../../shared/error-code";
import { createArchiveVerifier, type ArchiveInfo } from "./archive";
import type { Block } from "./blocks";
import { SnapshotRefused } from "../errors";

export interface CheckThread {
    /**
     * Transfers the block's memory to the thread, which checks the block and transfers it back.
     * @throws SnapshotRefused as soon as damage is detected, or if the thread fails
     */
    checkBlock(block: Block): Promise<Block>;
    /**
     * Signals the end of the input, and runs the final checks.
     * @throws SnapshotRefused if the archive is damaged or incomplete, or if the thread fails
     */
    end(): Promise<ArchiveInfo>;
    /** Terminates the thread. Pending calls reject. */
    stop(): Promise<void>;
}

/** The message that follows the last block. */
const END = "end";
/** The thread's reply to each message, in order. */
type Reply =
    | { readonly result: Block | ArchiveInfo }
    | { readonly error: Pick<SnapshotRefused, "problem" | "remedy"> };

/** The `workerData` that tells this module to act as the worker thread. */
const WORKER_MARKER = "portcullis:check-thread";

export function startCheckThread(): CheckThread {
    // The thread runs this file, or the bundle that contains it.
    const worker = new Worker(__filename, {
        workerData: WORKER_MARKER,
        // A small young-generation heap makes V8 free the decompressed data promptly.
        resourceLimits: { maxYoungGenerationSizeMb: 2 },
    });
    const replies = on(worker, "message", { close: ["exit"] });
    const request = async (message: Block | typeof END): Promise<Block | ArchiveInfo> => {
        worker.postMessage(message, message === END ? [] : [message.buffer]);
        const next = await replies.next().catch((error: unknown) => {
            throw threadStoppedError(errorCode(error), error);
        });
        if (next.done === true) throw threadStoppedError("unexpected exit");
        // The thread sends only replies of this type.
        const [reply] = next.value as [Reply];
        if ("error" in reply) throw new SnapshotRefused(reply.error.problem, reply.error.remedy);
        return reply.result;
    };
    return {
        // The thread replies to a block with that block, and to END with the archive's metadata.
        checkBlock: async (block) => (await request(block)) as Block,
        end: async () => (await request(END)) as ArchiveInfo,
        async stop() {
            await worker.terminate();
        },
    };
}

function threadStoppedError(reason: string, cause?: unknown): SnapshotRefused {
    return new SnapshotRefused(
        `The archive could not be checked: the thread that checks it stopped (${reason}).`,
        "Run again. If it happens again, give the process more memory.",
        cause,
    );
}

async function runWorker(port: MessagePort): Promise<void> {
    const verifier = createArchiveVerifier();
    const sendReply = (reply: Reply, transferList: ArrayBuffer[] = []): void => {
        port.postMessage(reply, transferList);
    };
    try {
        for await (const [message] of on(port, "message") as AsyncIterable<[Block | typeof END]>) {
            if (message === END) {
                sendReply({ result: await verifier.end() });
                break;
            }
            await verifier.write(message);
            sendReply({ result: message }, [message.buffer]);
        }
    } catch (error) {
        // Only a refusal is sent as a reply. Any other error crashes the thread, and the main thread reports the crash.
        if (!(error instanceof SnapshotRefused)) throw error;
        sendReply({ error: { problem: error.problem, remedy: error.remedy } });
    }
    port.close();
}

if (!isMainThread && workerData === WORKER_MARKER && parentPort !== null) void runWorker(parentPort);
