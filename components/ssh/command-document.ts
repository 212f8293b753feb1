/** Declares the SSM document that a Lambda function runs on managed machines to change SSH keys or trusted CAs. */
import { createHash } from "node:crypto";
import type { Document } from "@pulumi/aws/ssm/document";
import type * as pulumi from "@pulumi/pulumi";
import type { ComponentContext } from "../shared/component-context";
import type { Aws } from "./packaged-function";

/** SSM's CreateDocument refuses names that begin with these prefixes. */
const RESERVED_PREFIX = /^(?:aws|amazon|amzn)/i;

/** @param ownerArn the ARN of the component's secret or table. The document's script marks its lines with this ARN. */
export function createCommandDocument(
    aws: Aws,
    { name, parent, tags }: Omit<ComponentContext, "protection">,
    ownerArn: pulumi.Output<string>,
    buildContent: (marker: string) => pulumi.Output<string>,
): Document {
    const hasReservedPrefix = RESERVED_PREFIX.test(name);
    // Pulumi's automatic name would keep the reserved prefix. This name avoids it, and the digest makes it unique.
    const buildSafeName = (arn: string): string =>
        `ssh-${name}-${createHash("sha256").update(arn).digest("hex").slice(0, 7)}`;
    return new (aws("ssm/document").Document)(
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
}
