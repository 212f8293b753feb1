/** What `portcullis ssh` says to somebody whose secret, region or credentials are not there yet. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import {
    startSecretsManager,
    type RunningSecretsManager,
} from "../../../../tools/services/aws/secrets-manager";
import { CREDENTIALS } from "../../../../tools/services/aws/moto-calls";
import { runPortcullis } from "../../../support/shared/portcullis";

describe("portcullis ssh without a key", function () {
    const directory = mkdtempSync(join(tmpdir(), "portcullis-ssh-secret-"));
    let secrets: RunningSecretsManager;
    let arn = "";

    before(async () => {
        secrets = await startSecretsManager();
        await secrets.manager.call("CreateSecret", { Name: "new", ClientRequestToken: "n".repeat(32) });
        arn = secrets.manager.resolveArn("new");
        const SecretString = '{"password":"hunter2"}';
        await secrets.manager.call("CreateSecret", {
            Name: "other",
            ClientRequestToken: "o".repeat(32),
            SecretString,
        });
    });
    after(async () => {
        await secrets.stop();
        rmSync(directory, { recursive: true, force: true });
    });

    /** What the command tells, besides that it failed. */
    async function told(secret: string, environment: Readonly<Record<string, string>>): Promise<string> {
        const { code, out, err } = await runPortcullis(["ssh", "exec", secret, "--", "uptime"], {
            directory,
            environment: {
                AWS_ENDPOINT_URL_SECRETS_MANAGER: secrets.endpoint,
                AWS_EC2_METADATA_DISABLED: "true",
                ...environment,
            },
        });
        assert.deepEqual([code, out], [1, ""]);
        return err;
    }

    it("says that the first rotation has not ended, by an ARN with no region named", async () => {
        const { AWS_REGION: _region, ...credentials } = CREDENTIALS;
        assert.equal(
            await told(arn, credentials),
            `portcullis: The secret ${arn} has no key yet: its first rotation has not finished. Wait a few minutes. If it ` +
                "takes longer, the log of the rotation's Lambda function shows which workers do not accept the key, and why.\n",
        );
        assert.equal(
            await told("new", credentials),
            "portcullis: The secret new cannot be read: its region is not set. Use the secret's ARN, or set the " +
                "region with --region or AWS_REGION.\n",
        );
    });

    it("tells a wrong name from a secret of another kind, of which it shows nothing", async () => {
        assert.equal(
            await told("nwe", CREDENTIALS),
            "portcullis: The secret nwe cannot be read (ResourceNotFoundException). Check the secret's name and region; an ARN contains both.\n",
        );
        assert.equal(
            await told("other", CREDENTIALS),
            "portcullis: other: The secret does not contain a rotated SSH key. Use the `secretArn` of an SshKeyRotation. If its secret was edited, move the label AWSCURRENT back to the version before the edit.\n",
        );
    });

    it("names the readers where there are no credentials", async () => {
        assert.match(
            await told(arn, {}),
            /\(CredentialsProviderError: Could not load credentials from any providers\)\. Run this on a machine whose role is in the `readers`/,
        );
    });
});
