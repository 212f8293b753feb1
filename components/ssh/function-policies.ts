/** Builds the IAM policies that SshKeyRotation and SshCertificates share, mostly for their Lambda functions. */
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import {
    policyDocument,
    allow,
    type ArnScope,
    type PolicyDocument,
    type Statement,
} from "../shared/aws/policies";

export function buildLambdaTrustPolicy(): PolicyDocument {
    return policyDocument([
        {
            Sid: "Function",
            Effect: "Allow",
            // This principal is the same in all partitions.
            Principal: { Service: "lambda.amazonaws.com" },
            Action: ["sts:AssumeRole"],
        },
    ]);
}

/** Allows a function to list the workers (SSH hosts), read SSM command results, and keep a table of workers. */
export function allowTrackingWorkers(tableArn: string): readonly Statement[] {
    return [
        allow("RememberWorkers", ["dynamodb:DeleteItem", "dynamodb:PutItem", "dynamodb:Scan"], [tableArn]),
        {
            // These actions do not support resource-level permissions.
            Sid: "FindWorkers",
            Effect: "Allow",
            Action: [
                "ec2:DescribeInstances",
                "ssm:DescribeInstanceInformation",
                // Needed because ListCommandInvocations truncates long output, such as RSA keys.
                "ssm:GetCommandInvocation",
                "ssm:ListCommandInvocations",
            ],
            Resource: ["*"],
        },
    ];
}

/** Allows `portcullis ssh` to read the workers' records, and to ask EC2 which workers have started or terminated. */
export function allowFindingWorkers(tableArn: string): readonly Statement[] {
    return [
        allow("FindTheWorkers", ["dynamodb:Scan"], [tableArn]),
        // This action cannot be limited to instances or tags.
        allow("SeeWhichWorkersRun", ["ec2:DescribeInstances"], ["*"]),
    ];
}

/** Allows Lambda to pass a queue's messages to the function. */
export function buildReceivePolicy(queueArn: string): PolicyDocument {
    return policyDocument([
        {
            Sid: "ReceiveInstanceEvents",
            Effect: "Allow",
            Action: ["sqs:DeleteMessage", "sqs:GetQueueAttributes", "sqs:ReceiveMessage"],
            Resource: [queueArn],
        },
    ]);
}

/** Builds the queue's resource policy, which allows one EventBridge rule to send messages. */
export function buildQueuePolicy(queueArn: string, ruleArn: string): PolicyDocument {
    return policyDocument([
        {
            Sid: "EventsOfThisRule",
            Effect: "Allow",
            Principal: { Service: "events.amazonaws.com" },
            Action: ["sqs:SendMessage"],
            Resource: [queueArn],
            Condition: { ArnEquals: { "aws:SourceArn": ruleArn } },
        },
    ]);
}

/** Allows the function to run one SSM document, and only on machines with the tag. */
export function buildSendCommandPolicy(
    scope: ArnScope,
    documentName: string,
    tag: WorkerTag,
): PolicyDocument {
    const { partition, region, account } = scope;
    return policyDocument([
        {
            Sid: "ChangeKeysByThisDocument",
            Effect: "Allow",
            Action: ["ssm:SendCommand"],
            Resource: [`arn:${partition}:ssm:${region}:${account}:document/${documentName}`],
        },
        {
            Sid: "OnWorkersOfThisTag",
            Effect: "Allow",
            Action: ["ssm:SendCommand"],
            Resource: [
                `arn:${partition}:ec2:${region}:${account}:instance/*`,
                `arn:${partition}:ssm:${region}:${account}:managed-instance/*`,
            ],
            Condition: { StringEquals: { [`ssm:resourceTag/${tag.key}`]: tag.value } },
        },
    ]);
}

/** Allows Lambda to write the function's log, send failed events to the dead-letter queue, and join the VPC. */
export function buildRuntimePolicy(options: {
    readonly logGroupArn: string;
    readonly queueArn: string;
    readonly isInVpc: boolean;
}): PolicyDocument {
    return policyDocument([
        allow("WriteTheLog", ["logs:CreateLogStream", "logs:PutLogEvents"], [`${options.logGroupArn}:*`]),
        allow("KeepWhatFailed", ["sqs:SendMessage"], [options.queueArn]),
        ...(options.isInVpc
            ? [{ Sid: "JoinTheVpc", Effect: "Allow", ...NETWORK_INTERFACE_ACCESS } as const]
            : []),
    ]);
}

/** Denies the function's code the network permissions that only the Lambda service needs. Both use the same role. */
export function buildNetworkDenyPolicy(functionArn: string): PolicyDocument {
    return policyDocument([
        {
            Sid: "NotByTheProgram",
            Effect: "Deny",
            ...NETWORK_INTERFACE_ACCESS,
            Condition: { ArnEquals: { "lambda:SourceFunctionArn": functionArn } },
        },
    ]);
}

/** The permissions to join a VPC. Each action either requires "*" or acts on interfaces that do not exist yet. */
const NETWORK_INTERFACE_ACCESS = {
    Action: [
        "ec2:AssignPrivateIpAddresses",
        "ec2:CreateNetworkInterface",
        "ec2:DeleteNetworkInterface",
        "ec2:DescribeNetworkInterfaces",
        "ec2:DescribeSubnets",
        "ec2:UnassignPrivateIpAddresses",
    ],
    Resource: ["*"],
} satisfies Pick<Statement, "Action" | "Resource">;
