/** Has Secrets Manager invoke SshKeyRotation's Lambda function for each rotation. */
import type { Function as LambdaFunction } from "@pulumi/aws/lambda/function";
import type { Secret } from "@pulumi/aws/secretsmanager/secret";
import type * as pulumi from "@pulumi/pulumi";
import type { ArnScope } from "../../shared/aws/policies";
import { listDependencies, type Children } from "../../shared/pulumi/chain";
import type { ComponentContext } from "../../shared/children/context";
import { aws } from "./aws";
import type { RotationConfig } from "./config";

/** Enables rotation. It has Pulumi's `protect` and depends on all other children, so a refused destroy deletes none. */
export function scheduleRotation(
    { name, parent, protection }: ComponentContext,
    { schedule, window, rotateImmediately }: RotationConfig,
    options: {
        readonly secret: Secret;
        readonly lambda: LambdaFunction;
        readonly scope: pulumi.Output<ArnScope>;
        readonly after: Children;
    },
): void {
    const permission = new (aws("lambda/permission").Permission)(
        `${name}-rotation-permission`,
        {
            action: "lambda:InvokeFunction",
            function: options.lambda.name,
            principal: "secretsmanager.amazonaws.com",
            sourceAccount: options.scope.apply(({ account }) => account),
            sourceArn: options.secret.arn,
        },
        { parent },
    );
    new (aws("secretsmanager/secretRotation").SecretRotation)(
        `${name}-rotation`,
        {
            secretId: options.secret.id,
            rotationLambdaArn: options.lambda.arn,
            rotateImmediately,
            rotationRules: {
                scheduleExpression: schedule,
                ...(window !== undefined && { duration: window }),
            },
        },
        // Secrets Manager immediately checks that it may invoke the function.
        { parent, ...protection, dependsOn: listDependencies([permission, ...options.after]) },
    );
}
