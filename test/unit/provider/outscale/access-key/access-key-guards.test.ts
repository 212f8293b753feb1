/** Adopting an access key never cuts off the provider, replaces the key, or loses its original settings. */
import { expect, it } from "@jest/globals";
import { accessKey } from "../../../../../provider/outscale/access-key/access-key";
import { bindToAccount } from "../../../../../provider/outscale/binding/bind";
import { startProcess } from "../../../../support/outscale/outscale";
import { allow } from "../../../../support/outscale/rights";
import { accountWithClock, dateAfter, inputs, putKey } from "./access-key-fixture";

it("does not let the provider's own key expire within minutes", async () => {
    const { account } = accountWithClock();
    const { context, changes } = startProcess(account);
    const adopting = { ...inputs({ adoptId: account.accessKey }), expirationDate: dateAfter(1 / 1440) };
    await expect(accessKey.create(adopting, context)).rejects.toMatchObject({ code: "Lockout" });
    expect(changes()).toEqual([]);
});

it("creates no key in place of an adopted one that is gone", async () => {
    const { account } = accountWithClock();
    const withoutKey = account.snapshot();
    const adopting = inputs({ adoptId: putKey(account) });
    const { id, state } = await accessKey.create(adopting, startProcess(account).context);
    account.restore(withoutKey);
    await expect(accessKey.update(id, state, adopting, startProcess(account).context)).rejects.toThrow(
        new RegExp(`adopted .*${id}`),
    );
    expect(account.snapshot()).toBe(withoutKey);
});

it("says that an EIM user cannot see the root user's key", async () => {
    const { account } = accountWithClock();
    const adopting = inputs({ adoptId: account.accessKey });
    allow(account, "ci", "*");
    const rootAccessKey = putKey(account, { UserName: "ci" });
    account.restore({ ...account.snapshot(), rootAccessKey });
    const { context, changes } = startProcess(account);
    await expect(accessKey.create(adopting, context)).rejects.toThrow("cannot read the root user's keys");
    expect(changes()).toEqual([]);
});

it("stores the original settings and the account if the answer to the change is lost", async () => {
    const { account } = accountWithClock();
    const adoptId = putKey(account, { Tag: "by hand" });
    const { context } = startProcess(account, {
        mishap: (call) => (call === "UpdateAccessKey" ? "lost" : undefined),
    });
    await expect(bindToAccount(accessKey).create(inputs({ adoptId }), context)).rejects.toMatchObject({
        id: adoptId,
        state: { found: { tag: "by hand" }, accountId: expect.stringMatching(/^\d{12}$/) },
    });
});
