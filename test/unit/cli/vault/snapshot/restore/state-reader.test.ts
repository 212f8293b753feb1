/** What is read from a snapshot's data, in pieces of any size. */
import { createReadStream } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "@jest/globals";
import { checkArchive } from "../../../../../../provider/vault/snapshot/archive/archive";
import { StateReader } from "../../../../../../cli/vault/snapshot/restore/state-reader";

test("a real snapshot's seal and cluster are found behind a large entry, however the data is cut", async () => {
    const pieces: Buffer[] = [];
    await checkArchive(
        createReadStream(join(__dirname, "../../../../provider/vault/snapshot/openbao-2.6.2.archive")),
        (piece) => pieces.push(Buffer.from(piece)),
    );
    const large = Buffer.concat([Buffer.of(0x80, 0x80, 0x08), Buffer.alloc(2 ** 17, 0xff)]);
    const state = Buffer.concat([large, ...pieces]);
    const whole = new StateReader();
    whole.add(state);
    expect(whole.info).toEqual({
        sealType: expect.stringMatching(/^[a-z]+$/),
        clusterEntry: expect.any(String),
    });
    await fc.assert(
        fc.property(fc.oneof(fc.constant(1), fc.integer({ min: 2, max: 9_000 })), (size) => {
            const reader = new StateReader();
            for (let at = 0; at < state.length; at += size) reader.add(state.subarray(at, at + size));
            expect(reader.info).toEqual(whole.info);
        }),
        { numRuns: 10 },
    );
});

test("data of another format gives no facts", () => {
    const reader = new StateReader();
    reader.add(Buffer.alloc(100, 0xff));
    reader.add(Buffer.from("more"));
    expect(reader.info).toEqual({});
});
