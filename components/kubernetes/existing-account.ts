/** Keeps a service account that a component has created, once the program says that it exists already. */
import type * as pulumi from "@pulumi/pulumi";
import { isObject } from "../shared/arguments/type-guards";
import type { ServiceAccountName } from "../shared/aws/policies";
import { createKubernetesLoader } from "../shared/pulumi/kubernetes";
import type { DeployedContext } from "../shared/children/context";

/**
 * Pulumi would delete a deployed account that is no longer declared. So it stays in the state, with options under which
 * it is neither changed nor deleted. An account that the component has not created is not declared.
 * @param suffix ends the child's name. If the deployed child has another, `opts` must have an alias for it.
 */
export async function retainDeployedAccount(
    context: DeployedContext,
    suffix: string,
    { name, namespace }: ServiceAccountName,
    opts: pulumi.CustomResourceOptions,
): Promise<void> {
    const isDeployed = (await context.readChildren()).some(
        ({ type, outputs: { metadata } }) =>
            type.endsWith(":ServiceAccount") &&
            isObject(metadata) &&
            metadata.name === name &&
            metadata.namespace === namespace,
    );
    if (!isDeployed) return;
    new (createKubernetesLoader(context.kind)("core/v1/serviceAccount").ServiceAccount)(
        `${context.name}-${suffix}`,
        { metadata: { name, namespace } },
        { ...opts, retainOnDelete: true, ignoreChanges: ["metadata", "automountServiceAccountToken"] },
    );
}
