/** A session as text: what comes back is what was kept, or nothing. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    parseCacheEntry,
    serializeCacheEntry,
    type CacheEntry,
} from "../../../../../cli/aws/session/cache-entry";

const KEPT: CacheEntry = {
    place: "here",
    credentials: {
        accessKeyId: "ASIAEXAMPLE",
        secretAccessKey: "secret",
        sessionToken: "token",
        expiration: new Date("2026-03-01T13:00:00Z"),
    },
};
const TEXT = serializeCacheEntry("mine", KEPT);

test.each<CacheEntry>([KEPT, { place: "keyring", expiration: new Date("2026-03-01T13:00:00Z") }])(
    "$place",
    (kept) => {
        expect(parseCacheEntry("mine", serializeCacheEntry("mine", kept))).toEqual(kept);
        expect(parseCacheEntry("other", serializeCacheEntry("mine", kept))).toBeUndefined();
    },
);

test("no part of it is taken for the whole", () => {
    for (let length = 0; length < TEXT.length; length++) {
        expect(parseCacheEntry("mine", TEXT.slice(0, length))).toBeUndefined();
    }
});

test("no other JSON is taken for a session", async () => {
    await fc.assert(
        fc.property(
            fc.jsonValue(),
            fc.constantFrom("for", "accessKeyId", "sessionToken", "expiration"),
            (value, name) => {
                expect(parseCacheEntry("mine", JSON.stringify(value))).toBeUndefined();
                const changed = { ...(JSON.parse(TEXT) as object), [name]: value };
                fc.pre(typeof value !== "string");
                expect(parseCacheEntry("mine", JSON.stringify(changed))).toBeUndefined();
            },
        ),
    );
});
