/** Creates the IAM roles of all components. */
import type { Role, RoleArgs } from "@pulumi/aws/iam/role";
import * as pulumi from "@pulumi/pulumi";
import { isDeferred } from "./arguments/type-guards";
import type { createAwsLoader } from "./aws";
import type { ComponentContext } from "./component-context";
import type { PolicyDocument } from "./iam-policies";
import { findDependencies, withoutDependencies } from "./output-dependencies";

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
    opts: Pick<pulumi.CustomResourceOptions, "import" | "ignoreChanges"> = {},
): Role {
    // The cast is safe: Pulumi's SDK flattens nested lists. The outer one stays plain, so transformations can extend it.
    const dependsOn = [findDependencies(extraTag?.value)] as unknown as Promise<pulumi.Resource>[];
    return new (aws("iam/role").Role)(
        `${name}-${suffix}`,
        {
            ...settings,
            assumeRolePolicy: pulumi.Output.isInstance(trustPolicy)
                ? trustPolicy.apply((document) => JSON.stringify(document))
                : JSON.stringify(trustPolicy),
            ...(permissionsBoundary !== undefined && { permissionsBoundary }),
            tags: extraTag === undefined ? tags : addTag(tags, extraTag),
        },
        { ...opts, parent, ...(extraTag && { dependsOn }) },
    );
}

/**
 * Keeps plain tags a plain object, which a program's transforms can spread. If one value had dependencies, the engine
 * would pass all tags to a transform as one output. The role has those dependencies in `dependsOn` instead.
 */
function addTag(tags: Tags, { key, value }: RoleTag): Tags {
    // The cast is safe: Pulumi omits a property whose value is undefined.
    const extra = { [key]: withoutDependencies(value) as pulumi.Output<string> };
    const merge = (common: object): Record<string, pulumi.Input<string>> => ({ ...common, ...extra });
    return isDeferred(tags) ? pulumi.output(tags).apply(merge) : merge(tags);
}
