/** Manifests, what no longer fits them, and the approvals that count. */
import { describe, expect, test } from "@jest/globals";
import { generateKeyPairSync, sign } from "node:crypto";
import * as fc from "fast-check";
import { tallyApprovals } from "../../../../../provider/cloudhsm/manifest/approvals";
import {
    GENESIS,
    formatNextLine,
    readLedger,
    type LedgerEvent,
} from "../../../../../provider/cloudhsm/ledger/ledger";
import {
    manifestDigest,
    manifestText,
    createManifest,
    readManifest,
    type Manifest,
} from "../../../../../provider/cloudhsm/manifest/manifest";
import {
    validateManifest,
    type ManifestContext,
} from "../../../../../provider/cloudhsm/manifest/manifest-check";
import { policyDigest } from "../../../../../provider/cloudhsm/quorum/policy";
import { makeApprovers, policyOf, type TestApprover } from "../../../../support/cloudhsm/quorum";
import { sshKeyLine, sshSignature } from "../../../../support/ssh/ssh-signatures";

const approvers = makeApprovers(5);
const policy = policyOf(approvers);
const NOW = new Date("2026-03-01T12:00:00Z");
const manifest: Manifest = {
    version: 1,
    cluster: "cluster-likphkxygsn",
    requester: "admin1",
    operation: { action: "deleteUser", username: "app", role: "crypto-user" },
    policy: policyDigest(policy),
    nonce: "0123456789abcdef0123456789abcdef",
    notAfter: "2026-03-08T12:00:00Z",
    previous: GENESIS,
};
const event: LedgerEvent = {
    event: "begun",
    at: NOW.toISOString(),
    manifest: manifestDigest(manifest),
    nonce: manifest.nonce,
    cluster: manifest.cluster,
    requester: "admin1",
    operation: manifest.operation,
    approvers: [],
};
const ledgerOf = (...events: readonly Partial<LedgerEvent>[]) =>
    readLedger(
        events.reduce<string>(
            (text, one) => text + formatNextLine(readLedger(text), { ...event, ...one }),
            "",
        ),
    );

describe("a manifest", () => {
    test("is one line of canonical JSON, and has one digest however it is laid out", () => {
        expect(manifestText(manifest)).toBe(
            '{"cluster":"cluster-likphkxygsn","nonce":"0123456789abcdef0123456789abcdef",' +
                '"notAfter":"2026-03-08T12:00:00Z","operation":{"action":"deleteUser","role":"crypto-user","username":"app"},' +
                `"policy":"${manifest.policy}","previous":"${GENESIS}","requester":"admin1","version":1}`,
        );
        expect(manifestDigest(readManifest(JSON.stringify(manifest, null, 4)))).toBe(
            manifestDigest(manifest),
        );
    });

    test("is new each time", () => {
        const made = createManifest({ ...manifest, notAfter: new Date("2026-03-08T12:00:00.900Z") });
        expect(readManifest(manifestText(made))).toEqual({ ...manifest, nonce: made.nonce });
        expect(made.nonce).toMatch(/^[0-9a-f]{32}$/);
        expect(createManifest({ ...manifest, notAfter: NOW }).nonce).not.toBe(made.nonce);
    });

    test.each<[string, object]>([
        ["a password", { operation: { ...manifest.operation, password: "secret" } }],
        ["a name that steers terminals", { requester: "a\u009b2J" }],
        ["an unknown operation", { operation: { action: "destroy" } }],
        ["a value out of bounds", { operation: { action: "setQuorumValue", service: "user", value: 9 } }],
        ["another version", { version: 2 }],
        ["a time of another zone", { notAfter: "2026-03-08T12:00:00+02:00" }],
    ])("is refused with %s", (_what, change) => {
        expect(() => readManifest(JSON.stringify({ ...manifest, ...change }))).toThrow(
            /^This is not a valid manifest of an operation( \(see [a-zA-Z.]+\))?; nothing was signed\. Use/,
        );
    });

    const fits: ManifestContext = {
        now: NOW,
        policy,
        cluster: manifest.cluster,
        requester: "admin1",
        operation: manifest.operation,
        ledger: ledgerOf(),
    };
    test.each<[string, Partial<Manifest>, Partial<ManifestContext>, string[]]>([
        ["fits what it was written for", {}, {}, []],
        ["holds to its last second", {}, { now: new Date("2026-03-08T12:00:00Z") }, []],
        ["has ended after it", {}, { now: new Date("2026-03-08T12:00:01Z") }, ["expired"]],
        [
            "ends with its policy",
            {},
            { policy: { ...policy, approvals: { user: 3, quorum: 3 } } },
            ["policy"],
        ],
        ["is for one cluster", {}, { cluster: "cluster-aaaaaaaaaaa" }, ["cluster"]],
        ["is for one requester", {}, { requester: "admin2" }, ["requester"]],
        [
            "is for one user",
            {},
            { operation: { action: "deleteUser", username: "other", role: "crypto-user" } },
            ["operation"],
        ],
        ["is used once", {}, { ledger: ledgerOf({}, { event: "done" }) }, ["replayed"]],
        ["may be continued", {}, { ledger: ledgerOf({}) }, []],
        ["may begin again where nothing happened", {}, { ledger: ledgerOf({}, { event: "undone" }) }, []],
        [
            "is refused with the nonce of another",
            { notAfter: "2027-01-01T00:00:00Z" },
            { ledger: ledgerOf({}) },
            ["replayed"],
        ],
        ["needs the ledger that it was written upon", { previous: "a".repeat(64) }, {}, ["wrong-ledger"]],
        [
            "accepts later entries",
            { previous: ledgerOf({ manifest: "b".repeat(64), nonce: "c".repeat(32) }).head },
            {
                ledger: ledgerOf(
                    { manifest: "b".repeat(64), nonce: "c".repeat(32) },
                    {
                        event: "done",
                        manifest: "b".repeat(64),
                        nonce: "c".repeat(32),
                    },
                ),
            },
            [],
        ],
    ])("%s", (_what, change, setting, refused) => {
        const faults = validateManifest({ ...manifest, ...change }, { ...fits, ...setting });
        expect(faults.map(({ kind }) => kind)).toEqual(refused);
    });
});

describe("approvals", () => {
    const rsa = ({ key }: TestApprover, text = manifestText(manifest)): string =>
        sign("sha256", Buffer.from(text), key)
            .toString("base64")
            .replace(/(.{64})/g, "$1\n");
    const [one, two, three] = approvers as [TestApprover, TestApprover, TestApprover];

    test("count by key: RSA, with the manifest's line ended or not", () => {
        const tally = tallyApprovals(manifest, [rsa(three), rsa(two, `${manifestText(manifest)}\n`)], policy);
        expect(tally).toEqual({
            approved: ["admin2", "admin3"],
            remaining: ["admin1", "admin4", "admin5"],
            needed: 2,
            isApproved: true,
            ignored: [],
        });
    });

    test("count over a file that was saved on Windows, and over no other change", () => {
        const text = manifestText(manifest);
        const signatures = [rsa(one, `${text} `), rsa(two, `${text}\r\n`), rsa(three, `\uFEFF${text}\r\n`)];
        expect(tallyApprovals(manifest, signatures, policy).approved).toEqual(["admin2", "admin3"]);
    });

    test("count one person once, whatever keys they have", () => {
        const { privateKey, publicKey } = generateKeyPairSync("ed25519");
        const [first, ...others] = policy.approvers;
        if (first === undefined) throw new Error("no approvers");
        const withSsh = { ...policy, approvers: [{ ...first, sshKeys: [sshKeyLine(publicKey)] }, ...others] };
        const own = { ...manifest, policy: policyDigest(withSsh) };
        const signed = sshSignature(privateKey, manifestText(own), "portcullis-quorum");
        const tally = tallyApprovals(own, [signed, rsa(one, manifestText(own))], withSsh);
        expect([tally.approved, tally.isApproved]).toEqual([["admin1"], false]);
        const elsewhere = sshSignature(privateKey, manifestText(own), "file");
        expect(tallyApprovals(own, [elsewhere], withSsh).ignored).toEqual([
            { index: 0, reason: "it is not a signature of this manifest in the namespace portcullis-quorum" },
        ]);
        expect(tallyApprovals(own, [signed], { ...policy }).ignored).toEqual([
            { index: 0, reason: "its key is not in the policy" },
        ]);
    });

    test("leave out the requester where the policy says so", () => {
        const excluding = { ...policy, requesterMayApprove: false };
        const tally = tallyApprovals(manifest, [rsa(one), rsa(two)], excluding);
        expect(tally).toEqual({
            approved: ["admin2"],
            remaining: ["admin3", "admin4", "admin5"],
            needed: 2,
            isApproved: false,
            ignored: [{ index: 0, reason: "admin1 requested the operation, and may not approve it" }],
        });
    });

    test("are over the very parameters", () => {
        const changed: Manifest = {
            ...manifest,
            operation: { action: "deleteUser", username: "app2", role: "crypto-user" },
        };
        const tally = tallyApprovals(changed, [rsa(two), rsa(three), "no signature", ""], policy);
        expect([tally.approved, tally.ignored.length]).toEqual([[], 4]);
    });

    test("count among thousands of files that are none, and name a few of those", () => {
        const junk = Array.from({ length: 3000 }, (_, index) => `${index}`);
        const tally = tallyApprovals(manifest, [...junk, rsa(two)], policy);
        expect([tally.approved, tally.ignored.length]).toEqual([["admin2"], 8]);
    });

    test("count distinct approvers, whoever signs how often", async () => {
        const texts = approvers.map((approver) => rsa(approver));
        const strangers = makeApprovers(1).map((approver) => rsa(approver));
        await fc.assert(
            fc.property(
                fc.array(fc.nat(approvers.length), { maxLength: 10 }),
                fc.integer({ min: 2, max: 5 }),
                fc.boolean(),
                (signers, user, requesterMayApprove) => {
                    const signatures = signers.map((index) => [...texts, ...strangers][index] ?? "");
                    const own = { ...policy, approvals: { user, quorum: user }, requesterMayApprove };
                    const tally = tallyApprovals(manifest, signatures, own);
                    const counted = new Set(
                        signers.filter((index) => index < 5 && (requesterMayApprove || index > 0)),
                    );
                    expect(tally.approved).toHaveLength(counted.size);
                    expect(tally.isApproved).toBe(counted.size >= user);
                    expect(tally.approved.length + tally.remaining.length).toBe(requesterMayApprove ? 5 : 4);
                },
            ),
            { numRuns: 100 },
        );
    });
});
