/** A protected SshKeyRotation on the real engine: a refused destroy, a new reader, and another KMS key. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { createAwsLoader } from "../../../components/shared/pulumi/aws";
import { SshKeyRotation, type SshKeyRotationArgs } from "../../../sdk/aws";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { failureOf, recordedIn } from "../../support/shared/secrets";

const ROOT = resolve(__dirname, "..", "..", "..");

describe("rotated SSH keys that are protected, on the real engine", function () {
    this.timeout(120_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-ssh-protected-"));
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    const record = join(directory, "aws.record");
    // The longest name, with a prefix that SSM reserves.
    const name = "aws".padEnd(40, "c");
    const base = {
        user: "ec2-user",
        vpc: { subnetIds: ["subnet-1"], securityGroupIds: ["sg-1"] },
        readers: { master: "master" },
        alarms: { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" },
    } satisfies SshKeyRotationArgs;
    let getArgs = (): SshKeyRotationArgs => base;
    let stack: EngineStack;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws"], { cli, workDir: ROOT });
        stack = await openStack({
            project: "ssh-keys",
            stack: "kept",
            workDir: ROOT,
            cli,
            plugins,
            directory,
            program: () => {
                const { kmsKeyArn, readPolicy } = new SshKeyRotation(name, getArgs());
                return Promise.resolve({ kmsKeyArn, readPolicy });
            },
            config: { "aws:region": "eu-west-3" },
            environment: { PORTCULLIS_AWS_RECORD: record },
        });
    });

    it("lose nothing to a destroy, which is refused", async () => {
        const { changes } = await stack.up();
        assert.match(
            (await failureOf(stack.destroy())).message,
            /c-is-protected: .*" cannot be deleted\s+because it is protected/,
        );
        assert.deepEqual(new Set(recordedIn(record).map(({ operation }) => operation)), new Set(["create"]));
        assert.deepEqual((await stack.preview()).changes, { same: changes.create });
    });

    it("preview only a new role, its policy and the access record when that role becomes a reader", async () => {
        getArgs = () => {
            const { Role } = createAwsLoader("SshKeyRotation")("iam/role");
            const role = new Role("backup", { assumeRolePolicy: "{}" });
            return { ...base, readers: { ...base.readers, backup: role.id } };
        };
        const { changes } = await stack.preview();
        assert.deepEqual(changes, { create: 2, update: 1, same: changes.same });
    });

    it("leave the VPC and take another KMS key in one deployment, and can still use the former key", async () => {
        const kmsKeyArn = "arn:aws:kms:eu-west-3:123456789012:key/given";
        const { vpc: _vpc, ...rest } = base;
        getArgs = () => ({ ...rest, address: "public", kmsKeyArn });
        const { changes, outputs } = await stack.up();
        // Only the network policy goes.
        assert.deepEqual(changes, { delete: 1, update: changes.update, same: changes.same });
        assert.equal(outputs.kmsKeyArn?.value, kmsKeyArn);
        assert.equal(String(outputs.readPolicy?.value).match(/:key\//g)?.length, 2);
        assert.deepEqual(Object.keys((await stack.preview()).changes), ["same"]);
    });
});
