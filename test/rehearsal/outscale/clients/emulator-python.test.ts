/** The official Python SDK of OUTSCALE against the emulator, with and without a client certificate. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, beforeEach, describe, it } from "mocha";
import { z } from "zod";
import {
    startOutscaleEmulator,
    type AccountState,
    type OutscaleAccount,
    type RunningEmulator,
} from "../../../../emulators/outscale";
import { outcomeOf } from "../../../oracles/outscale/https-client";
import { SdkProcess, type SdkResult } from "../../../oracles/outscale/osc_sdk_python";
import { findPythonTool } from "../../../../tools/services/shared/python";
import { currentAuthority, type CurrentAuthority } from "../../../support/pki/certificates";
import { foundOrSkip } from "../../../support/shared/skip";

/** The SDK with one of the profiles. */
class Sdk {
    constructor(
        private readonly sdk: SdkProcess,
        private readonly profile: string,
    ) {}

    public async call(call: string, parameters: object = {}): Promise<SdkResult> {
        return this.sdk.run({ profile: this.profile, call, parameters });
    }

    public async outcome(name: string, parameters: object = {}): Promise<string> {
        return outcomeOf(await this.call(name, parameters));
    }

    public async part(name: string, parameters: object, key: string): Promise<Record<string, unknown>> {
        const result = await this.call(name, parameters);
        assert.equal(outcomeOf(result), "200");
        return result.body[key] as Record<string, unknown>; // the caller names a part that is an object
    }
}

describe("osc-sdk-python against the emulator", () => {
    let authority: CurrentAuthority;
    let folder: string | undefined;
    let emulator: RunningEmulator | undefined;
    let account: OutscaleAccount;
    let born: AccountState;
    let sdk: SdkProcess | undefined;
    let bare: Sdk;
    let secure: Sdk;
    let wrong: Sdk;

    before(async function () {
        this.timeout(360_000);
        const environment = foundOrSkip(this, await findPythonTool("osc-sdk-python"));
        authority = await currentAuthority();
        const { certificatePem, privateKeyPem } = await authority.issue("alice");
        folder = mkdtempSync(join(tmpdir(), "osc-sdk-"));
        // The SDK hands one path to the TLS library: certificate and key share a file.
        writeFileSync(join(folder, "client.pem"), `${certificatePem}${privateKeyPem}`, { mode: 0o600 });
        emulator = await startOutscaleEmulator();
        ({ account } = emulator);
        born = account.snapshot();
        const { accessKey, secretKey, region, endpoint } = emulator;
        const profile = {
            access_key: accessKey,
            secret_key: secretKey,
            region,
            endpoints: { api: endpoint },
        };
        const profiles = {
            bare: profile,
            secure: { ...profile, x509_client_cert: join(folder, "client.pem") },
            wrong: { ...profile, secret_key: "A".repeat(40) },
        };
        writeFileSync(join(folder, "config.json"), JSON.stringify(profiles), { mode: 0o600 });
        sdk = new SdkProcess(environment.python, folder, emulator.caFile);
        bare = new Sdk(sdk, "bare");
        secure = new Sdk(sdk, "secure");
        wrong = new Sdk(sdk, "wrong");
    });
    beforeEach(() => {
        account.restore(born);
    });
    after(async () => {
        await sdk?.end();
        await emulator?.stop();
        if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
    });

    it("moves an account from address rules to a certificate", async () => {
        assert.equal(await bare.outcome("ReadApiAccessRules"), "200");
        assert.equal(await secure.outcome("ReadApiAccessRules"), "200");
        const ca = await bare.part(
            "CreateCa",
            { CaPem: authority.certificatePem, Description: "ours" },
            "Ca",
        );
        assert.deepEqual(Object.keys(ca).sort(), ["CaFingerprint", "CaId", "Description"]);
        const rule = await bare.part("CreateApiAccessRule", { CaIds: [ca["CaId"]] }, "ApiAccessRule");
        assert.deepEqual(rule["CaIds"], [ca["CaId"]]);
        const [world, cockpit] = account.rules();
        const deletion = (id: string | undefined) => ({ ApiAccessRuleId: id });
        assert.equal(await bare.outcome("DeleteApiAccessRule", deletion(cockpit?.ApiAccessRuleId)), "200");
        assert.equal(await bare.outcome("DeleteApiAccessRule", deletion(world?.ApiAccessRuleId)), "200");

        assert.equal(await bare.outcome("ReadApiAccessRules"), "401/14");
        assert.equal(await bare.outcome("ReadVms"), "401/14");
        const left = await secure.call("ReadApiAccessRules");
        assert.deepEqual(left.body["ApiAccessRules"], [rule]);
        const last = { ApiAccessRuleId: rule["ApiAccessRuleId"] };
        assert.equal(await secure.outcome("DeleteApiAccessRule", last), "409/9901");
    });

    it("opens a trusted session", async () => {
        const { CaId } = await bare.part("CreateCa", { CaPem: authority.certificatePem }, "Ca");
        const created = await bare.part("CreateApiAccessRule", { CaIds: [CaId] }, "ApiAccessRule");
        for (const { ApiAccessRuleId } of account.rules()) {
            if (ApiAccessRuleId === created["ApiAccessRuleId"]) continue;
            assert.equal(await secure.outcome("DeleteApiAccessRule", { ApiAccessRuleId }), "200");
        }
        const policy = {
            MaxAccessKeyExpirationSeconds: 3_153_600_000,
            RequireTrustedEnv: true,
            RequireTrustedEnvSecureMode: false,
        };
        // Release 0.42.0 knows API 1.42.0, so it cannot send the parameter that has since become required.
        const { RequireTrustedEnvSecureMode: _mode, ...known } = policy;
        assert.equal(await secure.outcome("UpdateApiAccessPolicy", known), "400/7000");
        const key = { AccessKeyId: account.accessKey, ExpirationDate: "2063-04-05" };
        const updated = await secure.part("UpdateAccessKey", key, "AccessKey");
        assert.equal(updated["ExpirationDate"], "2063-04-05T00:00:00.000+0000");
        account.restore({ ...account.snapshot(), policy });
        assert.deepEqual(await secure.part("ReadApiAccessPolicy", {}, "ApiAccessPolicy"), policy);
        assert.equal(await bare.outcome("ReadVms"), "200");
        assert.equal(await bare.outcome("ReadApiAccessPolicy"), "401/14");
        assert.equal(await secure.outcome("ReadApiAccessPolicy"), "200");
    });

    it("makes keys and users", async () => {
        await bare.part("CreateUser", { UserName: "eve" }, "User");
        const key = await bare.part("CreateAccessKey", { UserName: "eve", Tag: "t" }, "AccessKey");
        assert.equal(await bare.outcome("DeleteUser", { UserName: "eve" }), "409/9903");
        const inactive = { AccessKeyId: key["AccessKeyId"], UserName: "eve", State: "INACTIVE" };
        await bare.part("UpdateAccessKey", inactive, "AccessKey");
        const deletion = { AccessKeyId: key["AccessKeyId"], UserName: "eve" };
        assert.equal(await bare.outcome("DeleteAccessKey", deletion), "200");
        assert.equal(await bare.outcome("DeleteUser", { UserName: "eve" }), "200");
        assert.deepEqual((await bare.call("ReadUsers")).body["Users"], []);
    });

    it("reads the log of its own calls, filtered and page by page", async () => {
        const requestIds: unknown[] = [];
        for (const name of ["ReadCas", "ReadUsers", "ReadCas", "ReadCas"])
            requestIds.push((await bare.part(name, {}, "ResponseContext"))["RequestId"]);
        const request = {
            Filters: { RequestIds: requestIds, QueryCallNames: ["ReadCas"], ResponseStatusCodes: [200] },
            With: { AccountId: false },
            ResultsPerPage: 2,
        };
        const pageSchema = z.object({
            Logs: z.array(z.looseObject({})),
            NextPageToken: z.string().optional(),
        });
        const first = pageSchema.parse((await bare.call("ReadApiLogs", request)).body);
        const { NextPageToken } = first;
        const second = pageSchema.parse((await bare.call("ReadApiLogs", { ...request, NextPageToken })).body);
        assert.deepEqual(
            [first, second].map(({ Logs }) => Logs.map(({ RequestId }) => RequestId)),
            [[requestIds[0], requestIds[2]], [requestIds[3]]],
        );
        assert.equal(second.NextPageToken, undefined);
        const { AccountId, QueryAccessKey, QueryIpAddress, QueryUserAgent } = first.Logs[0] ?? {};
        assert.deepEqual(
            [AccountId, QueryAccessKey, QueryIpAddress],
            [undefined, account.accessKey, "127.0.0.1"],
        );
        assert.match(String(QueryUserAgent), /^osc-sdk-python/);
    });

    it("is refused with a wrong secret", async () => {
        assert.equal(await wrong.outcome("ReadVms"), "401/1");
        assert.equal(await bare.outcome("ReadVms"), "200");
    });
});
