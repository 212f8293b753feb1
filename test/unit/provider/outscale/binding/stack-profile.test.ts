/** A deployed stack stays with its account when octl's mark moves, in the provider and in the commands. */
import { afterEach, beforeEach, expect, it } from "@jest/globals";
import { resolveAccountSettings } from "../../../../../cli/outscale/access/account-settings";
import { startOutscaleEmulator, type RunningEmulator } from "../../../../../emulators/outscale";
import { createProvider } from "../../../../../provider/engine/serve";
import { connectOutscale } from "../../../../../provider/outscale/connect";
import { REGISTRY } from "../../../../../provider/registry";
import { writeProfiles } from "../../../../support/outscale/marked-profiles";
import { home } from "../../engine/own-home";
import { useEmulator } from "../own-emulator";
import type { WriteLog } from "../../../../../provider/engine/log";

const { getEmulator } = useEmulator();
const RULE = { ipRanges: ["192.0.2.1/32"], description: "gate" };
let own: RunningEmulator;
let other: RunningEmulator;

beforeEach(async () => {
    [own, other] = [getEmulator(), await startOutscaleEmulator()];
});
afterEach(() => other.stop());

function startRun(token: keyof typeof REGISTRY = "outscale:ApiAccessRule", print?: WriteLog) {
    const { type, connect, explain, completeConfig } = REGISTRY[token];
    return createProvider(type, connect, undefined, explain, print, undefined, completeConfig);
}

async function deployRule() {
    const run = startRun();
    const created = await run.create((await run.check({}, RULE)).inputs);
    // A process never deletes what it has created, and these runs share one.
    connectOutscale(() => undefined).claimedIds.clear();
    return created;
}

it("asks a new stack and a command for the profile, unless no account is needed", async () => {
    writeProfiles(home, { default: own, sandbox: other }, "sandbox");
    await expect(startRun().check({}, RULE)).rejects.toThrow("outscale:profile sandbox");
    await expect(resolveAccountSettings({}, [{}])).rejects.toThrow("--profile sandbox");
    expect((await startRun("pki:CertificateAuthority").check({}, { commonName: "x" })).failures).toEqual([]);
});

it.each([
    ["the formerly marked profile", "work", {}],
    ["`default`", "default", {}],
    ["`default`, with a state that has no account id", "default", { accountId: undefined }],
])("stays with %s, and never calls the newly marked account", async (_title, name, change) => {
    writeProfiles(home, { [name]: own }, name);
    const { id, outs } = await deployRule();
    const state = { ...outs, ...change };
    writeProfiles(home, { default: other, [name]: own, sandbox: other }, "sandbox");
    expect((await startRun().read(id, state)).props).toEqual(outs);
    expect((await resolveAccountSettings({}, [state])).accessKey).toBe(own.accessKey);
    await startRun().delete(id, state);
    expect(own.account.rules().map(({ ApiAccessRuleId }) => ApiAccessRuleId)).not.toContain(id);
    expect(other.calls).toEqual([]);
});

it("finds the account under a colleague's mark without changing the state, and refuses any other", async () => {
    writeProfiles(home, { work: own }, "work");
    const { id, outs } = await deployRule();
    writeProfiles(home, { default: other, theirs: own }, "theirs");
    expect((await startRun().read(id, outs)).props).toEqual(outs);
    writeProfiles(home, { sandbox: other, theirs: own }, "sandbox");
    await expect(startRun().delete(id, outs)).rejects.toThrow(
        /This stack belongs to .*"sandbox".*outscale:profile/,
    );
});

it("gets past a profile whose key is rejected, to the one that leads to the account", async () => {
    writeProfiles(home, { work: own }, "work");
    const { outs } = await deployRule();
    writeProfiles(home, { default: { ...other, secretKey: own.secretKey }, theirs: own }, "theirs");
    expect((await resolveAccountSettings({}, [outs])).accessKey).toBe(own.accessKey);
    expect(other.calls).not.toEqual([]);
});

it("names the account, the region and the profile in a plain plan's table", async () => {
    writeProfiles(home, { work: own }, "work");
    const printed: string[] = [];
    const plan = {
        rules: [{ name: "office", ipRanges: RULE.ipRanges }],
        protect: [],
        clientCertificates: [],
    };
    await startRun("outscale:ApiAccessPlan", ({ text }) => void printed.push(text)).check({}, plan);
    expect(printed.join()).toMatch(
        /\(account \d{12}, region eu-west-2, key from profile "work" in ~.\.osc.config\.json\)/,
    );
});
