/** Which failed calls are made again: never one that would do something else the second time. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { TransportFailure } from "../../../../../provider/shared/https/failure";
import { canRetry, getRetryDelayMs, type FailedAttempt } from "../../../../../provider/vault/client/retry";

const answer = (status: number): FailedAttempt => ({ kind: "httpError", status, serverMessages: [] });
const silence = (
    reason: "reset" | "refused" | "untrustedServer" | "clientCertificateRefused" | "proxyRefused",
    mayHaveSent: boolean,
): FailedAttempt => ({
    kind: "noResponse",
    failure: new TransportFailure(reason, mayHaveSent),
});

test.each([
    [answer(400), false, false],
    [answer(403), false, false],
    [answer(404), false, false],
    [answer(307), true, true],
    [answer(412), true, true],
    [answer(429), true, true],
    [answer(472), true, true],
    [answer(473), true, true],
    [answer(500), true, false],
    [{ ...answer(500), serverMessages: ["failed to verify client's certificate: x509"] }, false, false],
    [answer(502), true, false],
    [answer(503), true, false],
    [silence("reset", true), true, false],
    [silence("reset", false), true, true],
    [silence("refused", false), true, true],
    [silence("untrustedServer", false), false, false],
    [silence("clientCertificateRefused", false), false, false],
    [silence("proxyRefused", false), false, false],
] as [FailedAttempt, boolean, boolean][])(
    "%j is tried again: %s; of what is done once: %s",
    (failed, again, onceAgain) => {
        expect(canRetry(failed, { atMostOnce: false, retryStatuses: [] })).toBe(again);
        expect(canRetry(failed, { atMostOnce: true, retryStatuses: [] })).toBe(onceAgain);
    },
);

test("what may be over soon is tried again", () => {
    expect(canRetry(answer(403), { atMostOnce: false, retryStatuses: [403] })).toBe(true);
    expect(canRetry(answer(400), { atMostOnce: false, retryStatuses: [403] })).toBe(false);
});

test("waits grow to 2 seconds and no further", async () => {
    expect([1, 2, 3, 4, 5, 50].map(getRetryDelayMs)).toEqual([250, 500, 1_000, 2_000, 2_000, 2_000]);
    await fc.assert(
        fc.property(fc.integer({ min: 1, max: 10_000 }), (tried) => getRetryDelayMs(tried) <= 2_000),
    );
});
