/** Reads a Vault cluster's Auto Scaling group, its instances and the snapshots of their volumes from AWS. */
import type { Element } from "@xmldom/xmldom";
import { z } from "zod";
import { JOIN_TAG, readNodeFile, readSettingsFile } from "../../../../provider/vault/nodes/deployed-settings";
import { invalidSettingError } from "../../../../provider/vault/snapshot/errors";
import { DEFAULT_READ_TIMEOUT_MS } from "../../../../provider/vault/snapshot/limits";
import { tryParseDuration } from "../../../../provider/shared/duration";
import type { AwsApi } from "../../../../provider/aws/api/calls";
import { listChildren, listElements, readChildText, readText } from "../../../../provider/aws/api/xml";
import { parseProgress, PROGRESS_TAG, type Progress } from "./progress";
import type { Situation, VolumeSnapshot } from "./situation";

/** The tag of the instances that a finished rebuild launched. On the group, Pulumi would report it as drift. */
export const REBUILT_TAG = "portcullis:rebuilt-from";
/** The tag of a volume's snapshot that names its instance. */
export const NODE_TAG = "portcullis:node";

const LIVE_STATES = ["pending", "running", "stopping", "stopped", "shutting-down"];
const TEMPLATE_PATH = "MixedInstancesPolicy/LaunchTemplate/LaunchTemplateSpecification";
const settingsSchema = z.object({
    nodes: z.int().positive(),
    kmsKeyArn: z.string(),
    binary: z.object({ version: z.string().optional(), url: z.string().optional() }),
});

/** Reads what the program declared, from the user data of the group's next instance. */
export async function readDeclaredSettings(
    aws: Pick<AwsApi, "query" | "region">,
    name: string,
): Promise<z.infer<typeof settingsSchema> & { readonly readTimeoutMs: number }> {
    const [template] = listChildren(await describeGroup(aws, name), TEMPLATE_PATH);
    const xml =
        template &&
        (await aws.query("ec2", "DescribeLaunchTemplateVersions", {
            LaunchTemplateId: readChildText(template, "LaunchTemplateId"),
            "LaunchTemplateVersion.1": readChildText(template, "Version") || "$Default",
        }));
    const userData = xml === undefined ? "" : readText(xml, "userData");
    const settings = settingsSchema.safeParse(readSettingsFile(userData)).data;
    const [, timeout = ""] =
        /http_read_timeout *= "(\w+)"/.exec(readNodeFile(userData, "/server.hcl") ?? "") ?? [];
    if (settings !== undefined)
        return { ...settings, readTimeoutMs: tryParseDuration(timeout) ?? DEFAULT_READ_TIMEOUT_MS };
    throw invalidSettingError(
        "--group",
        `The Auto Scaling group ${name} was not created by VaultCluster. Nothing was changed.`,
        "Give the cluster's `clusterName`, which defaults to the component's name.",
    );
}

export async function readProgress(aws: AwsApi, name: string): Promise<Progress | undefined> {
    return findProgress(await describeGroup(aws, name));
}

export async function observeGroup(aws: AwsApi, name: string): Promise<Omit<Situation, "answers">> {
    const group = await describeGroup(aws, name);
    const [instances, healthyIds, volumeSnapshots] = await Promise.all([
        describeInstances(aws, name),
        listHealthyTargets(aws, readChildText(group, "TargetGroupARNs/member")),
        listVolumeSnapshots(aws, name),
    ]);
    const lifecycles = new Map(
        listChildren(group, "Instances/member").map((member) => [
            readChildText(member, "InstanceId"),
            readChildText(member, "LifecycleState"),
        ]),
    );
    return {
        progress: findProgress(group),
        minSize: Number(readChildText(group, "MinSize")),
        desiredSize: Number(readChildText(group, "DesiredCapacity")),
        nodes: instances.map((instance) => {
            const id = readChildText(instance, "instanceId");
            return {
                id,
                address: readChildText(instance, "privateIpAddress"),
                state: readChildText(instance, "instanceState/name"),
                lifecycle: lifecycles.get(id),
                isHealthy: healthyIds.includes(id),
                rebuiltFrom: readEc2Tag(instance, REBUILT_TAG),
            };
        }),
        volumeSnapshots,
    };
}

async function describeGroup(aws: Pick<AwsApi, "query" | "region">, name: string): Promise<Element> {
    const xml = await aws.query("autoscaling", "DescribeAutoScalingGroups", {
        "AutoScalingGroupNames.member.1": name,
    });
    const [group] = listEntries(xml, "AutoScalingGroups", "member");
    if (group !== undefined) return group;
    throw invalidSettingError(
        "--group",
        `There is no Auto Scaling group ${JSON.stringify(name)} in ${aws.region ?? "this region"}.`,
        "Give the cluster's `clusterName`, and check the AWS account and --group-region. If the group is gone, deploy VaultCluster first.",
    );
}

function findProgress(group: Element): Progress | undefined {
    const tag = listChildren(group, "Tags/member").find(
        (each) => readChildText(each, "Key") === PROGRESS_TAG,
    );
    return tag && parseProgress(readChildText(tag, "Value"));
}

/** Finds instances by their tag, as a new node does: it would also join one that the group no longer has. */
async function describeInstances(aws: AwsApi, name: string): Promise<readonly Element[]> {
    const xml = await aws.query("ec2", "DescribeInstances", {
        "Filter.1.Name": `tag:${JOIN_TAG}`,
        "Filter.1.Value.1": name,
        "Filter.2.Name": "instance-state-name",
        ...Object.fromEntries(LIVE_STATES.map((state, index) => [`Filter.2.Value.${index + 1}`, state])),
    });
    return listEntries(xml, "instancesSet", "item");
}

async function listHealthyTargets(aws: AwsApi, targetGroupArn: string): Promise<readonly string[]> {
    const xml =
        targetGroupArn === ""
            ? undefined
            : await aws.query("elasticloadbalancing", "DescribeTargetHealth", {
                  TargetGroupArn: targetGroupArn,
              });
    if (xml === undefined) {
        throw invalidSettingError(
            "--group",
            "The Auto Scaling group has no target group, so no load balancer reaches its nodes.",
            "Deploy VaultCluster again with `pulumi up --refresh`, and run this again.",
        );
    }
    return listEntries(xml, "TargetHealthDescriptions", "member")
        .filter((target) => readChildText(target, "TargetHealth/State") === "healthy")
        .map((target) => readChildText(target, "Target/Id"));
}

async function listVolumeSnapshots(aws: AwsApi, name: string): Promise<readonly VolumeSnapshot[]> {
    const xml = await aws.query("ec2", "DescribeSnapshots", {
        "Owner.1": "self",
        "Filter.1.Name": `tag:${JOIN_TAG}`,
        "Filter.1.Value.1": name,
    });
    return listEntries(xml, "snapshotSet", "item").flatMap((snapshot) => {
        const [node, started] = [readEc2Tag(snapshot, NODE_TAG), readEc2Tag(snapshot, PROGRESS_TAG)];
        if (node === undefined || started === undefined) return [];
        return [
            {
                id: readChildText(snapshot, "snapshotId"),
                node,
                started,
                state: readChildText(snapshot, "status"),
            },
        ];
    });
}

function listEntries(xml: string | undefined, list: string, entry: string): readonly Element[] {
    return xml === undefined
        ? []
        : listElements(xml, list).flatMap((element) => listChildren(element, entry));
}

function readEc2Tag(resource: Element, key: string): string | undefined {
    const tag = listChildren(resource, "tagSet/item").find((each) => readChildText(each, "key") === key);
    return tag && readChildText(tag, "value");
}
