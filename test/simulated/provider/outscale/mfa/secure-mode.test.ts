/** The secure mode, by AccountMfa and by a single policy, with each answer that OUTSCALE might give. */
import { describe, expect, it } from "@jest/globals";
import { AccountMfa, outscale, type AccountMfaArgs } from "../../../../../sdk";
import { OFFICE, readToken } from "../../../../support/outscale/account-program";
import {
    canCall,
    changeKeyInCockpit,
    makeKeyInCockpit,
    setModeInCockpit,
} from "../../../../support/outscale/cockpit";
import { OUTSIDE } from "../../../../support/outscale/outscale";
import { AccountStack, connectTo, mfa } from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS } from "../../../../unit/provider/outscale/provider-process";

const expiringKeys = { maxAccessKeyExpiration: "90d" };
const secure = { expiringKeys, secureMode: true };
const byAddress =
    (change: AccountMfaArgs = {}) =>
    () =>
        new AccountMfa("account", { addresses: { runner: [OUTSIDE] }, ...change });
const policy = (args: outscale.ApiAccessPolicyArgs) => () => new outscale.ApiAccessPolicy("policy", args);
const isOn = ({ account }: AccountStack) => account.snapshot().policy.RequireTrustedEnvSecureMode === true;

/** Pulumi deploys with a key from Cockpit. The account's first key expires, and is not trusted. */
function open() {
    const stack = new AccountStack();
    const { account } = stack;
    const [untrusted, { accessKey: trusted }] = [account.accessKey, makeKeyInCockpit(account)];
    changeKeyInCockpit(account, untrusted, { ExpirationDate: account.now() + 30 * 86_400_000 });
    account.restore({ ...account.snapshot(), rootAccessKey: trusted });
    return { stack, account, untrusted, trusted };
}

describe.each([
    ["AccountMfa", byAddress],
    [
        "ApiAccessPolicy",
        ({ secureMode, allowLockout }: AccountMfaArgs = {}) =>
            policy({
                ...expiringKeys,
                ...(secureMode !== undefined && { secureMode }),
                ...(allowLockout && { allowLockout }),
            }),
    ],
])("the secure mode of %s", (_type, declare) => {
    it.each([{ expiringKeys }, { expiringKeys, secureMode: false }])(
        "names each key that stops working, and that works again with %j",
        async (off) => {
            const { stack, account, untrusted, trusted } = open();
            const row = `key ${untrusted}: of the root user, without multi-factor sign-in`;
            expect((await stack.preview(declare(secure))).printed).toContain(`- ${row}`);
            expect(await stack.up(declare(secure))).toContain(`- ${row}`);
            expect([untrusted, trusted].map((key) => canCall(account, OUTSIDE, key))).toEqual([false, true]);
            expect(await stack.preview(declare(secure))).toEqual({ changed: [], printed: "" });
            expect((await stack.startProvider().refresh()).changed).toEqual([]);
            expect(await stack.up(declare(off))).toContain(`+ ${row}`);
            expect(account.snapshot().policy).toEqual({
                MaxAccessKeyExpirationSeconds: 7_776_000,
                RequireTrustedEnv: false,
            });
        },
    );

    it("is refused for Pulumi's own key, until that is confirmed", async () => {
        const { stack, untrusted: accessKey } = open();
        const refusal = await stack.expectRefusal(declare(secure), { accessKey });
        expect(refusal).toContain(`would lock out Pulumi's own key ${accessKey}`);
        expect(
            await stack.up(declare({ ...secure, allowLockout: readToken(refusal) }), { accessKey }),
        ).toContain("A lock-out is confirmed");
        expect(isOn(stack)).toBe(true);
    });

    it("is refused for a key that the stack declares", async () => {
        const { stack } = open();
        const withKey = (args: AccountMfaArgs) => () => [
            new outscale.AccessKey("ci", { lifetime: "30d" }),
            declare(args)(),
        ];
        await stack.up(withKey({ expiringKeys }));
        const refusal = await stack.expectRefusal(withKey(secure));
        expect(refusal).toContain(`would lock out the key ${String(stack.find("ci").outputs.accessKeyId)}`);
        await stack.up(withKey({ ...secure, allowLockout: readToken(refusal) }));
        expect(isOn(stack)).toBe(true);
    });

    it("is not known to a preview without credentials", async () => {
        expect((await open().stack.preview(declare(secure), NO_CREDENTIALS)).printed).toMatch(
            /Not known yet: which access keys are trusted/,
        );
    });

    it("leaves the policy as it was if OUTSCALE needs a CA in every rule, and the remedy works", async () => {
        const { stack, account } = open();
        account.assumptions.secureModeNeedsCa = true;
        await expect(stack.up(declare(secure))).rejects.toThrow(
            /may need a CA in every rule.*Take `secureMode` out/s,
        );
        await stack.up(declare({ expiringKeys }));
        expect(account.snapshot().policy).toEqual({
            MaxAccessKeyExpirationSeconds: 7_776_000,
            RequireTrustedEnv: false,
        });
    });

    it.each([
        [["ReadApiAccessRules"], "The previous policy was restored", false],
        [["ReadAccessKeys", "UpdateApiAccessPolicy"], "Sign in to Cockpit, and turn it off there", true],
    ])("is undone if it restricts %j, as far as it can be", async (calls, message, staysOn) => {
        const { stack, account } = open();
        account.assumptions.restrictedCalls = calls;
        await expect(stack.up(declare(secure))).rejects.toThrow(message);
        expect(isOn(stack)).toBe(staysOn);
    });

    it("stays on if it restricts only writes, and then names the way out", async () => {
        const { stack, account } = open();
        account.assumptions.restrictedCalls = ["UpdateApiAccessPolicy", "CreateAccessKey"];
        await stack.up(declare(secure));
        await expect(stack.up(declare({ expiringKeys }))).rejects.toThrow("turn the mode off there");
        setModeInCockpit(account, false);
        await stack.up(declare({ expiringKeys }));
    });

    it("stays on if somebody else has turned it on, whatever else the program sets", async () => {
        const { stack, account } = open();
        await stack.up(declare({ expiringKeys }));
        setModeInCockpit(account, true);
        stack.resources = (await stack.startProvider().refresh()).resources;
        expect((await stack.preview(declare({ expiringKeys }))).changed).toEqual([]);
        await stack.startProvider().destroy();
        expect(account.snapshot().policy).toMatchObject({
            RequireTrustedEnv: true,
            RequireTrustedEnvSecureMode: true,
        });
    });

    it("is turned on again after a change by hand, with its table", async () => {
        const { stack, account, untrusted } = open();
        await stack.up(declare(secure));
        setModeInCockpit(account, false);
        expect(await stack.up(declare(secure))).toContain(`- key ${untrusted}`);
        expect(isOn(stack)).toBe(true);
    });
});

describe("a policy", () => {
    it("changes only the settings that it mentions, and refuses to end the secure mode in passing", async () => {
        const { stack, account } = open();
        setModeInCockpit(account, true);
        await stack.up(policy({ maxAccessKeyExpiration: "80d" }));
        expect(account.snapshot().policy).toEqual({
            MaxAccessKeyExpirationSeconds: 6_912_000,
            RequireTrustedEnv: true,
            RequireTrustedEnvSecureMode: true,
        });
        expect(await stack.expectRefusal(policy({ requireTrustedEnv: false }))).toContain(
            "`secureMode: false`",
        );
        await stack.up(
            policy({ maxAccessKeyExpiration: "none", requireTrustedEnv: false, secureMode: false }),
        );
        expect(account.snapshot().policy).toEqual({
            MaxAccessKeyExpirationSeconds: 0,
            RequireTrustedEnv: false,
        });
    });

    it("does not restore a setting that it has never mentioned", async () => {
        const { stack, account } = open();
        setModeInCockpit(account, true);
        await stack.up(policy({ maxAccessKeyExpiration: "80d" }));
        setModeInCockpit(account, false);
        await stack.startProvider(connectTo(account)).destroy();
        expect(account.snapshot().policy.RequireTrustedEnv).toBe(false);
    });
});

describe("in the secure mode, an AccessKey", () => {
    it("is refused unless it is adopted and trusted", async () => {
        const { stack, account, untrusted } = open();
        setModeInCockpit(account, true);
        const key = (args: outscale.AccessKeyArgs) => () =>
            new outscale.AccessKey("ci", { lifetime: "20d", ...args });
        expect(await stack.expectRefusal(key({}))).toContain(
            "Refused to create an access key: in the account's secure mode",
        );
        await expect(stack.preview(key({}))).rejects.toThrow("Refused to create");
        await expect(stack.preview(key({ adoptId: untrusted }))).rejects.toThrow("Refused to adopt");
        const { accessKey: adoptId } = makeKeyInCockpit(account);
        await stack.up(key({ adoptId }));
        expect(canCall(account, OUTSIDE, adoptId)).toBe(true);
    });

    it("is refused in the update that turns the mode on", async () => {
        const program = byAddress({ ...secure, accessKeys: { ci: { lifetime: "20d" } } });
        expect(await open().stack.expectRefusal(program)).toContain(
            "Refused to create the access key of `accessKeys.ci`",
        );
    });
});

describe("AccountMfa with certificates", () => {
    it("does not add addresses and the secure mode at once", async () => {
        const { stack, account, untrusted } = open();
        await stack.up(mfa());
        expect(await stack.expectRefusal(byAddress(secure))).toContain(
            'untrusted keys from the new addresses of "runner"',
        );
        await stack.up(byAddress());
        await stack.up(byAddress(secure));
        expect([
            canCall(account, OUTSIDE),
            canCall(account, OUTSIDE, untrusted),
            canCall(account, OFFICE),
        ]).toEqual([true, false, false]);
    });

    it("leaves a trusted session in the steps that it prints", async () => {
        const { stack, account } = open();
        const { backupIpRanges: _none, ...args } = {
            backupIpRanges: [],
            authority: { keyAlgorithm: "EC-P256" },
            clients: { operator: { keyAlgorithm: "EC-P256" } },
        } as const;
        await stack.up(() => new AccountMfa("account", { ...args, trustedSession: expiringKeys }));
        expect(await stack.expectRefusal(byAddress({ ...args, trustedSession: expiringKeys }))).toContain(
            "first deploy `expiringKeys`",
        );
        expect(await stack.expectRefusal(byAddress({ expiringKeys }))).toContain(
            "Turn that off in a deployment of its own",
        );
        await stack.up(() => new AccountMfa("account", { ...args, expiringKeys }));
        await stack.up(byAddress({ expiringKeys }));
        await stack.up(byAddress(secure));
        expect([isOn(stack), account.cas(), canCall(account, OFFICE)]).toEqual([true, [], false]);
    });

    it("refuses a mode by hand, which waives its certificates, until the program declares it", async () => {
        const { stack, account } = open();
        await stack.up(mfa());
        setModeInCockpit(account, true);
        expect(await stack.expectRefusal(mfa())).toMatch(
            /has the secure mode.*To keep it, set `expiringKeys` and `secureMode: true`/s,
        );
        await stack.copy().up(mfa(secure));
        await stack.up(mfa({ expiringKeys, secureMode: false }));
        expect(account.snapshot().policy.RequireTrustedEnv).toBe(false);
    });
});
