/** `status` and `access explain` know a secure mode that was set by hand, and a key that was ended by hand. */
import { describe, expect, it } from "@jest/globals";
import { explainKeys } from "../../../../cli/outscale/explain/keys";
import { readState } from "../../../../cli/outscale/explain/read-state";
import { assessStack } from "../../../../cli/status/assess";
import { startOutscaleEmulator } from "../../../../emulators/outscale";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";
import { AccountMfa, outscale } from "../../../../sdk";
import {
    canCall,
    changeKeyInCockpit,
    makeKeyInCockpit,
    setModeInCockpit,
} from "../../../support/outscale/cockpit";
import { OUTSIDE } from "../../../support/outscale/outscale";
import { runChecks } from "../../../support/status/findings";
import { SimulatedStack } from "../../../support/years/simulated-stack";
import { AccountStack, mfa } from "../../../unit/provider/outscale/account-stack";

type Keys = Record<string, { readonly lifetime: string; readonly adoptId?: string }>;
const DAY_MS = 86_400_000;
const expiringKeys = { maxAccessKeyExpiration: "90d" };
const addresses = { runner: [OUTSIDE] };
const plain = (keys: Keys) => Object.entries(keys).map(([name, args]) => new outscale.AccessKey(name, args));
const PROGRAMS = {
    "only keys": (keys: Keys) => () => plain(keys),
    "a policy": (keys: Keys) => () =>
        new outscale.ApiAccessPolicy("policy", expiringKeys, { dependsOn: plain(keys) }),
    addresses: (accessKeys: Keys) => () => new AccountMfa("account", { addresses, accessKeys, expiringKeys }),
    certificates: (accessKeys: Keys) => mfa({ accessKeys, backupIpRanges: [`${OUTSIDE}/32`] }),
};

/** Deploys a key that Pulumi makes, and adopts a trusted and an untrusted one. */
async function open(declare: (typeof PROGRAMS)[keyof typeof PROGRAMS]) {
    const stack = new AccountStack();
    const { account } = stack;
    const untrusted = account.accessKey;
    changeKeyInCockpit(account, untrusted, { ExpirationDate: account.now() + 60 * DAY_MS });
    const [own, trusted] = [makeKeyInCockpit(account), makeKeyInCockpit(account).accessKey];
    account.restore({ ...account.snapshot(), rootAccessKey: own.accessKey });
    const made = { lifetime: "50d" };
    const keys = { made, old: { ...made, adoptId: untrusted }, good: { ...made, adoptId: trusted } };
    await stack.up(declare(keys));
    const findId = (label: string) =>
        String(stack.resources.find(({ name }) => name.endsWith(label))?.outputs.accessKeyId);
    const refresh = async () => void (stack.resources = (await stack.startProvider().refresh()).resources);
    const readDetails = () => {
        const exporter = new SimulatedStack();
        exporter.state = { ...exporter.state, resources: stack.resources };
        return parseStateDetails(exporter.export(), "the export");
    };
    const askAccount = async () => {
        const emulator = await startOutscaleEmulator({ account, sourceAddress: OUTSIDE });
        const findings = await runChecks(readDetails().state.resources, {
            OSC_ACCESS_KEY: own.accessKey,
            OSC_SECRET_KEY: own.secretKey,
            OSC_ENDPOINT_API: emulator.endpoint,
            OSC_CA_FILE: emulator.caFile,
        }).finally(() => emulator.stop());
        return [...findings.values()];
    };
    const status = async (isLive = false) => {
        const now = new Date();
        const report = assessStack(readDetails(), { now, until: now }, isLive ? await askAccount() : []);
        const entries = report.gates.flatMap((gate) => gate.entries);
        return {
            report,
            allowed: Object.keys(keys).filter((name) =>
                entries.some(({ who }) => who.startsWith(`${name} (`)),
            ),
            ended: report.findings.filter(({ topic, state }) => topic === "keys" && state === "attention"),
        };
    };
    return { stack, account, keys, findId, refresh, readDetails, status };
}

describe.each(Object.entries(PROGRAMS))("a stack with %s", (kind, declare) => {
    const shutOut = ["made", "old"].map((name) => ({
        text: expect.stringMatching(`"${name}" .* does not work: in the secure mode`),
    }));

    it("follows the secure mode, live and as far as a refresh stores it", async () => {
        const { stack, account, keys, findId, refresh, readDetails, status } = await open(declare);
        const off = { allowed: ["made", "old", "good"], ended: [] };
        const on = { allowed: ["good"], ended: shutOut };
        expect(await status(true)).toMatchObject(off);
        setModeInCockpit(account, true);
        const { report, ...live } = await status(true);
        expect(live).toMatchObject(on);
        expect(JSON.stringify(report)).not.toMatch(/"modes"|liveMode/);
        if (kind === "only keys" || kind === "certificates") return;
        await refresh();
        expect(await status()).toMatchObject(on);
        const { snapshot } = readState(readDetails().state, "the state");
        const isSecure = snapshot.policy?.RequireTrustedEnvSecureMode;
        for (const { id, isUsable } of explainKeys(snapshot.keys ?? [], undefined, new Date(), isSecure))
            expect([id, isUsable]).toEqual([id, canCall(account, OUTSIDE, id)]);
        setModeInCockpit(account, false);
        expect(await status(true)).toMatchObject(off);
        setModeInCockpit(account, true);
        const next = { lifetime: "50d", adoptId: makeKeyInCockpit(account).accessKey };
        await stack.up(declare({ good: keys.good, next }));
        expect([(await status()).ended, canCall(account, OUTSIDE, findId("next"))]).toEqual([[], true]);
    });

    it.each(["deactivated", "deleted", "shortened"])(
        "reports a key that was %s, until the remedy",
        async (how) => {
            const { stack, account, keys, findId, refresh, status } = await open(declare);
            const ids = [findId("made"), findId("old")];
            const change =
                how === "shortened"
                    ? { ExpirationDate: account.now() - 1_000 }
                    : { State: "INACTIVE" as const };
            for (const id of ids) changeKeyInCockpit(account, id, change);
            const left = account.snapshot().keys.filter(({ AccessKeyId }) => !ids.includes(AccessKeyId));
            if (how === "deleted") account.restore({ ...account.snapshot(), keys: left });
            await refresh();
            await refresh();
            const text = expect.stringContaining(`was ended: somebody has ${how} it`);
            expect(await status()).toMatchObject({
                report: {
                    state: "attention",
                    expiries: expect.not.arrayContaining([
                        expect.objectContaining({ renewal: expect.stringContaining("works again") }),
                    ]),
                },
                allowed: ["good"],
                ended: [
                    { text, remedy: expect.stringMatching(/^Run `pulumi up`, which replaces it/) },
                    { text, remedy: expect.stringMatching(/^Remove it from the program/) },
                ],
            });
            await stack.up(declare({ made: keys.made, good: keys.good }));
            expect(await status()).toMatchObject({ report: { state: "ok" }, allowed: ["made", "good"] });
            expect([...ids, findId("made")].map((id) => canCall(account, OUTSIDE, id))).toEqual([
                false,
                false,
                true,
            ]);
        },
    );
});

it("says until when a shortened key works", async () => {
    const { account, findId, refresh, status } = await open(PROGRAMS["only keys"]);
    changeKeyInCockpit(account, findId("made"), { ExpirationDate: account.now() + DAY_MS });
    await refresh();
    expect(await status()).toMatchObject({
        allowed: ["made", "old", "good"],
        ended: [{ text: expect.stringMatching(/"made" .* but works until 2/) }],
    });
});
