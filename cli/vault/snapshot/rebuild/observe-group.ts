/** Reads a Vault cluster's Auto Scaling group, its instances and the snapshots of their volumes from AWS. */
import type { AutoScalingGroup } from "@aws-sdk/client-auto-scaling";
import type { Instance, Tag } from "@aws-sdk/client-ec2";
import { z } from "zod";
import { JOIN_TAG, readNodeFile, readSettingsFile } from "../../../../provider/vault/nodes/deployed-settings";
import { invalidSettingError } from "../../../../provider/vault/snapshot/errors";
import { DEFAULT_READ_TIMEOUT_MS } from "../../../../provider/vault/snapshot/limits";
import { tryParseDuration } from "../../../../provider/shared/duration";
import type { AwsApi } from "../../../../provider/aws/api/calls";
import { parseProgress, PROGRESS_TAG, type Progress } from "./progress";
import type { Situation, VolumeSnapshot } from "./situation";

/** The tag of the instances that a finished rebuild launched. On the group, Pulumi would report it as drift. */
export const REBUILT_TAG = "portcullis:rebuilt-from";
/** The tag of a volume's snapshot that names its instance. */
export const NODE_TAG = "portcullis:node";

const LIVE_STATES = ["pending", "running", "stopping", "stopped", "shutting-down"];
const settingsSchema = z.object({
    nodes: z.int().positive(),
    kmsKeyArn: z.string(),
    binary: z.object({ version: z.string().optional(), url: z.string().optional() }),
});

/** Reads what the program declared, from the user data of the group's next instance. */
export async function readDeclaredSettings(
    aws: AwsApi,
    name: string,
): Promise<z.infer<typeof settingsSchema> & { readonly readTimeoutMs: number }> {
    const { MixedInstancesPolicy } = await describeGroup(aws, name);
    const template = MixedInstancesPolicy?.LaunchTemplate?.LaunchTemplateSpecification;
    const answer =
        template &&
        (await aws.call("ec2", "DescribeLaunchTemplateVersions", {
            LaunchTemplateId: template.LaunchTemplateId,
            Versions: [template.Version || "$Default"],
        }));
    const userData = answer?.LaunchTemplateVersions?.[0]?.LaunchTemplateData?.UserData ?? "";
    const settings = settingsSchema.safeParse(readSettingsFile(userData)).data;
    const [, timeout = ""] =
        /http_read_timeout *= "(\w+)"/.exec(readNodeFile(userData, "/server.hcl") ?? "") ?? [];
    if (settings !== undefined)
        return { ...settings, readTimeoutMs: tryParseDuration(timeout) ?? DEFAULT_READ_TIMEOUT_MS };
    throw invalidSettingError(
        "--group",
        `The Auto Scaling group ${name} was not created by VaultCluster. Nothing was changed.`,
        "Set --group to the cluster's `clusterName`, which defaults to the component's name.",
    );
}

export async function readProgress(aws: AwsApi, name: string): Promise<Progress | undefined> {
    return findProgress(await describeGroup(aws, name));
}

export async function observeGroup(aws: AwsApi, name: string): Promise<Omit<Situation, "answers">> {
    const group = await describeGroup(aws, name);
    const [instances, healthyIds, volumeSnapshots] = await Promise.all([
        describeInstances(aws, name),
        listHealthyTargets(aws, name, group.TargetGroupARNs?.[0]),
        listVolumeSnapshots(aws, name),
    ]);
    return {
        progress: findProgress(group),
        minSize: group.MinSize ?? 0,
        desiredSize: group.DesiredCapacity ?? 0,
        nodes: instances.map(({ InstanceId: id = "", PrivateIpAddress = "", State, Tags }) => ({
            id,
            address: PrivateIpAddress,
            state: State?.Name ?? "",
            lifecycle: group.Instances?.find(({ InstanceId }) => InstanceId === id)?.LifecycleState,
            isHealthy: healthyIds.includes(id),
            rebuiltFrom: readTag(Tags, REBUILT_TAG),
        })),
        volumeSnapshots,
    };
}

async function describeGroup(aws: AwsApi, name: string): Promise<AutoScalingGroup> {
    const answer = await aws.call("autoscaling", "DescribeAutoScalingGroups", {
        AutoScalingGroupNames: [name],
    });
    const group = answer?.AutoScalingGroups?.[0];
    if (group !== undefined) return group;
    throw invalidSettingError(
        "--group",
        `There is no Auto Scaling group ${JSON.stringify(name)} in ${aws.region}.`,
        "Set --group to the cluster's `clusterName`, and check the AWS account and --group-region. If the group is gone, deploy VaultCluster first.",
    );
}

function findProgress({ Tags }: AutoScalingGroup): Progress | undefined {
    const value = readTag(Tags, PROGRESS_TAG);
    return value === undefined ? undefined : parseProgress(value);
}

/** Finds instances by their tag, as a new node does: it would also join one that the group no longer has. */
async function describeInstances(aws: AwsApi, name: string): Promise<readonly Instance[]> {
    const Filters = [
        { Name: `tag:${JOIN_TAG}`, Values: [name] },
        { Name: "instance-state-name", Values: LIVE_STATES },
    ];
    const answer = await aws.call("ec2", "DescribeInstances", { Filters });
    return (answer?.Reservations ?? []).flatMap(({ Instances = [] }) => Instances);
}

async function listHealthyTargets(
    aws: AwsApi,
    name: string,
    TargetGroupArn: string | undefined,
): Promise<readonly string[]> {
    const answer =
        TargetGroupArn &&
        (await aws.call("elasticloadbalancing", "DescribeTargetHealth", { TargetGroupArn }));
    if (!answer) {
        throw invalidSettingError(
            "--group",
            `The Auto Scaling group ${name} has no target group, so no load balancer reaches its nodes.`,
            "Deploy VaultCluster again with `pulumi up --refresh`, and run this again.",
        );
    }
    return (answer.TargetHealthDescriptions ?? [])
        .filter(({ TargetHealth }) => TargetHealth?.State === "healthy")
        .map(({ Target }) => Target?.Id ?? "");
}

async function listVolumeSnapshots(aws: AwsApi, name: string): Promise<readonly VolumeSnapshot[]> {
    const Filters = [{ Name: `tag:${JOIN_TAG}`, Values: [name] }];
    const answer = await aws.call("ec2", "DescribeSnapshots", { OwnerIds: ["self"], Filters });
    return (answer?.Snapshots ?? []).flatMap(({ SnapshotId: id = "", State: state = "", Tags }) => {
        const [node, started] = [readTag(Tags, NODE_TAG), readTag(Tags, PROGRESS_TAG)];
        return node === undefined || started === undefined ? [] : [{ id, node, started, state }];
    });
}

function readTag(tags: readonly Tag[] | undefined, key: string): string | undefined {
    const tag = tags?.find(({ Key }) => Key === key);
    return tag && (tag.Value ?? "");
}
