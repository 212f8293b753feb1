/** An account that is guarded by addresses alone, the way there, and the day on which the calls for CAs are gone. */
import { afterEach, describe, expect, it } from "@jest/globals";
import { AccountMfa, type AccountMfaArgs } from "../../../../../sdk";
import { EC, OFFICE } from "../../../../support/outscale/account-program";
import { canCall } from "../../../../support/outscale/cockpit";
import { accessOf, OUTSIDE, putRule } from "../../../../support/outscale/outscale";
import { shapeOf } from "../../../../support/outscale/staged-account";
import {
    AccountStack,
    deployOnce,
    mfa,
    openDeployed,
} from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS } from "../../../../unit/provider/outscale/provider-process";

const STRANGER = "192.0.2.99";
const addresses = { office: [OFFICE], runner: [OUTSIDE] };
const byAddress =
    (change: AccountMfaArgs = {}) =>
    () =>
        new AccountMfa("account", { addresses, ...change });
const openByAddress = deployOnce(byAddress());
const listAdmitted = ({ account }: AccountStack) =>
    [OFFICE, OUTSIDE, STRANGER].filter((address) => canCall(account, address));
const listCaCalls = ({ calls }: AccountStack) => calls.filter((call) => /Cas?$/.test(call));

describe("an account without certificates", () => {
    afterEach(() => {
        delete process.env.PORTCULLIS_SOURCE_ADDRESS;
    });

    it("is closed to other addresses, stays so and is given back, without a call for CAs", async () => {
        const stack = new AccountStack();
        const found = shapeOf(stack.account);
        stack.account.assumptions.removed = "calls";
        expect(await stack.up(byAddress())).toMatch(
            /- everybody.*\+ 198.51.100.7: with an access key alone \(office\)/s,
        );
        expect([listAdmitted(stack), listCaCalls(stack)]).toEqual([[OFFICE, OUTSIDE], []]);
        expect([await stack.up(byAddress()), listCaCalls(stack)]).toEqual(["", []]);
        expect(await stack.preview(byAddress())).toEqual({ changed: [], printed: "" });
        expect((await stack.startProvider().refresh()).changed).toEqual([]);
        await stack.startProvider().destroy();
        expect(shapeOf(stack.account)).toEqual(found);
    });

    it("has rows for an address that leaves, also without credentials", async () => {
        const [stack, program] = [await openByAddress(), byAddress({ addresses: { runner: [OUTSIDE] } })];
        const row = "- 198.51.100.7: with an access key alone (office)";
        expect((await stack.preview(program, NO_CREDENTIALS)).printed).toContain(row);
        expect(await stack.up(program)).toContain(row);
        expect(listAdmitted(stack)).toEqual([OUTSIDE]);
    });

    it.each([
        ["leaves", { office: [OFFICE] }],
        ["is mistyped", { office: [OFFICE], runner: ["203.0.113.90"] }],
    ])("keeps the rule of Pulumi's address if that %s", async (_how, next) => {
        const stack = await openByAddress();
        expect(await stack.expectEarlyRefusal(byAddress({ addresses: next }))).toContain(
            `no rule admits its address, ${OUTSIDE}`,
        );
        await stack.up(byAddress());
        expect(shapeOf(stack.account)).toEqual(shapeOf((await openByAddress()).account));
    });

    it("stays open if the first program lacks Pulumi's address", async () => {
        const stack = new AccountStack();
        await expect(stack.up(byAddress({ addresses: { office: [OFFICE] } }))).rejects.toThrow(
            "would lock out Pulumi itself",
        );
        expect(listAdmitted(stack)).toContain(OUTSIDE);
    });

    it("stops if the log does not show Pulumi's address, until the printed variable has it", async () => {
        const [stack, program] = [await openByAddress(), byAddress({ addresses: { runner: [OUTSIDE] } })];
        stack.account.assumptions.logDelayMs = 3_600_000;
        expect(await stack.expectRefusal(program)).toMatch(
            /log does not show its address.*PORTCULLIS_SOURCE_ADDRESS/s,
        );
        process.env.PORTCULLIS_SOURCE_ADDRESS = OUTSIDE;
        await stack.up(program);
        expect(listAdmitted(stack)).toEqual([OUTSIDE]);
    });

    it("removes the rule that a killed update has left", async () => {
        const stack = await openByAddress();
        const description = stack.account.ruleDescribed("office").Description.replace("office", "guest");
        putRule(stack.account, { ipRanges: [STRANGER], description });
        await stack.up(byAddress());
        expect(listAdmitted(stack)).toEqual([OFFICE, OUTSIDE]);
    });

    it.each<[AccountMfaArgs, RegExp]>([
        [{ addresses: {} }, /Say who gets in/],
        [{ authority: EC }, /`authority` is for certificates/],
        [{ rules: { office: { ipRanges: [OFFICE] } } }, /`rules` is for certificates/],
        [{ addresses: { backup: [OFFICE] } }, /another rule of the component/],
        [{ addresses: { all: ["0.0.0.0/0"] } }, /other people's addresses/],
        [{ addresses: { office: ["198.51.100.7/24"] } }, /looks like one address/],
    ])("refuses %j", async (change, message) => {
        expect(await new AccountStack().expectRefusal(byAddress(change))).toMatch(message);
    });
});

describe.each(["nothing", "calls"] as const)(
    "the way off certificates, once OUTSCALE has removed %s",
    (removed) => {
        const open = async () => {
            const stack = await openDeployed();
            stack.account.assumptions.removed = removed;
            return stack;
        };

        it.each([[[mfa({ addresses })]], [[]]])(
            "ends every certificate, and admits no stranger (%#)",
            async (before) => {
                const stack = await open();
                for (const program of before) await stack.up(program);
                const holders = stack.copy();
                expect(await stack.up(byAddress())).toMatch(
                    /- (ci, operator|operator, ci): with their certificates/,
                );
                expect([listAdmitted(stack), holders.listAdmitted(stack.account, STRANGER)]).toEqual([
                    [OFFICE, OUTSIDE],
                    [],
                ]);
                expect(stack.account.cas()).toHaveLength(removed === "calls" ? 1 : 0);
                await stack.up(byAddress());
                expect([stack.printed, listCaCalls(stack)]).toEqual(["", []]);
                expect(JSON.stringify(stack.resources)).not.toContain("PRIVATE KEY");
            },
        );

        it("keeps the certificates' rule if no address admits Pulumi", async () => {
            const stack = await open();
            const holders = stack.copy();
            expect(await stack.expectEarlyRefusal(byAddress({ addresses: { office: [OFFICE] } }))).toContain(
                "would lock out Pulumi itself",
            );
            expect(holders.listAdmitted(stack.account)).toEqual(["ci", "operator"]);
            await stack.up(byAddress());
            expect(listAdmitted(stack)).toEqual([OFFICE, OUTSIDE]);
        });
    },
);

describe("a stack with certificates, once the calls for CAs are gone,", () => {
    it("says so once, and is previewed, refreshed, changed and destroyed", async () => {
        const stack = await openDeployed();
        stack.account.assumptions.removed = "calls";
        const { changed, printed } = await stack.preview();
        expect([changed, printed.match(/OUTSCALE has removed its calls for CAs/g)?.length]).toEqual([[], 1]);
        expect((await stack.startProvider().refresh()).changed).toEqual([]);
        await stack.up(mfa({ clients: { operator: EC } }));
        expect(stack.account.ruleDescribed("certificate-1").Cns).toEqual(["operator"]);
        await stack.startProvider().destroy();
        expect(stack.listAdmitted()).toEqual(["everybody"]);
    });

    it("cannot get another CA, and keeps its own", async () => {
        const stack = await openDeployed();
        const before = accessOf(stack.account);
        stack.account.assumptions.removed = "calls";
        await expect(stack.up(mfa({ authority: { ...EC, generation: 2 } }))).rejects.toThrow(
            "Guard the account without certificates",
        );
        expect(accessOf(stack.account)).toEqual(before);
    });

    it("moves from its backup address if certificates no longer work either, but does not drop that", async () => {
        const stack = Object.assign(await openDeployed(), { sourceAddress: OFFICE });
        stack.account.assumptions.removed = "certificates";
        await expect(stack.up(mfa({ backupIpRanges: [STRANGER] }))).rejects.toThrow(
            `no rule admits its address, ${OFFICE}`,
        );
        await stack.up(byAddress());
        expect(listAdmitted(stack)).toEqual([OFFICE, OUTSIDE]);
    });
});
