/** Recovery shares whose names are taken. The emulator keeps a deleted secret's name, as AWS does. */
import assert from "node:assert/strict";
import { DeleteSecretCommand, SecretsManagerClient } from "@aws-sdk/client-secrets-manager";
import { after, before, describe, it } from "mocha";
import {
    startSecretsManager,
    type RunningSecretsManager,
} from "../../../../tools/services/aws/secrets-manager";
import { openShareSecrets } from "../../../../provider/vault/initialization/share-secrets";
import { runProgram } from "../../../../tools/pulumi/processes";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { findAwsCli } from "../../../support/aws/aws-cli";
import { foundOrSkip } from "../../../support/shared/skip";

describe("recovery shares whose names are taken in Secrets Manager", function () {
    this.timeout(180_000);
    const original = { ...process.env };
    let emulator: RunningSecretsManager | undefined;
    let python: string;

    before(async function () {
        this.timeout(600_000);
        ({ python } = foundOrSkip(this, await findAwsCli()));
        emulator = await startSecretsManager({ region: REGION });
        Object.assign(process.env, {
            AWS_ENDPOINT_URL: emulator.endpoint,
            AWS_ACCESS_KEY_ID: "test",
            AWS_SECRET_ACCESS_KEY: "test",
            AWS_EC2_METADATA_DISABLED: "true",
        });
    });
    after(async () => {
        process.env = original;
        await emulator?.stop();
    });

    it("are refused with the cause and a command that frees the names", async () => {
        const secrets = await openShareSecrets({ prefix: "vault/recovery", region: REGION }, 3);
        const prepare = () => secrets.prepare("owner", undefined).then(() => "prepared", String);
        assert.equal(await prepare(), "prepared");
        await secrets.deliver(["a", "b", "c"], "first");
        assert.match(await prepare(), /may hold a share of another cluster.*--force-delete-without-recovery/);

        const client = new SecretsManagerClient({ region: REGION });
        for (const name of secrets.names.slice(0, 2))
            await client.send(new DeleteSecretCommand({ SecretId: name }));
        const refusal = await prepare();
        assert.match(
            refusal,
            /"vault\/recovery-1" is scheduled for deletion.*The cluster was not initialised/,
        );

        const command = /`(for name .*)`/.exec(refusal)?.[1] ?? "false";
        const script = `aws() { "$0" -m awscli "$@"; }; ${command}`;
        const { stderr } = await runProgram("sh", ["-ec", script, python], { timeoutMs: 120_000 });
        assert.equal(await prepare(), "prepared", stderr);
    });
});
