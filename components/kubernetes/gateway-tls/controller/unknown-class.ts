/** Names the cluster's GatewayClasses if a Gateway's own is not among them. */
import type * as pulumi from "@pulumi/pulumi";
import { joinNamesTruncated } from "../../../../provider/shared/text/join-names";
import { openCluster } from "../../../shared/kubernetes/existing-objects";
import { GATEWAY_API } from "../resources";
import { spellArgument } from "../../../../provider/shared/text/naming";

/** Returns a text if the cluster has GatewayClasses, but not this one. A later stack may add the class. */
export async function describeUnknownClass(
    gateway: pulumi.Resource,
    className: string | undefined,
): Promise<string | undefined> {
    if (className === undefined) return undefined;
    const cluster = await openCluster(gateway.getProvider(`kubernetes:${GATEWAY_API}:Gateway`));
    const listing = await cluster?.list("GatewayClass.gateway.networking.k8s.io");
    const names =
        listing !== undefined && "objects" in listing ? listing.objects.map(({ name }) => name) : [];
    if (names.length === 0 || names.includes(className)) return undefined;
    return `The cluster has no GatewayClass with its ${spellArgument("gatewayClassName")}, only ${joinNamesTruncated(names, 5)}`;
}
