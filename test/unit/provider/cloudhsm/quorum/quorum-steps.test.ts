/** What people are told to do: one sentence for all who lack the same, and the way that fits the cluster's quorum. */
import { describe, expect, test } from "@jest/globals";
import type { QuorumPlan } from "../../../../../provider/cloudhsm/quorum/quorum-plan";
import { listManualSteps, type StepContext } from "../../../../../provider/cloudhsm/quorum/quorum-steps";
import { formatSteps } from "../../../../../provider/cloudhsm/message-format";
import { joinNames } from "../../../../../provider/shared/text/join-names";

const approvers = { notAdmin: [], missingOnSomeHsms: [], locked: [], noKey: [] };
const quiet: QuorumPlan = {
    directChanges: [],
    lockout: undefined,
    changesToApprove: [],
    unsupportedServices: [],
    unlistedAdmins: [],
    blockedApprovers: approvers,
};
const free: StepContext = {
    cluster: "cluster-likphkxygsn",
    username: "admin",
    unverified: [],
    values: { user: 1, quorum: 1 },
};
const guarded: StepContext = { ...free, values: { user: 2, quorum: 2 } };
const ten = Array.from({ length: 10 }, (_, index) => `admin${index}`);

describe("the steps that are left to people", () => {
    test("name the CLI as one word for a shell, whatever its folder is called", () => {
        const plan = { ...quiet, blockedApprovers: { ...approvers, noKey: ["alice"] } };
        const [step] = listManualSteps(plan, { ...free, command: "/srv/bob's hsm/cloudhsm-cli" });
        expect(step).toContain("\n      '/srv/bob'\\''s hsm/cloudhsm-cli' interactive --cluster-id");
    });

    test.each<[string, Partial<QuorumPlan>, StepContext, readonly RegExp[]]>([
        ["none", {}, free, []],
        [
            "whoever logs in only names a file",
            { blockedApprovers: { ...approvers, noKey: ["Admin"] } },
            free,
            [/^Admin has no registered key\. Set `quorumKeyFile` to the file of Admin's private key/],
        ],
        [
            "administrators are created, and then register keys",
            { blockedApprovers: { ...approvers, notAdmin: ["alice", "bob"] } },
            free,
            [
                /^alice and bob are not among.*\n {6}user create --username bob --role admin/s,
                /^alice and bob have no registered key/,
            ],
        ],
        [
            "administrators are created by approval once there is a quorum",
            { blockedApprovers: { ...approvers, notAdmin: ["alice"] } },
            guarded,
            [/\{ action: "createUser", username: "alice", role: "admin" \}/, /^alice has no registered key/],
        ],
        [
            "a password lets in",
            { blockedApprovers: { ...approvers, locked: ["alice"] } },
            free,
            [/^alice is locked out.*\n {6}user change-password --username alice --role admin$/s],
        ],
        [
            "a password lets in by approval once there is a quorum",
            { blockedApprovers: { ...approvers, locked: ["alice"] } },
            guarded,
            [/action: "changePassword", username: "alice"/],
        ],
        [
            "a user is made known to every HSM",
            { blockedApprovers: { ...approvers, missingOnSomeHsms: ["alice"] } },
            free,
            [/^alice is missing on some HSMs/],
        ],
        [
            "new keys are registered, also of those who have one",
            { blockedApprovers: { ...approvers, noKey: ["bob"] } },
            { ...free, unverified: ["admin", "alice", "bob"] },
            [
                /^admin has a registered key, but the HSMs do not show which.*quorumKeyFile/,
                /^bob has no registered key.* alice has a new key in the policy.* Each of them must run/,
            ],
        ],
        ["strangers", { unlistedAdmins: ["eve"] }, guarded, [/^eve has a registered key, but is not among/]],
        [
            "a service too many",
            { unsupportedServices: ["cluster"] },
            free,
            [/^The cluster does not support a quorum for .* cluster/],
        ],
        [
            "values that need approvals",
            { changesToApprove: [["quorum", 3]] },
            guarded,
            [/\(quorum: 2, not 3\).*with \{ action: "setQuorumValue", service: "quorum", value: 3 \}\.$/],
        ],
    ])("%s", (_what, plan, setting, expected) => {
        const steps = listManualSteps({ ...quiet, ...plan }, setting);
        expect(steps).toHaveLength(expected.length);
        expected.forEach((pattern, index) => {
            expect(steps[index]).toMatch(pattern);
        });
    });

    test("are as few lines for ten approvers as for two", () => {
        const linesFor = (names: readonly string[]): number =>
            listManualSteps({ ...quiet, blockedApprovers: { ...approvers, noKey: names } }, free)
                .join("\n")
                .split("\n").length;
        expect(linesFor(ten)).toBe(linesFor(ten.slice(0, 2)));
        expect(linesFor(ten)).toBeLessThan(15);
    });

    test("have approvers change their password first, or under quorum by the manual", () => {
        const plan = { ...quiet, blockedApprovers: { ...approvers, noKey: ["erin"] } };
        expect(listManualSteps(plan, free).join()).toMatch(
            /change-password --username erin.*token-sign register/s,
        );
        const underQuorum = listManualSteps(plan, { ...free, values: { user: 2 } }).join();
        expect(underQuorum).toContain("Change your own password");
        expect(underQuorum).not.toContain("change-password");
    });
});

test("lists read as sentences", () => {
    expect([[], ["a"], ["a", "b"], ["a", "b", "c"]].map(joinNames)).toEqual([
        "",
        "a",
        "a and b",
        "a, b and c",
    ]);
    expect(formatSteps(["one"])).toBe("one");
    expect(formatSteps(["one", "two"])).toBe("in this order:\n  1. one\n  2. two");
});
