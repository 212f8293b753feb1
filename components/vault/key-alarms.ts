/** Reports to an SNS topic that a KMS key of VaultCluster or VaultBackup is disabled or to be deleted. */
import * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../provider/engine/resource";
import { topicArnField } from "../shared/arguments/aws-fields";
import { schemaFor } from "../shared/arguments/schema";
import { forwardEventsToTopic, TOPIC_ARN, type AlarmContext } from "../shared/cloudwatch";
import { policyDocument, type ArnScope, type PolicyDocument } from "../shared/iam-policies";
import type { VaultAlarmsArgs } from "./alarm-args";
import { createRole } from "../shared/iam-role";

export const alarmsSchema = schemaFor<VaultAlarmsArgs>().fields({ topicArn: topicArnField });

/** Compares the topic's region with the component's, which may come from a lookup. */
export function checkTopicRegion(topicArn: string | undefined, region: string): readonly CheckFailure[] {
    if ((TOPIC_ARN.exec(topicArn ?? "")?.[1] ?? region) === region) return [];
    const reason = `The topic is in another region, where alarms cannot publish. Give a topic in ${region}.`;
    return [{ property: "alarms.topicArn", reason }];
}

/** Matches the calls that make a key unusable. `resources` has the key's ARN, however the caller named the key. */
export function buildKeyEventPattern(keyArns: readonly string[]): object {
    return {
        source: ["aws.kms"],
        "detail-type": ["AWS API Call via CloudTrail"],
        detail: {
            eventName: ["DisableKey", "ScheduleKeyDeletion", "DeleteImportedKeyMaterial"],
            resources: { ARN: keyArns },
        },
    };
}

export interface WatchedKeys {
    /** The component's account and region. */
    readonly scope: pulumi.Output<ArnScope>;
    readonly arns: readonly pulumi.Input<string>[];
    /** The regions of those keys that are not in the component's region. */
    readonly otherRegions: readonly string[];
    readonly permissionsBoundary: pulumi.Input<string> | undefined;
}

export function createKeyAlarms(
    context: AlarmContext,
    description: string,
    keys: WatchedKeys,
): readonly pulumi.Resource[] {
    const pattern = pulumi.all([...keys.arns]).apply(buildKeyEventPattern);
    return [
        forwardEventsToTopic(context, "key-alarm", description, pattern),
        ...(keys.otherRegions.length === 0 ? [] : relayEvents(context, description, pattern, keys)),
    ];
}

/** A key's events appear in its own region, and a rule reaches no topic in another. So they go to this region's bus. */
function relayEvents(
    context: AlarmContext,
    description: string,
    pattern: pulumi.Output<object>,
    { scope, otherRegions, permissionsBoundary }: WatchedKeys,
): readonly pulumi.Resource[] {
    const { aws, name, parent, tags } = context;
    const role = createRole(aws, context, "key-relay", {
        description: "Passes events of KMS keys on to the region of the alarms' topic",
        trustPolicy: scope.apply(buildRelayTrustPolicy),
        permissionsBoundary,
    });
    const policy = new (aws("iam/rolePolicy").RolePolicy)(
        `${name}-key-relay-policy`,
        { role: role.name, policy: scope.apply((known) => JSON.stringify(buildRelayPolicy(known))) },
        { parent },
    );
    return otherRegions.map((region) => {
        const rule = new (aws("cloudwatch/eventRule").EventRule)(
            `${name}-key-relay-${region}`,
            { region, description, eventPattern: pattern.apply((value) => JSON.stringify(value)), tags },
            { parent },
        );
        return new (aws("cloudwatch/eventTarget").EventTarget)(
            `${name}-key-relay-${region}-target`,
            { region, rule: rule.name, arn: scope.apply(formatBusArn), roleArn: role.arn },
            { parent, dependsOn: policy },
        );
    });
}

function formatBusArn({ partition, region, account }: ArnScope): string {
    return `arn:${partition}:events:${region}:${account}:event-bus/default`;
}

function buildRelayTrustPolicy({ account }: ArnScope): PolicyDocument {
    return policyDocument([
        {
            Sid: "RulesOfThisAccount",
            Effect: "Allow",
            Principal: { Service: "events.amazonaws.com" },
            Action: ["sts:AssumeRole"],
            Condition: { StringEquals: { "aws:SourceAccount": account } },
        },
    ]);
}

function buildRelayPolicy(scope: ArnScope): PolicyDocument {
    return policyDocument([
        { Sid: "Relay", Effect: "Allow", Action: ["events:PutEvents"], Resource: [formatBusArn(scope)] },
    ]);
}
