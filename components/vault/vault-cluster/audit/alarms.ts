/** Creates VaultCluster's alarms for the nodes' health, for upgrades and for the audit log. */
import * as pulumi from "@pulumi/pulumi";
import { createAlarm, type Alarm, type AlarmContext } from "../../../shared/aws/cloudwatch";
import { forwardEventsToTopic, type RuleContext } from "../../../shared/aws/event-rules";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import type { PlannedSettings } from "../node/settings";
import type { Balancer } from "../resources/balancer";

type Cluster = Pick<PlannedSettings, "clusterName" | "nodes">;

/** The metrics that the Auto Scaling group must publish for the alarms. */
export const GROUP_METRICS = {
    joining: "GroupPendingInstances",
    leaving: "GroupTerminatingInstances",
} as const;
export type GroupMetric = (typeof GROUP_METRICS)[keyof typeof GROUP_METRICS];

/** The filters of the audit log. The notes of the types "portcullis-…" come from workloads/vault/node/audit.py. */
export const LOG_FILTERS = {
    "root-token": '{ $.auth.policies[*] = "root" }',
    "audit-lost": '{ $.type = "portcullis-loss" }',
    "audit-delayed": '{ $.type = "portcullis-heartbeat" }',
};

/** A node sends a heartbeat each minute, and an alarm's period has five. */
const HEARTBEATS_PER_PERIOD = 5;

export function buildFailedRefreshPattern(clusterName: string): object {
    const outcomes = ["Failed", "Cancelled", "Rollback Started", "Rollback Failed"];
    return {
        source: ["aws.autoscaling"],
        "detail-type": outcomes.map((outcome) => `EC2 Auto Scaling Instance Refresh ${outcome}`),
        detail: { AutoScalingGroupName: [clusterName] },
    };
}

/** Watches how many nodes pass the load balancer's check: those that are unsealed, whether active or on standby. */
export function createHealthAlarms(
    context: AlarmContext,
    { clusterName, nodes }: Cluster,
    { loadBalancer, targetGroup }: Balancer,
): pulumi.Resource[] {
    const watchCount = (nameSuffix: string, threshold: number, minutes: number, problem: string) =>
        createAlarm(context, {
            nameSuffix,
            alarmDescription: `For ${minutes === 1 ? "a minute" : `${minutes} minutes`}, the Vault cluster ${clusterName} has had ${problem}. Nodes are missing, stopped, sealed or not initialised. Check the seal key, and run aws autoscaling describe-scaling-activities --auto-scaling-group-name ${clusterName}.`,
            namespace: "AWS/NetworkELB",
            metricName: "HealthyHostCount",
            // Each node of the load balancer reports its own count. AWS recommends alarms on the highest.
            statistic: "Maximum",
            dimensions: {
                LoadBalancer: toDimension(loadBalancer.arn),
                TargetGroup: toDimension(targetGroup.arn),
            },
            comparisonOperator: "LessThanThreshold",
            threshold,
            period: 60,
            evaluationPeriods: minutes,
            // A target group without targets may report nothing.
            treatMissingData: "breaching",
        });
    const outage = watchCount("no-healthy-node", 1, 3, "no healthy node");
    if (nodes === 1) return [outage];
    const majority = (nodes + 1) / 2;
    return [
        outage,
        // After many spot interruptions, the cluster serves with fewer voters, and may grow back within minutes.
        watchCount("majority-missing", majority, 1, `fewer than ${majority} healthy nodes of ${nodes}`),
        // The delay lets Auto Scaling replace an instance that ended before its successor was ready.
        watchCount("nodes-missing", nodes, 10, `fewer than ${nodes} healthy nodes`),
    ];
}

/** CloudWatch knows a load balancer as `net/<name>/<id>`, and a target group as `targetgroup/<name>/<id>`. */
function toDimension(arn: pulumi.Output<string>): pulumi.Output<string> {
    return withMockFallback(arn, "").apply((text) => text.replace(/^.*:(loadbalancer\/)?/, ""));
}

export function createUpgradeAlarms(context: RuleContext, { clusterName }: Cluster): pulumi.Resource[] {
    // An instance refresh that waits for a lifecycle hook sends no event. The join hook gives up after 30 minutes.
    const createStallAlarm = (state: keyof typeof GROUP_METRICS, problem: string): pulumi.Resource =>
        createAlarm(context, {
            nameSuffix: `${state}-stalled`,
            alarmDescription: `${problem} Run aws autoscaling describe-scaling-activities --auto-scaling-group-name ${clusterName}.`,
            namespace: "AWS/AutoScaling",
            metricName: GROUP_METRICS[state],
            statistic: "Minimum",
            dimensions: { AutoScalingGroupName: clusterName },
            evaluationPeriods: 4,
        });
    return [
        ...forwardEventsToTopic(
            context,
            "upgrade-failed",
            "An upgrade of the Vault cluster failed, was cancelled, or is being rolled back",
            pulumi.output(buildFailedRefreshPattern(clusterName)),
        ),
        createStallAlarm("joining", "A new Vault node has been trying to join for 20 minutes."),
        createStallAlarm(
            "leaving",
            "A Vault node has been trying for 20 minutes to leave Raft, or to send the rest of its audit log.",
        ),
    ];
}

export function createAuditAlarms(
    context: AlarmContext,
    { clusterName, nodes }: Cluster,
    logGroupName: pulumi.Output<string>,
): pulumi.Resource[] {
    const { aws, name, parent } = context;
    const namespace = "Portcullis/Vault";
    const watchLog = (
        nameSuffix: keyof typeof LOG_FILTERS,
        alarm: Pick<Alarm, "alarmDescription"> & Partial<Alarm>,
    ): pulumi.Resource[] => {
        const metricName = `${nameSuffix}-${clusterName}`;
        const filter = new (aws("cloudwatch/logMetricFilter").LogMetricFilter)(
            `${name}-${nameSuffix}-filter`,
            {
                logGroupName,
                pattern: LOG_FILTERS[nameSuffix],
                metricTransformation: { namespace, name: metricName, value: "1" },
            },
            { parent },
        );
        return [
            filter,
            createAlarm(context, { nameSuffix, namespace, metricName, statistic: "Sum", ...alarm }),
        ];
    };
    return [
        ...watchLog("root-token", {
            alarmDescription: `A root token was used in the Vault cluster ${clusterName}. That is expected only during its initialisation or a recovery. The audit log shows the requests.`,
        }),
        ...watchLog("audit-lost", {
            alarmDescription: `A node of ${clusterName} lost audit entries before it could send them. The event of the type portcullis-loss in the audit log says why.`,
        }),
        // A node that cannot reach the log service cannot report that either, so this alarm is raised by silence.
        ...watchLog("audit-delayed", {
            alarmDescription: `For 15 minutes, a node of ${clusterName} has been missing or has not delivered its audit log. Run journalctl -u portcullis-audit on the node whose stream is silent.`,
            comparisonOperator: "LessThanThreshold",
            threshold: (nodes - 0.5) * HEARTBEATS_PER_PERIOD,
            evaluationPeriods: 3,
            treatMissingData: "breaching",
        }),
    ];
}
