/** How certificates stand in state: each once, and back again as they were. */
import { beforeAll, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { storedCertificates } from "../../../../provider/outscale/stored-certificates";
import { fingerprintSha1 } from "../../../../provider/pki/x509/pem";
import { makeHolders, type Holders } from "../../../support/shared/holders";

const { pack, unpack } = storedCertificates;

let holders: Holders;
beforeAll(async () => {
    holders = await makeHolders();
});

test("each certificate stands once, by its fingerprint, and comes back", () => {
    const [a, alice] = [holders.authorities.a.certificatePem, holders.alice.certificatePem];
    const bag = {
        rules: [
            { name: "one", authorityPems: [a] },
            { name: "two", authorityPems: [a], cns: ["alice"] },
        ],
        protect: [{ name: "alice", certificatePem: alice, authorityPems: [a] }],
        clientCertificates: [holders.alice],
        provenAt: "2026-06-15T12:00:00.000Z",
    };
    const packed = pack(bag);
    const [ofA, ofAlice] = [fingerprintSha1(a), fingerprintSha1(alice)];
    expect(packed).toEqual({
        rules: [
            { name: "one", authorityPems: [ofA] },
            { name: "two", authorityPems: [ofA], cns: ["alice"] },
        ],
        protect: [{ name: "alice", certificatePem: ofAlice, authorityPems: [ofA] }],
        // Encrypted, and with their keys: these stay together.
        clientCertificates: [holders.alice],
        provenAt: "2026-06-15T12:00:00.000Z",
        certificates: { [ofA]: a, [ofAlice]: alice },
    });
    expect(unpack(packed)).toEqual(bag);
});

test("the state of an earlier release is read as it is", () => {
    const old = { protect: [{ name: "alice", certificatePem: holders.alice.certificatePem }], rules: [] };
    expect(unpack(old)).toBe(old);
    expect(unpack({})).toEqual({});
});

test("whatever the inputs are, right or wrong, they come back", async () => {
    const pem = fc
        .constantFrom("a", "b", "alice", "bob")
        .map((who) => (who === "a" || who === "b" ? holders.authorities[who] : holders[who as "alice"]))
        .map(({ certificatePem }) => certificatePem);
    const wrong = fc.oneof(
        fc.string(),
        fc.integer(),
        fc.constant("-----BEGIN CERTIFICATE-----\nnonsense\n-----END CERTIFICATE-----\n"),
        fc.constant(null),
    );
    const value = fc.oneof({ weight: 4, arbitrary: pem }, wrong);
    const entry = fc.oneof(
        {
            weight: 5,
            arbitrary: fc.record(
                { name: fc.string(), certificatePem: value, authorityPems: fc.array(value) },
                { requiredKeys: [] },
            ),
        },
        wrong,
    );
    const bag = fc.record(
        { rules: fc.array(entry), protect: fc.oneof(fc.array(entry), wrong), probe: entry, other: value },
        { requiredKeys: [] },
    );
    await fc.assert(
        fc.property(bag, (given) => {
            const packed = pack(given);
            expect(unpack(packed)).toEqual(given);
            const { certificates = {}, rules, protect } = packed;
            expect(JSON.stringify([rules, protect])).not.toMatch(/CERTIFICATE-----\\nMII/);
            for (const [fingerprint, text] of Object.entries(certificates as Record<string, string>))
                expect(fingerprintSha1(text)).toBe(fingerprint);
        }),
    );
});
