/** Creates the IAM roles of all components. */
import type { Role, RoleArgs } from "@pulumi/aws/iam/role";
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../arguments/plain-values";
import { isDeferred } from "../arguments/type-guards";
import type { createAwsLoader } from "../pulumi/aws";
import type { ComponentContext } from "../children/context";
import type { PolicyDocument } from "./policies";

type Tags = ComponentContext["tags"];

export interface RoleSpec extends Pick<RoleArgs, "name" | "description" | "path" | "maxSessionDuration"> {
    readonly trustPolicy: PolicyDocument | pulumi.OutputInstance<PolicyDocument>;
    /** The component's argument. The property is required, so that no role can omit it. */
    readonly permissionsBoundary: pulumi.Input<string> | undefined;
    /** A tag beside the component's. It is left out if its value resolves to undefined. */
    readonly extraTag?: RoleTag | undefined;
}

export interface RoleTag {
    readonly key: string;
    readonly value: pulumi.Output<string | undefined>;
}

/** Creates the child `<component>-<suffix>`, without permissions. */
export function createRole(
    aws: ReturnType<typeof createAwsLoader>,
    { name, parent, tags }: Omit<ComponentContext, "protection">,
    suffix: string,
    { trustPolicy, permissionsBoundary, extraTag, ...settings }: RoleSpec,
    opts: Pick<pulumi.CustomResourceOptions, "import" | "ignoreChanges" | "deletedWith" | "dependsOn"> = {},
): Role {
    return new (aws("iam/role").Role)(
        `${name}-${suffix}`,
        {
            ...settings,
            assumeRolePolicy: formatPolicy(trustPolicy),
            ...(permissionsBoundary !== undefined && { permissionsBoundary }),
            // A policy that an interrupted update has put on the role would block its deletion.
            ...(opts.import === undefined && { forceDetachPolicies: true }),
            tags: extraTag === undefined ? tags : addTag(tags, extraTag),
        },
        { ...opts, parent },
    );
}

/** Creates the child `<component>-<suffix>`: an inline policy of the role. */
export function createRolePolicy(
    aws: ReturnType<typeof createAwsLoader>,
    { name, parent }: Pick<ComponentContext, "name" | "parent">,
    suffix: string,
    role: Pick<Role, "name">,
    document: RoleSpec["trustPolicy"],
    opts: pulumi.CustomResourceOptions = {},
): pulumi.Resource {
    const args = { role: role.name, policy: formatPolicy(document) };
    return new (aws("iam/rolePolicy").RolePolicy)(`${name}-${suffix}`, args, { ...opts, parent });
}

function formatPolicy(document: RoleSpec["trustPolicy"]): pulumi.Input<string> {
    return pulumi.Output.isInstance(document)
        ? document.apply((value) => JSON.stringify(value))
        : JSON.stringify(document);
}

function addTag(tags: Tags, { key, value }: RoleTag): Tags {
    // Pulumi would send a secret without a value as null.
    const sent = valueIfKnown(value).then((known) => (known === undefined ? pulumi.unsecret(value) : value));
    // The cast is safe: Pulumi omits a property whose value is undefined.
    return mergeTags(tags, { [key]: pulumi.output(sent) as pulumi.Output<string> });
}

/** Keeps plain tags a plain object, which a program's transformations can spread. */
export function mergeTags(tags: Tags, extra: Record<string, pulumi.Input<string>> | undefined): Tags {
    if (extra === undefined) return tags;
    const merge = (common: object): Record<string, pulumi.Input<string>> => ({ ...common, ...extra });
    return isDeferred(tags) ? pulumi.output(tags).apply(merge) : merge(tags);
}
