/** Reads what the deployment has created in one region of the mocked account. The rehearsal is built from that alone. */
import { z } from "zod";
import { CREDENTIALS } from "../../../../../tools/services/aws/moto-calls";
import type { HealthCheck } from "../../../../../tools/services/vault/haproxy";
import { callAws } from "../../../../oracles/aws/boto";
import type { Permission, SecurityGroup } from "./firewall";

export const ACCOUNT = "123456789012";

const anyObject = z.looseObject({});
const policyText = z.string().transform((text) => anyObject.parse(JSON.parse(text)));
const tagsSchema = z.array(z.object({ Key: z.string(), Value: z.string() })).default([]);
const templateReference = z.object({ LaunchTemplateId: z.string(), Version: z.string() });
const groupSchema = z.object({
    AutoScalingGroupName: z.string(),
    AutoScalingGroupARN: z.string(),
    DesiredCapacity: z.number(),
    VPCZoneIdentifier: z.string(),
    TargetGroupARNs: z.array(z.string()),
    MixedInstancesPolicy: z.object({
        LaunchTemplate: z.object({ LaunchTemplateSpecification: templateReference }),
        InstancesDistribution: z.object({ OnDemandBaseCapacity: z.number() }),
    }),
    SuspendedProcesses: z.array(z.object({ ProcessName: z.string() })).default([]),
    Tags: z.array(z.object({ Key: z.string(), Value: z.string(), PropagateAtLaunch: z.boolean() })),
});
const subnetSchema = z
    .object({ SubnetId: z.string(), AvailabilityZone: z.string() })
    .transform(({ SubnetId, AvailabilityZone }) => ({ id: SubnetId, availabilityZone: AvailabilityZone }));
const recordSchema = z.object({
    Name: z.string(),
    Type: z.string(),
    AliasTarget: z.object({ DNSName: z.string() }).optional(),
});
const hookSchema = z.object({
    LifecycleHookName: z.string(),
    LifecycleTransition: z.string(),
    HeartbeatTimeout: z.number(),
    DefaultResult: z.string(),
});
const templateSchema = z.object({
    ImageId: z.string(),
    UserData: z.string(),
    IamInstanceProfile: z.object({ Arn: z.string() }),
    TagSpecifications: z
        .array(
            z.object({
                ResourceType: z.string(),
                Tags: tagsSchema,
            }),
        )
        .default([]),
    NetworkInterfaces: z.tuple([z.object({ Groups: z.array(z.string()) })]),
});
const ruleSchema = z.object({
    GroupId: z.string(),
    IsEgress: z.boolean(),
    IpProtocol: z.enum(["tcp", "udp", "-1"]),
    FromPort: z.number().default(-1),
    ToPort: z.number().default(-1),
    CidrIpv4: z.string().optional(),
    ReferencedGroupInfo: z.object({ GroupId: z.string() }).optional(),
});
const targetGroupSchema = z.object({
    Port: z.number(),
    LoadBalancerArns: z.array(z.string()),
    HealthCheckPath: z.string(),
    HealthCheckIntervalSeconds: z.number(),
    HealthCheckTimeoutSeconds: z.number(),
    HealthyThresholdCount: z.number(),
    UnhealthyThresholdCount: z.number(),
    Matcher: z.object({ HttpCode: z.string() }),
});

export type Subnet = z.infer<typeof subnetSchema>;
export type Hook = z.infer<typeof hookSchema>;
export type Template = z.infer<typeof templateSchema> & { readonly id: string; readonly version: string };
export type Group = z.infer<typeof groupSchema> & {
    readonly hooks: readonly Hook[];
    readonly subnets: readonly Subnet[];
    readonly template: Template;
};

export interface Balancer {
    readonly dnsName: string;
    readonly securityGroups: readonly string[];
    readonly listenerPort: number;
    readonly targetPort: number;
    readonly healthCheck: HealthCheck;
    /** Seconds. */
    readonly deregistrationDelay: number;
}

export class Account {
    constructor(
        private readonly python: string,
        private readonly endpoint: string,
        readonly region: string,
    ) {}

    /** One field of an answer, by the names of the SDK for Python: `get("ec2.describe_images", {}, "Images", …)`. */
    async get<T>(
        call: string,
        parameters: Record<string, unknown>,
        field: string,
        schema: z.ZodType<T>,
    ): Promise<T> {
        const [service = "", operation = ""] = call.split(".");
        const credentials = {
            accessKeyId: CREDENTIALS.AWS_ACCESS_KEY_ID,
            secretAccessKey: CREDENTIALS.AWS_SECRET_ACCESS_KEY,
        };
        const [result] = await callAws(this.python, this.endpoint, credentials, [
            { service, operation, parameters, region: this.region },
        ]);
        if (result?.code !== "ok") throw new Error(`${call}: ${result?.code ?? "no answer"}`);
        return schema.parse(result.answer?.[field]);
    }

    /** The region's only Auto Scaling group, if there is one. */
    async group(): Promise<Group | undefined> {
        const [group] = await this.get(
            "autoscaling.describe_auto_scaling_groups",
            {},
            "AutoScalingGroups",
            z.array(groupSchema),
        );
        if (group === undefined) return undefined;
        const name = { AutoScalingGroupName: group.AutoScalingGroupName };
        const hooks = await this.get(
            "autoscaling.describe_lifecycle_hooks",
            name,
            "LifecycleHooks",
            z.array(hookSchema),
        );
        const { LaunchTemplateId, Version } =
            group.MixedInstancesPolicy.LaunchTemplate.LaunchTemplateSpecification;
        const ids = { SubnetIds: group.VPCZoneIdentifier.split(",") };
        const subnets = await this.get("ec2.describe_subnets", ids, "Subnets", z.array(subnetSchema));
        return { ...group, hooks, subnets, template: await this.#template(LaunchTemplateId, Version) };
    }

    async #template(id: string, version: string): Promise<Template> {
        const [{ LaunchTemplateData }] = await this.get(
            "ec2.describe_launch_template_versions",
            { LaunchTemplateId: id, Versions: [version] },
            "LaunchTemplateVersions",
            z.tuple([z.object({ LaunchTemplateData: templateSchema })]),
        );
        return { ...LaunchTemplateData, id, version };
    }

    async image(id: string): Promise<{ readonly OwnerId: string; readonly Name: string }> {
        const schema = z.tuple([z.object({ OwnerId: z.string(), Name: z.string() })]);
        return (await this.get("ec2.describe_images", { ImageIds: [id] }, "Images", schema))[0];
    }

    /** The targets of the alias records in the VPC's private zones, by their names. */
    async aliases(VPCId: string): Promise<ReadonlyMap<string, string>> {
        const zones = await this.get(
            "route53.list_hosted_zones_by_vpc",
            { VPCId, VPCRegion: this.region },
            "HostedZoneSummaries",
            z.array(z.object({ HostedZoneId: z.string() })).default([]),
        );
        const records = await Promise.all(
            zones.map((zone) =>
                this.get(
                    "route53.list_resource_record_sets",
                    zone,
                    "ResourceRecordSets",
                    z.array(recordSchema),
                ),
            ),
        );
        const normalize = (name: string): string => name.toLowerCase().replace(/\.$/, "");
        return new Map(
            records
                .flat()
                .flatMap(({ Name, Type, AliasTarget }) =>
                    Type === "A" && AliasTarget
                        ? [[normalize(Name), normalize(AliasTarget.DNSName)] as const]
                        : [],
                ),
        );
    }

    /** The name of the region's only log group. */
    async logGroup(): Promise<string> {
        const schema = z.tuple([z.object({ logGroupName: z.string() })]);
        return (await this.get("logs.describe_log_groups", {}, "logGroups", schema))[0].logGroupName;
    }

    async roleOfProfile(arn: string): Promise<string> {
        const name = { InstanceProfileName: arn.split("/").at(-1) };
        const schema = z.object({ Roles: z.tuple([z.object({ RoleName: z.string() })]) });
        return (await this.get("iam.get_instance_profile", name, "InstanceProfile", schema)).Roles[0]
            .RoleName;
    }

    /** All inline policies of a role, as one. */
    async rolePolicy(RoleName: string): Promise<object> {
        const names = await this.get(
            "iam.list_role_policies",
            { RoleName },
            "PolicyNames",
            z.array(z.string()),
        );
        const schema = z.object({ Statement: z.array(anyObject) });
        const policies = await Promise.all(
            names.map((PolicyName) =>
                this.get("iam.get_role_policy", { RoleName, PolicyName }, "PolicyDocument", schema),
            ),
        );
        return { Version: "2012-10-17", Statement: policies.flatMap(({ Statement }) => Statement) };
    }

    roleTags(RoleName: string): Promise<z.infer<typeof tagsSchema>> {
        return this.get("iam.list_role_tags", { RoleName }, "Tags", tagsSchema);
    }

    async trustPolicy(RoleName: string): Promise<object> {
        const schema = z.object({ AssumeRolePolicyDocument: anyObject });
        return (await this.get("iam.get_role", { RoleName }, "Role", schema)).AssumeRolePolicyDocument;
    }

    keyPolicy(KeyId: string): Promise<object> {
        return this.get("kms.get_key_policy", { KeyId, PolicyName: "default" }, "Policy", policyText);
    }

    bucketPolicy(Bucket: string): Promise<object | undefined> {
        return this.get("s3.get_bucket_policy", { Bucket }, "Policy", policyText).catch((error: unknown) => {
            if (!String(error).endsWith("NoSuchBucketPolicy")) throw error;
            return undefined;
        });
    }

    secretArn(SecretId: string): Promise<string> {
        return this.get("secretsmanager.describe_secret", { SecretId }, "ARN", z.string());
    }

    async securityGroups(): Promise<ReadonlyMap<string, SecurityGroup>> {
        const ids = await this.get(
            "ec2.describe_security_groups",
            {},
            "SecurityGroups",
            z.array(z.object({ GroupId: z.string() })),
        );
        const rules = await this.get(
            "ec2.describe_security_group_rules",
            {},
            "SecurityGroupRules",
            z.array(ruleSchema),
        );
        const permissions = (id: string, isEgress: boolean) =>
            rules.filter((rule) => rule.GroupId === id && rule.IsEgress === isEgress).flatMap(permissionOf);
        return new Map(
            ids.map(({ GroupId: id }) => [
                id,
                { ingress: permissions(id, false), egress: permissions(id, true) },
            ]),
        );
    }

    /** The balancer of a target group, once a listener connects the two. */
    async balancer(TargetGroupArn: string): Promise<Balancer | undefined> {
        const [targets] = await this.get(
            "elbv2.describe_target_groups",
            { TargetGroupArns: [TargetGroupArn] },
            "TargetGroups",
            z.tuple([targetGroupSchema]),
        );
        const [LoadBalancerArn] = targets.LoadBalancerArns;
        if (LoadBalancerArn === undefined) return undefined;
        const [listener] = await this.get(
            "elbv2.describe_listeners",
            { LoadBalancerArn },
            "Listeners",
            z.array(z.object({ Port: z.number() })),
        );
        if (listener === undefined) return undefined;
        const [{ DNSName, SecurityGroups }] = await this.get(
            "elbv2.describe_load_balancers",
            { LoadBalancerArns: [LoadBalancerArn] },
            "LoadBalancers",
            z.tuple([z.object({ DNSName: z.string(), SecurityGroups: z.array(z.string()) })]),
        );
        const attributes = await this.get(
            "elbv2.describe_target_group_attributes",
            { TargetGroupArn },
            "Attributes",
            z.array(z.object({ Key: z.string(), Value: z.string().optional() })),
        );
        return {
            dnsName: DNSName,
            securityGroups: SecurityGroups,
            listenerPort: listener.Port,
            targetPort: targets.Port,
            healthCheck: {
                path: targets.HealthCheckPath,
                matcher: targets.Matcher.HttpCode,
                interval: targets.HealthCheckIntervalSeconds,
                timeout: targets.HealthCheckTimeoutSeconds,
                healthyThreshold: targets.HealthyThresholdCount,
                unhealthyThreshold: targets.UnhealthyThresholdCount,
            },
            deregistrationDelay: Number(
                attributes.find(({ Key }) => Key === "deregistration_delay.timeout_seconds")?.Value,
            ),
        };
    }
}

/** None for a rule of IPv6, which this VPC does not have. */
function permissionOf(rule: z.infer<typeof ruleSchema>): readonly Permission[] {
    const { IpProtocol: protocol, CidrIpv4: cidr, ReferencedGroupInfo: group } = rule;
    const peer = cidr === undefined ? group && { group: group.GroupId } : { cidr };
    if (peer === undefined) return [];
    return [
        protocol === "-1"
            ? { protocol: "all", peer }
            : { protocol, ports: [rule.FromPort, rule.ToPort], peer },
    ];
}
