/** Lets the nodes publish the metrics of workloads/vault/node/metrics.py, and creates their alarms (docs/adr/0069). */
import type { Role } from "@pulumi/aws/iam/role";
import type * as pulumi from "@pulumi/pulumi";
import { createAlarm, type Alarm, type AlarmContext } from "../../../shared/aws/cloudwatch";
import { policyDocument, allow, type PolicyDocument } from "../../../shared/aws/policies";
import { createRolePolicy } from "../../../shared/aws/role";

/** Below the 80% at which a node gives up audit entries that it cannot send. */
const MAX_DISK_PERCENT = 75;
const MINUTES = 3;
const MANUAL = 'See "Vault serves nothing" on the page "Something is lost" of the Portcullis manual.';

/** IAM can only limit metrics by their namespace, so each cluster has its own. */
function getNamespace(clusterName: string): string {
    return `Portcullis/Vault/${clusterName}`;
}

export function buildMetricsPolicy(clusterName: string): PolicyDocument {
    return policyDocument([
        {
            ...allow("PublishMetrics", ["cloudwatch:PutMetricData"], ["*"]),
            Condition: { StringEquals: { "cloudwatch:namespace": getNamespace(clusterName) } },
        },
    ]);
}

export function listNodeAlarms(clusterName: string): readonly Alarm[] {
    const common = { namespace: getNamespace(clusterName), period: 60, evaluationPeriods: MINUTES };
    const serving = {
        ...common,
        metricName: "Serving",
        comparisonOperator: "LessThanThreshold",
        threshold: 1,
    } as const;
    return [
        {
            ...serving,
            nameSuffix: "not-serving",
            alarmDescription: `For ${MINUTES} minutes, no node of the Vault cluster ${clusterName} has completed a test request that writes. ${MANUAL}`,
            statistic: "Maximum",
            treatMissingData: "ignore",
        },
        // Silence has its own alarm, because it may be no outage: the nodes of releases up to 0.5.0 publish nothing.
        {
            ...serving,
            nameSuffix: "metrics-missing",
            alarmDescription: `No node of the Vault cluster ${clusterName} reports whether it serves requests, so it may be down. If it works, the nodes cannot publish to CloudWatch, or are from Portcullis 0.5.0 or earlier. ${MANUAL}`,
            statistic: "SampleCount",
            treatMissingData: "breaching",
        },
        {
            ...common,
            nameSuffix: "disk-filling",
            alarmDescription: `The disk of a node of the Vault cluster ${clusterName} is at least ${MAX_DISK_PERCENT}% full. A full disk loses audit entries, and stops the server. ${MANUAL}`,
            metricName: "DiskUsed",
            statistic: "Maximum",
            threshold: MAX_DISK_PERCENT,
            evaluationPeriods: 1,
            treatMissingData: "ignore",
        },
    ];
}

export function watchNodeMetrics(context: AlarmContext, clusterName: string, role: Role): pulumi.Resource[] {
    return [
        createRolePolicy(context.aws, context, "role-metrics", role, buildMetricsPolicy(clusterName)),
        ...listNodeAlarms(clusterName).map((alarm) => createAlarm(context, alarm)),
    ];
}
