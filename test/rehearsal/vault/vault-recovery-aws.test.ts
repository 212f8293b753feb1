/** The `aws` commands for Vault in docs/emergency/, as printed, with the real AWS CLI against moto. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { JOIN_TAG } from "../../../components/vault/vault-cluster/node/settings";
import { buildSessionManagerPolicy } from "../../../components/vault/vault-cluster/resources/policies";
import { runProgram } from "../../../tools/pulumi/processes";
import { findMoto, startMoto, type RunningMoto } from "../../../tools/services/aws/moto";
import { callQuery, createInstance, CREDENTIALS, REGION } from "../../../tools/services/aws/moto-calls";
import { putAwsCli } from "../../support/aws/aws-cli";
import { shellBlocks } from "../../support/shared/pages";
import { foundOrSkip } from "../../support/shared/skip";

const LOCKED_OUT = "docs/emergency/locked-out.md";
const GROUP = "example-vault";
const blocks = (heading: string): readonly string[] => shellBlocks("docs/emergency/lost.md", heading);
const valuesOf = (xml: string, element: string): readonly string[] =>
    [...xml.matchAll(new RegExp(`<${element}>([^<]*)<`, "g"))].map(([, value = ""]) => value).sort();

describe("the aws commands of the recovery page", function () {
    this.timeout(180_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-recover-aws-"));
    let moto: RunningMoto;
    let nodes: readonly string[];

    const call = (service: string, Action: string, parameters: Record<string, string> = {}) =>
        callQuery(moto.url, service, { Action, ...parameters });
    const describeGroup = () => call("autoscaling", "DescribeAutoScalingGroups");
    /** Runs the blocks in one shell, after the one that lists the nodes. */
    async function run(...scripts: readonly string[]): Promise<string> {
        const script = [...shellBlocks(LOCKED_OUT, "List the nodes"), ...scripts].join("");
        const { code, stdout, stderr } = await runProgram("sh", ["-ec", script], {
            environment: {
                ...CREDENTIALS,
                AWS_DEFAULT_REGION: REGION,
                AWS_ENDPOINT_URL: moto.url,
                AWS_EC2_METADATA_DISABLED: "true",
                HOME: directory,
                PATH: `${directory}:${process.env.PATH ?? ""}`,
            },
            timeoutMs: 170_000,
        });
        assert.equal(code, 0, stderr);
        return stdout;
    }

    before(async function () {
        await putAwsCli(this, directory);
        moto = await startMoto(foundOrSkip(this, await findMoto()));
        await call("iam", "CreateRole", { RoleName: "node-role", AssumeRolePolicyDocument: "{}" });
        await call("iam", "CreateInstanceProfile", { InstanceProfileName: "node-profile" });
        await call("iam", "AddRoleToInstanceProfile", {
            InstanceProfileName: "node-profile",
            RoleName: "node-role",
        });
        await createInstance(moto.url, { address: "10.0.0.9", tags: { [JOIN_TAG]: "other" } });
        await call("autoscaling", "CreateLaunchConfiguration", {
            LaunchConfigurationName: "node",
            ImageId: "ami-12c6146b",
            InstanceType: "t3.small",
        });
        await call("autoscaling", "CreateAutoScalingGroup", {
            AutoScalingGroupName: GROUP,
            LaunchConfigurationName: "node",
            MinSize: "2",
            MaxSize: "3",
            "AvailabilityZones.member.1": `${REGION}a`,
            "Tags.member.1.Key": JOIN_TAG,
            "Tags.member.1.Value": GROUP,
            "Tags.member.1.PropagateAtLaunch": "true",
        });
        nodes = valuesOf(await describeGroup(), "InstanceId");
        for (const InstanceId of nodes)
            await call("ec2", "AssociateIamInstanceProfile", {
                InstanceId,
                "IamInstanceProfile.Name": "node-profile",
            });
    });
    after(async () => {
        // Undefined if the suite was skipped.
        await (moto as RunningMoto | undefined)?.end("SIGKILL");
        rmSync(directory, { recursive: true, force: true });
    });

    it("allow what enableSsm allows, and take it away again", async () => {
        const show = "aws iam get-role-policy --role-name node-role --policy-name portcullis-recovery\n";
        const printed = await run(
            ...shellBlocks(LOCKED_OUT, "Without enableSsm"),
            show,
            ...shellBlocks(LOCKED_OUT, "Close the nodes again"),
        );
        for (const action of buildSessionManagerPolicy().Statement.flatMap(({ Action }) => Action))
            assert.ok(
                printed.includes(`"${action}"`) || printed.includes(`"${action.split(":")[0]}:*"`),
                action,
            );
        assert.doesNotMatch(await call("iam", "ListRolePolicies", { RoleName: "node-role" }), /recovery/);
    });

    it("bring back a seal key whose deletion is scheduled", async () => {
        const [recover = "", check = ""] = blocks("The seal key");
        // In these calls, moto takes only a key's id. AWS also takes its ARN.
        const schedule = `KEY_ARN=$(aws kms create-key --query KeyMetadata.KeyId --output text)
            aws kms schedule-key-deletion --key-id "$KEY_ARN" --pending-window-in-days 30\n`;
        assert.match(await run(schedule, check, recover, check), /^PendingDeletion\n[^]*^Enabled$/m);
    });

    it("save each survivor's volume while the group can terminate nothing, and resume it", async () => {
        await run(...blocks("Protect the survivors"));
        assert.ok(valuesOf(await describeGroup(), "ProcessName").includes("Terminate"));
        const snapshots = valuesOf(await call("ec2", "DescribeSnapshots"), "description");
        assert.deepEqual(
            snapshots.filter((description) => description.startsWith(GROUP)),
            nodes.map((node) => `${GROUP} ${node}`),
        );
        await run(...blocks("Let the group refill the cluster"));
        assert.deepEqual(valuesOf(await describeGroup(), "ProcessName"), []);
    });
});
