/** Makes the changes of a rebuild on AWS. Each call may be repeated. */
import { setTimeout as sleep } from "node:timers/promises";
import { ignoreIf } from "../../../../provider/shared/errors";
import { JOIN_TAG } from "../../../../provider/vault/nodes/deployed-settings";
import { explainLaunchFailure } from "../../../../provider/vault/nodes/launch-failure";
import { getServerVersion } from "../../../../provider/vault/nodes/release-lines";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { AwsRefusal, type AwsApi } from "../../../../provider/aws/api/calls";
import { NODE_TAG, observeGroup, readDeclaredSettings, readProgress, REBUILT_TAG } from "./observe-group";
import { formatProgress, PROGRESS_TAG, type Progress } from "./progress";
import type { Group } from "./rebuild";

const READ_BACK_SECONDS = 30;

/** @throws PortcullisError `InvalidConfiguration` unless VaultCluster created a group of this name */
export async function openGroup(aws: AwsApi, name: string): Promise<Group> {
    const { nodes: size, kmsKeyArn: keyArn, binary, readTimeoutMs } = await readDeclaredSettings(aws, name);
    const group = { AutoScalingGroupName: name };
    return {
        name,
        size,
        keyArn,
        readTimeoutMs,
        serverVersion: getServerVersion(binary),
        readKeyState: async () =>
            (await aws.call("kms", "DescribeKey", { KeyId: keyArn }))?.KeyMetadata?.KeyState,
        observe: () => observeGroup(aws, name),
        explainLaunchFailure: (since) =>
            explainLaunchFailure(() => Promise.resolve(aws), { groupName: name, since }),
        record: (progress) => writeProgress(aws, name, progress),
        async saveVolumes(node, started) {
            const tags = { [JOIN_TAG]: name, [NODE_TAG]: node, [PROGRESS_TAG]: started };
            const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
            const call = aws.call("ec2", "CreateSnapshots", {
                InstanceSpecification: { InstanceId: node },
                Description: `${name} ${node}`,
                TagSpecifications: [{ ResourceType: "snapshot", Tags }],
            });
            // The next look at the group shows whether the instance still needs a snapshot.
            await call.catch(
                ignoreRefusal(/^IncorrectState$|^IncorrectInstanceState$|PerVolumeRateExceeded$/),
            );
        },
        async resize(count) {
            await aws.call("autoscaling", "CancelInstanceRefresh", group);
            // "Vault's quorum" in docs/emergency/lost.md suspends some processes.
            await aws.call("autoscaling", "ResumeProcesses", group);
            const sizes = { ...group, MinSize: count, DesiredCapacity: count };
            const call = aws.call("autoscaling", "UpdateAutoScalingGroup", sizes);
            await call.catch(ignoreRefusal(/^ScalingActivityInProgress$/));
        },
        async terminate(nodes) {
            await aws.call("ec2", "TerminateInstances", { InstanceIds: [...nodes] });
        },
        async reboot(node) {
            await aws.call("ec2", "RebootInstances", { InstanceIds: [node] });
        },
        async markRebuilt(nodes, digest) {
            const Tags = [{ Key: REBUILT_TAG, Value: digest }];
            await aws.call("ec2", "CreateTags", { Resources: [...nodes], Tags });
        },
    };
}

/** Reads the tag back, because AWS may briefly return its former value, and a step would then be taken again. */
async function writeProgress(aws: AwsApi, name: string, progress: Progress | undefined): Promise<void> {
    const value = progress && formatProgress(progress);
    const tag = { ResourceType: "auto-scaling-group", ResourceId: name, Key: PROGRESS_TAG };
    await aws.call("autoscaling", value === undefined ? "DeleteTags" : "CreateOrUpdateTags", {
        Tags: [value === undefined ? tag : { ...tag, Value: value, PropagateAtLaunch: false }],
    });
    for (let second = 0; second < READ_BACK_SECONDS; second += 1) {
        const stored = await readProgress(aws, name);
        if ((stored && formatProgress(stored)) === value) return;
        await sleep(1_000);
    }
    throw new SnapshotRefused(
        `The rebuild stopped, because it cannot record its progress on the Auto Scaling group "${name}": after ${READ_BACK_SECONDS} seconds, the tag ${PROGRESS_TAG} still lacks the value that was just written.`,
        "If somebody else is rebuilding this cluster or running `pulumi up`, wait for them. Then run the same command again: an interrupted rebuild is safe to resume.",
    );
}

function ignoreRefusal(codes: RegExp): (error: unknown) => undefined {
    return ignoreIf((error) => error instanceof AwsRefusal && codes.test(error.awsCode));
}
