/** OUTSCALE's own clients, configured by nothing but what SdkProfile wrote, before the emulator's gate. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, beforeEach, describe, it } from "mocha";
import {
    startOutscaleEmulator,
    type AccountState,
    type OutscaleAccount,
    type RunningEmulator,
} from "../../../../emulators/outscale";
import { Declarations } from "../../../../provider/engine/declarations";
import { sdkProfile, type SdkProfileState } from "../../../../provider/outscale/profile/sdk-profile";
import type { Context } from "../../../../provider/engine/resource";
import { callApi, outcomeOf, type CallOptions } from "../../../oracles/outscale/https-client";
import { resolveSettings } from "../../../../provider/outscale/settings";
import { findOscSdkGo, runOscSdkGo } from "../../../oracles/outscale/osc-sdk-go";
import { runOscSdkPython } from "../../../oracles/outscale/osc_sdk_python";
import { findPythonTool, runPython } from "../../../../tools/services/shared/python";
import { currentAuthority, type Pair } from "../../../support/pki/certificates";
import { foundOrSkip } from "../../../support/shared/skip";

const context: Context<undefined> = {
    client: undefined,
    now: () => new Date(),
    declared: new Declarations(),
    sleep: (ms) => sleep(ms),
};

describe("clients configured by SdkProfile", function () {
    this.timeout(240_000);
    let home: string;
    let emulator: RunningEmulator;
    let account: OutscaleAccount;
    let born: AccountState;
    let client: Pair;
    let authorityPem: string;
    let states: SdkProfileState[] = [];

    before(async () => {
        home = mkdtempSync(join(tmpdir(), "sdk-profile-"));
        emulator = await startOutscaleEmulator();
        ({ account } = emulator);
        born = account.snapshot();
        const authority = await currentAuthority();
        authorityPem = authority.certificatePem;
        client = await authority.issue("alice");
    });
    beforeEach(() => {
        account.restore(born);
    });
    after(async () => {
        await emulator.stop();
        rmSync(home, { recursive: true, force: true });
    });

    const path = (): string => join(home, ".osc", "config.json");

    async function write(name: string, over: object = {}): Promise<void> {
        const { accessKey, secretKey, region, endpoint } = emulator;
        const given = { profile: name, path: path(), region, endpoint, ...over };
        const keys = { accessKeyId: accessKey, secretKey };
        const { inputs, failures } = sdkProfile.check({ ...keys, ...given }, new Date(), {});
        assert.deepEqual(failures, []);
        // Nothing of what was checked is unknown.
        states.push((await sdkProfile.create(inputs as SdkProfileState, context)).state);
    }

    /** A profile with the certificate and one without. */
    async function writeAll(): Promise<void> {
        await Promise.all([write("sdk-secure", { clientCertificate: client }), write("sdk-bare")]);
    }

    async function operator(call: string, parameters: object, certified = true): Promise<object> {
        const { endpoint, caPem, accessKey, secretKey } = emulator;
        const options: CallOptions = { body: JSON.stringify(parameters) };
        const answer = await callApi(
            { endpoint, caPem, accessKey, secretKey },
            call,
            certified ? { ...options, certificate: client } : options,
        );
        assert.equal(outcomeOf(answer), "200", call);
        return answer.body as object; // every answer of the API is an object
    }

    /** Leaves the account with one rule, which asks for a certificate of the authority. */
    async function closeGate(): Promise<void> {
        const { Ca } = (await operator("CreateCa", { CaPem: authorityPem })) as { Ca: { CaId: string } };
        const before = account.rules();
        await operator("CreateApiAccessRule", { CaIds: [Ca.CaId] });
        for (const { ApiAccessRuleId } of before) await operator("DeleteApiAccessRule", { ApiAccessRuleId });
    }

    async function openTrustedSession(): Promise<void> {
        await operator("UpdateAccessKey", { AccessKeyId: account.accessKey, ExpirationDate: "2063-04-05" });
        const policy = {
            MaxAccessKeyExpirationSeconds: 3_153_600_000,
            RequireTrustedEnv: true,
            RequireTrustedEnvSecureMode: false,
        };
        await operator("UpdateApiAccessPolicy", policy);
    }

    describe("osc-sdk-python", () => {
        let python: string;
        before(async function () {
            this.timeout(360_000);
            const environment = foundOrSkip(this, await findPythonTool("osc-sdk-python"));
            ({ python } = environment);
            states = [];
            await writeAll();
        });
        after(async () => {
            await Promise.all(states.map((state) => sdkProfile.delete("id", state, context)));
        });

        async function run(profile: string, call: string): Promise<string> {
            const { caFile } = emulator;
            return runOscSdkPython({ python, home, caFile }, profile, call);
        }
        const secure = "sdk-secure";
        const bare = "sdk-bare";

        it("passes an open gate with either profile", async () => {
            assert.equal(await run(bare, "ReadApiAccessRules"), "200");
            assert.equal(await run(secure, "ReadApiAccessRules"), "200");
        });

        it("passes a closed one with the certificate's profile alone", async () => {
            await closeGate();
            assert.equal(await run(secure, "ReadApiAccessRules"), "200");
            assert.equal(await run(secure, "ReadVms"), "200");
            assert.equal(await run(bare, "ReadApiAccessRules"), "401/14");
            assert.equal(await run(bare, "ReadVms"), "401/14");
        });

        it("needs it in a trusted session for what guards the gate alone", async () => {
            await closeGate();
            await openTrustedSession();
            assert.equal(await run(secure, "ReadApiAccessRules"), "200");
            assert.equal(await run(bare, "ReadVms"), "200");
            assert.equal(await run(bare, "ReadApiAccessRules"), "401/14");
        });

        it("has its two profiles in the file, without drift", async () => {
            const profiles = JSON.parse(readFileSync(path(), "utf8")) as object;
            assert.deepEqual(Object.keys(profiles).sort(), ["sdk-bare", "sdk-secure"]);
            for (const state of states) {
                const live = await sdkProfile.read("id", state, context);
                assert.deepEqual(live?.state, state);
            }
        });
    });

    describe("the Go SDK, on which octl is built", () => {
        let program: string;
        const run = (args: readonly string[], environment = {}): Promise<string> =>
            runOscSdkGo(program, args, { HOME: home, SSL_CERT_FILE: emulator.caFile, ...environment });

        before(async function () {
            this.timeout(660_000);
            program = foundOrSkip(this, await findOscSdkGo()).path;
            states = [];
            await writeAll();
            await write("other", { accessKeyId: "OTHER", region: "us-east-2" });
        });
        after(() => {
            rmSync(join(home, ".osc"), { recursive: true, force: true });
        });

        it("chooses the same key and region as this package, unless both a profile and keys are set", async () => {
            await run(["use", "other"]);
            const keys = { OSC_ACCESS_KEY: "ENV", OSC_SECRET_KEY: "x" };
            const named = { OSC_PROFILE: "sdk-bare" };
            const choose = (environment: NodeJS.ProcessEnv): string => {
                const readFile = (file: string): string => readFileSync(file, "utf8");
                const { accessKey, region } = resolveSettings({ arguments: {}, environment, home, readFile });
                return `${accessKey} ${region}`;
            };
            for (const environment of [{}, keys, named, { OSC_REGION: "us-west-1" }])
                assert.equal(choose(environment), await run(["current"], environment));
            assert.equal(await run(["current"], { ...keys, ...named }), choose(named));
            assert.match(choose({ ...keys, ...named }), /^ENV /);
        });

        it("saves the file without drift, and passes a closed gate after an update", async () => {
            await run(["use", "sdk-secure"]);
            for (const state of states) {
                const drifted = (await sdkProfile.read("id", state, context))?.state.driftedKeys ?? [];
                assert.deepEqual(drifted, []);
                await sdkProfile.update("id", state, state, context);
                assert.deepEqual((await sdkProfile.read("id", state, context))?.state, state);
            }
            await closeGate();
            await run(["call"]);
            await assert.rejects(run(["call"], { OSC_PROFILE: "sdk-bare" }), /401|14/);
        });
    });

    it("reads a profile of the SDKs' kind with osc-cli too, without a certificate and an endpoint", async function () {
        const environment = foundOrSkip(this, await findPythonTool("osc-sdk"));
        states = [];
        await write("plain", { endpoint: undefined });
        // What it would call, and how it would sign, without calling anybody.
        const script = [
            "import sys",
            "from osc_sdk import sdk",
            "call = sdk.OSCCall('plain', None, None, None, **sdk.get_conf('plain'))",
            "print(call.endpoint, call.region_name, call.access_key)",
        ].join("\n");
        const { stdout } = await runPython(environment.python, ["-c", script], { HOME: home });
        const { region, accessKey } = emulator;
        assert.equal(stdout.trim(), `https://api.${region}.outscale.com ${region} ${accessKey}`);
        await Promise.all(states.map((state) => sdkProfile.delete("id", state, context)));
    });
});
