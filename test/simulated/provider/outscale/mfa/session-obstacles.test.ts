/** What would prevent a trusted session is refused before the account is closed, and already by the preview. */
import { describe, expect, it } from "@jest/globals";
import { outscale, type AccountMfaArgs } from "../../../../../sdk";
import { deploy } from "../../../../../sdk/testing";
import { OFFICE } from "../../../../support/outscale/account-program";
import { OUTSIDE, startProcess } from "../../../../support/outscale/outscale";
import { allow } from "../../../../support/outscale/rights";
import { AccountStack, mfa } from "../../../../unit/provider/outscale/account-stack";

const inDays = (days: number) => new Date(Date.now() + days * 86_400_000).toISOString();
const FAR = inDays(400);

function session(
    { account }: AccountStack,
    { expire = {}, remove = [] as string[] } = {},
    more: Partial<AccountMfaArgs> = {},
    opts = {},
) {
    const trustedSession = {
        maxAccessKeyExpiration: "90d",
        expire: { [account.accessKey]: "80d", ...expire },
        remove,
    };
    return mfa({ backupIpRanges: undefined, trustedSession, ...more }, opts);
}

/** Returns an open account, in which a storage driver has a key. */
function openWithDriver(ExpirationDate?: string) {
    const stack = new AccountStack();
    const call = (name: string, request: object, accessKey?: string) =>
        stack.account.execute(name, request, { sourceAddress: OUTSIDE, ...(accessKey && { accessKey }) })
            .status;
    call("CreateUser", { UserName: "csi" });
    allow(stack.account, "csi", "api:Read*");
    call("CreateAccessKey", { UserName: "csi", ...(ExpirationDate && { ExpirationDate }) });
    const key = stack.account.snapshot().keys.at(-1)?.AccessKeyId ?? "";
    const expectTrusted = () => {
        expect([call("ReadVms", {}), call("ReadCas", {})]).toEqual([200, 401]);
    };
    return { stack, key, call, expectTrusted };
}

describe("is refused", () => {
    it("for a key that never expires, and passes with either remedy", async () => {
        for (const remedy of ["expire", "remove"]) {
            const { stack, key, call, expectTrusted } = openWithDriver();
            expect(await stack.expectEarlyRefusal(session(stack))).toContain(
                `${key} of the EIM user csi never expires`,
            );
            expect(call("ReadVms", {}, key)).toBe(200);
            await stack.up(
                session(stack, remedy === "expire" ? { expire: { [key]: "30d" } } : { remove: [key] }),
            );
            expectTrusted();
        }
    });

    it.each<[string, (stack: AccountStack, key: string) => ReturnType<typeof mfa>, RegExp]>([
        [
            "a late date in `expire`",
            (stack, key) => session(stack, { expire: { [key]: FAR } }),
            /csi ends only on/,
        ],
        [
            "a new key's late date",
            (stack) => session(stack, {}, { accessKeys: { ci: { expirationDate: FAR } } }),
            /"accessKeys.ci" of the root user ends only/,
        ],
        [
            "a misspelt id",
            (stack) => session(stack, { expire: { TYPO: "30d" } }),
            /names the access key TYPO/,
        ],
        [
            "an early end of Pulumi's key",
            (stack) => session(stack, { expire: { [stack.account.accessKey]: "3d" } }),
            /less than 7 days/,
        ],
        [
            "the removal of Pulumi's key",
            ({ account }) =>
                mfa({
                    backupIpRanges: undefined,
                    trustedSession: { maxAccessKeyExpiration: "90d", remove: [account.accessKey] },
                }),
            /itself uses it/,
        ],
    ])("for %s", async (_title, declare, reason) => {
        const { stack, key } = openWithDriver(inDays(30));
        await expect(stack.preview(declare(stack, key))).rejects.toThrow(reason);
        expect(await stack.expectRefusal(declare(stack, key))).toMatch(reason);
    });

    it("for a rule without a CA, even a known one", async () => {
        const { stack, call } = openWithDriver(inDays(30));
        call("CreateApiAccessRule", { IpRanges: [OFFICE], Description: "vpn" });
        const knownRules = stack.account
            .rules()
            .slice(-1)
            .map(({ ApiAccessRuleId }) => ApiAccessRuleId);
        for (const more of [{}, { knownRules }])
            expect(await stack.expectEarlyRefusal(session(stack, {}, more))).toMatch(/"vpn".* names no CA/);
    });

    it("at preview for a key and a rule that the program adds beside the component", async () => {
        const stack = new AccountStack();
        const program = () => {
            const dependsOn = [
                new outscale.AccessKey("job", { expirationDate: "2099-01-01" }),
                new outscale.ApiAccessRule("vpn", { ipRanges: [OFFICE] }),
            ];
            return session(stack, {}, {}, { dependsOn })();
        };
        await expect(stack.preview(program)).rejects.toThrow(/job" of the root user [^]*vpn".* names no/);
    });

    it("beside another policy", async () => {
        const stack = new AccountStack();
        const program = () =>
            session(stack, {}, {}, { dependsOn: new outscale.ApiAccessPolicy("policy", {}) })();
        expect(await stack.expectRefusal(program)).toMatch(/^account-plan.*more than once/);
    });

    it("for a key of its own that would only be deleted afterwards, or overlap its successor", async () => {
        const stack = new AccountStack();
        await stack.up(mfa({ keepDefaultRule: true, accessKeys: { ci: { expirationDate: "2099-01-01" } } }));
        expect(await stack.expectEarlyRefusal(session(stack))).toContain("2099-01-01");
        Object.assign(stack.find("account-key-ci").outputs, { since: inDays(-100) });
        const rotated = session(stack, {}, { accessKeys: { ci: { lifetime: "60d" } } });
        expect(await stack.expectEarlyRefusal(rotated)).toContain("2099-01-01");
    });

    it("in an update with an EIM user's key, of which a preview only warns", async () => {
        const { stack, key } = openWithDriver(inDays(30));
        const secretKey = stack.account.snapshot().keys.at(-1)?.SecretKey ?? "";
        const { client } = startProcess(stack.account, { now: () => new Date() }).context;
        const { printed } = await stack.preview(session(stack), () =>
            client.withAccessKey({ accessKey: key, secretKey }),
        );
        expect(printed).toContain("warning: The access keys were not checked");
        expect(await stack.expectRefusal(session(stack), { accessKey: key })).toMatch(
            /^account-plan.*root user's keys/,
        );
    });
});

describe("passes", () => {
    it("in the update that drops the address rules, and gives the component's keys an end", async () => {
        const { stack, key, call, expectTrusted } = openWithDriver();
        await stack.up(
            mfa({
                keepDefaultRule: true,
                keepCockpitRule: true,
                accessKeys: { ci: { expirationDate: "2099-01-01" } },
            }),
        );
        const accessKeys = {
            ci: { lifetime: "60d" },
            csi: { adoptId: key, userName: "csi", lifetime: "60d" },
        };
        await stack.up(session(stack, {}, { accessKeys }));
        expectTrusted();
        expect(call("ReadVms", {}, key)).toBe(200);
    });

    it("after a first deployment with a backup address has failed", async () => {
        const { stack, expectTrusted } = openWithDriver(inDays(30));
        await expect(stack.up(mfa(), { failingCall: "DeleteApiAccessRule" })).rejects.toThrow("NoSuchCall");
        await stack.up(session(stack));
        expectTrusted();
    });

    it.each([
        [
            "AccessKey",
            (adoptId: string) => new outscale.AccessKey("csi", { adoptId, userName: "csi", lifetime: "30d" }),
        ],
        ["KeyAudit", (key: string) => new outscale.KeyAudit("csi", { expire: { [key]: "30d" } })],
    ])("the preview if the program's own %s gives the key an end first", async (_type, declare) => {
        const { stack, key } = openWithDriver();
        const { changed } = await stack.preview(() => session(stack, {}, {}, { dependsOn: declare(key) })());
        expect(changed).toContain("account-policy");
    });

    it("without a look at the keys once it is deployed", async () => {
        const stack = new AccountStack();
        await stack.up(session(stack));
        await stack.up(session(stack));
        expect(stack.calls).not.toContain("ReadUsers");
    });
});

it("is named below the table, which would otherwise say that a key alone is useless", async () => {
    const stack = new AccountStack();
    expect(await stack.up(session(stack))).toMatch(/^- everybody[^]*any access key is enough/m);
});

describe("in a user's unit test", () => {
    const off = mfa({ backupIpRanges: undefined });
    const on = (expire = {}) =>
        mfa({ backupIpRanges: undefined, trustedSession: { maxAccessKeyExpiration: "90d", expire } });

    it("passes a preview, which announces it, although the account's key never expires", async () => {
        const stack = await deploy(off);
        const { warnings, messages } = await stack.preview(on());
        expect([warnings, messages.join()]).toEqual([
            [],
            expect.stringMatching(/\+ every access key: without a cert/),
        ]);
    });

    it("is announced again only by the preview that turns it off", async () => {
        const stack = await deploy(off);
        const refusal = await stack.update(on()).then(() => "", String);
        const program = on({ [/\b[A-Z0-9]{20}\b/.exec(refusal)?.[0] ?? ""]: "80d" });
        await stack.update(program);
        expect((await stack.preview(program)).messages.join()).not.toContain("every access key");
        expect((await stack.preview(off)).messages.join()).toMatch(
            /- every access key: without a certificate/,
        );
    });
});
