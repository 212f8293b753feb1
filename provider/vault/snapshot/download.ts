/** Downloads a snapshot from Vault's active node as a stream of blocks, which fails if the response is incomplete. */
import { Readable } from "node:stream";
import type { Connection } from "../client/client";
import { BlockAssembler, type Block } from "./archive/blocks";
import { RAFT_SNAPSHOT_PATH, startRaftCall } from "./raft-call";

/** Each block becomes one part of an S3 upload. 5 MiB is S3's smallest part; its limit of 10,000 parts gives 48 GiB. */
export const BLOCK_BYTES = 5 * 1024 * 1024;

export interface Download {
    /** Blocks of 5 MiB; the last may be smaller. The stream fails with VaultRefusal or VaultUnreachable. */
    readonly blocks: Readable;
    /** Releases a block's memory for reuse. */
    readonly reuse: (block: Block) => void;
}

/** Requests a snapshot. Backpressure from a slow reader slows the server, so memory use stays bounded. */
export function downloadSnapshot(connection: Connection, token: string): Download {
    const call = startRaftCall(connection, { method: "GET", path: RAFT_SNAPSHOT_PATH, token });
    let responseBody: Readable | undefined;
    const blocks = new Readable({
        objectMode: true,
        highWaterMark: 1,
        read() {
            responseBody?.resume();
        },
        destroy(error, done) {
            call.request.destroy();
            done(error);
        },
    });
    const assembler = new BlockAssembler(BLOCK_BYTES, (block) => {
        if (!blocks.push(block)) responseBody?.pause();
    });
    const fail = (error: Error): void => void blocks.destroy(call.toUnreachableError(error));
    call.request.on("error", fail).on("response", (response) => {
        if (response.statusCode !== 200) {
            void call.readRefusalError(response).then((error) => blocks.destroy(error));
            return;
        }
        responseBody = response;
        response.on("error", fail);
        response.on("data", assembler.add.bind(assembler));
        response.on("end", () => {
            assembler.end();
            blocks.push(null);
        });
    });
    call.request.end();
    return { blocks, reuse: assembler.reuse.bind(assembler) };
}
