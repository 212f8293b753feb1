/** Finds the ARNs that a logged call is authorised against, in the formats of AWS's Service Authorization Reference. */
import type { LoggedCall } from "../../../../tools/services/aws/mock/moto-proxy";
import { buildArn } from "../deployer-policies";

/** The actions, the parameters or the part of the path with the name, and the ARN's end with `%` for that name. */
type Rule = readonly [actions: RegExp, source: string | RegExp, format: string];

/** The first rule that finds a name applies. `new` stands for an id that AWS has yet to choose. */
const RULES: readonly Rule[] = [
    [/^iam:/, "InstanceProfileName", "instance-profile/%"],
    [/^iam:/, "RoleName", "role/%"],
    [/^iam:.*SAML/, "SAMLProviderArn Name", "saml-provider/%"],
    [/^iam:.*OpenID/, "OpenIDConnectProviderArn Url", "oidc-provider/%"],
    [/^organizations:CreatePolicy/, "Name", "policy/o-1/service_control_policy/p-new"],
    [/^organizations:/, "PolicyId ResourceId", "policy/o-1/service_control_policy/%"],
    [
        /^autoscaling:(?!Describe)/,
        "AutoScalingGroupName Tags.member.1.ResourceId",
        "autoScalingGroup:1:autoScalingGroupName/%",
    ],
    [/^cloudhsm:(?!DeleteHsm)/, "ClusterId ResourceId", "cluster/%"],
    [/^cloudwatch:/, "ResourceARN AlarmNames AlarmName", "alarm:%"],
    [/^dynamodb:/, "TableName ResourceArn", "table/%"],
    [/^ec2:CreateSecurityGroup/, "GroupName", "security-group/new"],
    [/^ec2:CreateLaunchTemplate$/, "LaunchTemplateName", "launch-template/new"],
    [/^ec2:(?!Describe(?!VpcAttribute))/, "GroupId LaunchTemplateId ResourceId.1 VpcId", "%"],
    [/^eks:Create/, /^\/clusters\/([^/]+)/, "cluster/%"],
    [/^eks:/, /^\/clusters\/([^/]+)/, "podidentityassociation/%/a-1"],
    [/^elasticloadbalancing:CreateLoadBalancer/, "Name", "loadbalancer/net/%/new"],
    [/^elasticloadbalancing:CreateTargetGroup/, "Name", "targetgroup/%/new"],
    [
        /^elasticloadbalancing:(?!Describe)/,
        "ListenerArn LoadBalancerArn TargetGroupArn ResourceArns.member.1",
        "%",
    ],
    [/^events:/, "Rule Name ResourceARN", "rule/%"],
    [/^kms:/, "KeyId", "key/%"],
    [/^lambda:CreateFunction/, "FunctionName", "function:%"],
    [/^lambda:/, /\/functions\/([^/?]+)/, "function:%"],
    [/^lambda:/, /\/event-source-mappings\/([^/?]+)/, "event-source-mapping:%"],
    [/^(eks|lambda|s3):/, /\/tags\/(arn:[^?]+)/, "%"],
    [/^logs:(?!DescribeLogGroups)/, "logGroupName logGroupIdentifier resourceArn", "log-group:%"],
    [/^route53:/, /\/((?:hostedzone|change)\/\w+)/, "%"],
    [/^s3:/, /^\/([^?]+)/, "%"],
    [/^secretsmanager:/, "SecretId Name", "secret:%-AbCdEf"],
    [/^sqs:/, "QueueName QueueUrl", "%"],
    [/^ssm:/, "Name ResourceId", "document/%"],
];

const EC2_TYPES: Readonly<Record<string, string>> = {
    lt: "launch-template",
    sg: "security-group",
    sgr: "security-group-rule",
    vpc: "vpc",
};

/** A call without a rule gets `*`, which no statement with a limit allows. */
export function findResources(action: string, call: LoggedCall): string[] {
    const service = action.split(":")[0] ?? "";
    const [resource = "*"] = RULES.filter(([actions]) => actions.test(action)).flatMap(
        ([, source, format]) => {
            const name = readName(call, source);
            if (name === undefined) return [];
            // moto gives a network balancer the ARN of an application balancer.
            if (name.startsWith("arn:")) return name.replace(/(?<=:(loadbalancer|listener)\/)app/, "net");
            return buildArn(service, format.replace("%", toArnPart(service, name)));
        },
    );
    const unit = service === "organizations" ? readParameter(call, "TargetId") : undefined;
    return unit === undefined ? [resource] : [resource, buildArn(service, `ou/o-1/${unit}`)];
}

/** Reads a text from a form, from JSON at any depth, or from CloudWatch's CBOR. */
export function readParameter({ service, form, body }: LoggedCall, name: string): string | undefined {
    if (service !== "monitoring") return form[name] ?? new RegExp(`"${name}": ?"([^"]+)"`).exec(body)?.[1];
    // A CBOR text starts with 0x60 plus its length, or with 0x78 and its length. A list's first byte is no UTF-8.
    const [, head = "", rest] = new RegExp(`${name}\ufffd?(x.|[a-w])(.*)`, "s").exec(body) ?? [];
    return rest?.slice(0, head.length === 1 ? head.charCodeAt(0) - 0x60 : head.charCodeAt(1));
}

function readName(call: LoggedCall, source: Rule[1]): string | undefined {
    if (typeof source !== "string") return source.exec(decodeURIComponent(call.path))?.[1];
    return source.split(" ").flatMap((parameter) => readParameter(call, parameter) ?? [])[0];
}

function toArnPart(service: string, name: string): string {
    if (service === "ec2") return `${EC2_TYPES[name.split("-")[0] ?? ""]}/${name}`;
    return name.replace(service === "sqs" ? /^.*\// : /^https:\/\//, "");
}
