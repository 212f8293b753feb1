/** Creates the IAM role, role policies and instance profile of VaultCluster's nodes. */
import * as pulumi from "@pulumi/pulumi";
import type { InstanceProfile } from "@pulumi/aws/iam/instanceProfile";
import type { Role } from "@pulumi/aws/iam/role";
import { aws } from "../aws";
import type { ClusterContext } from "../context";
import type { ArnScope } from "../../../shared/iam-policies";
import { buildNodePolicy, buildSessionManagerPolicy, buildNodeTrustPolicy } from "./policies";
import type { ComponentContext } from "../../../shared/component-context";
import { createRole, type RoleTag } from "../../../shared/iam-role";

/** Creates the role without permissions: they need the KMS key's ARN, and the key's policy needs the role's ARN. */
export function createNodeRole(
    context: ClusterContext,
    arnScope: pulumi.Output<ArnScope>,
    permissionsBoundary: pulumi.Input<string> | undefined,
    extraTag: RoleTag | undefined,
): Role {
    return createRole(aws, context, "role", {
        description: "The nodes of the Vault cluster",
        trustPolicy: arnScope.apply(buildNodeTrustPolicy),
        permissionsBoundary,
        extraTag,
    });
}

export interface RolePolicyArgs {
    readonly role: Role;
    readonly arnScope: pulumi.Output<ArnScope>;
    readonly kmsKeyArn: pulumi.Output<string>;
    readonly tlsSecretArn: pulumi.Output<string>;
    readonly autoScalingGroupName: string;
    /** Whether the nodes accept Session Manager sessions. */
    readonly enableSsm: boolean;
}

/** Grants the role its permissions, and returns the policies for the Auto Scaling group to depend on. */
export function createRolePolicies(
    context: ComponentContext,
    args: RolePolicyArgs,
): readonly pulumi.Resource[] {
    const { RolePolicy } = aws("iam/rolePolicy");
    const { autoScalingGroupName } = args;
    const policy = pulumi
        .all([args.arnScope, args.kmsKeyArn, args.tlsSecretArn])
        .apply(([scope, kmsKeyArn, tlsSecretArn]) =>
            JSON.stringify(buildNodePolicy(scope, { kmsKeyArn, tlsSecretArn, autoScalingGroupName })),
        );
    const opts = { parent: context.parent };
    const roleName = args.role.name;
    const basePolicy = new RolePolicy(`${context.name}-role-policy`, { role: roleName, policy }, opts);
    if (!args.enableSsm) return [basePolicy];
    const sessionArgs = { role: roleName, policy: JSON.stringify(buildSessionManagerPolicy()) };
    return [basePolicy, new RolePolicy(`${context.name}-role-session`, sessionArgs, opts)];
}

export function createInstanceProfile(context: ComponentContext, role: Role): InstanceProfile {
    return new (aws("iam/instanceProfile").InstanceProfile)(
        `${context.name}-profile`,
        { role: role.name, tags: context.tags },
        { parent: context.parent },
    );
}
