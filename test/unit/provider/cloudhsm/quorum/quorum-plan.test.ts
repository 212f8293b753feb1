/** What a policy asks of a cluster: what is raised at once, in which order, and what is left to people. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { getHighestQuorum, listAvailableAdmins } from "../../../../../provider/cloudhsm/quorum/lockout";
import { planQuorum, type QuorumPlan } from "../../../../../provider/cloudhsm/quorum/quorum-plan";
import {
    countEligibleApprovers,
    validatePolicy,
    type ApprovalPolicy,
} from "../../../../../provider/cloudhsm/quorum/policy";
import type { QuorumValues } from "../../../../../provider/cloudhsm/session";
import { hsmUser } from "../../../../support/cloudhsm/quorum";

const policy: ApprovalPolicy = {
    approvers: ["alice", "bob", "carol"].map((username) => ({ username, quorumKey: "" })),
    approvals: { quorum: 3, user: 2 },
};
const all = ["Alice", "bob", "carol"].map((name) => hsmUser(name));
const none: QuorumValues = { user: 1, quorum: 1, cluster: 1 };
const quiet: QuorumPlan = {
    directChanges: [],
    lockout: undefined,
    changesToApprove: [],
    unsupportedServices: [],
    unlistedAdmins: [],
    blockedApprovers: { notAdmin: [], missingOnSomeHsms: [], locked: [], noKey: [] },
};

describe("the plan of a quorum", () => {
    test.each<[string, ApprovalPolicy["approvals"], QuorumValues, Partial<QuorumPlan>]>([
        ["does nothing where all is so", { user: 2, quorum: 3 }, { user: 2, quorum: 3, cluster: 1 }, {}],
        [
            "raises what anybody can, and the service that guards the others last",
            { quorum: 3, cluster: 3, user: 2 },
            none,
            {
                directChanges: [
                    ["user", 2],
                    ["cluster", 3],
                    ["quorum", 3],
                ],
            },
        ],
        [
            "continues after the first value",
            { user: 2, quorum: 3 },
            { ...none, user: 2 },
            { directChanges: [["quorum", 3]] },
        ],
        [
            "lowers nothing, though anybody could",
            { user: 2, quorum: 3 },
            { ...none, user: 3 },
            { directChanges: [["quorum", 3]], changesToApprove: [["user", 2]] },
        ],
        [
            "has quorum raised before the others by operations",
            { user: 3, quorum: 3 },
            { user: 2, quorum: 2, cluster: 1 },
            {
                changesToApprove: [
                    ["quorum", 3],
                    ["user", 3],
                ],
            },
        ],
        [
            "has quorum lowered after the others by operations",
            { user: 2, quorum: 2 },
            { user: 3, quorum: 3, cluster: 1 },
            {
                changesToApprove: [
                    ["user", 2],
                    ["quorum", 2],
                ],
            },
        ],
        [
            "knows a service that the cluster does not have",
            { user: 2, quorum: 3, cluster: 2 },
            { user: 2, quorum: 3 },
            { unsupportedServices: ["cluster"] },
        ],
    ])("%s", (_what, approvals, values, expected) => {
        expect(planQuorum({ ...policy, approvals }, { users: all, values })).toEqual({
            ...quiet,
            ...expected,
        });
    });

    test("names who cannot approve by what they lack, and who would count without being an approver", () => {
        const names = ["alice", "bob", "carol", "dave", "erin"];
        const wide = { ...policy, approvers: names.map((username) => ({ username, quorumKey: "" })) };
        const users = [
            hsmUser("ALICE"),
            hsmUser("bob", { hasQuorumKey: false }),
            hsmUser("carol", { role: "crypto-user" }),
            hsmUser("dave", { isLocked: true }),
            hsmUser("erin", { clusterCoverage: "inconsistent" }),
            hsmUser("mallory"),
            hsmUser("keyless", { hasQuorumKey: false }),
        ];
        expect(planQuorum(wide, { users, values: { user: 2, quorum: 3 } })).toEqual({
            ...quiet,
            blockedApprovers: {
                notAdmin: ["carol"],
                missingOnSomeHsms: ["erin"],
                locked: ["dave"],
                noKey: ["bob"],
            },
            unlistedAdmins: ["mallory"],
        });
    });

    test("would lock everybody out with fewer approvers than needed, whoever else has a key", () => {
        const users = [...all.slice(0, 2), hsmUser("mallory")];
        expect(planQuorum(policy, { users, values: none }).lockout).toEqual({
            needed: 3,
            available: ["Alice", "bob"],
        });
    });

    test("leaves whoever asks out where they may not approve", () => {
        const strict = { ...policy, requesterMayApprove: false };
        expect(planQuorum(strict, { users: all, values: none }).lockout?.needed).toBe(3);
    });
});

describe("whoever follows the plan, whatever the cluster is like", () => {
    const names = Array.from({ length: 9 }, (_, index) => `admin${index}`);
    const value = fc.integer({ min: 1, max: 8 });
    const user = fc.record({
        username: fc.constantFrom(...names),
        role: fc.constantFrom("admin", "admin", "crypto-user"),
        isLocked: fc.boolean(),
        hasQuorumKey: fc.constantFrom(true, true, false),
        hasMfa: fc.constant(false),
        clusterCoverage: fc.constantFrom("full", "full", "inconsistent"),
    });
    const state = fc.record({
        users: fc.uniqueArray(user, { selector: ({ username }) => username, maxLength: 9 }),
        values: fc.record({ user: value, quorum: fc.oneof(fc.constant(1), value), cluster: value }),
    });
    const wanted = fc
        .record({
            approvers: fc.subarray(names, { minLength: 2 }),
            approvals: fc.record(
                {
                    user: fc.integer({ min: 2, max: 8 }),
                    quorum: fc.integer({ min: 2, max: 8 }),
                    cluster: value,
                },
                { requiredKeys: ["user", "quorum"] },
            ),
            requesterMayApprove: fc.boolean(),
        })
        .map(({ approvers, ...more }): ApprovalPolicy => ({
            ...more,
            approvers: approvers.map((username) => ({ username, quorumKey: "" })),
        }))
        // Their keys are not what this is about.
        .filter((one) => validatePolicy(one).every(({ kind }) => kind === "key"));

    test("lowers no value, and asks for no more approvals than there are who can give them", async () => {
        await fc.assert(
            fc.property(wanted, state, (one, { users, values }) => {
                const { directChanges, lockout } = planQuorum(one, { users, values });
                if (lockout !== undefined) return;
                const live = listAvailableAdmins(users).filter((name) =>
                    one.approvers.some(({ username }) => username === name),
                );
                for (const [service, raised] of directChanges) {
                    expect(raised).toBeGreaterThan(values[service]);
                    expect(countEligibleApprovers(one, live.length)).toBeGreaterThanOrEqual(raised);
                }
                const before = getHighestQuorum(values);
                const after = getHighestQuorum({ ...values, ...Object.fromEntries(directChanges) });
                if (after > before) expect(live.length).toBeGreaterThanOrEqual(after);
            }),
            { numRuns: 2_000 },
        );
    });

    test("may be killed after any value: the next plan continues, and nothing is set once quorum is", async () => {
        await fc.assert(
            fc.property(wanted, state, fc.nat(3), (one, { users, values }, killed) => {
                const { directChanges, lockout } = planQuorum(one, { users, values });
                if (lockout !== undefined) return;
                const reached = { ...values, ...Object.fromEntries(directChanges.slice(0, killed)) };
                const next = planQuorum(one, { users, values: reached });
                expect(next.lockout).toBeUndefined();
                expect(next.directChanges).toEqual(directChanges.slice(killed));
                const guards = directChanges.findIndex(([service]) => service === "quorum");
                expect(guards).toBe(directChanges.length - 1);
            }),
            { numRuns: 2_000 },
        );
    });

    test("finds no quorum below the other values once its operations are done as well, nor on the way", async () => {
        await fc.assert(
            fc.property(wanted, state, (one, { users, values }) => {
                const { directChanges, lockout, changesToApprove } = planQuorum(one, { users, values });
                // The cluster's own service may be left out of the policy.
                if (lockout !== undefined || values.user > values.quorum) return;
                let now = { ...values, ...Object.fromEntries(directChanges) };
                for (const [service, changed] of changesToApprove) {
                    now = { ...now, [service]: changed };
                    expect(now.quorum).toBeGreaterThanOrEqual(now.user);
                }
                expect(now).toMatchObject({ ...one.approvals });
            }),
            { numRuns: 2_000 },
        );
    });
});
