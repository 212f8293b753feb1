/** Tests which storage entries a drill keeps from its server, and that nothing else of the snapshot changes. */
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { disarmArchive, hideEntries } from "../../../../../../cli/vault/snapshot/drill/disarm";
import { checkArchive } from "../../../../../../provider/vault/snapshot/archive/archive";
import { createEntryReader } from "../../../../../../provider/vault/snapshot/archive/entries";
import { inChunks, madeArchive } from "../../../../../support/vault/snapshot/snapshot-archives";
import { buildArchive } from "../../../../provider/vault/snapshot/fixture";

const HIDDEN = [
    "core/audit",
    "core/local-audit",
    "auth/1f0c/crls/company",
    "logical/1f0c/acme/validations/a-http-01",
    "namespaces/9b2e/auth/1f0c/crls/company",
];
const KEPT = [
    "core/auth",
    "core/auditors",
    "logical/1f0c/core/audit",
    "logical/1f0c/crls/config",
    "audit/1f0c/salt",
];

async function readState(entries: Record<string, string>): Promise<Buffer> {
    const pieces: Buffer[] = [];
    await checkArchive(inChunks(await buildArchive(entries), [1_000]), (piece) =>
        pieces.push(Buffer.from(piece)),
    );
    return Buffer.concat(pieces);
}

test("hides only the outward entries, wherever they lie and the chunks end", async () => {
    const keys = fc.shuffledSubarray([...HIDDEN, ...KEPT]);
    const sizes = fc.array(fc.integer({ min: 1, max: 700 }), { minLength: 1 });
    const property = fc.property(keys, sizes, fc.nat(600), async (chosen, chunkSizes, length) => {
        const value = "core/audit".repeat(60).slice(0, length);
        const state = await readState(Object.fromEntries(chosen.map((key) => [key, value])));
        const found: string[][] = [];
        const read = createEntryReader(16_384, (key, bytes) => found.push([key, bytes.toString()]));
        read(await buffer(hideEntries(inChunks(state, chunkSizes))));
        expect(found.slice(1)).toEqual(
            chosen.map((key) => [HIDDEN.includes(key) ? `_${key.slice(1)}` : key, value]),
        );
    });
    await fc.assert(property);
});

test("data whose keys cannot be read is not passed on", async () => {
    const archive = await madeArchive({ state: Buffer.from("\x04\x12\x02no") });
    await expect(buffer(disarmArchive(inChunks(archive, [100])))).rejects.toThrow(
        "not a sequence of storage entries",
    );
});

test("an archive that fails at its very end never arrives whole", async () => {
    const archive = await buildArchive();
    const received: Uint8Array[] = [];
    const readAll = async () => {
        const failing = async function* () {
            yield* inChunks(archive, [100]);
            throw new Error("It has changed.");
        };
        for await (const chunk of disarmArchive(failing())) received.push(chunk);
    };
    await expect(readAll()).rejects.toThrow("It has changed.");
    expect(() => gunzipSync(Buffer.concat(received))).toThrow("unexpected end");
});
