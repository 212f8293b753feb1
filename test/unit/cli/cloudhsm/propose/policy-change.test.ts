/** What an approver is told of a changed policy: every change, in plain words. */
import { describe, expect, test } from "@jest/globals";
import { createPublicKey, generateKeyPairSync } from "node:crypto";
import * as fc from "fast-check";
import { getKeyId } from "../../../../../provider/cloudhsm/quorum/approver-key";
import { policyDigest, type ApprovalPolicy } from "../../../../../provider/cloudhsm/quorum/policy";
import {
    describePolicyChanges,
    describeApprovalCounts,
    listSharedApprovers,
} from "../../../../../cli/cloudhsm/propose/policy-change";
import { computeSshFingerprint } from "../../../../../provider/ssh/public-key";
import { makeApprovers, policyOf } from "../../../../support/cloudhsm/quorum";
import { sshKeyLine } from "../../../../support/ssh/ssh-signatures";

const keys = makeApprovers(4).map(({ publicPem }) => publicPem);
const nameOf = (index: number): string => `${getKeyId(createPublicKey(keys[index] ?? "")).slice(0, 16)}…`;
const lines = [1, 2].map(() => sshKeyLine(generateKeyPairSync("ed25519").publicKey));
const [line = "", other = ""] = lines;
const alice = { username: "alice", quorumKey: keys[0] ?? "", sshKeys: [line] };
const bob = { username: "bob", quorumKey: keys[1] ?? "" };
const policy: ApprovalPolicy = { approvers: [alice, bob], approvals: { user: 2, quorum: 3 } };

describe("the change of a policy", () => {
    test.each<[string, ApprovalPolicy, string[]]>([
        ["the same in another order", { ...policy, approvers: [bob, { ...alice, username: "Alice" }] }, []],
        [
            "an approver more",
            { ...policy, approvers: [alice, bob, { username: "mallory", quorumKey: keys[2] ?? "" }] },
            [`mallory is a new approver, with the key ${nameOf(2)}`],
        ],
        [
            "another name for a key",
            { ...policy, approvers: [alice, { ...bob, username: "rob", sshKeys: [other] }] },
            [
                `rob is a new approver, with the key ${nameOf(1)}, which was bob's and ${computeSshFingerprint(other)}`,
                "bob is no longer an approver",
            ],
        ],
        [
            "other keys",
            { ...policy, approvers: [{ ...alice, quorumKey: keys[3] ?? "", sshKeys: [other] }, bob] },
            [
                `alice has a different key for the HSMs: ${nameOf(3)} instead of ${nameOf(0)}`,
                `alice can also approve with the SSH key ${computeSshFingerprint(other)}`,
                `alice can no longer approve with the SSH key ${computeSshFingerprint(line)}`,
            ],
        ],
        [
            "other numbers",
            { ...policy, approvals: { user: 3, quorum: 2, cluster: 2 } },
            [
                "3 approvals are required to create, change or delete users: more than the 2 before",
                "2 approvals are required to change how many approvals are needed: fewer than the 3 before",
                "2 approvals are required to change the cluster's settings: not set before",
            ],
        ],
        [
            "a requester who may not approve",
            { ...policy, requesterMayApprove: false },
            ["requesters may no longer approve their own operations"],
        ],
        [
            "a key written twice",
            { ...policy, approvers: [{ ...alice, sshKeys: [line, line] }, bob] },
            ["only the formatting differs: approvers, keys and numbers are the same"],
        ],
    ])("is told: %s", (_what, after, changes) => {
        expect(describePolicyChanges(policy, after)).toEqual(changes);
    });

    test("is told where the cluster's settings have no number any longer", () => {
        const before = { ...policy, approvals: { ...policy.approvals, cluster: 2 } };
        expect(describePolicyChanges(before, policy)).toEqual([
            "the number of approvals required to change the cluster's settings is no longer set",
        ]);
    });

    test("is told the other way where the requester may approve again", () => {
        expect(describePolicyChanges({ ...policy, requesterMayApprove: false }, policy)).toEqual([
            "requesters may now approve their own operations",
        ]);
    });

    test("is told whenever manifests would name another digest, and only then", async () => {
        const number = fc.integer({ min: 2, max: 4 });
        const approver = fc.record({
            username: fc.constantFrom("alice", "Alice", "bob", "carol"),
            quorumKey: fc.constantFrom(...keys),
            sshKeys: fc.subarray(lines),
        });
        const any: fc.Arbitrary<ApprovalPolicy> = fc.record({
            approvers: fc.uniqueArray(approver, {
                selector: ({ username }) => username.toLowerCase(),
                maxLength: 3,
            }),
            approvals: fc.record({
                user: number,
                quorum: number,
                cluster: fc.option(number, { nil: undefined }),
            }),
            requesterMayApprove: fc.option(fc.boolean(), { nil: undefined }),
        });
        await fc.assert(
            fc.property(any, any, (before, after) => {
                const changes = describePolicyChanges(before, after);
                expect(changes.length === 0).toBe(policyDigest(before) === policyDigest(after));
                expect(changes.join("\n")).not.toContain("only the formatting differs");
            }),
            { numRuns: 500 },
        );
    });
});

test("approvers are shared where they have one key for two clusters, whatever their names", () => {
    const there = policyOf([{ username: "root", publicPem: keys[1] ?? "" }]);
    expect(listSharedApprovers(policy, there)).toEqual(["bob"]);
    expect(listSharedApprovers(policy, policyOf([{ username: "bob", publicPem: keys[2] ?? "" }]))).toEqual(
        [],
    );
});

test("numbers are told for the services that have one", () => {
    expect(describeApprovalCounts({ ...policy, approvals: { quorum: 3, user: 2 } })).toEqual([
        "2 to create, change or delete users",
        "3 to change how many approvals are needed",
    ]);
});
