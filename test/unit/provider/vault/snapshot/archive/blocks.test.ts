/** Blocks made of small pieces: every byte once and in order, in memory that is used again only once it was given back. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    BlockAssembler,
    toBlocks,
    type Block,
} from "../../../../../../provider/vault/snapshot/archive/blocks";

const BYTES = 64;
/** Pieces that differ, of some lengths. */
const pieces = fc
    .array(fc.integer({ min: 0, max: 3 * BYTES }), { maxLength: 12 })
    .map((lengths) => lengths.map((length, at) => Buffer.alloc(length, at + 1)));
const sizesOf = (length: number): readonly number[] => [
    ...Array.from({ length: Math.floor(length / BYTES) }, () => BYTES),
    ...(length % BYTES === 0 ? [] : [length % BYTES]),
];

test("hold every byte once and in order, and are full but for the last one", async () => {
    await fc.assert(
        fc.property(pieces, (given) => {
            const all = Buffer.concat(given);
            const full: Block[] = [];
            const blocks = new BlockAssembler(BYTES, (block) => full.push(block));
            for (const piece of given) blocks.add(piece);
            blocks.end();
            expect(full.map((block) => block.length)).toEqual(sizesOf(all.length));
            expect(Buffer.concat(full)).toEqual(all);
        }),
    );
});

test("are none where nothing came", () => {
    const full: Block[] = [];
    const blocks = new BlockAssembler(BYTES, (block) => full.push(block));
    blocks.add(Buffer.alloc(0));
    blocks.end();
    expect(full).toEqual([]);
});

test("use memory again that was given back, and no other", () => {
    const full: Block[] = [];
    const blocks = new BlockAssembler(BYTES, (block) => full.push(block));
    const fill = (value: number): void => {
        blocks.add(Buffer.alloc(BYTES, value));
    };
    fill(1);
    fill(2);
    const [first, second] = full as [Block, Block];
    expect(first.buffer).not.toBe(second.buffer);
    blocks.reuse(first);
    fill(3);
    fill(4);
    expect(full[2]?.buffer).toBe(first.buffer);
    expect([second.buffer, first.buffer]).not.toContain(full[3]?.buffer);
    expect(Buffer.from(second)).toEqual(Buffer.alloc(BYTES, 2));
});

test("of a stream are good until the next one is asked for", async () => {
    await fc.assert(
        fc.property(pieces, async (given) => {
            const stream = async function* (): AsyncGenerator<Uint8Array> {
                yield* given;
                await Promise.resolve();
            };
            const copies: Buffer[] = [];
            for await (const block of toBlocks(stream(), BYTES)) copies.push(Buffer.from(block));
            const all = Buffer.concat(given);
            expect(copies.map((copy) => copy.length)).toEqual(sizesOf(all.length));
            expect(Buffer.concat(copies)).toEqual(all);
        }),
    );
});
