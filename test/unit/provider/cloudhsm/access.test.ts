/** Tests which changes of a QuorumPolicy's approvers are shown, and which are refused. */
import { describe, expect, it } from "@jest/globals";
import { describeQuorumAccess } from "../../../../provider/cloudhsm/access";
import { quorumPolicy } from "../../../../provider/cloudhsm/quorum-policy";
import { UNKNOWN } from "../../../../provider/engine/resource";
import { admitsCaller } from "../../../../provider/shared/access/admits";
import { makeApprovers } from "../../../support/cloudhsm/quorum";
import { toText } from "../../../support/shared/results";

const keys = makeApprovers(6).map(({ publicPem }) => publicPem);
const [alice, bob, carol, dave, erin, frank] = ["Alice", "bob", "carol", "dave", "erin", "frank"].map(
    (username, index) => ({ username, quorumKey: keys[index] }),
);
const sshKeys = ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJUlbMZnLSf2Q3NvGfGFb4XjhkIMOFDIXUHHxi0u8a2w"];
const deployed = {
    cluster: "cluster-likphkxygsn",
    approvers: [{ ...alice, sshKeys }, bob, carol],
    approvals: { user: 2, quorum: 2 },
};
const aliceWithNewKey = { ...alice, sshKeys, quorumKey: frank?.quorumKey };

function check(change: object, last: object = deployed): { refusal: string; note: string } {
    const { failures, note } = quorumPolicy.check({ ...deployed, ...change }, new Date(), last);
    return { refusal: failures.map(({ reason }) => reason.replace(/\s+/g, " ")).join(), note: toText(note) };
}

it("too few spare approvers and a leftover `allowLockout` are warnings about the program", () => {
    const warn = (change: object) => quorumPolicy.check({ ...deployed, ...change }, new Date(), deployed);
    const { warnings, note } = warn({ allowLockout: "old" });
    expect(warnings?.join("\n")).toMatch(/^Approvals .* need 2 of 3 [^]*confirms no lock-out/);
    expect(toText(note)).toBe("");
    expect(warn({ approvers: [...deployed.approvers, dave] }).warnings).toEqual([]);
});

describe("a change of the approvers", () => {
    it.each<[string, object, RegExp]>([
        ["no change", {}, /^$/],
        [
            "another order and case",
            { approvers: [carol, bob, { ...alice, sshKeys, username: "ALICE" }] },
            /^$/,
        ],
        ["a new approver", { approvers: [...deployed.approvers, dave] }, /\+ dave: /],
        ["a removed approver", { approvers: deployed.approvers.slice(0, 2) }, /- carol: /],
        [
            "a removed SSH key",
            { approvers: [alice, bob, carol], protect: ["alice"] },
            /- alice: for manifests/,
        ],
        [
            "too few who stay",
            { approvers: [bob, dave, erin] },
            /keeps 1 with the same key, and changing a user takes 2/,
        ],
        [
            "another cluster",
            { cluster: "cluster-abcdefg2345", approvers: [dave, erin] },
            /gain access\n\+ dave, erin: /,
        ],
        ["unknown approvers", { approvers: UNKNOWN }, /might lock everybody out/],
        [
            "an unknown key",
            { approvers: [{ ...alice, quorumKey: UNKNOWN }, bob, carol], protect: ["alice"] },
            /might lock alice out/,
        ],
        [
            "an unknown item of protect",
            { approvers: [bob, carol], protect: [UNKNOWN] },
            /Not known yet: an item of `protect`/,
        ],
    ])("passes with %s", (_name, change, note) => {
        expect(check(change)).toEqual({ refusal: "", note: expect.stringMatching(note) });
    });

    it.each<[string, object, RegExp]>([
        ["one gets another key", { approvers: [aliceWithNewKey, bob, carol] }, /would lock out alice/],
        ["all are replaced", { approvers: [dave, erin] }, /would lock out everybody/],
        [
            "a protected one is removed",
            { approvers: [bob, carol], protect: ["Alice"] },
            /would lock out alice/,
        ],
        [
            "a protected one keeps only an SSH key",
            { approvers: [aliceWithNewKey, bob, carol], protect: ["alice"] },
            /would lock out alice/,
        ],
        ["protect is misspelt", { protect: ["carl"] }, /write carol instead of carl/],
        [
            "too few remain, whatever protect is",
            { approvals: { user: 4, quorum: 4 }, protect: UNKNOWN },
            /only 3 approvers/,
        ],
    ])("is refused if %s", (_name, change, refusal) => {
        expect(check(change).refusal).toMatch(refusal);
    });

    it("passes with the refusal's allowLockout, which does not confirm the next change", () => {
        const change = { approvers: [dave, erin] };
        const allowLockout = /allowLockout: "(.+?)"/.exec(check(change).refusal)?.[1];
        expect(check({ ...change, allowLockout }).refusal).toBe("");
        expect(check({ allowLockout }, { ...deployed, ...change }).refusal).toMatch(/lock out everybody/);
    });
});

describe("describeQuorumAccess", () => {
    it("says who approves", () => {
        const state = { ...deployed, pending: [], isSettled: true };
        const gates = describeQuorumAccess("quorum", state)?.gates ?? [];
        const admits = (approver: string) =>
            gates.map((gate) => admitsCaller(gate, { approver }, new Date()));
        expect([admits("alice"), admits("dave")]).toEqual([[true], [false]]);
    });

    it.each([undefined, {}, { ...deployed, approvers: { ciphertext: "v1:…" } }])(
        "cannot read %#",
        (state) => {
            expect(describeQuorumAccess("quorum", state)).toBeUndefined();
        },
    );
});
