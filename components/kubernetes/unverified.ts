/** Notes that a deployment stores a new object without waiting for its controller. */
import type * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../provider/engine/classes/engine";
import { readObjectName } from "../shared/children/labels";
import type { DeployedContext } from "../shared/children/context";
import { isRenderingYaml } from "../shared/kubernetes/rendering";
import { inform } from "../shared/pulumi/warn";
import { formatDescribeCommand } from "./readiness";

export function noteUnverified(
    { parent, readChildren }: DeployedContext & { readonly parent: pulumi.ComponentResource },
    resource: pulumi.Resource,
    object: Parameters<typeof formatDescribeCommand>[0],
): void {
    if (!canRunProviders()) return;
    resource.urn.apply(async () => {
        const isDeployed = (await readChildren()).some(
            ({ type, outputs }) =>
                type.endsWith(`:${object.kind}`) && readObjectName(outputs) === object.name,
        );
        if (isDeployed || (await isRenderingYaml(parent))) return;
        inform(
            `The deployment does not wait for the ${object.kind} "${object.name}". \`${formatDescribeCommand(object)}\` shows whether it works.`,
            parent,
        );
    });
}
