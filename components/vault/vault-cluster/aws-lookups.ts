/** Looks up a deployed Vault cluster through the component's AWS provider, which selects account and region. */
import type * as pulumi from "@pulumi/pulumi";
import type { GetLaunchTemplateResult } from "@pulumi/aws/ec2/getLaunchTemplate";
import type { GetLoadBalancerResult } from "@pulumi/aws/lb/getLoadBalancer";
import { z } from "zod";
import { PortcullisError } from "../../../provider/shared/errors";
import { readSettingsFile } from "../../../provider/vault/nodes/deployed-settings";
import { ignoreNotFound } from "../../shared/aws/adoption";
import { aws } from "./aws";

const downloadSchema = z.object({ url: z.string(), sha256: z.string() });
const fileSchema = z.union([z.object({ path: z.string() }), downloadSchema]);
const sealPluginSchema = z.union([z.object({ path: z.string(), sha256: z.string() }), downloadSchema]);

/** The node settings that every version of this package writes to the user data. */
const deployedSettingsSchema = z.object({
    product: z.string(),
    binary: fileSchema.and(
        z.object({ version: z.string().exactOptional(), sealPlugin: sealPluginSchema.exactOptional() }),
    ),
    kmsKeyArn: z.string(),
    tlsSecretArn: z.string(),
    audit: z.object({ logGroup: z.string() }).exactOptional(),
});

/** An Auto Scaling group that has the cluster's name. */
export interface DeployedGroup {
    readonly name: string;
    readonly subnetIds: readonly string[];
    readonly instanceTypes: readonly string[];
    readonly targetGroupArn: string | undefined;
    /** The newest version of the group's launch template. */
    readonly template: GetLaunchTemplateResult | undefined;
    /** Whether the group launches instances from `template`, rather than from an older version. */
    readonly usesNewestVersion: boolean;
    readonly instanceTags: Readonly<Record<string, string | undefined>>;
    /** The node settings in `template`'s user data; undefined if that user data is not a Vault node's. */
    readonly settings: z.output<typeof deployedSettingsSchema> | undefined;
}

/** Reads an Auto Scaling group and its launch template. Returns undefined if the group does not exist. */
export async function readGroup(parent: pulumi.Resource, name: string): Promise<DeployedGroup | undefined> {
    // getAmiIds, despite its name, lists groups. A preview with an unknown provider configuration gets no `names`.
    const groups: { names?: string[] } = await withPermissionHint(
        "autoscaling:DescribeAutoScalingGroups",
        aws("autoscaling/getAmiIds").getAmiIds({ names: [name] }, { parent }),
    );
    if (groups.names?.includes(name) !== true) return undefined;
    const group = await aws("autoscaling/getGroup").getGroup({ name }, { parent });
    const launch: Partial<(typeof group.mixedInstancesPolicies)[number]["launchTemplates"][number]> =
        group.mixedInstancesPolicies[0]?.launchTemplates[0] ?? {};
    const templateSpec = launch.launchTemplateSpecifications?.[0];
    const template = templateSpec && (await readTemplate(parent, templateSpec.launchTemplateId));
    return {
        name,
        subnetIds: group.vpcZoneIdentifier.split(",").filter((id) => id !== ""),
        instanceTypes: launch.overrides?.map(({ instanceType }) => instanceType) ?? [],
        targetGroupArn: group.targetGroupArns[0],
        template,
        usesNewestVersion: template !== undefined && templateSpec?.version === String(template.latestVersion),
        instanceTags:
            template?.tagSpecifications.find(({ resourceType }) => resourceType === "instance")?.tags ?? {},
        settings: template && parseSettings(template.userData),
    };
}

function readTemplate(parent: pulumi.Resource, id: string): Promise<GetLaunchTemplateResult | undefined> {
    const lookup = ignoreNotFound(aws("ec2/getLaunchTemplate").getLaunchTemplate({ id }, { parent }));
    return withPermissionHint("ec2:DescribeLaunchTemplates and ec2:DescribeLaunchTemplateVersions", lookup);
}

/** Extracts the node settings from plain or gzipped user data. Returns undefined if it is not a Vault node's. */
export function parseSettings(userData: string): DeployedGroup["settings"] {
    return deployedSettingsSchema.safeParse(readSettingsFile(userData)).data;
}

/** EC2 filters: the accepted values by filter name. */
export type Filters = Readonly<Record<string, readonly string[]>>;

/** Splits the ids of a group's running instances into those that match the filters and the others. */
export async function partitionInstances(
    parent: pulumi.Resource,
    groupName: string,
    filters: Filters,
): Promise<{ readonly matching: readonly string[]; readonly others: readonly string[] }> {
    const listIds = async (extraFilters: Filters): Promise<readonly string[]> => {
        const allFilters = Object.entries({ "tag:aws:autoscaling:groupName": [groupName], ...extraFilters });
        const query = {
            instanceStateNames: ["running"],
            filters: allFilters.map(([name, values]) => ({ name, values: [...values] })),
        };
        const instances = aws("ec2/getInstances").getInstances(query, { parent });
        return (await withPermissionHint("ec2:DescribeInstances", instances)).ids;
    };
    // List all instances first, so that one that starts between the two calls is not counted as a mismatch.
    const running = await listIds({});
    const matching = await listIds(filters);
    return { matching, others: running.filter((id) => !matching.includes(id)).sort() };
}

/** Reads the load balancer that forwards to the group, if there is one. */
export async function readBalancer(
    parent: pulumi.Resource,
    { targetGroupArn }: DeployedGroup,
): Promise<GetLoadBalancerResult | undefined> {
    if (targetGroupArn === undefined) return undefined;
    const targetGroup = aws("lb/getTargetGroup").getTargetGroup({ arn: targetGroupArn }, { parent });
    const arn = (await ignoreNotFound(targetGroup))?.loadBalancerArns[0];
    return arn === undefined ? undefined : aws("lb/getLoadBalancer").getLoadBalancer({ arn }, { parent });
}

/** Awaits a lookup. If AWS denies it, throws an error that names the missing permission. */
export async function withPermissionHint<T>(permission: string, lookup: Promise<T>): Promise<T> {
    try {
        return await lookup;
    } catch (cause) {
        if (!/AccessDenied|UnauthorizedOperation/.test(String(cause))) throw cause;
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `AWS denied a call that VaultCluster needs to compare the running cluster with the program.`,
            remedy: `Allow ${permission} on "*" for the role or user of the AWS provider, and run this again.`,
            cause,
        });
    }
}
