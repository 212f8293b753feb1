/** Invokes a Lambda function, through EventBridge and SQS, when EC2 instances start, get a given tag, or terminate. */
import type { Role } from "@pulumi/aws/iam/role";
import type { Function as LambdaFunction } from "@pulumi/aws/lambda/function";
import * as pulumi from "@pulumi/pulumi";
import { buildInstanceEventPattern } from "../../workloads/ssh/workers/instance-events";
import { listDependencies, type Children } from "../shared/pulumi/chain";
import { createRolePolicy } from "../shared/aws/role";
import { buildQueuePolicy, buildReceivePolicy } from "./function-policies";
import type { SshContext } from "./context";

/**
 * Returns the event target and the event source mapping. Depending on them covers every resource created here.
 * @param after invocations start after these resources are created, and stop before they are deleted
 */
export function subscribeToInstances(
    context: SshContext,
    lambda: LambdaFunction,
    role: Role,
    after: Children,
) {
    const { aws, parent, tags, tag } = context;
    const name = `${context.name}-instances`;
    const rule = new (aws("cloudwatch/eventRule").EventRule)(
        name,
        {
            description: "Instances that start, become SSH workers, or are terminated",
            eventPattern: tag.then((known) => JSON.stringify(buildInstanceEventPattern(known))),
            tags,
        },
        { parent },
    );
    const queue = new (aws("sqs/queue").Queue)(
        `${name}-queue`,
        {
            // The visibility timeout must exceed the function's 900-second timeout. Retries stop after an hour.
            visibilityTimeoutSeconds: 960,
            messageRetentionSeconds: 3_600,
            sqsManagedSseEnabled: true,
            tags,
        },
        { parent },
    );
    const sendPermission = new (aws("sqs/queuePolicy").QueuePolicy)(
        `${name}-queue-policy`,
        {
            // A queue's ID is its URL.
            queueUrl: queue.id,
            policy: pulumi
                .all([queue.arn, rule.arn])
                .apply(([queueArn, ruleArn]) => JSON.stringify(buildQueuePolicy(queueArn, ruleArn))),
        },
        { parent },
    );
    const target = new (aws("cloudwatch/eventTarget").EventTarget)(
        `${name}-target`,
        { rule: rule.name, targetId: "queue", arn: queue.arn },
        { parent, dependsOn: [sendPermission] },
    );
    const receivePolicy = queue.arn.apply(buildReceivePolicy);
    const receivePermission = createRolePolicy(aws, { name, parent }, "policy", role, receivePolicy);
    const mapping = new (aws("lambda/eventSourceMapping").EventSourceMapping)(
        `${name}-mapping`,
        {
            eventSourceArn: queue.arn,
            functionName: lambda.arn,
            batchSize: 1_000,
            maximumBatchingWindowInSeconds: 5,
            // 2 is Lambda's minimum. It is enough, because one invocation handles all new instances.
            scalingConfig: { maximumConcurrency: 2 },
            tags,
        },
        { parent, dependsOn: listDependencies([receivePermission, ...after]) },
    );
    return [target, mapping];
}
