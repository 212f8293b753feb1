/** Creates the EventBridge rules with which components notify an SNS topic, and their roles (docs/adr/0069). */
import * as pulumi from "@pulumi/pulumi";
import { createAlarm, type AlarmContext } from "./cloudwatch";
import { policyDocument, viaServiceCondition, type ArnScope, type PolicyDocument } from "./policies";
import { createRole, createRolePolicy } from "./role";

interface RoleContext extends AlarmContext {
    /** The account and region of the rules. */
    readonly scope: pulumi.Output<ArnScope>;
    readonly permissionsBoundary: pulumi.Input<string> | undefined;
}

interface RuleRole {
    readonly arn: pulumi.Output<string>;
    /** The role's permissions, which a target must depend on. */
    readonly policy: pulumi.Resource;
}

export interface RuleContext extends RoleContext {
    readonly publisher: RuleRole;
}

/** Creates the role with which all rules of a component publish. A topic's default policy does not admit EventBridge. */
export function createRuleContext(context: RoleContext): RuleContext {
    const document = pulumi
        .all([context.scope, context.topicArn])
        .apply(([scope, topicArn]) => buildPublishPolicy(scope, topicArn));
    const publisher = createRuleRole(context, "alarms", "Publishes events to the alarms' topic", document);
    return { ...context, publisher };
}

/** Creates a role that only this account's rules can assume. */
export function createRuleRole(
    context: RoleContext,
    suffix: string,
    description: string,
    document: pulumi.Output<PolicyDocument>,
): RuleRole {
    const { aws, scope, permissionsBoundary } = context;
    const trustPolicy = scope.apply(buildRuleTrustPolicy);
    const role = createRole(aws, context, suffix, { description, trustPolicy, permissionsBoundary });
    return { arn: role.arn, policy: createRolePolicy(aws, context, `${suffix}-policy`, role, document) };
}

/** Creates a rule that publishes matching events to the topic. Returns the resources that depend on the rule. */
export function forwardEventsToTopic(
    context: RuleContext,
    nameSuffix: string,
    description: string,
    pattern: pulumi.Output<object>,
): readonly pulumi.Resource[] {
    const { aws, name, parent, tags, topicArn, region, publisher } = context;
    const place = region === undefined ? {} : { region };
    const rule = new (aws("cloudwatch/eventRule").EventRule)(
        `${name}-${nameSuffix}`,
        { ...place, description, eventPattern: pattern.apply((value) => JSON.stringify(value)), tags },
        { parent },
    );
    const target = new (aws("cloudwatch/eventTarget").EventTarget)(
        `${name}-${nameSuffix}-target`,
        { ...place, rule: rule.name, arn: topicArn, roleArn: publisher.arn },
        { parent, dependsOn: publisher.policy },
    );
    // A boundary or a key's policy can deny the role, which no preview sees. CloudWatch publishes without that role.
    const undelivered = createAlarm(context, {
        nameSuffix: `${nameSuffix}-undelivered`,
        alarmDescription: `${description}. EventBridge could not publish the event itself. Check that the permissions boundary, and the policies of the topic and of its key, allow the role ${name}-alarms to publish.`,
        namespace: "AWS/Events",
        metricName: "FailedInvocations",
        statistic: "Sum",
        dimensions: { RuleName: rule.name },
    });
    return [target, undelivered];
}

function buildRuleTrustPolicy({ account }: ArnScope): PolicyDocument {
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

/** Allows publishing to this topic, whichever KMS key encrypts it. */
export function buildPublishPolicy(scope: ArnScope, topicArn: string): PolicyDocument {
    return policyDocument([
        { Sid: "Publish", Effect: "Allow", Action: ["sns:Publish"], Resource: [topicArn] },
        {
            Sid: "EncryptMessages",
            Effect: "Allow",
            Action: ["kms:Decrypt", "kms:GenerateDataKey"],
            Resource: ["*"],
            Condition: { StringEquals: viaServiceCondition("sns", scope) },
        },
    ]);
}
