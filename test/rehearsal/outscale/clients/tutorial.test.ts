/** OUTSCALE's guide to a multi-factor account with a certificate, followed with its own clients on the emulated account. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, before, beforeEach, describe, it } from "mocha";
import { startOutscaleEmulator, type RunningEmulator } from "../../../../emulators/outscale";
import { findPythonTool, type PythonTool } from "../../../../tools/services/shared/python";
import { outcomeOf } from "../../../oracles/outscale/https-client";
import { callOscCli } from "../../../oracles/outscale/osc_cli";
import { SdkProcess } from "../../../oracles/outscale/osc_sdk_python";
import { currentAuthority, type CurrentAuthority } from "../../../support/pki/certificates";
import { foundOrSkip } from "../../../support/shared/skip";

type Given = Readonly<Record<string, string | number | boolean | readonly string[]>>;

interface Answer {
    /** `200`, or `401/14` of a refusal. */
    readonly outcome: string;
    readonly body: Readonly<Record<string, unknown>>;
}

/** Makes a call with the access key alone, or with the certificate too. */
type Call = (profile: "bare" | "secure", call: string, parameters?: Given) => Promise<Answer>;

/** A client that is set up: its calls, and how to end it. */
interface Client {
    readonly call: Call;
    readonly end: () => Promise<void>;
}

/** Sets up a client as the guide does, in a home directory that holds the certificate and its key as `client.pem`. */
type SetUp = (python: string, home: string, emulator: RunningEmulator) => Client;

function withOscCli(python: string, home: string, emulator: RunningEmulator): Client {
    const bare = {
        access_key: emulator.accessKey,
        secret_key: emulator.secretKey,
        // It puts `/api/latest` after its endpoint.
        endpoint: emulator.endpoint.replace(/\/api\/v1$/, ""),
        https: true,
        method: "POST",
        region: emulator.region,
    };
    // The guide names a pair of files, at which osc-cli ends with today's requests: one file of both works.
    const secure = { ...bare, client_certificate: join(home, "client.pem") };
    mkdirSync(join(home, ".osc"));
    writeFileSync(join(home, ".osc", "config.json"), JSON.stringify({ bare, secure }), { mode: 0o600 });
    const client = { python, home, caFile: emulator.caFile };
    const asTyped = (value: Given[string]): string => {
        if (typeof value === "boolean") return value ? "True" : "False";
        // A text that is JSON itself arrives as an object unless it is quoted once more.
        const isJson = typeof value === "object" || String(value).startsWith("{");
        return isJson ? JSON.stringify(value) : String(value);
    };
    return {
        call: (profile, call, parameters = {}) => {
            const typed = Object.entries(parameters).map(([name, value]) => [name, asTyped(value)] as const);
            return callOscCli(client, profile, call, Object.fromEntries(typed));
        },
        end: () => Promise.resolve(),
    };
}

function withSdk(python: string, home: string, emulator: RunningEmulator): Client {
    const bare = {
        access_key: emulator.accessKey,
        secret_key: emulator.secretKey,
        region: emulator.region,
        endpoints: { api: emulator.endpoint },
    };
    const secure = { ...bare, x509_client_cert: join(home, "client.pem") };
    writeFileSync(join(home, "config.json"), JSON.stringify({ bare, secure }), { mode: 0o600 });
    const sdk = new SdkProcess(python, home, emulator.caFile);
    return {
        call: async (profile, call, parameters = {}) => {
            const result = await sdk.run({ profile, call, parameters });
            return { outcome: outcomeOf(result), body: result.body };
        },
        end: () => sdk.end(),
    };
}

const CLIENTS: readonly (readonly [name: PythonTool, setUp: SetUp])[] = [
    ["osc-sdk", withOscCli],
    ["osc-sdk-python", withSdk],
];

for (const [name, setUp] of CLIENTS) {
    describe(`OUTSCALE's guide with ${name}`, () => {
        let python: string;
        let authority: CurrentAuthority;
        let home: string;
        let emulator: RunningEmulator;
        let client: Client;

        before(async function () {
            this.timeout(360_000);
            ({ python } = foundOrSkip(this, await findPythonTool(name)));
            authority = await currentAuthority();
        });
        beforeEach(async () => {
            home = mkdtempSync(join(tmpdir(), "outscale-guide-"));
            const { certificatePem, privateKeyPem } = await authority.issue("alice");
            writeFileSync(join(home, "client.pem"), `${certificatePem}${privateKeyPem}`, { mode: 0o600 });
            emulator = await startOutscaleEmulator();
            client = setUp(python, home, emulator);
        });
        afterEach(async () => {
            await client.end();
            await emulator.stop();
            rmSync(home, { recursive: true });
        });

        const part = async (answer: Promise<Answer>, key: string): Promise<Record<string, unknown>> => {
            const { outcome, body } = await answer;
            assert.equal(outcome, "200");
            return body[key] as Record<string, unknown>; // the caller names a part that is an object
        };
        const outcome: (...given: Parameters<Call>) => Promise<string> = async (...given) =>
            (await client.call(...given)).outcome;

        it("leads from the authority to a trusted session", async () => {
            const { call } = client;
            const upload = { Description: "My company CA", CaPem: authority.certificatePem };
            const { CaId } = await part(call("bare", "CreateCa", upload), "Ca");
            const byCertificate = { CaIds: [String(CaId)], Description: "Allow access with certificates" };
            const rule = await part(call("bare", "CreateApiAccessRule", byCertificate), "ApiAccessRule");
            assert.deepEqual(rule["CaIds"], [CaId]);
            const backup = { IpRanges: ["192.0.2.0/32"], Description: "Backup access" };
            await part(call("bare", "CreateApiAccessRule", backup), "ApiAccessRule");

            const [world, cockpit, , office] = emulator.account.rules();
            const remove = { ApiAccessRuleId: world?.ApiAccessRuleId ?? "" };
            assert.equal(await outcome("bare", "DeleteApiAccessRule", remove), "200");
            assert.equal(await outcome("bare", "ReadVms"), "401/14");
            assert.equal(await outcome("secure", "ReadVms"), "200");
            for (const other of [cockpit, office]) {
                const its = { ApiAccessRuleId: other?.ApiAccessRuleId ?? "" };
                assert.equal(await outcome("secure", "DeleteApiAccessRule", its), "200");
            }

            const policy = {
                MaxAccessKeyExpirationSeconds: 3_153_600_000,
                RequireTrustedEnv: true,
                RequireTrustedEnvSecureMode: false,
            };
            // osc-sdk-python 0.42.0 refuses to send `RequireTrustedEnvSecureMode`, which the call now requires.
            const canSet = name === "osc-sdk";
            if (canSet) assert.equal(await outcome("secure", "UpdateApiAccessPolicy", policy), "400/4118");
            const key = {
                AccessKeyId: emulator.accessKey,
                State: "ACTIVE",
                ExpirationDate: "2063-04-05T00:00:00Z",
            };
            await part(call("secure", "UpdateAccessKey", key), "AccessKey");
            if (canSet) await part(call("secure", "UpdateApiAccessPolicy", policy), "ApiAccessPolicy");
            else emulator.account.restore({ ...emulator.account.snapshot(), policy });
            assert.deepEqual(
                await part(call("secure", "ReadApiAccessPolicy", {}), "ApiAccessPolicy"),
                policy,
            );

            assert.equal(await outcome("bare", "ReadVms"), "200");
            assert.equal(await outcome("bare", "ReadApiAccessRules"), "401/14");
            assert.equal(await outcome("secure", "ReadApiAccessRules"), "200");
        }).timeout(300_000);

        it("gives an EIM user rights", async () => {
            const user = { UserName: "eve" };
            const { call } = client;
            await part(call("bare", "CreateUser", user), "User");
            const { AccessKeyId } = await part(call("bare", "CreateAccessKey", user), "AccessKey");
            const eve = { sourceAddress: "198.51.100.7", accessKey: String(AccessKeyId) };
            assert.equal(emulator.account.execute("ReadVms", {}, eve).status, 403);
            const PolicyDocument =
                '{"Statement": [{"Effect": "Allow", "Action": ["api:ReadVms"], "Resource": ["*"]}]}';
            const policy = { ...user, PolicyName: "machines", PolicyDocument };
            assert.equal(await outcome("bare", "PutUserPolicy", policy), "200");
            assert.equal(emulator.account.execute("ReadVms", {}, eve).status, 200);
        }).timeout(120_000);
    });
}
