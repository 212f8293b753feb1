/** Creates the CloudWatch alarms with which components notify an SNS topic. */
import type * as pulumi from "@pulumi/pulumi";
import type { createAwsLoader } from "../pulumi/aws";
import type { ComponentContext } from "../children/context";

export interface AlarmContext extends Omit<ComponentContext, "protection"> {
    readonly aws: ReturnType<typeof createAwsLoader>;
    readonly topicArn: pulumi.Output<string>;
    /** The region of the alarms and rules. Default: the provider's. */
    readonly region?: string;
}

/** By default, an alarm is active while its metric is at least 1. */
export interface Alarm {
    readonly nameSuffix: string;
    readonly alarmDescription: string;
    readonly namespace: string;
    readonly metricName: pulumi.Input<string>;
    readonly statistic: "Minimum" | "Maximum" | "Sum" | "SampleCount";
    readonly dimensions?: Record<string, pulumi.Input<string>>;
    /** The evaluation period in seconds. Default: 300. */
    readonly period?: number;
    /** For how many periods in a row the condition must hold. Default: 1. */
    readonly evaluationPeriods?: number;
    readonly threshold?: number;
    readonly comparisonOperator?: "LessThanThreshold";
    /** With "ignore", missing data keeps the alarm's state. By default, missing data counts as OK. */
    readonly treatMissingData?: "ignore" | "breaching";
}

export function createAlarm(
    { aws, name, parent, tags, topicArn, region }: AlarmContext,
    { nameSuffix, ...alarm }: Alarm,
): pulumi.Resource {
    return new (aws("cloudwatch/metricAlarm").MetricAlarm)(
        `${name}-${nameSuffix}`,
        {
            ...(region !== undefined && { region }),
            period: 300,
            evaluationPeriods: 1,
            threshold: 1,
            comparisonOperator: "GreaterThanOrEqualToThreshold",
            treatMissingData: "notBreaching",
            ...alarm,
            alarmActions: [topicArn],
            okActions: [topicArn],
            tags,
        },
        { parent },
    );
}
