/**
 * Declares what installs a key or CAs on the workers, which are the EC2 instances with a given tag. A change of the
 * resources' suffix creates new resources, so a new user or tag gets access before the old one loses it.
 */
import { hash } from "node:crypto";
import type { Role } from "@pulumi/aws/iam/role";
import type { Invocation, InvocationArgs } from "@pulumi/aws/lambda/invocation";
import * as pulumi from "@pulumi/pulumi";
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import { listDependencies, type Children } from "../shared/pulumi/chain";
import { createRolePolicy } from "../shared/aws/role";
import { buildSendCommandPolicy } from "./function-policies";
import { warnOfUnusedTag } from "./worker-tag";
import type { SshContext } from "./context";

/** SSM's CreateDocument refuses names that begin with these prefixes. */
const RESERVED_PREFIX = /^(?:aws|amazon|amzn)/i;

interface WorkerAccessOptions {
    /** Ends the names of the resources. */
    readonly suffix: string;
    readonly role: Role;
    /** The ARN of the component's secret or table. The document's script marks its lines with this ARN. */
    readonly ownerArn: pulumi.Output<string>;
    readonly buildContent: (marker: string) => pulumi.Output<string>;
}

/** Creates the SSM document that edits the workers' keys or CAs, and the policy that lets the function run it. */
export function createWorkerAccess(context: SshContext, tag: WorkerTag, options: WorkerAccessOptions) {
    const { suffix, role, ownerArn, buildContent } = options;
    const { aws, parent, tags, scope } = context;
    const name = `${context.name}-document-${suffix}`;
    const hasReservedPrefix = RESERVED_PREFIX.test(name);
    // Pulumi's automatic name would keep the reserved prefix. This name avoids it, and the digest makes it unique.
    const buildSafeName = (arn: string): string => `ssh-${name}-${hash("sha256", arn).slice(0, 7)}`;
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
    context: SshContext,
    suffix: string,
    { functionName, input }: Pick<InvocationArgs, "functionName" | "input">,
    dependsOn: Children,
): Invocation {
    const invocation = new (context.aws("lambda/invocation").Invocation)(
        `${context.name}-settled-${suffix}`,
        { functionName, lifecycleScope: "CRUD", input },
        { parent: context.parent, dependsOn: listDependencies(dependsOn) },
    );
    warnOfUnusedTag(context, invocation);
    return invocation;
}
