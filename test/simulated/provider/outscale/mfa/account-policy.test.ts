/** The account's API access policy counts, although somebody else has set it. */
import { expect, test } from "@jest/globals";
import { outscale, type AccountMfa, type AccountMfaArgs } from "../../../../../sdk";
import { accessKey } from "../../../../../provider/outscale/access-key/access-key";
import { accessKeySchema } from "../../../../../provider/outscale/access-key/inputs";
import { readPolicyForPlan } from "../../../../../provider/outscale/policy/account-record";
import { restoreRules } from "../../../../../provider/outscale/rule/retired-api-access-rule";
import { EC } from "../../../../support/outscale/account-program";
import { OUTSIDE, rejection, startProcess } from "../../../../support/outscale/outscale";
import { AccountStack, ARGS, deployOnce, mfa } from "../../../../unit/provider/outscale/account-stack";

const DAY = 86_400;
const closed = (change: Partial<AccountMfaArgs> = {}) => mfa({ backupIpRanges: undefined, ...change });
const openClosed = deployOnce(closed());

function setByHand({ account }: AccountStack, days: number, RequireTrustedEnv: boolean): void {
    const state = account.snapshot();
    const keys = state.keys.map((key) => ({ ...key, ExpirationDate: Date.now() + 20 * DAY * 1_000 }));
    account.restore({
        ...state,
        keys,
        policy: { MaxAccessKeyExpirationSeconds: days * DAY, RequireTrustedEnv },
    });
}
const worksAlone = ({ account }: AccountStack): boolean =>
    account.execute("ReadVms", {}, { sourceAddress: OUTSIDE }).status === 200;
const trustedSession = { maxAccessKeyExpiration: "30d" };

test("a trusted session that was turned on by hand is refused, until it is off", async () => {
    const stack = await openClosed();
    setByHand(stack, 30, true);
    expect(worksAlone(stack)).toBe(true);
    expect(await stack.expectEarlyRefusal(closed())).toMatch(
        /does not declare, so an access key alone works[^]*`RequireTrustedEnvSecureMode` false, and `MaxAccessKeyExpirationSeconds` 2592000/,
    );
    setByHand(stack, 30, false);
    await stack.up(closed());
    expect(worksAlone(stack)).toBe(false);
});

test("a preview may be denied the policy, but an update may not", async () => {
    const { client } = startProcess(new AccountStack().account, { mishap: () => "denied" }).context;
    expect(await readPolicyForPlan(client, false)).toBeUndefined();
    expect((await rejection(readPolicyForPlan(client, true))).message).toContain("ReadApiAccessPolicy");
});

test("it may be declared, and removing the declaration does not pretend to end it", async () => {
    const stack = await openClosed();
    setByHand(stack, 30, true);
    await stack.up(closed({ trustedSession }));
    expect(await stack.expectRefusal(closed())).toContain("does not declare");
    setByHand(stack, 30, false);
    await stack.up(closed());
    expect(worksAlone(stack)).toBe(false);
});

test("the component ends a session that it began", async () => {
    const stack = await openClosed();
    setByHand(stack, 0, false);
    await stack.up(closed({ trustedSession }));
    expect(await stack.up(closed())).not.toContain("In the trusted session");
    expect(worksAlone(stack)).toBe(false);
});

test("the session of a policy beside the component passes, and is in the table", async () => {
    const stack = await openClosed();
    setByHand(stack, 0, false);
    const beside = (change?: Partial<AccountMfaArgs>) => () => {
        const dependsOn = closed(change)() as AccountMfa;
        const args = { ...trustedSession, requireTrustedEnv: true, plan: "account" };
        new outscale.ApiAccessPolicy("session", args, { dependsOn });
    };
    await stack.up(beside());
    const clients = { ...ARGS.clients, ada: EC };
    expect(await stack.up(beside({ clients }))).toContain("In the trusted session");
});

test.each([
    [{ userName: "ci" }, /limits every key to 30d, and this one would never expire/],
    [{ lifetime: "31d" }, /would last longer/],
])("the key %j is refused in the preview, and one within the limit is created", async (key, text) => {
    const stack = new AccountStack();
    setByHand(stack, 30, false);
    const declare = (args: object) => () => new outscale.AccessKey("ci", args);
    expect((await rejection(stack.preview(declare(key)))).message).toMatch(text);
    expect(await stack.expectRefusal(declare(key))).toMatch(text);
    await stack.up(declare({ lifetime: "30d" }));
    expect(await stack.expectRefusal(declare({ lifetime: "31d" }))).toContain("Refused to extend");
});

test("a key is checked again when it is created, as in a rotation", async () => {
    const stack = new AccountStack();
    setByHand(stack, 30, false);
    const { context, changes } = startProcess(stack.account, { now: () => new Date() });
    const inputs = accessKeySchema.parse({ tag: "ci", lifetime: "31d" });
    expect((await rejection(accessKey.create(inputs, context))).message).toContain("limits every key");
    expect(changes()).toEqual([]);
});

test("a rule without a CA is not put back into a trusted session", async () => {
    const stack = await openClosed();
    const record = { ruleId: "aar-1", description: "all", caIds: [], cns: [], ipRanges: ["0.0.0.0/0"] };
    const restore = () => {
        const { context } = startProcess(stack.account, { now: () => new Date() });
        const client = context.client.withOnlyCertificate(stack.getCredentials("operator"));
        return restoreRules([record], { ...context, client });
    };
    setByHand(stack, 30, true);
    expect((await rejection(restore())).message).toMatch(/^Refused to restore .* To turn the session off/);
    setByHand(stack, 30, false);
    await restore();
    expect(stack.listAdmitted()).toEqual(["everybody"]);
});

test("a plan without the component is refused in a trusted session too", async () => {
    const deployed = await openClosed();
    const operator = deployed.getCredentials("operator");
    const stack = Object.assign(deployed.copy(), { resources: [] });
    const rules = [{ name: "all", ipRanges: ["0.0.0.0/0"] }];
    const program = () =>
        new outscale.ApiAccessPlan("plan", { rules, protect: [], clientCertificates: [operator] });
    setByHand(stack, 30, true);
    expect(await stack.expectRefusal(program)).toContain("first deploy an `ApiAccessPolicy`");
    setByHand(stack, 30, false);
    await stack.up(program);
});

test("an audit or an adoption does not extend a key beyond the maximum", async () => {
    const stack = new AccountStack();
    setByHand(stack, 30, false);
    const id = stack.account.accessKey;
    const audit = (duration: string) => () => new outscale.KeyAudit("audit", { expire: { [id]: duration } });
    const adoption = () => new outscale.AccessKey("own", { adoptId: id, lifetime: "31d" });
    for (const program of [audit("31d"), adoption])
        expect(await stack.expectRefusal(program)).toContain(`Refused to extend the access key ${id}`);
    await stack.up(audit("29d"));
});
