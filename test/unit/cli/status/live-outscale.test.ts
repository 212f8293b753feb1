/** `status --live` compares an OUTSCALE account with what the program declared, also after a refresh. */
import { afterAll, beforeAll, beforeEach, expect, test } from "@jest/globals";
import {
    startOutscaleEmulator,
    type AccessKeyRecord,
    type AccountState,
    type RunningEmulator,
} from "../../../../emulators/outscale";
import { parseStateDetails, type ExportedResource } from "../../../../provider/engine/state/exported-state";
import { AccountMfa, outscale } from "../../../../sdk";
import { ACCOUNT } from "../../../support/outscale/account-program";
import { setModeInCockpit } from "../../../support/outscale/cockpit";
import { OUTSIDE } from "../../../support/outscale/outscale";
import { refusal, StagedAccount } from "../../../support/outscale/staged-account";
import { runChecks } from "../../../support/status/findings";
import { SimulatedStack } from "../../../support/years/simulated-stack";

const account = new StagedAccount();
let emulator: RunningEmulator;
let deployed: AccountState;
let resources: readonly ExportedResource[];

beforeAll(async () => {
    const stack = new SimulatedStack({ skipPreview: true });
    const { error } = await stack.up(() => {
        const accessKeys = {
            dated: { lifetime: "60d", tag: "dated" },
            off: { expirationDate: "2099-01-01", state: "INACTIVE", tag: "off" },
        } as const;
        const backupIpRanges = [...(ACCOUNT.backupIpRanges as string[]), `${OUTSIDE}/32`];
        const dependsOn = new AccountMfa("account", { ...ACCOUNT, backupIpRanges, accessKeys });
        const audited = new outscale.AccessKey("audited", { tag: "audited", lifetime: "30d" }, { dependsOn });
        new outscale.ApiAccessPolicy("policy", {}, { dependsOn: audited });
    });
    expect(error).toBeUndefined();
    resources = parseStateDetails(stack.export(), "the export").state.resources;
    deployed = { ...account.snapshot(), ...stack.state.accounts.get("") };
    account.restore(deployed);
    emulator = await startOutscaleEmulator({ account, sourceAddress: OUTSIDE });
});
afterAll(() => emulator.stop());
beforeEach(() => {
    account.restore(deployed);
    account.alter = undefined;
});

async function check(state = resources) {
    const { accessKey, secretKey, endpoint, caFile } = emulator;
    const environment = {
        OSC_ACCESS_KEY: accessKey,
        OSC_SECRET_KEY: secretKey,
        OSC_ENDPOINT_API: endpoint,
        OSC_CA_FILE: caFile,
    };
    const [finding, ...others] = (await runChecks(state, environment)).values();
    expect(others).toEqual([]);
    return finding;
}

/** As a refresh does, this changes a resource's outputs, or drops it, and leaves its inputs. */
const refresh = (name: RegExp, outputs?: object): readonly ExportedResource[] =>
    resources.flatMap((each) =>
        name.test(each.name) ? (outputs ? { ...each, outputs: { ...each.outputs, ...outputs } } : []) : each,
    );
const attention = (text: RegExp) => ({ state: "attention", text: expect.stringMatching(text) });

function changeKey(tag: string, change?: Partial<AccessKeyRecord>): void {
    const keys = deployed.keys.flatMap((key) =>
        key.Tag === tag ? (change ? { ...key, ...change } : []) : key,
    );
    account.restore({ ...deployed, keys });
}

test("an unchanged account is in order", async () => {
    expect(await check()).toEqual({
        component: "account",
        topic: "drift",
        state: "ok",
        text: "The access rules are as deployed. The declared access keys are as deployed.",
        modes: [expect.objectContaining({ secureMode: false })],
    });
});

test("a rule that was widened", async () => {
    account.changeRules((rules) => rules.map((rule) => ({ ...rule, Cns: [] })));
    expect(await check(refresh(/certificate/, { cns: [] }))).toMatchObject(attention(/has lost CN=/));
});

test("rules that were all deleted", async () => {
    account.changeRules(([rule]) =>
        rule ? [{ ...rule, ApiAccessRuleId: "aar-1", CaIds: [], Cns: [], IpRanges: [OUTSIDE] }] : [],
    );
    expect(await check(refresh(/certificate|backup/))).toMatchObject(attention(/\("backup"\) was deleted/));
});

test("a rule that an update has replaced is left to the next one", async () => {
    const [old] = resources.filter(({ name }) => name.includes("backup"));
    account.changeRules((rules) => [
        ...rules,
        ...rules.slice(-1).map((rule) => ({ ...rule, ApiAccessRuleId: "aar-old" })),
    ]);
    const replaced = old
        ? [{ ...old, isPendingDelete: true, outputs: { ...old.outputs, ruleId: "aar-old" } }]
        : [];
    expect(await check([...resources, ...replaced])).toMatchObject({
        ...attention(/aar-old .* was replaced, and is not deleted yet/),
        remedy: expect.stringMatching(/^Run `pulumi up`, which/),
    });
});

test("a CA that was deleted", async () => {
    account.changeCas(() => []);
    expect(await check(refresh(/-ca-/))).toMatchObject(attention(/The CA \S+ was deleted/));
});

test("a trusted session that was turned on by hand, with or without a declared policy", async () => {
    account.restore({ ...deployed, policy: { MaxAccessKeyExpirationSeconds: 60, RequireTrustedEnv: true } });
    for (const state of [resources, refresh(/^policy$/)]) {
        expect(await check(state)).toMatchObject({
            ...attention(/turned on: an access key alone works/),
            remedy: expect.stringContaining("`RequireTrustedEnv` and `RequireTrustedEnvSecureMode` false"),
        });
    }
});

test("a secure mode that was turned on by hand", async () => {
    const keys = deployed.keys.map((key) => ({
        ...key,
        IsFromCockpit: true,
        ExpirationDate: key.ExpirationDate ?? Date.now() + 86_400_000,
    }));
    account.restore({ ...deployed, keys });
    setModeInCockpit(account, true);
    expect(await check()).toMatchObject({
        ...attention(/The secure mode was turned on/),
        remedy: expect.stringContaining("`secureMode: false`"),
    });
});

test("the day on which the calls for CAs are gone", async () => {
    account.assumptions.removed = "calls";
    const finding = await check().finally(() => (account.assumptions.removed = "nothing"));
    expect(finding).toMatchObject({
        ...attention(/^The CAs cannot be compared/),
        remedy: expect.stringContaining("#leave-certificates"),
    });
});

test.each([
    [{ secureMode: true, requireTrustedEnv: true }, /secure mode was turned off/],
    [{ requireTrustedEnv: true }, /trusted session was turned off/],
    [{ maxAccessKeyExpiration: "90d" }, /maximum lifetime of access keys was changed/],
])("a policy that no longer has %j", async (inputs, text) => {
    const state = resources.map((each) => (each.name === "policy" ? { ...each, inputs } : each));
    expect(await check(state)).toMatchObject(attention(text));
});

test.each([
    [
        "has lost its date",
        "dated",
        { ExpirationDate: null },
        { expirationDate: undefined },
        /is ACTIVE, never expires; declared: ACTIVE, until/,
    ],
    [
        "was reactivated",
        "off",
        { State: "ACTIVE" } as const,
        { state: "ACTIVE" },
        /is ACTIVE, .*declared: INACTIVE/,
    ],
    ["was deleted", "dated", undefined, {}, /The access key \w+ was deleted/],
])("a key that %s", async (_title, tag, change, outputs, text) => {
    changeKey(tag, change);
    expect(await check(refresh(new RegExp(`-key-${tag}`), outputs))).toMatchObject(attention(text));
});

test.each(["a previous key", "a key in `expire`"])("%s may end sooner, but not later", async (kind) => {
    const own = resources.find(({ name }) => name === "audited");
    const { accessKeyId, expirationDate } = own?.outputs ?? {};
    const found = {
        keys: [{ accessKeyId, state: "ACTIVE" }],
        policy: { maxAccessKeyExpirationSeconds: 0, requireTrustedEnv: false },
    };
    const audit = {
        type: "portcullis:outscale:KeyAudit",
        outputs: { found, dates: { [String(accessKeyId)]: expirationDate } },
    };
    const state =
        kind === "a previous key"
            ? refresh(/-key-dated/, { previous: { accessKeyId, expirationDate } }).filter(
                  (each) => each !== own,
              )
            : resources.map((each) => (each === own ? { ...each, ...audit } : each));
    changeKey("audited");
    expect(await check(state)).toMatchObject({ state: "ok" });
    changeKey("audited", { ExpirationDate: null });
    expect(await check(state)).toMatchObject(attention(/never expires; declared/));
});

test.each([
    [
        403,
        "4",
        {
            state: "ok",
            text: expect.stringContaining("The parts that could be checked"),
            unchecked: Array(3).fill(expect.stringContaining("ReadAccessKeys is denied")),
        },
    ],
    [400, "4045", { state: "unknown" }],
])("keys that are answered with %i", async (status, code, expected) => {
    account.alter = (call, answer) => (call === "ReadAccessKeys" ? refusal(status, code, "") : answer);
    expect(await check()).toMatchObject(expected);
});

test("the keys of another account are unknown, not deleted", async () => {
    changeKey("audited");
    const keys = resources.filter(({ name }) => name === "audited");
    const state = keys.map((key) => ({ ...key, outputs: { ...key.outputs, accountId: "999999999999" } }));
    expect(await check(state)).toMatchObject({ state: "unknown" });
});
