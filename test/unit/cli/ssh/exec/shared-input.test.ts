/** One stream for many workers: each gets all of it or an error, in bounded memory, and no file shows it. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test } from "@jest/globals";
import { shareStream, type InputReader } from "../../../../../cli/ssh/exec/shared-input";
import { createSpool } from "../../../../../cli/ssh/exec/spool";

function sourceOf(chunks: readonly (Buffer | Error)[]): InputReader {
    const rest = [...chunks];
    const next = () => {
        const chunk = rest.shift();
        return chunk instanceof Error ? Promise.reject(chunk) : Promise.resolve(chunk);
    };
    return { next, close: () => undefined };
}

async function readAll(reader: InputReader, isSlow = false): Promise<Buffer> {
    const chunks: Buffer[] = [];
    for (let chunk = await reader.next(); chunk !== undefined; chunk = await reader.next()) {
        chunks.push(chunk);
        if (isSlow) await nextTurn();
    }
    reader.close();
    return Buffer.concat(chunks);
}

const TEN_CHUNKS = Array.from({ length: 10 }, () => randomBytes(10));

test("every worker gets all bytes, whenever it starts and however slowly it reads", async () => {
    const sizes = fc.array(fc.integer({ min: 1, max: 50 }), { maxLength: 20 });
    const speeds = fc.array(fc.boolean(), { minLength: 1, maxLength: 5 });
    const property = fc.property(
        sizes,
        speeds,
        fc.integer({ min: 1, max: 5 }),
        async (lengths, slow, jobs) => {
            const chunks = lengths.map((length) => randomBytes(length));
            const input = shareStream(sourceOf(chunks), slow.length, {
                memoryBytes: 60,
                spool: createSpool(),
            });
            const queue = [...slow];
            const lane = async () => {
                while (queue.length > 0)
                    expect(await readAll(input.open(), queue.shift())).toEqual(Buffer.concat(chunks));
            };
            await Promise.all(Array.from({ length: jobs }, lane));
            await input.close();
        },
    );
    await fc.assert(property, { numRuns: 50 });
});

test("without room for the input, a running worker gets all, and a late one does not start", async () => {
    const input = shareStream(sourceOf(TEN_CHUNKS), 2, {
        memoryBytes: 20,
        spool: createSpool("/no/such/folder"),
    });
    expect(await readAll(input.open())).toEqual(Buffer.concat(TEN_CHUNKS));
    expect(() => input.open()).toThrow("could not be buffered for this worker (ENOENT)");
});

test("once all have started, nothing is stored, and a worker that does not read holds the stream back", async () => {
    const spool = { ...createSpool(), append: () => assert.fail("Nothing may be spooled.") };
    const input = shareStream(sourceOf(TEN_CHUNKS), 3, { memoryBytes: 20, spool });
    input.skip();
    const idle = input.open();
    const reading = readAll(input.open());
    expect(await Promise.race([reading, nextTurn("held")])).toBe("held");
    idle.close();
    expect(await reading).toEqual(Buffer.concat(TEN_CHUNKS));
});

test("an error of the stream is never taken for its end", async () => {
    const input = shareStream(sourceOf([Buffer.from("start"), new Error("EIO")]), 2);
    await expect(readAll(input.open())).rejects.toThrow("EIO");
    await expect(readAll(input.open())).rejects.toThrow("EIO");
});

const testOnLinux = process.platform === "linux" ? test : test.skip;

testOnLinux("the spool has no name, and is encrypted (needs /proc)", async () => {
    const folder = mkdtempSync(join(tmpdir(), "portcullis-spool-"));
    const spool = createSpool(folder);
    await spool.append(Buffer.from("a password"));
    const stored = readdirSync("/proc/self/fd")
        .map((name) => `/proc/self/fd/${name}`)
        .filter((path) => existsSync(path) && readlinkSync(path).startsWith(folder))
        .map((path) => readFileSync(path));
    expect(readdirSync(folder)).toEqual([]);
    expect(stored.map((bytes) => [bytes.length, bytes.includes("password")])).toEqual([[10, false]]);
    await spool.close();
    rmSync(folder, { recursive: true });
});
