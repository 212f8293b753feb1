/** What is refused before a token is signed, and before it is spent. */
import { describe, expect, test } from "@jest/globals";
import { sign } from "node:crypto";
import * as fc from "fast-check";
import {
    getTokenExpiry,
    validateToken,
    type ExpectedToken,
    type TokenViolation,
} from "../../../../../provider/cloudhsm/token/token-check";
import {
    readTokenFile,
    type ServiceToken,
    type TokenSignature,
} from "../../../../../provider/cloudhsm/token/token-file";
import { buildTokenApproval } from "../../../../../provider/cloudhsm/token/token-approval";
import type { ApprovalPolicy } from "../../../../../provider/cloudhsm/quorum/policy";
import {
    approvalData,
    makeApprovers,
    policyOf,
    signedBy,
    signersIn,
    tokenText,
} from "../../../../support/cloudhsm/quorum";

const MADE = new Date("2026-03-01T12:00:00Z");
const DATA = approvalData("admin1", MADE);
const QUORUM = approvalData("admin1", MADE, [24, 21, 20], [4]);
const approvers = makeApprovers(5);
const [one, two, three] = approvers as [(typeof approvers)[0], (typeof approvers)[0], (typeof approvers)[0]];
const policy = policyOf(approvers);

function token(signatures: readonly TokenSignature[] = [], more: object = {}, data = DATA): ServiceToken {
    const file = readTokenFile(tokenText(data, signatures, more));
    if (file.kind !== "service") throw new Error("another kind");
    return file;
}

function kinds(faults: readonly TokenViolation[]): string[] {
    return faults.map(({ kind }) => kind);
}

describe("a token before it is signed", () => {
    const expected: ExpectedToken = { requester: "admin1", service: "user", now: MADE };
    const ofQuorum: ExpectedToken = { ...expected, service: "quorum" };
    const later = (seconds: number): ExpectedToken => ({
        ...expected,
        now: new Date(MADE.getTime() + seconds * 1000),
    });

    test.each<[string, ServiceToken, ExpectedToken, string[]]>([
        ["is taken as it was made", token(), expected, []],
        ["is taken at 600 seconds", token(), later(600), []],
        ["is refused at 601 seconds", token(), later(601), ["expired"]],
        ["is taken where the HSMs honour it for longer", token(), { ...later(900), lifetimeMs: 900_000 }, []],
        ["is taken where the HSMs' clocks are a minute ahead", token(), later(-60), []],
        [
            "is as old as the oldest of its records",
            token([], {}, Buffer.concat([DATA, approvalData("admin1", later(60).now, [1])])),
            later(601),
            ["expired"],
        ],
        [
            "is refused where one of its records is somebody else's",
            token([], {}, Buffer.concat([DATA, approvalData("mallory", MADE, [1])])),
            expected,
            ["requester"],
        ],
        ["is refused for another requester", token(), { ...expected, requester: "admin2" }, ["requester"]],
        ["is taken whatever the case of the name", token(), { ...expected, requester: "Admin1" }, []],
        ["is refused for another service", token([], { service: "quorum" }), expected, ["service"]],
        ["is taken as today's guide shows it", token([], { service: "user-management" }), expected, []],
        [
            "is taken with records of version 1",
            token([], {}, approvalData("admin1", MADE, [1], [3], 1)),
            expected,
            [],
        ],
        ["is taken for a quorum value", token([], { service: "quorum" }, QUORUM), ofQuorum, []],
        [
            "is taken with a longer name of that service",
            token([], { service: "quorum-config" }, QUORUM),
            ofQuorum,
            [],
        ],
        [
            "is refused with the long name of another",
            token([], { service: "user-management" }, QUORUM),
            ofQuorum,
            ["service"],
        ],
        ["is refused for a key service", token([], { service: "key-usage" }), expected, ["service"]],
        ["is refused where it is not its data's digest", token([], { token: "AAAA" }), expected, ["digest"]],
        [
            "is refused for another requester, also in an accepted version",
            token([], {}, approvalData("mallory", MADE, [1], [3], 3)),
            { ...expected, accepted: ["version-3", "format"] },
            ["requester"],
        ],
        [
            "is refused where its data is a manifest in UTF-16",
            token([], {}, Buffer.from('\uFEFF{"operation":{},"nonce":""}', "utf16le")),
            { ...expected, accepted: ["format"] },
            ["disguised-manifest"],
        ],
        [
            "is refused where its data is the envelope of an SSH signature",
            token([], {}, Buffer.from("SSHSIG\0\0\0\u0011portcullis-quorum")),
            { ...expected, accepted: ["format"] },
            ["disguised-manifest"],
        ],
    ])("%s", (_what, given, setting, refused) => {
        expect(kinds(validateToken(given, setting))).toEqual(refused);
    });

    test.each<[string, ServiceToken, ExpectedToken]>([
        ["format", token([], {}, Buffer.alloc(96, 7)), expected],
        ["version-3", token([], {}, approvalData("admin1", MADE, [1], [3], 3)), expected],
        ["records", token([], {}, approvalData("admin1", MADE, [1, 2, 2])), expected],
        ["time", token(), later(-61)],
        ["time", token([], {}, approvalData("admin1", new Date(0))), expected],
        ["user-number-4", token([], { service: "user" }, QUORUM), expected],
        ["quorum-number-3", token([], { service: "quorum" }), ofQuorum],
        ["quorum-number-3", token([], {}, approvalData("admin1", MADE, [24, 21, 20], [4, 4, 3])), ofQuorum],
        ["user-named-accounts", token([], { service: "accounts" }), expected],
    ])("is signed only once the unfamiliar detail %s is accepted", (name, given, setting) => {
        const faults = validateToken(given, { ...setting, accepted: ["user-number-5"] });
        expect(faults.map(({ remedy }) => /--accept (\S+)\.$/.exec(remedy)?.[1])).toEqual([name]);
        expect(validateToken(given, { ...setting, accepted: [name] })).toEqual([]);
    });

    test("ends ten minutes after it was made", () => {
        expect(getTokenExpiry({ approvalData: DATA }, undefined, MADE)?.toISOString()).toBe(
            "2026-03-01T12:10:00.000Z",
        );
    });
});

describe("the file that spends a token", () => {
    /** Whose signatures are taken, and why others are not. */
    const judged = (signatures: readonly TokenSignature[], by: ApprovalPolicy = policy, needed = 2) => {
        const setting = { requester: "admin1", policy: by, needed };
        const {
            text,
            approvers: taken,
            ignored,
        } = buildTokenApproval(tokenText(DATA), token(), signatures, setting);
        expect(text !== undefined).toBe(taken.length === needed);
        return [...taken, ...kinds(ignored)];
    };
    const of = (approver: (typeof approvers)[0]): TokenSignature => signedBy(approver, DATA);

    test("takes signatures of two approvers, the requester's among them", () => {
        expect(judged([of(one), of(two)])).toEqual(["admin1", "admin2"]);
        expect(judged([])).toEqual([]);
    });

    test("takes no signature again under another name, as the documented example has it", () => {
        expect(judged([of(two), { ...of(two), username: "admin3" }])).toEqual(["admin2", "signature"]);
    });

    test("takes one key once, and one name once", () => {
        const shared = policyOf([one, two, { ...two, username: "admin3" }]);
        expect(judged([of(two), { ...of(two), username: "admin3" }], shared)).toEqual([
            ...["admin2", "repeated-key"],
        ]);
        expect(judged([of(two), { ...of(two), username: "ADMIN2" }])).toEqual(["admin2"]);
    });

    test("takes none of an unknown signer, or of a requester who is excluded", () => {
        expect(judged([of(two), { ...of(three), username: "mallory" }])).toEqual([
            "admin2",
            "unknown-signer",
        ]);
        const excluding = { ...policy, requesterMayApprove: false };
        expect(judged([of(one), of(two)], excluding)).toEqual(["admin2", "requester-excluded"]);
        expect(judged([of(two), of(three)], excluding)).toEqual(["admin2", "admin3"]);
    });

    test("takes none by a key of another size or kind", () => {
        const [large] = makeApprovers(1, 3072) as [(typeof approvers)[0]];
        const named = { ...large, username: "admin2" };
        expect(judged([of(named), of(three)])).toEqual(["admin3", "size"]);
        expect(judged([of(named), of(three)], policyOf([one, named, three]))).toEqual(["admin3", "key"]);
    });

    test("takes none over the token's own digest, and says so", () => {
        const { token: digest } = token();
        const twice = { username: "admin2", signature: sign("sha256", digest, two.key) };
        expect(judged([twice, of(three)])).toEqual(["admin3", "double-hashed"]);
    });

    test("takes none over another token", () => {
        const other = approvalData("admin1", new Date(MADE.getTime() + 1000));
        expect(judged([signedBy(two, other), of(three)])).toEqual(["admin3", "signature"]);
    });

    test("is found approved among thousands of others' signatures, of which a few are told", () => {
        const one = of(two);
        const junk = Array.from({ length: 3000 }, (_, index) => ({ ...one, username: `eve${index}` }));
        const setting = { requester: "admin1", policy, needed: 2 };
        const made = buildTokenApproval(tokenText(DATA), token(), [...junk, of(two), of(three)], setting);
        expect([made.approvers, made.ignored.length]).toEqual([["admin2", "admin3"], 8]);
    });

    test("counts approvers and nothing else, whatever is offered in whatever order", async () => {
        // Signing is slow: each signature is made once.
        const good = approvers.map(of);
        const bad = approvers.map(({ username }, index) => ({
            username,
            signature: good[(index + 1) % good.length]?.signature ?? Buffer.alloc(0),
        }));
        const offer = fc.record({
            index: fc.nat(approvers.length - 1),
            kind: fc.constantFrom("good", "bad", "stranger"),
        });
        await fc.assert(
            fc.property(
                fc.array(offer, { maxLength: 12 }),
                fc.integer({ min: 2, max: 5 }),
                (offers, needed) => {
                    const offered = offers.map(({ index, kind }): TokenSignature => {
                        const one = (kind === "bad" ? bad : good)[index];
                        if (one === undefined) throw new Error("no such approver");
                        return kind === "stranger" ? { ...one, username: "stranger" } : one;
                    });
                    const signers = new Set(
                        offers.filter(({ kind }) => kind === "good").map(({ index }) => index),
                    );
                    const setting = { requester: "admin1", policy, needed };
                    const made = buildTokenApproval(tokenText(DATA), token(), offered, setting);
                    expect(made.text !== undefined).toBe(signers.size >= needed);
                    expect(new Set(made.approvers).size).toBe(Math.min(signers.size, needed));
                    if (made.text === undefined) return;
                    expect(signersIn(made.text, policy)).toEqual(made.approvers);
                },
            ),
            { numRuns: 150 },
        );
    });
});
