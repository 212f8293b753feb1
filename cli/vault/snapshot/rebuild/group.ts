/** Makes the changes of a rebuild on AWS. Each call may be repeated. */
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { JOIN_TAG } from "../../../../provider/vault/nodes/deployed-settings";
import { explainLaunchFailure } from "../../../../provider/vault/nodes/launch-failure";
import { getServerVersion } from "../../../../provider/vault/nodes/release-lines";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { AwsRefusal, type AwsApi } from "../../../../provider/aws/api/calls";
import { NODE_TAG, observeGroup, readDeclaredSettings, readProgress, REBUILT_TAG } from "./observe-group";
import { formatProgress, PROGRESS_TAG, type Progress } from "./progress";
import type { Group } from "./rebuild";

const keySchema = z.object({ KeyMetadata: z.object({ KeyState: z.string() }) });
const READ_BACK_SECONDS = 30;

/** @throws PortcullisError `InvalidConfiguration` unless VaultCluster created a group of this name */
export async function openGroup(aws: AwsApi, name: string): Promise<Group> {
    const { nodes: size, kmsKeyArn: keyArn, binary, readTimeoutMs } = await readDeclaredSettings(aws, name);
    const changeGroup = (action: string, parameters: Readonly<Record<string, string>> = {}) =>
        aws.query("autoscaling", action, { AutoScalingGroupName: name, ...parameters });
    return {
        name,
        size,
        keyArn,
        readTimeoutMs,
        serverVersion: getServerVersion(binary),
        async readKeyState() {
            const key = await aws.callJson("kms", "DescribeKey", { KeyId: keyArn });
            return key === undefined ? undefined : keySchema.parse(key).KeyMetadata.KeyState;
        },
        observe: () => observeGroup(aws, name),
        explainLaunchFailure: (since) =>
            explainLaunchFailure(() => Promise.resolve(aws), { groupName: name, since }),
        record: (progress) => writeProgress(aws, name, progress),
        async saveVolumes(node, started) {
            const tags = { [JOIN_TAG]: name, [NODE_TAG]: node, [PROGRESS_TAG]: started };
            const call = aws.query("ec2", "CreateSnapshots", {
                "InstanceSpecification.InstanceId": node,
                Description: `${name} ${node}`,
                "TagSpecification.1.ResourceType": "snapshot",
                ...toTagParameters("TagSpecification.1.Tag", tags),
            });
            // The next look at the group shows whether the instance still needs a snapshot.
            await ignoreRefusal(call, /^IncorrectState$|^IncorrectInstanceState$|PerVolumeRateExceeded$/);
        },
        async resize(count) {
            await ignoreRefusal(changeGroup("CancelInstanceRefresh"), /^ActiveInstanceRefreshNotFound/);
            // "Vault's quorum" in docs/emergency/lost.md suspends some processes.
            await changeGroup("ResumeProcesses");
            const sizes = { MinSize: String(count), DesiredCapacity: String(count) };
            await ignoreRefusal(changeGroup("UpdateAutoScalingGroup", sizes), /^ScalingActivityInProgress$/);
        },
        async terminate(nodes) {
            await aws.query("ec2", "TerminateInstances", toListParameters("InstanceId", nodes));
        },
        async reboot(node) {
            await aws.query("ec2", "RebootInstances", { "InstanceId.1": node });
        },
        async markRebuilt(nodes, digest) {
            const tag = toTagParameters("Tag", { [REBUILT_TAG]: digest });
            await aws.query("ec2", "CreateTags", { ...toListParameters("ResourceId", nodes), ...tag });
        },
    };
}

/** Reads the tag back, because AWS may briefly return its former value, and a step would then be taken again. */
async function writeProgress(aws: AwsApi, name: string, progress: Progress | undefined): Promise<void> {
    const value = progress && formatProgress(progress);
    await aws.query("autoscaling", value === undefined ? "DeleteTags" : "CreateOrUpdateTags", {
        "Tags.member.1.ResourceType": "auto-scaling-group",
        "Tags.member.1.ResourceId": name,
        "Tags.member.1.Key": PROGRESS_TAG,
        ...(value !== undefined && {
            "Tags.member.1.Value": value,
            "Tags.member.1.PropagateAtLaunch": "false",
        }),
    });
    for (let second = 0; second < READ_BACK_SECONDS; second += 1) {
        const stored = await readProgress(aws, name);
        if ((stored && formatProgress(stored)) === value) return;
        await sleep(1_000);
    }
    throw new SnapshotRefused(
        `The Auto Scaling group's tag ${PROGRESS_TAG} does not have the value that was just written.`,
        "Make sure that nobody else is rebuilding this cluster or running `pulumi up`, and run again.",
    );
}

async function ignoreRefusal(call: Promise<unknown>, codes: RegExp): Promise<void> {
    await call.catch((error: unknown) => {
        if (!(error instanceof AwsRefusal && codes.test(error.awsCode))) throw error;
    });
}

function toListParameters(prefix: string, values: readonly string[]): Record<string, string> {
    return Object.fromEntries(values.map((value, index) => [`${prefix}.${index + 1}`, value]));
}

function toTagParameters(prefix: string, tags: Readonly<Record<string, string>>): Record<string, string> {
    return Object.fromEntries(
        Object.entries(tags).flatMap(([key, value], index) => [
            [`${prefix}.${index + 1}.Key`, key],
            [`${prefix}.${index + 1}.Value`, value],
        ]),
    );
}
