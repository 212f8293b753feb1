/** Puts together what VaultCluster's `audit` and `alarms` declare. */
import * as pulumi from "@pulumi/pulumi";
import type { Role } from "@pulumi/aws/iam/role";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import { createRuleContext } from "../../../shared/aws/event-rules";
import type { ArnScope } from "../../../shared/aws/policies";
import { checkWhenKnown, createInputGate } from "../../../shared/pulumi/guard";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import { checkTopicRegion, createKeyAlarms } from "../../key-alarms";
import { aws } from "../aws";
import type { ClusterContext } from "../context";
import { getNodePaths, type NodeSettings } from "../node/settings";
import type { Balancer } from "../resources/balancer";
import {
    createAuditAlarms,
    createHealthAlarms,
    createUpgradeAlarms,
    GROUP_METRICS,
    type GroupMetric,
} from "./alarms";
import { createAuditLog } from "./log-group";
import { watchNodeMetrics } from "./node-metrics";
import { sendsAuditLog } from "./schema";
import { checkKeyRegion } from "../seal/rules";

export interface Evidence {
    readonly logGroupName: pulumi.Output<string | undefined>;
    /** What the nodes' settings gain. */
    readonly nodeSettings: pulumi.Output<Pick<NodeSettings, "audit">>;
    /** The metrics that the Auto Scaling group must publish. */
    readonly groupMetrics: readonly GroupMetric[];
    /** What must exist for as long as any node does. */
    readonly resources: readonly pulumi.Resource[];
    /** With `alarms`, creates those that need the load balancer. They too must exist for as long as any node does. */
    readonly watchHealth: (balancer: Balancer) => readonly pulumi.Resource[];
}

export function createEvidence(
    context: ClusterContext,
    arnScope: pulumi.Output<ArnScope>,
    role: Role,
    kmsKeyArn: pulumi.Output<string>,
): Evidence {
    const { args } = context;
    const { alarms } = args;
    const { settings } = context.plan;
    const scope = verifyArgs(context, arnScope);
    const log = sendsAuditLog(args) ? createAuditLog(context, scope, role) : undefined;
    const resources = log ? [log.policy] : [];
    const alarmContext =
        alarms &&
        createRuleContext({
            ...context,
            aws,
            scope,
            topicArn: scope.apply(() => pulumi.output(alarms.topicArn)),
            permissionsBoundary: args.permissionsBoundary,
        });
    if (alarmContext !== undefined) {
        const otherRegions = args.seal?.replicaRegions ?? [];
        // The ARNs are derived, so that no alarm depends on a replica, which may have to be dropped from the state.
        const replicaArns = otherRegions.map((region) =>
            withMockFallback(kmsKeyArn, "").apply((arn) => arn.replace(/:kms:[^:]+:/, `:kms:${region}:`)),
        );
        resources.push(
            ...createKeyAlarms(alarmContext, "The seal key of a Vault cluster", {
                arns: [kmsKeyArn, ...replicaArns],
                otherRegions,
            }),
            ...createUpgradeAlarms(alarmContext, settings),
            ...watchNodeMetrics(alarmContext, settings.clusterName, role),
            ...(log ? createAuditAlarms(alarmContext, settings, log.groupName) : []),
        );
    }
    const file = getNodePaths(settings).audit;
    return {
        logGroupName: pulumi.output(log?.groupName),
        nodeSettings:
            log?.groupName.apply((logGroup) => ({ audit: { logGroup, file } })) ?? pulumi.output({}),
        groupMetrics: alarms === undefined ? [] : Object.values(GROUP_METRICS),
        resources,
        watchHealth: (balancer) => (alarmContext ? createHealthAlarms(alarmContext, settings, balancer) : []),
    };
}

/** Returns the scope once the ARNs were checked against its region. An unknown or secret ARN does not rub off on it. */
function verifyArgs({ name, args, guard }: ClusterContext, scope: pulumi.Output<ArnScope>) {
    const given = { key: args.audit?.kmsKeyArn, topic: args.alarms?.topicArn, region: scope.region };
    const checked = checkWhenKnown(guard, given, ({ key, topic, region }) => {
        const failures = checkKeyRegion({ "audit.kmsKeyArn": key }, region);
        throwIfFailures("VaultCluster", name, [...failures, ...checkTopicRegion(topic, region)]);
    });
    return createInputGate(checked)(scope);
}
