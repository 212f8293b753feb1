/** Creates the CloudWatch alarms and EventBridge rules that report problems with SshKeyRotation to an SNS topic. */
import type { Secret } from "@pulumi/aws/secretsmanager/secret";
import * as pulumi from "@pulumi/pulumi";
import { METRICS } from "../../../workloads/ssh/rotation/metrics";
import { createAlarm } from "../../shared/aws/cloudwatch";
import { createRuleContext, forwardEventsToTopic } from "../../shared/aws/event-rules";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import {
    buildUnexpectedChangePattern,
    buildUnexpectedReadPattern,
    buildRotationFailedPattern,
} from "./patterns";
import type { SshContext } from "../context";
import type { RotationConfig } from "./config";
import type { RotationFunction } from "./rotation-function";

export function createRotationAlarms(
    owner: SshContext,
    { alarms, readers, reconcileSeconds, permissionsBoundary }: RotationConfig,
    secret: Secret,
    { lambda, role, queue }: RotationFunction,
): readonly pulumi.Resource[] {
    if (alarms === undefined) return [];
    const { aws, name, parent, afterChecks } = owner;
    const context = createRuleContext({
        ...owner,
        topicArn: afterChecks(alarms.topicArn),
        permissionsBoundary,
    });
    const resources = [
        createAlarm(context, {
            nameSuffix: "errors",
            alarmDescription:
                "The function failed to rotate an SSH key or to update a worker. Check its log.",
            namespace: "AWS/Lambda",
            metricName: "Errors",
            statistic: "Sum",
            dimensions: { FunctionName: lambda.name },
        }),
        createAlarm(context, {
            nameSuffix: "dead-letters",
            alarmDescription:
                "An event for an SSH key failed on every retry. The event is in the dead-letter queue.",
            namespace: "AWS/SQS",
            metricName: "ApproximateNumberOfMessagesVisible",
            statistic: "Maximum",
            dimensions: { QueueName: queue.name },
        }),
        createAlarm(context, {
            nameSuffix: "quarantined",
            alarmDescription: "Some workers lack the current SSH key. Run portcullis ssh status for details.",
            namespace: METRICS.namespace,
            metricName: METRICS.quarantined,
            statistic: "Minimum",
            dimensions: { [METRICS.dimension]: secret.arn },
            // A worker is quarantined while it lacks the current key. A new worker may only get the key in the next
            // scheduled run, so the alarm waits for two runs.
            period: 2 * reconcileSeconds,
            treatMissingData: "ignore",
        }),
        ...forwardEventsToTopic(
            context,
            "failed",
            "Secrets Manager could not rotate an SSH key",
            secret.arn.apply(buildRotationFailedPattern),
        ),
        ...forwardEventsToTopic(
            context,
            "changes",
            "Somebody changed or deleted the secret of an SSH key, or tried to",
            pulumi
                .all([withMockFallback(secret.arn, ""), secret.name, role.arn])
                .apply(([arn, secretName, roleArn]) =>
                    buildUnexpectedChangePattern({ arn, name: secretName }, roleArn),
                ),
        ),
    ];
    if (alarms.trailLogGroup === undefined) return resources;
    const metricName = pulumi.interpolate`ReadsOf-${secret.name}`;
    const filter = new (aws("cloudwatch/logMetricFilter").LogMetricFilter)(
        `${name}-reads-filter`,
        {
            logGroupName: afterChecks(alarms.trailLogGroup),
            pattern: pulumi
                .all([secret.name, role.name, afterChecks(Object.values(readers))])
                .apply(([secretName, functionRole, roles]) =>
                    buildUnexpectedReadPattern(secretName, [functionRole, ...roles]),
                ),
            metricTransformation: { namespace: METRICS.namespace, name: metricName, value: "1" },
        },
        { parent },
    );
    const readsAlarm = createAlarm(context, {
        nameSuffix: "reads",
        alarmDescription:
            "An SSH key was read by a principal that is not one of its readers. CloudTrail shows which.",
        namespace: METRICS.namespace,
        metricName,
        statistic: "Sum",
    });
    return [...resources, filter, readsAlarm];
}
