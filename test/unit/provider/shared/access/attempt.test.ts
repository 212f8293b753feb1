/** An attempt that cannot be read is never taken for a finished one. */
import { expect, test } from "@jest/globals";
import { findUnsettled, parseAttempt } from "../../../../../provider/shared/access/attempt";

test.each([undefined, 0, 3])(
    "an attempt with an encrypted number is unfinished beside the record %p",
    (recorded) => {
        const attempt = parseAttempt({ number: { ciphertext: "v1:abc" } });
        expect(attempt && findUnsettled(attempt, recorded, new Set())).toEqual([]);
    },
);
