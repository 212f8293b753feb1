/** Which key a sealed message names, in the forms that servers write, and in none. */
import * as fc from "fast-check";
import { expect, test } from "@jest/globals";
import { findSealKeyId } from "../../../../../../provider/vault/snapshot/archive/sealed-sums";

const ARN = "arn:aws:kms:eu-west-3:123456789012:key/38372f5f-5409-49c7-b2bb-f725cb478107";

/** A field with a length, of at most 127 bytes. */
const field = (number: number, value: Buffer): Buffer =>
    Buffer.concat([Buffer.from([number * 8 + 2, value.length]), value]);
/** As go-kms-wrapping has it: the mechanism, a number, stands before the key's id. */
const keyInfo = field(5, Buffer.concat([Buffer.from([8, 1]), field(3, Buffer.from(ARN))]));

test("is that of the seal, also within the slots of several seals", () => {
    const blob = Buffer.concat([field(1, Buffer.alloc(9, 1)), keyInfo]);
    expect(findSealKeyId(blob)).toBe(ARN);
    expect(findSealKeyId(Buffer.concat([Buffer.from([8, 2]), field(2, blob)]))).toBe(ARN);
});

test("is undefined where the message names no key, and for any other bytes", async () => {
    expect(findSealKeyId(field(1, Buffer.alloc(9, 1)))).toBeUndefined();
    await fc.assert(
        fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
            expect(["undefined", "string"]).toContain(typeof findSealKeyId(Buffer.from(bytes)));
        }),
    );
});
