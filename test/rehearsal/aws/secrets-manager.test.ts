/** The emulated Secrets Manager as the official SDKs meet it, and beside moto where moto does as AWS does. */
import assert from "node:assert/strict";
import {
    CreateSecretCommand,
    DescribeSecretCommand,
    GetSecretValueCommand,
    PutSecretValueCommand,
    RotateSecretCommand,
    SecretsManagerClient,
    UpdateSecretVersionStageCommand,
} from "@aws-sdk/client-secrets-manager";
import { after, afterEach, before, describe, it } from "mocha";
import {
    startSecretsManager,
    type AuthorizationRequest,
    type RotationEvent,
    type RunningSecretsManager,
} from "../../../tools/services/aws/secrets-manager";
import { findMoto, startMoto, type RunningMoto } from "../../../tools/services/aws/moto";
import { REGION } from "../../../tools/services/aws/moto-calls";
import { callAws, type AwsCall, type AwsResult } from "../../oracles/aws/boto";
import { foundOrSkip } from "../../support/shared/skip";

const TEST = { accessKeyId: "test", secretAccessKey: "test" };
const FUNCTION = "arn:aws:lambda:eu-west-3:123456789012:function:rotate";
const [A, B, C] = ["a", "b", "c"].map((letter) => letter.repeat(32)) as [string, string, string];

describe("the emulated Secrets Manager", () => {
    let emulator: RunningSecretsManager;
    let client: SecretsManagerClient;
    let rotate: (event: RotationEvent) => Promise<void>;
    let isAllowed: (call: AuthorizationRequest) => boolean = () => true;
    const clientOf = (credentials: typeof TEST) =>
        new SecretsManagerClient({ endpoint: emulator.endpoint, region: REGION, credentials });
    before(async () => {
        emulator = await startSecretsManager({
            region: REGION,
            invoke: (_, event) => rotate(event),
            authorize: (call) => isAllowed(call),
        });
        client = clientOf(TEST);
    });
    afterEach(() => {
        emulator.injectFault = () => undefined;
        isAllowed = () => true;
    });
    after(() => emulator.stop());

    it("is rotated through the SDK for JavaScript, by calls whose answers are all lost once", async () => {
        const SecretId = "lost";
        await client.send(new CreateSecretCommand({ Name: SecretId }));
        rotate = async ({ Step, SecretId, ClientRequestToken, RotationToken }) => {
            if (Step === "createSecret") {
                const value = { SecretString: "s3cret", VersionStages: ["AWSPENDING"], RotationToken };
                await client.send(new PutSecretValueCommand({ SecretId, ClientRequestToken, ...value }));
            }
            if (Step === "finishSecret") {
                const move = { VersionStage: "AWSCURRENT", MoveToVersionId: ClientRequestToken };
                await client.send(new UpdateSecretVersionStageCommand({ SecretId, ...move }));
            }
        };
        const lost = new Set<string>();
        emulator.injectFault = ({ action }) => {
            if (lost.has(action)) return undefined;
            lost.add(action);
            return "responseLost";
        };
        const first = emulator.calls.length;
        await client.send(
            new RotateSecretCommand({ SecretId, ClientRequestToken: A, RotationLambdaARN: FUNCTION }),
        );
        await emulator.manager.settled();
        const { SecretString, VersionStages, CreatedDate } = await client.send(
            new GetSecretValueCommand({ SecretId }),
        );
        assert.deepEqual([SecretString, VersionStages], ["s3cret", ["AWSCURRENT"]]);
        assert.ok(CreatedDate !== undefined && Math.abs(Date.now() - CreatedDate.getTime()) < 60_000);
        const calls = emulator.calls.slice(first);
        const outcomes = (wanted: string) =>
            calls.filter(({ action }) => action === wanted).map(({ outcome }) => outcome);
        assert.deepEqual(
            new Map([...lost].map((action) => [action, outcomes(action)])),
            new Map(
                ["RotateSecret", "PutSecretValue", "UpdateSecretVersionStage", "GetSecretValue"].map(
                    (action) => [action, ["responseLost", "ok"]],
                ),
            ),
        );
        assert.doesNotMatch(JSON.stringify(calls), /s3cret|RotationToken/);
    });

    it("refuses wrong keys, what is not allowed, and what a test wants refused", async () => {
        const send = async (credentials = TEST) => {
            try {
                await clientOf(credentials).send(new DescribeSecretCommand({ SecretId: "lost" }));
                return "ok";
            } catch (error) {
                assert.ok(error instanceof Error);
                return error.name;
            }
        };
        assert.equal(await send({ ...TEST, secretAccessKey: "wrong" }), "InvalidSignatureException");
        assert.equal(await send({ ...TEST, accessKeyId: "nobody" }), "UnrecognizedClientException");
        emulator.addCaller({ accessKeyId: "nobody", secretAccessKey: "test" });
        const asked: string[] = [];
        isAllowed = ({ permission, resource, accessKeyId }) => {
            asked.push(`${accessKeyId} ${permission} ${resource}`);
            return accessKeyId === "test";
        };
        assert.equal(await send(), "ok");
        assert.equal(await send({ ...TEST, accessKeyId: "nobody" }), "AccessDeniedException");
        assert.match(
            asked.join("\n"),
            /^test secretsmanager:DescribeSecret (arn:aws:secretsmanager:eu-west-3:123456789012:secret:lost-\w{6})\nnobody secretsmanager:DescribeSecret \1$/,
        );
        emulator.injectFault = () => ({ errorCode: "DecryptionFailure" });
        assert.equal(await send(), "DecryptionFailure");
    });

    describe("beside moto, through the SDK for Python", () => {
        let python: string;
        let moto: RunningMoto;
        before(async function () {
            // The first run on a machine installs moto.
            this.timeout(600_000);
            const found = foundOrSkip(this, await findMoto());
            python = found.python;
            moto = await startMoto(found);
        });
        after(async () => {
            // There is none where the hook above has skipped.
            await (moto as RunningMoto | undefined)?.end();
        });

        const call = (operation: string, parameters: object): AwsCall => ({
            service: "secretsmanager",
            operation,
            parameters: { ...parameters },
        });
        const put = (SecretId: string, token: string, SecretString: string, rest = {}) =>
            call("put_secret_value", { SecretId, ClientRequestToken: token, SecretString, ...rest });
        const get = (SecretId: string, rest = {}) => call("get_secret_value", { SecretId, ...rest });
        const move = (SecretId: string, VersionStage: string, from?: string, to?: string) =>
            call("update_secret_version_stage", {
                SecretId,
                VersionStage,
                ...(from !== undefined && { RemoveFromVersionId: from }),
                ...(to !== undefined && { MoveToVersionId: to }),
            });

        /** What clients decide by, without what is random or a time. */
        const essence = ({ code, answer = {} }: AwsResult) => {
            const { Name, VersionId, SecretString, VersionStages, VersionIdsToStages, Tags } = answer;
            const sorted = Array.isArray(VersionStages) ? [...(VersionStages as string[])].sort() : [];
            return { code, Name, VersionId, SecretString, sorted, VersionIdsToStages, Tags };
        };
        const both = async (calls: readonly AwsCall[]) => {
            const results = [];
            for (const endpoint of [emulator.endpoint, moto.url]) {
                results.push((await callAws(python, endpoint, TEST, calls)).map(essence));
            }
            const [ours = [], motos = []] = results;
            return { ours, motos };
        };

        it("answers the same about values, labels, tags and deletion", async function () {
            this.timeout(120_000);
            const Tags = [{ Key: "team", Value: "core" }];
            const SecretId = "same";
            const { ours, motos } = await both([
                call("create_secret", { Name: SecretId, ClientRequestToken: A, SecretString: "a", Tags }),
                call("create_secret", { Name: SecretId, ClientRequestToken: B, SecretString: "b" }),
                get(SecretId),
                put(SecretId, B, "b", { VersionStages: ["AWSPENDING"] }),
                get(SecretId),
                get(SecretId, { VersionStage: "AWSPENDING" }),
                get(SecretId, { VersionStage: "AWSPENDING", VersionId: A }),
                get(SecretId, { VersionStage: "AWSPREVIOUS" }),
                get(SecretId, { VersionId: C }),
                move(SecretId, "AWSCURRENT", undefined, B),
                move(SecretId, "AWSCURRENT", B, A),
                move(SecretId, "AWSCURRENT", A, B),
                move(SecretId, "AWSCURRENT", A, B),
                move(SecretId, "AWSPENDING", B),
                call("describe_secret", { SecretId }),
                get("other"),
                call("delete_secret", { SecretId, RecoveryWindowInDays: 6 }),
                call("delete_secret", { SecretId, RecoveryWindowInDays: 7 }),
                get(SecretId),
                call("restore_secret", { SecretId }),
                get(SecretId, { VersionStage: "AWSCURRENT" }),
            ]);
            assert.deepEqual(ours, motos);
        });

        it("keeps values and labels where moto, against AWS's documentation, does not", async function () {
            this.timeout(120_000);
            const SecretId = "other";
            const { ours, motos } = await both([
                call("create_secret", { Name: SecretId, ClientRequestToken: A, SecretString: "a" }),
                put(SecretId, B, "b", { VersionStages: ["AWSPENDING"] }),
                // A version's value cannot be changed.
                put(SecretId, B, "other", { VersionStages: ["AWSPENDING"] }),
                move(SecretId, "AWSCURRENT", A, B),
                // Who names no version gets the current one.
                get(SecretId),
                // A label is on one version only.
                put(SecretId, C, "c"),
                call("describe_secret", { SecretId }),
            ]);
            assert.deepEqual([ours[2]?.code, motos[2]?.code], ["ResourceExistsException", "ok"]);
            assert.deepEqual([ours[4]?.SecretString, motos[4]?.SecretString], ["b", "a"]);
            const labels = { [B]: ["AWSPENDING", "AWSPREVIOUS"], [C]: ["AWSCURRENT"] };
            assert.deepEqual(ours[6]?.VersionIdsToStages, labels);
            // Where this fails, moto does better: compare it above then.
            assert.notDeepEqual(motos[6]?.VersionIdsToStages, labels);
        });
    });
});
