/**
 * Creates the resources that install SshKeyRotation's key for one login user on the workers, which are the EC2
 * instances with a given tag. The resource names end in the user and a digest of the tag, so a
 * change to either creates new resources. The new user or tag then gets the key before the old one loses it.
 */
import type { Invocation } from "@pulumi/aws/lambda/invocation";
import type { Document } from "@pulumi/aws/ssm/document";
import * as pulumi from "@pulumi/pulumi";
import { buildAuthorizedKeysDocument } from "../../../workloads/ssh/scripts/document";
import type { ArnScope } from "../../shared/iam-policies";
import type { ComponentContext } from "../../shared/component-context";
import type { WorkerTag } from "../../../workloads/ssh/rotation/settings";
import { listDependencies, type Children } from "../../shared/chain";
import type { DeployedContext } from "../../shared/labels";
import { hashWorkerTag } from "../worker-arguments";
import { warnOfUnusedTag } from "../worker-tag";
import { createCommandDocument } from "../command-document";
import { aws } from "./aws";
import type { RotationConfig } from "./config";
import { buildSendCommandPolicy } from "../function-policies";
import { createRolePolicy } from "../packaged-function";

export interface WorkerAccess {
    readonly tag: WorkerTag;
    readonly nameSuffix: string;
    readonly document: Document;
    readonly policy: pulumi.Resource;
}

/**
 * Creates the SSM document that edits the user's keys, and the policy that lets the rotation Lambda function run it.
 */
export function createWorkerAccess(
    { name, parent, tags }: ComponentContext,
    { user, keyOptions }: RotationConfig,
    tag: WorkerTag,
    options: {
        readonly scope: pulumi.Output<ArnScope>;
        readonly secretArn: pulumi.Output<string>;
        readonly roleName: pulumi.Output<string>;
    },
): WorkerAccess {
    const nameSuffix = `${user}-${hashWorkerTag(tag)}`;
    const document = createCommandDocument(
        aws,
        { name: `${name}-document-${nameSuffix}`, parent, tags },
        options.secretArn,
        (marker) =>
            pulumi
                .output(keyOptions)
                .apply((text) => buildAuthorizedKeysDocument({ user, keyOptions: text, marker })),
    );
    const policy = pulumi
        .all([options.scope, document.name])
        .apply(([scope, documentName]) => buildSendCommandPolicy(scope, documentName, tag));
    const context = { name: `${name}-workers-policy-${nameSuffix}`, parent };
    return { tag, nameSuffix, document, policy: createRolePolicy(aws, context, options.roleName, policy) };
}

/**
 * Invokes the rotation Lambda function when this resource is created, updated or deleted. The function installs the key
 * on create and update, and removes the managed keys on delete. The keys stay on any worker where the user would have
 * no other way to log in.
 */
export function createLifecycleInvocation(
    context: ComponentContext & DeployedContext,
    { user }: RotationConfig,
    { tag, nameSuffix, document }: WorkerAccess,
    functionName: pulumi.Output<string>,
    dependsOn: Children,
): Invocation {
    const { name, parent } = context;
    const invocation = new (aws("lambda/invocation").Invocation)(
        `${name}-settled-${nameSuffix}`,
        {
            functionName,
            lifecycleScope: "CRUD",
            input: document.name.apply((documentName) =>
                // The action is always "release". The AWS provider adds `tf.action`, which tells a create from a
                // delete.
                JSON.stringify({ action: "release", document: documentName, user, tag }),
            ),
        },
        { parent, dependsOn: listDependencies(dependsOn) },
    );
    warnOfUnusedTag(context, invocation);
    return invocation;
}
