/** Ensures that a grant (a child resource that only gives access) can be revoked even under `retainOnDelete`. */
import type * as pulumi from "@pulumi/pulumi";
import { toEngineTypes } from "../../../provider/engine/engine-names";
import { warn } from "../pulumi/warn";
import { withTransformation } from "../pulumi/transformations";
import { quoteArgument } from "../../../provider/shared/text/naming";

/** The types of children that only grant access. They contain no data, and deleting one revokes the access. */
export const GRANT_TYPES: ReadonlySet<string> = new Set([
    "aws:eks/podIdentityAssociation:PodIdentityAssociation",
    "aws:iam/rolePolicy:RolePolicy",
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment",
    "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
    "kubernetes:rbac.authorization.k8s.io/v1:RoleBinding",
    // OUTSCALE's access rules are not listed, because AccountMfa deletes removed rules itself.
    ...["outscale:AccessKey", "outscale:ApiAccessPolicy", "outscale:KeyAudit"].flatMap(toEngineTypes),
    "vault:appRole/authBackendRole:AuthBackendRole",
    "vault:identity/group:Group",
    "vault:identity/groupAlias:GroupAlias",
    "vault:index/policy:Policy",
    "vault:jwt/authBackendRole:AuthBackendRole",
    "vault:ssh/secretBackendRole:SecretBackendRole",
]);

/**
 * Returns a component's options plus a transformation that gives each grant `deletedWith: component` in place of an
 * inherited `retainOnDelete`. Removing one grant from the program then revokes it. Deleting the component leaves the
 * grants in place, so that the retained resources keep working. An inherited `deletedWith` is left unchanged.
 * @param retainWarning a warning about access that still stays in place, printed after "With `retainOnDelete`, "
 */
export function withRevocableGrants(
    options: pulumi.ComponentResourceOptions | undefined,
    retainWarning?: string,
): pulumi.ComponentResourceOptions | undefined {
    if (options?.retainOnDelete !== true) return options;
    let component: pulumi.Resource | undefined;
    let pendingWarning = retainWarning;
    const transformation: pulumi.ResourceTransformation = ({ resource, type, props, opts }) => {
        // The first call is for the component, which has no URN yet. So the warning waits for the first child.
        component ??= resource;
        if (resource === component) return undefined;
        if (pendingWarning !== undefined)
            warn(`With ${quoteArgument("retainOnDelete")}, ${pendingWarning}`, component);
        pendingWarning = undefined;
        if (!GRANT_TYPES.has(type) || opts.retainOnDelete !== undefined) return undefined;
        return { props, opts: { ...opts, retainOnDelete: false, deletedWith: component } };
    };
    return withTransformation(options, transformation);
}
