/** Ca, deleted: never under a rule or its holders, and an adopted one given back. */
import { describe, expect, test } from "@jest/globals";
import { Declarations } from "../../../../../provider/engine/declarations";
import { ca } from "../../../../../provider/outscale/ca/ca";
import { accessOf, putCa, putRule, rejection, setRules } from "../../../../support/outscale/outscale";
import { holders, account, inputs, start, ids, state, useNewAccount } from "./ca-fixture";

useNewAccount();

describe("delete", () => {
    test("deletes, and gone already is as good", async () => {
        const id = putCa(account, inputs.caPem, "p/s ca");
        await ca.delete(id, state(id), start().context);
        expect(ids()).toEqual([]);
        const again = start();
        await ca.delete(id, state(id), again.context);
        expect(again.changes()).toEqual([]);
    });

    test("leaves what this run has made or taken over under another name", async () => {
        const id = putCa(account, inputs.caPem, "p/s ca");
        const process = start();
        await ca.create(inputs, process.context);
        await ca.delete(id, state(id), process.context);
        expect(ids()).toEqual([id]);
        expect(process.changes()).toEqual([]);
    });

    test("leaves the authority that the program declares, where it is the only such one", async () => {
        const id = putCa(account, inputs.caPem, "p/s ca");
        const declared = new Declarations();
        declared.add("outscale:Ca", { inputs, last: {} });
        await ca.delete(id, state(id), { ...start().context, declared });
        expect(ids()).toEqual([id]);
        // A twin of its own is another authority: that one stays.
        const twin = putCa(account, inputs.caPem, "p/s ca");
        await ca.delete(id, state(id), { ...start().context, declared });
        expect(ids()).toEqual([twin]);
        const other = new Declarations();
        other.add("outscale:Ca", { inputs: { ...inputs, description: "another" }, last: {} });
        await ca.delete(twin, state(twin), { ...start().context, declared: other });
        expect(ids()).toEqual([]);
    });

    test("gives an adopted authority its description back, and deletes it not", async () => {
        const id = putCa(account, inputs.caPem, "by hand");
        const created = await ca.create({ ...inputs, adopt: true }, start().context);
        const updated = await ca.update(
            id,
            created.state,
            { ...inputs, description: "new" },
            start().context,
        );
        expect(updated.foundDescription).toBe("by hand");
        await ca.delete(id, updated, start().context);
        expect(account.cas()).toMatchObject([{ CaId: id, Description: "by hand" }]);
        const twin = putCa(account, holders.authorities.b.certificatePem, "p/s b");
        const made = { ...inputs, caPem: holders.authorities.b.certificatePem, description: "p/s b" };
        expect((await ca.create(made, start().context)).state).not.toHaveProperty("foundDescription");
        const named = await ca.create({ ...made, adoptId: twin }, start().context);
        expect(named.state.foundDescription).toBe("p/s b");
    });

    test("is refused while a rule names it", async () => {
        const id = putCa(account, inputs.caPem, "p/s ca");
        const rules = [putRule(account, { caIds: [id] }), putRule(account, { caIds: [id], cns: ["x"] })];
        const before = accessOf(account);
        const process = start();
        expect(await rejection(ca.delete(id, state(id), process.context))).toMatchObject({
            code: "Lockout",
            problem: `Refused to delete the CA ${id}: the access rules ${rules.join(", ")} still name it.`,
            remedy: expect.stringMatching(
                /^Change or delete those rules first\. If an interrupted .* This change was not made\.$/,
            ),
        });
        expect(accessOf(account)).toEqual(before);
        expect(process.changes()).toEqual([]);
    });

    test.each([
        ["p/s account-rule-guests-1", "deleted"],
        ["p/other account-rule-guests-1", "still name it"],
        ["p/s guests", "still name it"],
    ])("of AccountMfa, under a rule described as %j: %s", async (description, outcome) => {
        const id = putCa(account, inputs.caPem, "p/s account-ca-1");
        const ruleId = putRule(account, { caIds: [id], description });
        const own = state(id, { description: "p/s account-ca-1", plan: "account" });
        expect(await ca.delete(id, own, start().context).then(() => "deleted", String)).toContain(outcome);
        expect(account.rules().some((rule) => rule.ApiAccessRuleId === ruleId)).toBe(outcome !== "deleted");
    });

    test.each<[string, string, (ruleId: string) => object, boolean]>([
        ["that no proof lists", "p/s", () => ({}), false],
        ["that a proof lists", "p/s", (ruleId) => ({ rules: [{ ruleId }] }), true],
        ["in `knownRules`", "p/s", (ruleId) => ({ knownRules: [ruleId] }), true],
        ["of another stack", "p/other", () => ({}), true],
    ])("of AccountMfa, beside a backup rule %s", async (_title, stack, toProof, stays) => {
        const id = putCa(account, inputs.caPem, "p/s account-ca-1");
        const description = `${stack} account-backup-rule`;
        const ruleId = putRule(account, { ipRanges: ["198.51.100.0/24"], description });
        const { context } = start();
        context.declared.add("outscale:ApiAccessProof", {
            inputs: { rules: [], ...toProof(ruleId) },
            last: {},
        });
        await ca.delete(id, state(id, { description: "p/s account-ca-1", plan: "account" }), context);
        expect(account.rules().some((rule) => rule.ApiAccessRuleId === ruleId)).toBe(stays);
    });

    test("is refused where a rule names it again by the time of the call, and a holder would be out", async () => {
        const id = putCa(account, inputs.caPem, "p/s ca");
        setRules(account, [{ ipRanges: ["198.51.100.0/24"] }]);
        const process = start({
            sourceAddress: "198.51.100.7",
            after: (call, nth) => {
                if (call === "ReadApiAccessRules" && nth === 1) putRule(account, { caIds: [id] });
            },
        });
        const protect = [
            {
                name: "alice",
                certificatePem: holders.alice.certificatePem,
                authorityPems: [inputs.caPem],
            },
        ];
        expect(await rejection(ca.delete(id, state(id, { protect }), process.context))).toMatchObject({
            name: "LockoutError",
            problem: expect.stringMatching(
                new RegExp(`^This change would lock out alice\\.[^]*delete the CA\\s+${id}\\n`),
            ),
        });
        expect(ids()).toEqual([id]);
    });

    test.each(["lost", "unsent"] as const)("ends well though the first answer is %s", async (fate) => {
        const id = putCa(account, inputs.caPem, "p/s ca");
        const process = start({
            mishap: (call, nth) => (call === "DeleteCa" && nth === 1 ? fate : undefined),
        });
        await ca.delete(id, state(id), process.context);
        expect(ids()).toEqual([]);
    });

    test("passes on a refusal of the service while the authority is still there", async () => {
        const id = putCa(account, inputs.caPem, "p/s ca");
        const process = start({ mishap: (call) => (call === "DeleteCa" ? "refused" : undefined) });
        expect(await rejection(ca.delete(id, state(id), process.context))).toMatchObject({ apiCode: "14" });
        expect(ids()).toEqual([id]);
    });

    test("falls back on the client certificates where the account asks for one", async () => {
        const id = putCa(account, inputs.caPem, "p/s ca");
        const other = putCa(account, holders.authorities.b.certificatePem, "b");
        setRules(account, [{ caIds: [other] }]);
        const process = start();
        await ca.delete(
            id,
            state(id, { clientCertificates: [holders.alice, holders.aliceOfB] }),
            process.context,
        );
        expect(ids()).toEqual([other]);
        expect(process.calls.filter(({ status }) => status === 200).every((call) => call.certificate)).toBe(
            true,
        );
    });
});
