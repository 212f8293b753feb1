/** Finds the resources whose object a plan deletes under another name, as after a rename without an alias. */
import { findHidden, type Resource } from "../shared/grants/stack";

/** Creating one of these overwrites an existing object. The inputs say which. */
const IDENTIFYING_INPUTS: readonly (readonly [type: RegExp, inputs: string])[] = [
    [/^aws:iam\/(role|user|group)PolicyAttachment:/, "role user group policyArn"],
    [/^aws:iam\/(role|user|group)Policy:/, "role user group name"],
    [/^aws:iam\/userGroupMembership:/, "user groups"],
    [/^aws:iam\/groupMembership:/, "group users"],
    [/^aws:s3\/bucket(Policy|PublicAccessBlock):/, "bucket"],
    [
        /^aws:(sqs\/queue|sns\/topic|ecr\/repository|secretsmanager\/secret)Policy:/,
        "queueUrl arn repository secretArn region",
    ],
    [/^aws:ssoadmin\/permissionSetInlinePolicy:/, "permissionSetArn"],
    [
        /^vault:(index\/policy|\w+\/authBackendRole|pkiSecret\/secretBackendRole):/,
        "namespace backend name roleName role",
    ],
];

function identify({ type, provider, inputs }: Resource): string | undefined {
    const names = IDENTIFYING_INPUTS.find(([types]) => types.test(type))?.[1].split(" ");
    const values = names?.map((name) => inputs[name]);
    // Without a name, the provider chooses one.
    const isNamed = !/^aws:iam\/\w+Policy:|^vault:index/.test(type) || inputs.name !== undefined;
    return values && isNamed && !findHidden(values) ? JSON.stringify([type, provider, values]) : undefined;
}

/** Pulumi deletes last, so each of the returned resources ends without its object. The value is the deleted one. */
export function findEmptied(
    deleted: readonly Resource[],
    kept: readonly Resource[],
): ReadonlyMap<Resource, Resource> {
    const byIdentity = new Map(deleted.map((resource) => [identify(resource), resource]));
    byIdentity.delete(undefined);
    return new Map(
        (byIdentity.size === 0 ? [] : kept).flatMap((resource) => {
            const other = byIdentity.get(identify(resource));
            return other ? [[resource, other] as const] : [];
        }),
    );
}

export function describeEmptied([{ id, name }, deleted]: readonly [Resource, Resource]): string {
    const remedy =
        id === undefined
            ? `If that is a rename, give "${name}" the option \`aliases\`.`
            : `To keep it, first deploy "${deleted.name}" with \`retainOnDelete\`.`;
    return `Deleting "${deleted.name}" also removes the object of "${name}", which is the same. ${remedy}`;
}
