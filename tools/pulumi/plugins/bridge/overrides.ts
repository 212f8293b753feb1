/** Lists where Pulumi's providers differ from the Terraform schemas they wrap, for the types that Portcullis uses. */

interface AutoName {
    /** The Terraform attribute that receives the generated name. */
    readonly field: string;
    readonly maxLength: number;
    readonly isLowerCase?: boolean;
}

export interface Override {
    /** The Terraform type, if it cannot be derived from the token. */
    readonly type?: string;
    /** Maps Terraform attribute names to Pulumi property names. */
    readonly renames?: Readonly<Record<string, string>>;
    /** Differences from `DEFAULT_AUTO_NAME`, or false if the name is never generated. */
    readonly autoName?: Partial<AutoName> | false;
    readonly deleteBeforeReplace?: boolean;
    /** For a resource that takes a Pulumi archive: the Terraform attributes for the zip file's path and its hash. */
    readonly archive?: { readonly file: string; readonly hash: string };
}

/** The auto-naming rule for every resource that has a `name` input. */
export const DEFAULT_AUTO_NAME: AutoName = { field: "name", maxLength: 255 };

/** The overrides by Pulumi token. */
export const OVERRIDES: Readonly<Record<string, Override>> = {
    "aws:autoscaling/getAmiIds:getAmiIds": { type: "aws_autoscaling_groups" },
    "aws:cloudwatch/eventRule:EventRule": { autoName: { maxLength: 64 } },
    "aws:cloudwatch/eventTarget:EventTarget": { autoName: { field: "target_id" } },
    "aws:cloudwatch/metricAlarm:MetricAlarm": {
        renames: { alarm_name: "name" },
        autoName: { field: "alarm_name" },
    },
    "aws:iam/role:Role": { autoName: { maxLength: 64 } },
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment": { deleteBeforeReplace: true },
    "aws:lambda/function:Function": {
        renames: { function_name: "name", filename: "code" },
        autoName: { field: "function_name", maxLength: 64 },
        archive: { file: "filename", hash: "source_code_hash" },
    },
    "aws:lambda/permission:Permission": {
        renames: { function_name: "function" },
        autoName: { field: "statement_id", maxLength: 100 },
    },
    "aws:lb/getLoadBalancer:getLoadBalancer": { type: "aws_lb" },
    "aws:lb/loadBalancer:LoadBalancer": { type: "aws_lb", autoName: { maxLength: 32 } },
    "aws:lb/targetGroup:TargetGroup": { autoName: { maxLength: 32 } },
    "aws:route53/record:Record": { autoName: false },
    "aws:s3/bucket:Bucket": { autoName: { field: "bucket", maxLength: 63, isLowerCase: true } },
    "aws:s3/bucketObjectv2:BucketObjectv2": { type: "aws_s3_object" },
    "aws:sns/topicSubscription:TopicSubscription": { renames: { topic_arn: "topic" } },
    "aws:sqs/queue:Queue": { autoName: { maxLength: 80 } },
    "vault:identity/groupAlias:GroupAlias": { autoName: false },
};
