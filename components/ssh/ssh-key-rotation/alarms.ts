/** Creates the CloudWatch alarms and EventBridge rules that report problems with SshKeyRotation to an SNS topic. */
import type { Function as LambdaFunction } from "@pulumi/aws/lambda/function";
import type { Secret } from "@pulumi/aws/secretsmanager/secret";
import * as pulumi from "@pulumi/pulumi";
import { METRICS } from "../../../workloads/ssh/rotation/metrics";
import { createAlarm } from "../../shared/aws/cloudwatch";
import type { ComponentContext } from "../../shared/children/context";
import { createRuleContext, forwardEventsToTopic } from "../../shared/aws/event-rules";
import type { InputGate } from "../../shared/pulumi/guard";
import type { ArnScope } from "../../shared/aws/policies";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import type { RotationAlarmsArgs } from "./args";
import { aws } from "./aws";
import {
    buildUnexpectedChangePattern,
    buildUnexpectedReadPattern,
    buildRotationFailedPattern,
} from "./patterns";
import type { FunctionPrerequisites } from "../packaged-function";

export function createRotationAlarms(
    { name, parent, tags }: ComponentContext,
    { topicArn: topic, trailLogGroup }: RotationAlarmsArgs,
    options: {
        readonly scope: pulumi.Output<ArnScope>;
        readonly permissionsBoundary: pulumi.Input<string> | undefined;
        readonly secret: Secret;
        readonly lambda: LambdaFunction;
        readonly prerequisites: FunctionPrerequisites;
        /** The names of the IAM roles that may read the secret. */
        readonly readers: readonly pulumi.Input<string>[];
        /** Delays an input until the component's arguments have been validated. */
        readonly gate: InputGate;
        /** The interval of the scheduled Lambda run that updates the keys on workers (managed machines). */
        readonly reconcileSeconds: number;
    },
): readonly pulumi.Resource[] {
    const { secret, lambda, prerequisites, readers, gate: afterInputChecks, reconcileSeconds } = options;
    const { scope, permissionsBoundary } = options;
    const topicArn = afterInputChecks(topic);
    const context = createRuleContext({ aws, name, parent, tags, topicArn, scope, permissionsBoundary });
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
            dimensions: { QueueName: prerequisites.queue.name },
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
                .all([withMockFallback(secret.arn, ""), secret.name, prerequisites.role.arn])
                .apply(([arn, secretName, roleArn]) =>
                    buildUnexpectedChangePattern({ arn, name: secretName }, roleArn),
                ),
        ),
    ];
    if (trailLogGroup === undefined) return resources;
    const metricName = pulumi.interpolate`ReadsOf-${secret.name}`;
    const filter = new (aws("cloudwatch/logMetricFilter").LogMetricFilter)(
        `${name}-reads-filter`,
        {
            logGroupName: afterInputChecks(trailLogGroup),
            pattern: pulumi
                .all([secret.name, prerequisites.role.name, afterInputChecks([...readers])])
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
