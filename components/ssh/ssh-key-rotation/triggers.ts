/** Declares what invokes SshKeyRotation's Lambda function: the schedules, and the events of instances. */
import type { Secret } from "@pulumi/aws/secretsmanager/secret";
import { listDependencies, type Children } from "../../shared/pulumi/chain";
import type { SshContext } from "../context";
import { scheduleReconciliation } from "../packaged-function";
import { subscribeToInstances } from "../instance-events";
import type { RotationConfig } from "./config";
import type { RotationFunction } from "./rotation-function";

/** The rotation has Pulumi's `protect` and depends on all other children, so a refused destroy deletes none. */
export function createTriggers(
    context: SshContext,
    { schedule, window, rotateImmediately, reconcileSeconds }: RotationConfig,
    secret: Secret,
    { lambda, role, lifecycle, networkPolicies }: RotationFunction,
    others: Children,
): void {
    const { aws, name, parent, protection, scope } = context;
    // `destroy` deletes this schedule first, so it cannot reinstall removed keys.
    const reconciliation = scheduleReconciliation({ ...context, protection: {} }, lambda, {
        description: "Brings SSH keys up to date on workers that were away, or are new",
        everySeconds: reconcileSeconds,
        after: [lifecycle],
    });
    const events = subscribeToInstances(context, lambda, role, [lifecycle]);
    const after = [lifecycle, reconciliation, ...events, ...networkPolicies, ...others];
    const permission = new (aws("lambda/permission").Permission)(
        `${name}-rotation-permission`,
        {
            action: "lambda:InvokeFunction",
            function: lambda.name,
            principal: "secretsmanager.amazonaws.com",
            sourceAccount: scope.apply(({ account }) => account),
            sourceArn: secret.arn,
        },
        { parent },
    );
    new (aws("secretsmanager/secretRotation").SecretRotation)(
        `${name}-rotation`,
        {
            secretId: secret.id,
            rotationLambdaArn: lambda.arn,
            rotateImmediately,
            rotationRules: {
                scheduleExpression: schedule,
                ...(window !== undefined && { duration: window }),
            },
        },
        // Secrets Manager immediately checks that it may invoke the function.
        { parent, ...protection, dependsOn: listDependencies([permission, ...after]) },
    );
}
