/** Defines the resource types of Lambda and related services, for the fake `aws` plugin that tests use. */
import type { ResourceType } from "./resource-type";
import { formatArn, generateName, deriveHex, resolveName, rejectReservedPrefix } from "./names";

/**
 * Defines a resource type whose id is its name, and whose ARN ends with that name.
 * @param serviceAndPrefix the ARN's service and the text before the name, separated by a space: "lambda function:"
 * @param replaces the inputs that force a replacement when they change
 */
function defineNamedType(
    serviceAndPrefix: string,
    maxNameLength: number,
    inputs: readonly string[],
    replacingInputs: readonly string[] = [],
): ResourceType {
    const [service = "", prefix = ""] = serviceAndPrefix.split(" ");
    return {
        inputs: ["name", "tags", ...inputs],
        replaceOnChanges: ["name", ...replacingInputs],
        create(request) {
            const name = resolveName(request, maxNameLength);
            const arn = formatArn(service, request.region, `${prefix}${name}`);
            return { id: name, outputs: { name, arn } };
        },
    };
}

/** Defines a resource type that only connects or configures other resources. It has no name and no outputs. */
function defineUnnamedType(inputs: readonly string[], replacingInputs: readonly string[]): ResourceType {
    return {
        inputs,
        replaceOnChanges: replacingInputs,
        create: ({ urn }) => ({ id: deriveHex(urn, 20), outputs: {} }),
    };
}

const SSM_DOCUMENT = defineNamedType(
    "ssm document/",
    128,
    ["documentType", "documentFormat", "content"],
    ["documentType"],
);

export const LAMBDA_TYPES: Readonly<Record<string, ResourceType>> = {
    "aws:cloudwatch/eventRule:EventRule": defineNamedType("events rule/", 64, [
        "description",
        "eventPattern",
        "scheduleExpression",
        "region",
    ]),
    "aws:cloudwatch/eventTarget:EventTarget": {
        inputs: ["rule", "targetId", "arn", "input", "roleArn", "region"],
        replaceOnChanges: ["rule", "targetId"],
        create({ urn, inputs: { rule, targetId = generateName(urn, 64) } }) {
            return { id: `${String(rule)}-${String(targetId)}`, outputs: { targetId } };
        },
    },
    "aws:cloudwatch/logGroup:LogGroup": defineNamedType("logs log-group:", 512, [
        "retentionInDays",
        "kmsKeyId",
        "deletionProtectionEnabled",
    ]),
    "aws:cloudwatch/logMetricFilter:LogMetricFilter": defineNamedType(
        "logs metric-filter:",
        512,
        ["logGroupName", "pattern", "metricTransformation"],
        ["logGroupName"],
    ),
    "aws:cloudwatch/metricAlarm:MetricAlarm": defineNamedType("cloudwatch alarm:", 255, [
        ...["alarmDescription", "namespace", "metricName", "statistic", "dimensions", "period"],
        ...["evaluationPeriods", "threshold", "comparisonOperator", "treatMissingData"],
        ...["alarmActions", "okActions", "region"],
    ]),
    "aws:dynamodb/table:Table": defineNamedType(
        "dynamodb table/",
        255,
        ["attributes", "hashKey", "billingMode", "serverSideEncryption", "pointInTimeRecovery"],
        ["hashKey"],
    ),
    "aws:lambda/eventSourceMapping:EventSourceMapping": defineUnnamedType(
        [
            "eventSourceArn",
            "functionName",
            "batchSize",
            "maximumBatchingWindowInSeconds",
            "scalingConfig",
            "tags",
        ],
        ["eventSourceArn"],
    ),
    "aws:lambda/function:Function": defineNamedType("lambda function:", 64, [
        ...["description", "runtime", "architectures", "handler", "code", "role", "timeout", "memorySize"],
        ...["environment", "loggingConfig", "deadLetterConfig", "vpcConfig"],
        "sourceCodeHash",
    ]),
    "aws:lambda/invocation:Invocation": {
        ...defineUnnamedType(["functionName", "input", "lifecycleScope"], ["functionName"]),
        // With the "CRUD" scope, a new input updates the invocation. With any other scope, it replaces the invocation.
        replaceIf: { input: (_old, _next, { lifecycleScope }) => lifecycleScope !== "CRUD" },
    },
    "aws:lambda/permission:Permission": defineUnnamedType(
        ["action", "function", "principal", "sourceAccount", "sourceArn"],
        ["action", "function", "principal", "sourceAccount", "sourceArn"],
    ),
    "aws:secretsmanager/secretRotation:SecretRotation": {
        inputs: ["secretId", "rotationLambdaArn", "rotateImmediately", "rotationRules"],
        replaceOnChanges: ["secretId"],
        create: ({ inputs: { secretId } }) => ({ id: String(secretId), outputs: { rotationEnabled: true } }),
    },
    "aws:sqs/queue:Queue": defineNamedType("sqs ", 80, [
        "messageRetentionSeconds",
        "sqsManagedSseEnabled",
        "visibilityTimeoutSeconds",
    ]),
    "aws:sqs/queuePolicy:QueuePolicy": defineUnnamedType(["queueUrl", "policy"], ["queueUrl"]),
    "aws:ssm/document:Document": {
        ...SSM_DOCUMENT,
        create(request) {
            for (const reserved of ["aws", "amazon", "amzn"])
                rejectReservedPrefix(reserved, resolveName(request).toLowerCase());
            return SSM_DOCUMENT.create(request);
        },
    },
};
