/** A key that somebody has ended stays ended, and Pulumi's own is not left to expire. */
import { describe, expect, it } from "@jest/globals";
import { AccountMfa, outscale } from "../../../../sdk";
import { EC } from "../../../support/outscale/account-program";
import { canCall, changeKeyInCockpit, makeKeyInCockpit } from "../../../support/outscale/cockpit";
import { OUTSIDE } from "../../../support/outscale/outscale";
import { AccountStack } from "../../../unit/provider/outscale/account-stack";

const key =
    (args: outscale.AccessKeyArgs = {}) =>
    () =>
        new outscale.AccessKey("ci", { lifetime: "30d", ...args });
const readId = (stack: AccountStack) => String(stack.find("ci").outputs.accessKeyId);
const readKey = ({ account }: AccountStack, id: string) =>
    account.snapshot().keys.find(({ AccessKeyId }) => AccessKeyId === id);
const ENDS = [
    ["deactivated", () => ({ State: "INACTIVE" as const })],
    ["made to expire", () => ({ ExpirationDate: Date.now() - 1_000 })],
] as const;

async function refresh(stack: AccountStack): Promise<void> {
    stack.resources = (await stack.startProvider().refresh()).resources;
}

describe.each(ENDS)("a key that was %s by hand", (_how, end) => {
    it.each([
        ["a refresh", refresh, {}],
        ["another tag", () => undefined, { tag: "other" }],
        ["a longer life", () => undefined, { lifetime: "60d" }],
    ])("is replaced after %s", async (_what, prepare, change) => {
        const stack = new AccountStack();
        await stack.up(key());
        const leaked = readId(stack);
        changeKeyInCockpit(stack.account, leaked, end());
        await prepare(stack);
        await stack.up(key(change));
        expect([leaked, readId(stack)].map((id) => canCall(stack.account, OUTSIDE, id))).toEqual([
            false,
            true,
        ]);
        expect(await stack.preview(key(change))).toEqual({ changed: [], printed: "" });
    });

    it("stays so if it is adopted, until the program takes the printed steps", async () => {
        const stack = new AccountStack();
        const { accessKey: adoptId } = makeKeyInCockpit(stack.account);
        await stack.up(key({ adoptId }));
        changeKeyInCockpit(stack.account, adoptId, end());
        await refresh(stack);
        expect(await stack.up(key({ adoptId }))).toContain(
            'deploy it with `state: "INACTIVE"`, and then without',
        );
        await stack.up(key({ adoptId, lifetime: "40d" }));
        expect(canCall(stack.account, OUTSIDE, adoptId)).toBe(false);
        await stack.up(key({ adoptId, state: "INACTIVE" }));
        await stack.up(key({ adoptId }));
        expect(canCall(stack.account, OUTSIDE, adoptId)).toBe(true);
    });
});

describe("an end that was brought forward", () => {
    const TOMORROW = Math.floor(Date.now() / 1_000) * 1_000 + 86_400_000;

    it("stays, and the key with it", async () => {
        const stack = new AccountStack();
        await stack.up(key());
        const id = readId(stack);
        changeKeyInCockpit(stack.account, id, { ExpirationDate: TOMORROW });
        await refresh(stack);
        await stack.up(key({ tag: "other" }));
        expect([readId(stack), readKey(stack, id)]).toMatchObject([
            id,
            { ExpirationDate: TOMORROW, Tag: "other" },
        ]);
    });

    it("stays for a key in `expire`", async () => {
        const stack = new AccountStack();
        const { accessKey: id } = makeKeyInCockpit(stack.account);
        const audit = (trigger: string) => () =>
            new outscale.KeyAudit("keys", { expire: { [id]: "30d" }, triggers: [trigger] });
        await stack.up(audit("first"));
        changeKeyInCockpit(stack.account, id, { ExpirationDate: TOMORROW });
        await stack.up(audit("second"));
        expect(readKey(stack, id)?.ExpirationDate).toBe(TOMORROW);
    });
});

describe("Pulumi's own key, which never expired,", () => {
    it("gets that back after the trusted session, and no other key does", async () => {
        const stack = new AccountStack();
        const [own, { accessKey: other }] = [stack.account.accessKey, makeKeyInCockpit(stack.account)];
        const args = { authority: EC, clients: { operator: EC } };
        const trustedSession = { maxAccessKeyExpiration: "90d", expire: { [own]: "80d", [other]: "10d" } };
        await stack.up(() => new AccountMfa("account", { ...args, trustedSession }));
        const end = readKey(stack, other)?.ExpirationDate;
        expect(await stack.up(() => new AccountMfa("account", args))).not.toContain(own);
        expect([own, other].map((id) => readKey(stack, id)?.ExpirationDate)).toEqual([null, end]);
    });

    it("gets that back after an adoption", async () => {
        const stack = new AccountStack();
        await stack.up(key({ adoptId: stack.account.accessKey }));
        await stack.startProvider().destroy();
        expect(readKey(stack, stack.account.accessKey)).toMatchObject({
            State: "ACTIVE",
            ExpirationDate: null,
        });
    });
});
