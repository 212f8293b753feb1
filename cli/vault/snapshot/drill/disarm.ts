/**
 * Rewrites a snapshot for a drill, so that the restored server does not find the settings with which it would reach
 * other systems. Storage keys are not encrypted, so such an entry can be given another key of the same length.
 */
import { createHash } from "node:crypto";
import { pipeline, type Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { pipeline as pipeAll } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import { extract, pack, type Pack } from "tar-stream";
import { readVarint } from "../../../../provider/vault/snapshot/archive/protobuf";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";

/** The audit devices, the CRLs that a `cert` auth method downloads, and the ACME challenges that a PKI would validate. */
const OUTWARD_KEY =
    /^(namespaces\/[^/]+\/)?(core\/(local-)?audit(\/|$)|auth\/[^/]+\/crls\/|logical\/[^/]+\/acme\/validations\/)/;
/** Enough of an entry for its length, and for as much of its key as `OUTWARD_KEY` needs. */
const HEAD_BYTES = 256;
/** The protobuf tag of an entry's first field. */
const KEY_TAG = 0x0a;
const CHUNK_BYTES = 256 * 1024;

/** Takes a verified archive. If reading it fails, the result fails with that error, and is incomplete. */
export function disarmArchive(archive: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    const [members, packed] = [extract(), pack()];
    const compressed = compress(packed);
    const reading = pipeAll(archive, createGunzip({ chunkSize: CHUNK_BYTES }), members);
    const copy = async (): Promise<void> => {
        let sums = "";
        for await (const member of members) {
            const { name, size } = member.header;
            if (name.startsWith("SHA256SUMS")) {
                await buffer(member);
                continue;
            }
            const hash = createHash("sha256");
            const entry = packed.entry({ name, size });
            // tar-stream's entries yield Buffers.
            const chunks = member as AsyncIterable<Buffer>;
            const hashed = async function* (): AsyncGenerator<Buffer> {
                for await (const chunk of name === "state.bin" ? hideEntries(chunks) : chunks) {
                    hash.update(chunk);
                    yield chunk;
                }
            };
            await pipeAll(hashed, entry);
            sums += `${hash.digest("hex")}  ${name}\n`;
        }
        packed.entry({ name: "SHA256SUMS" }, sums);
    };
    Promise.all([reading, copy()]).then(
        () => {
            packed.finalize();
        },
        (error: unknown) => compressed.destroy(error instanceof Error ? error : undefined),
    );
    return compressed;
}

/** Builds an archive that has only the sealed digests. A server opens those first, and then rejects it. */
export function packSealedSums(sealedSums: string): AsyncIterable<Uint8Array> {
    const packed = pack();
    packed.entry({ name: "SHA256SUMS.sealed" }, Buffer.from(sealedSums, "base64"));
    packed.finalize();
    return compress(packed);
}

/** Only frames the data: it is encrypted, and goes no further than loopback. */
function compress(packed: Pack): Readable {
    return pipeline(packed, createGzip({ level: 0, chunkSize: CHUNK_BYTES }), () => undefined);
}

/** Takes `state.bin`, a sequence of length-prefixed entries, chunk by chunk. */
export async function* hideEntries(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
    let pending = Buffer.alloc(0);
    let nextEntry = 0;
    for await (const chunk of chunks) {
        pending = Buffer.concat([pending, chunk]);
        while (nextEntry + HEAD_BYTES <= pending.length) nextEntry = hideEntry(pending, nextEntry);
        const done = Math.min(nextEntry, pending.length);
        yield pending.subarray(0, done);
        [pending, nextEntry] = [pending.subarray(done), nextEntry - done];
    }
    while (nextEntry < pending.length) nextEntry = hideEntry(pending, nextEntry);
    yield pending;
}

/** Changes the key of the entry at `offset` if it is an outward one, and returns the next entry's offset. */
function hideEntry(bytes: Buffer, offset: number): number {
    const entry = readVarint(bytes, offset);
    const key = entry && bytes[entry.end] === KEY_TAG ? readVarint(bytes, entry.end + 1) : undefined;
    if (entry === undefined || key === undefined)
        throw new SnapshotRefused(
            "The archive's state.bin is not a sequence of storage entries.",
            "Take a new snapshot: this one is not a valid backup.",
        );
    if (OUTWARD_KEY.test(bytes.toString("latin1", key.end, key.end + key.value))) bytes.write("_", key.end);
    return entry.end + entry.value;
}
