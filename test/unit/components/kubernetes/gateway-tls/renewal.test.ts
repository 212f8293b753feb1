/** Renewal with an issuer that decides the lifetime itself, as Let's Encrypt does. */
import { expect, test } from "@jest/globals";
import {
    certificate,
    LEAST,
    PLAIN,
    refusals,
    parseAndPlan,
} from "../../../../support/kubernetes/gateway-arguments";

const SHORT = { ...PLAIN, limits: { leafLifetime: "90d", shortestLifetime: "45d" } };
const BY_SHARE = { ...SHORT, certificateDefaults: { renewBeforePercentage: 33 } };

const plan = (changes: object) => parseAndPlan("edge", { ...LEAST, issuer: SHORT, ...changes });

test.each<[object, object, string | undefined, number | undefined]>([
    [PLAIN, {}, undefined, undefined],
    [PLAIN, { renewBeforePercentage: 25 }, undefined, 25],
    [SHORT, {}, undefined, undefined],
    [BY_SHARE, {}, undefined, 33],
    [BY_SHARE, { renewBeforePercentage: 50 }, undefined, 50],
    [BY_SHARE, { renewBefore: "10d" }, "240h", undefined],
])("the issuer %j and a certificate with %j", (issuer, given, renewBefore, percentage) => {
    const spec = plan({ issuer, ...certificate(given) }).certificates["shop-tls"]?.spec;
    expect([spec?.renewBefore, spec?.renewBeforePercentage]).toEqual([renewBefore, percentage]);
});

test.each<[object, RegExp]>([
    [certificate({ renewBefore: "45d" }), /\.renewBefore: .* may last only 45d/],
    [certificate({ renewBefore: "9d", renewBeforePercentage: 33 }), /Cannot be combined/],
    [certificate({ renewBeforePercentage: 0.33 }), /whole number from 1 to 99/],
    [certificate({ renewBeforePercentage: 100 }), /whole number from 1 to 99/],
    [certificate({ validity: "1h", renewBeforePercentage: 95 }), /less than 5m/],
    [
        { issuer: { ...PLAIN, certificateDefaults: { renewBeforePercentage: 0 } } },
        /^issuer\.certificateDefaults/,
    ],
    [{ issuer: { ...PLAIN, limits: { shortestLifetime: "6 days" } } }, /^issuer\.limits\.shortestLifetime/],
])("refuses %j", (changes, reason) => {
    expect(refusals({ issuer: SHORT, ...changes })).toEqual([expect.stringMatching(reason)]);
});

test("warns of a time above two thirds of the shortest lifetime", () => {
    const warning = [expect.stringContaining("renews them soon after they are issued")];
    expect(plan(certificate({ renewBefore: "30d" })).warnings).toEqual([]);
    expect(plan(certificate({ renewBefore: "31d" })).warnings).toEqual(warning);
});
