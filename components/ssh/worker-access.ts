/**
 * Declares what installs a key or CAs on the workers, which are the EC2 instances with a given tag. A change of the
 * resources' suffix creates new resources, so a new user or tag gets access before the old one loses it.
 */
import { createHash } from "node:crypto";
import type { Role } from "@pulumi/aws/iam/role";
import type { Invocation, InvocationArgs } from "@pulumi/aws/lambda/invocation";
import type { Document } from "@pulumi/aws/ssm/document";
import * as pulumi from "@pulumi/pulumi";
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import { listDependencies, type Children } from "../shared/pulumi/chain";
import type { ArnScope } from "../shared/aws/policies";
import { createRolePolicy } from "../shared/aws/role";
import type { ComponentContext, DeployedContext } from "../shared/children/context";
import { buildSendCommandPolicy } from "./function-policies";
import type { Aws } from "./packaged-function";
import { warnOfUnusedTag } from "./worker-tag";

/** SSM's CreateDocument refuses names that begin with these prefixes. */
const RESERVED_PREFIX = /^(?:aws|amazon|amzn)/i;

export interface WorkerAccess {
    /** Ends the names of the resources. */
    readonly suffix: string;
    readonly document: Document;
    readonly policy: pulumi.Resource;
}

interface WorkerAccessOptions extends Pick<WorkerAccess, "suffix"> {
    readonly tag: WorkerTag;
    readonly scope: pulumi.Output<ArnScope>;
    readonly role: Role;
    /** The ARN of the component's secret or table. The document's script marks its lines with this ARN. */
    readonly ownerArn: pulumi.Output<string>;
    readonly buildContent: (marker: string) => pulumi.Output<string>;
}

/** Creates the SSM document that edits the workers' keys or CAs, and the policy that lets the function run it. */
export function createWorkerAccess(
    aws: Aws,
    context: ComponentContext,
    { tag, suffix, scope, role, ownerArn, buildContent }: WorkerAccessOptions,
): WorkerAccess {
    const { parent, tags } = context;
    const name = `${context.name}-document-${suffix}`;
    const hasReservedPrefix = RESERVED_PREFIX.test(name);
    // Pulumi's automatic name would keep the reserved prefix. This name avoids it, and the digest makes it unique.
    const buildSafeName = (arn: string): string =>
        `ssh-${name}-${createHash("sha256").update(arn).digest("hex").slice(0, 7)}`;
    const document = new (aws("ssm/document").Document)(
        name,
        {
            ...(hasReservedPrefix && { name: ownerArn.apply(buildSafeName) }),
            documentType: "Command",
            documentFormat: "JSON",
            content: ownerArn.apply((arn) => buildContent(`managed-by=${arn}`)),
            tags,
        },
        // An existing document keeps its name, even if the component is renamed.
        { parent, ...(hasReservedPrefix && { ignoreChanges: ["name"] }) },
    );
    const permission = pulumi
        .all([scope, document.name])
        .apply((values) => buildSendCommandPolicy(...values, tag));
    const policy = createRolePolicy(aws, context, `workers-policy-${suffix}`, role, permission);
    return { suffix, document, policy };
}

/**
 * Invokes the function when this resource is created, updated or deleted. The event's action is always "release". The
 * AWS provider adds `tf.action`, so that the function installs on create and update, and removes on delete.
 */
export function createLifecycleInvocation(
    aws: Aws,
    context: ComponentContext & DeployedContext,
    suffix: string,
    { functionName, input }: Pick<InvocationArgs, "functionName" | "input">,
    dependsOn: Children,
): Invocation {
    const invocation = new (aws("lambda/invocation").Invocation)(
        `${context.name}-settled-${suffix}`,
        { functionName, lifecycleScope: "CRUD", input },
        { parent: context.parent, dependsOn: listDependencies(dependsOn) },
    );
    warnOfUnusedTag(context, invocation);
    return invocation;
}
