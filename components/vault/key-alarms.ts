/** Reports to an SNS topic that a KMS key of VaultCluster or VaultBackup becomes unusable, or may have new users. */
import * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../provider/engine/resource";
import { parseKmsKeyId } from "../shared/aws/adoption";
import { topicArnField, TOPIC_ARN } from "../shared/arguments/aws-fields";
import { schemaFor } from "../shared/arguments/schema";
import { createRuleRole, forwardEventsToTopic, type RuleContext } from "../shared/aws/event-rules";
import { policyDocument, allow, type ArnScope, type PolicyDocument } from "../shared/aws/policies";
import { withMockFallback } from "../shared/pulumi/mock-fallback";
import type { VaultAlarmsArgs } from "./alarm-args";

export const alarmsSchema = schemaFor<VaultAlarmsArgs>().fields({ topicArn: topicArnField });

/** Compares the topic's region with the component's, which may come from a lookup. */
export function checkTopicRegion(topicArn: string | undefined, region: string): readonly CheckFailure[] {
    if ((TOPIC_ARN.exec(topicArn ?? "")?.[1] ?? region) === region) return [];
    const reason = `The topic is in another region, where alarms cannot publish. Give a topic in ${region}.`;
    return [{ property: "alarms.topicArn", reason }];
}

const DISABLING_CALLS = ["DisableKey", "ScheduleKeyDeletion", "DeleteImportedKeyMaterial"];
/** A replica has a policy of its own, and a new primary key can be replicated from its region. */
const SHARING_CALLS = ["PutKeyPolicy", "CreateGrant", "ReplicateKey", "UpdatePrimaryRegion"];

/**
 * Matches the calls that make a key unusable, or change who can use it.
 * @param keyArns the key in the component's region, and then any others
 */
export function buildKeyEventPattern(keyArns: readonly string[]): object {
    const localKeyNames = keyArns.slice(0, 1).flatMap((arn) => [arn, parseKmsKeyId(arn)]);
    return {
        source: ["aws.kms"],
        "detail-type": ["AWS API Call via CloudTrail"],
        detail: {
            eventName: [...DISABLING_CALLS, ...SHARING_CALLS],
            // `resources` has the ARN, however the caller named the key. The event of a promoted replica lacks it.
            $or: [{ resources: { ARN: keyArns } }, { requestParameters: { keyId: localKeyNames } }],
            // If the key also encrypts volumes, each launch creates a grant, which opens only that volume.
            requestParameters: {
                constraints: { encryptionContextSubset: { "aws:ebs:id": [{ exists: false }] } },
            },
        },
    };
}

export interface WatchedKeys {
    /** The key in the component's region, and then any others. */
    readonly arns: readonly pulumi.Output<string>[];
    /** The regions of those keys that are not in the component's region. */
    readonly otherRegions: readonly string[];
}

/** @param subject names the keys at the start of a sentence */
export function createKeyAlarms(
    context: RuleContext,
    subject: string,
    { arns, otherRegions }: WatchedKeys,
): readonly pulumi.Resource[] {
    const description = `${subject} is disabled or to be deleted, or its policy, grants or replicas changed`;
    const pattern = pulumi.all(arns.map((arn) => withMockFallback(arn, ""))).apply(buildKeyEventPattern);
    return [
        ...forwardEventsToTopic(context, "key-alarm", description, pattern),
        ...(otherRegions.length === 0 ? [] : relayEvents(context, description, pattern, otherRegions)),
    ];
}

/** A key's events appear in its own region, and a rule reaches no topic in another. So they go to this region's bus. */
function relayEvents(
    context: RuleContext,
    description: string,
    pattern: pulumi.Output<object>,
    otherRegions: readonly string[],
): readonly pulumi.Resource[] {
    const { aws, name, parent, tags, scope } = context;
    const role = createRuleRole(
        context,
        "key-relay",
        "Passes events of KMS keys on to the region of the alarms' topic",
        scope.apply(buildRelayPolicy),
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
            { parent, dependsOn: role.policy },
        );
    });
}

function formatBusArn({ partition, region, account }: ArnScope): string {
    return `arn:${partition}:events:${region}:${account}:event-bus/default`;
}

function buildRelayPolicy(scope: ArnScope): PolicyDocument {
    return policyDocument([allow("Relay", ["events:PutEvents"], [formatBusArn(scope)])]);
}
