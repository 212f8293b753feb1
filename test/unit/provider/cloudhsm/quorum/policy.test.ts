/** Policies of approvals, and operations that would leave nobody to approve. */
import { describe, expect, test } from "@jest/globals";
import { generateKeyPairSync } from "node:crypto";
import * as fc from "fast-check";
import {
    getRequiredApprovals,
    normalizePolicy,
    policyDigest,
    validatePolicy,
    listPolicyWarnings,
    readPolicy,
    type ApprovalPolicy,
} from "../../../../../provider/cloudhsm/quorum/policy";
import { quorumPolicy } from "../../../../../provider/cloudhsm/quorum-policy";
import { listAvailableAdmins, findLockouts } from "../../../../../provider/cloudhsm/quorum/lockout";
import type { HsmOperation } from "../../../../../provider/cloudhsm/operation/operation";
import { hsmUser, makeApprovers, policyOf } from "../../../../support/cloudhsm/quorum";

const approvers = makeApprovers(5);
const policy = policyOf(approvers);
const kinds = (given: ApprovalPolicy): string[] => validatePolicy(given).map(({ kind }) => kind);
const SSH = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJUlbMZnLSf2Q3NvGfGFb4XjhkIMOFDIXUHHxi0u8a2w";

describe("a policy", () => {
    test("has the same digest however it is written, and another one for another key, number or exclusion", () => {
        const [first, ...others] = policy.approvers;
        if (first === undefined) throw new Error("no approvers");
        const rewritten: ApprovalPolicy = {
            requesterMayApprove: true,
            approvals: { quorum: 2, user: 2 },
            approvers: [...others, { ...first, username: "ADMIN1", quorumKey: `${first.quorumKey}\n` }],
        };
        expect(policyDigest(rewritten)).toBe(policyDigest(policy));
        expect(policyDigest(readPolicy(JSON.stringify(policy)))).toBe(policyDigest(policy));
        const changed: ApprovalPolicy[] = [
            { ...policy, requesterMayApprove: false },
            { ...policy, approvals: { user: 3, quorum: 2 } },
            { ...policy, approvers: others },
            { ...policy, approvers: [...others, { ...first, sshKeys: [SSH] }] },
        ];
        expect(new Set([policy, ...changed].map(policyDigest)).size).toBe(5);
    });

    test.each<[string, ApprovalPolicy, string[]]>([
        ["is taken with 2 of 5", policy, []],
        ["is taken with 5 of 5", { ...policy, approvals: { user: 5, quorum: 5 } }, []],
        ["is taken where quorum is higher", { ...policy, approvals: { user: 2, quorum: 3 } }, []],
        [
            "is refused where it is lower",
            { ...policy, approvals: { user: 3, quorum: 2 } },
            ["quorum-not-highest"],
        ],
        [
            "is refused where it is lower than the cluster's own",
            { ...policy, approvals: { user: 2, quorum: 2, cluster: 3 } },
            ["quorum-not-highest"],
        ],
        [
            "is refused with 5 of 5 where whoever asks may not approve",
            { ...policy, approvals: { user: 2, quorum: 5 }, requesterMayApprove: false },
            ["too-few-approvers"],
        ],
        ["is refused with 6 of 5", { ...policy, approvals: { user: 2, quorum: 6 } }, ["too-few-approvers"]],
        ["is refused with 1", { ...policy, approvals: { user: 1, quorum: 2 } }, ["out-of-range"]],
        ["is refused with 9", { ...policy, approvals: { user: 2, quorum: 9 } }, ["out-of-range"]],
        [
            "is refused with one key for two people",
            policyOf([...approvers, { username: "eve", publicPem: approvers[0]?.publicPem ?? "" }]),
            ["repeated-key"],
        ],
        [
            "is refused with names that differ by case",
            policyOf([...approvers, { username: "Admin1", publicPem: makeApprovers(1)[0]?.publicPem ?? "" }]),
            ["repeated-name"],
        ],
        [
            "is refused with a key of 3072 bits",
            policyOf([
                ...approvers,
                { username: "eve", publicPem: makeApprovers(1, 3072)[0]?.publicPem ?? "" },
            ]),
            ["key"],
        ],
        [
            "is refused with an elliptic key",
            policyOf([...approvers, { username: "eve", publicPem: ellipticKey() }]),
            ["key"],
        ],
        [
            "is refused with a private key",
            policyOf([...approvers, { username: "eve", publicPem: makeApprovers(1)[0]?.privatePem ?? "" }]),
            ["key"],
        ],
        [
            "is refused with an SSH key that is none",
            {
                ...policy,
                approvers: policy.approvers.map((one) => ({ ...one, sshKeys: ["ssh-ed25519 AAAA"] })),
            },
            Array.from({ length: 5 }, () => "key"),
        ],
        [
            "is refused with one SSH key for two people",
            {
                ...policy,
                approvers: policy.approvers.map((one, index) =>
                    index < 2 ? { ...one, sshKeys: [SSH] } : one,
                ),
            },
            ["repeated-key"],
        ],
    ])("%s", (_what, given, refused) => {
        expect(kinds(given)).toEqual(refused);
    });

    test("warns below two approvers more than needed", () => {
        expect(listPolicyWarnings({ ...policy, approvals: { user: 3, quorum: 3 } })).toEqual([]);
        expect(listPolicyWarnings({ ...policy, approvals: { user: 2, quorum: 4 } })).toEqual([
            "Approvals for quorum need 4 of 5 approvers: once 2 of them are lost, nobody can administer the cluster. Register at least 6.",
        ]);
        const all = { user: 3, quorum: 3 };
        expect(listPolicyWarnings({ ...policy, approvals: all, requesterMayApprove: false })).toEqual([
            expect.stringMatching(/^Approvals for user and quorum need 3 of 4 approvers/),
        ]);
    });

    test.each([
        [
            "user",
            { quorum: 2 },
            /^This is not a valid approval policy.*without it, a single administrator could create/,
        ],
        [
            "quorum",
            { user: 2 },
            /^This is not a valid approval policy.*without it, a single administrator could lower/,
        ],
    ])("needs a number of approvals for %s, and says why", (_service, approvals, reason) => {
        expect(() => readPolicy(JSON.stringify({ ...policy, approvals }))).toThrow(reason);
        const { failures } = quorumPolicy.check(
            { cluster: "cluster-likphkxygsn", ...policy, approvals },
            new Date(),
            {},
        );
        expect(failures).toEqual([
            {
                property: `approvals.${_service}`,
                reason: expect.stringContaining("without it, a single administrator"),
            },
        ]);
    });

    test("says why quorum is not below the others", () => {
        expect(() => readPolicy(JSON.stringify({ ...policy, approvals: { user: 3, quorum: 2 } }))).toThrow(
            "The service user requires 3 approvals, but the service quorum only 2: a smaller group could first lower the number for user. Set quorum to at least 3.",
        );
    });

    test("is read from JSON, and repeats nothing of what it refuses", () => {
        expect(readPolicy(JSON.stringify(policy))).toEqual(normalizePolicy(policy));
        const strange = { ...policy, "\u001b[2J": 1 };
        expect(() => readPolicy(JSON.stringify(strange))).toThrow(
            /^This is not a valid approval policy; nothing/,
        );
        const misnamed = { ...policy, approvers: [{ username: "a b", quorumKey: "" }, ...policy.approvers] };
        expect(() => readPolicy(JSON.stringify(misnamed))).toThrow(
            /\(see approvers\.0\.username\).*at most 31 letters, digits and underscores/,
        );
        const twice = JSON.stringify(policy).replace("{", '{"approvals":{"user":2,"quorum":2},\n');
        expect(() => readPolicy(twice)).toThrow('has a duplicate key "approvals" at line 2');
        expect(() => readPolicy(JSON.stringify({ ...policy, approvals: { user: 9, quorum: 2 } }))).toThrow(
            "The approval policy is refused, and nothing was changed: Invalid number of approvals for the service user: 9. Use 2 to 8.",
        );
    });
});

test("an operation needs what the cluster says, and never fewer than the policy", () => {
    expect(getRequiredApprovals("user", policy)).toBe(2);
    expect(getRequiredApprovals("user", policy, 3)).toBe(3);
    expect(getRequiredApprovals("user", policy, 1)).toBe(2);
    expect(getRequiredApprovals("cluster", { approvals: { user: 2, quorum: 4 } })).toBe(4);
});

describe("an operation that would leave too few approvers", () => {
    const users = [
        ...["admin1", "admin2", "admin3"].map((name) => hsmUser(name)),
        hsmUser("locked", { isLocked: true }),
        hsmUser("keyless", { hasQuorumKey: false }),
        hsmUser("partial", { clusterCoverage: "partial" }),
        hsmUser("app", { role: "crypto-user" }),
    ];
    const named = {
        approvers: [1, 2, 3, 4, 5, 6].map((index) => ({ username: `admin${index}`, quorumKey: "" })),
    };
    const raise = (value: number): HsmOperation => ({ action: "setQuorumValue", service: "quorum", value });
    const remove = (username: string, role: "admin" | "crypto-user" = "admin"): HsmOperation => ({
        action: "deleteUser",
        username,
        role,
    });

    test("counts only who can approve now", () => {
        expect(listAvailableAdmins(users)).toEqual(["admin1", "admin2", "admin3"]);
    });

    test.each<[string, HsmOperation, number, boolean, string[]]>([
        ["deletes an approver with one to spare", remove("admin3"), 2, true, []],
        ["deletes an approver who is needed", remove("ADMIN3"), 3, true, ["lockout"]],
        ["deletes an approver, less whoever asks", remove("admin3"), 2, false, ["lockout"]],
        ["deletes somebody else", remove("keyless"), 3, true, []],
        ["deletes a crypto user of an approver's name", remove("admin3", "crypto-user"), 3, true, []],
        ["raises to all", raise(3), 2, true, []],
        ["raises beyond all", raise(4), 2, true, ["lockout"]],
        ["raises to all, less whoever asks", raise(3), 2, false, ["lockout"]],
        ["lowers what cannot be reached any more", raise(2), 1, true, []],
        ["ends the quorum", raise(1), 1, true, []],
    ])("%s", (_what, operation, value, requesterMayApprove, refused) => {
        const state = { users, values: { user: value, quorum: 2 } };
        const faults = findLockouts(operation, state, { ...named, requesterMayApprove });
        expect(faults.map(({ kind }) => kind)).toEqual(refused);
    });

    test("refuses nothing that may bring an approver back, where there are too few", () => {
        const state = { users, values: { user: 2, quorum: 4 } };
        const kinds = (operation: HsmOperation): readonly string[] =>
            findLockouts(operation, state, named).map(({ kind }) => kind);
        const locked = { username: "locked", role: "admin" } as const;
        expect(kinds({ action: "changePassword", ...locked })).toEqual([]);
        expect(kinds({ action: "removeMfa", ...locked })).toEqual([]);
        expect(kinds({ action: "createUser", username: "admin4", role: "admin" })).toEqual([]);
        expect(kinds(raise(3))).toEqual([]);
        // They can approve again once their password is changed.
        expect(kinds(remove("locked"))).toEqual(["lockout"]);
        expect(kinds(raise(5))).toEqual(["lockout"]);
    });

    test("names who would remain, and what to do", () => {
        const [fault] = findLockouts(remove("admin3"), { users, values: { user: 3 } }, named);
        expect(fault?.problem).toBe(
            "The operation would leave 2 who can approve (admin1, admin2), but 3 approvals are required: nobody could administer the cluster again.",
        );
    });

    test("never passes, whatever is done in whatever order", async () => {
        const step = fc.oneof(
            fc.integer({ min: 1, max: 8 }).map(raise),
            fc.integer({ min: 1, max: 6 }).map((index) => remove(`admin${index}`)),
        );
        await fc.assert(
            fc.property(fc.array(step, { maxLength: 12 }), fc.boolean(), (steps, requesterMayApprove) => {
                let live = [1, 2, 3, 4, 5, 6].map((index) => `admin${index}`);
                let value = 2;
                for (const operation of steps) {
                    const state = {
                        users: live.map((name) => hsmUser(name)),
                        values: { user: 2, quorum: value },
                    };
                    if (findLockouts(operation, state, { ...named, requesterMayApprove }).length > 0)
                        continue;
                    if (operation.action === "setQuorumValue") value = operation.value;
                    else if (operation.action === "deleteUser") {
                        live = live.filter((name) => name !== operation.username);
                    }
                    const able = requesterMayApprove ? live.length : live.length - 1;
                    expect(able).toBeGreaterThanOrEqual(Math.max(value, 2));
                }
            }),
        );
    });
});

function ellipticKey(): string {
    const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    return publicKey.export({ type: "spki", format: "pem" });
}
