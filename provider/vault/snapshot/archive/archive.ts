/** Verifies a Vault snapshot, a gzipped tar of four files ("members"), while it streams and in bounded memory. */
import { createHash } from "node:crypto";
import { createGunzip } from "node:zlib";
import { extract, type Header } from "tar-stream";
import { getSystemCode } from "../../../shared/error-code";
import { toBlocks } from "./blocks";
import {
    invalidArchiveError,
    isMemberName,
    validateMembers,
    type Member,
    type MemberName,
    type SnapshotMeta,
} from "./members";
import { SnapshotRefused } from "../errors";
import { LIMITS } from "../../../shared/input/limits";

/** The metadata of a verified archive. */
export interface ArchiveInfo extends SnapshotMeta {
    /** The compressed size in bytes. */
    readonly size: number;
    /** The SHA-256 of the compressed bytes, in lower-case hexadecimal. */
    readonly sha256: string;
}

export interface ArchiveVerifier {
    /**
     * Checks the next bytes; large chunks are faster. Resolves once the chunk's memory can be reused.
     * @throws SnapshotRefused as soon as damage is detected
     */
    write(chunk: Uint8Array): Promise<void>;
    /**
     * Signals the end of the input, and runs the final checks.
     * @throws SnapshotRefused if the archive is damaged or incomplete
     */
    end(): Promise<ArchiveInfo>;
    stop(): void;
}

const TAR_BLOCK_BYTES = 512;
/** A tar ends with two blocks of zeros. */
const TAR_END_BYTES = 2 * TAR_BLOCK_BYTES;
/** The gzip header that servers write: magic number, deflate, and no optional fields. */
const GZIP_HEADER = Buffer.from([0x1f, 0x8b, 8, 0]);

/** The size of gunzip's input and output pieces. Large, because each piece costs a round trip to zlib's thread. */
const PIECE_BYTES = 128 * 1024;

/** Receives the content of `state.bin`, the snapshot's data, in pieces. */
export type StateListener = (piece: Buffer) => void;

/** Starts checking one archive. Only the three small members are held in memory; `state.bin` is streamed. */
export function createArchiveVerifier(onState?: StateListener): ArchiveVerifier {
    const archiveHash = createHash("sha256");
    const gunzip = createGunzip({ chunkSize: PIECE_BYTES });
    const tar = extract();
    const members = new Map<MemberName, Member>();
    let compressedSize = 0;
    let header = Buffer.alloc(0);
    /** The last eight bytes received. At the end, they are gzip's trailer: the checksum and the uncompressed size. */
    let trailer = Buffer.alloc(0);
    let inflatedSize = 0;
    let tarEntriesSize = 0;
    const outcome: { failure?: Error } = {};

    const fail = (error: Error): void => {
        outcome.failure ??= error instanceof SnapshotRefused ? error : damagedArchiveError(error);
        gunzip.destroy();
        tar.destroy();
    };
    const tarFinished = new Promise<void>((resolve) => {
        tar.on("finish", resolve);
        tar.on("close", resolve);
    });
    // Gunzip skips the write callback for an invalid or final piece, so these events also resolve the write.
    let resolveWrite = (): void => undefined;
    for (const event of ["end", "close"])
        gunzip.on(event, () => {
            resolveWrite();
        });
    gunzip.on("error", fail);
    tar.on("error", fail);
    gunzip.on("data", (chunk: Buffer) => {
        inflatedSize += chunk.length;
    });
    gunzip.pipe(tar);
    tar.on("entry", (headers, entry, next) => {
        tarEntriesSize += TAR_BLOCK_BYTES + Math.ceil(headers.size / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES;
        readMember(headers, entry, members, onState).then(() => {
            next();
        }, fail);
    });

    const recordPiece = (piece: Uint8Array): void => {
        compressedSize += piece.length;
        if (header.length < GZIP_HEADER.length) {
            header = Buffer.concat([header, piece]).subarray(0, GZIP_HEADER.length);
            if (!header.equals(GZIP_HEADER.subarray(0, header.length)))
                fail(invalidArchiveError("The archive is not in gzip format."));
        }
        trailer = Buffer.concat([trailer, piece.subarray(-8)]).subarray(-8);
        archiveHash.update(piece);
    };

    return {
        async write(chunk) {
            for (let offset = 0; offset < chunk.length; offset += PIECE_BYTES) {
                throwIfFailed(outcome.failure);
                if (gunzip.readableEnded) throw trailingDataError();
                const piece = chunk.subarray(offset, offset + PIECE_BYTES);
                const pieceInflated = new Promise<void>((resolve) => {
                    resolveWrite = resolve;
                    gunzip.write(piece, () => {
                        resolve();
                    });
                });
                // Hash the piece while zlib's thread inflates it.
                recordPiece(piece);
                await pieceInflated;
            }
            throwIfFailed(outcome.failure);
        },
        async end() {
            throwIfFailed(outcome.failure);
            if (compressedSize === 0)
                throw invalidArchiveError("The archive is empty: no data was received.");
            gunzip.end();
            await tarFinished;
            throwIfFailed(outcome.failure);
            // Detect trailing data. Gunzip does not consume trailing zeros, so `bytesWritten` falls short. After a
            // second gzip stream, the trailer's size field (modulo 2^32) differs from the total inflated size.
            if (
                gunzip.bytesWritten !== compressedSize ||
                trailer.readUInt32LE(4) !== inflatedSize % 2 ** 32
            ) {
                throw trailingDataError();
            }
            if (inflatedSize < tarEntriesSize + TAR_END_BYTES)
                throw invalidArchiveError("The archive's tar is incomplete: its end is missing.");
            const meta = validateMembers(members);
            return { ...meta, size: compressedSize, sha256: archiveHash.digest("hex") };
        },
        stop() {
            gunzip.destroy();
            tar.destroy();
        },
    };
}

/**
 * Verifies a complete archive from a stream of chunks.
 * @throws SnapshotRefused if the archive is damaged or incomplete, and any error from `chunks`
 */
export async function checkArchive(
    chunks: AsyncIterable<Uint8Array>,
    onState?: StateListener,
): Promise<ArchiveInfo> {
    const verifier = createArchiveVerifier(onState);
    try {
        for await (const block of toBlocks(chunks, PIECE_BYTES)) await verifier.write(block);
        return await verifier.end();
    } finally {
        verifier.stop();
    }
}

async function readMember(
    { name, type, size }: Header,
    entry: AsyncIterable<unknown>,
    members: Map<MemberName, Member>,
    onState: StateListener | undefined,
): Promise<void> {
    if (!isMemberName(name) || type !== "file")
        throw invalidArchiveError("The archive contains an entry that does not belong in a snapshot.");
    if (members.has(name)) throw invalidArchiveError(`The archive contains ${name} twice.`);
    if (name !== "state.bin" && size > LIMITS.settings.bytes)
        throw invalidArchiveError(`The archive's ${name} is too large for a snapshot.`);
    const hash = createHash("sha256");
    const chunks: Buffer[] = [];
    for await (const chunk of entry) {
        // tar-stream's entries yield Buffers.
        const bytes = chunk as Buffer;
        hash.update(bytes);
        if (name === "state.bin") onState?.(bytes);
        else chunks.push(bytes);
    }
    members.set(name, { size, sha256: hash.digest("hex"), content: Buffer.concat(chunks) });
}

function trailingDataError(): SnapshotRefused {
    return invalidArchiveError("There is data after the end of the archive.");
}

function damagedArchiveError(error: Error): SnapshotRefused {
    const reason = getSystemCode(error) ?? error.message;
    return invalidArchiveError(`The archive is damaged or truncated (${reason}).`, error);
}

function throwIfFailed(failure: Error | undefined): void {
    if (failure !== undefined) throw failure;
}
