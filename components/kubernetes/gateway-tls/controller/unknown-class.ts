/** Tells a wrong `gatewayClassName` from a cluster that has no Gateway controller yet. */
import type * as pulumi from "@pulumi/pulumi";
import { isPluginProcess } from "../../../../provider/engine/classes/plugin";
import { joinNamesTruncated } from "../../../../provider/shared/text/join-names";
import { openCluster } from "../../../shared/cluster/existing-objects";
import { GATEWAY_API } from "../resources";
import type { Problem } from "./conditions";

/** Returns a problem if the cluster has GatewayClasses, but not this one. It is pending: the program may add the class. */
export async function findUnknownClass(
    gateway: pulumi.Resource,
    className: string | undefined,
): Promise<Problem | undefined> {
    if (className === undefined) return undefined;
    const cluster = await openCluster(gateway.getProvider(`kubernetes:${GATEWAY_API}:Gateway`));
    const listing = await cluster?.list("GatewayClass.gateway.networking.k8s.io");
    const names =
        listing !== undefined && "objects" in listing ? listing.objects.map(({ name }) => name) : [];
    if (names.length === 0 || names.includes(className)) return undefined;
    return {
        // In other languages, a controller that depends on the component cannot start during the wait.
        kind: isPluginProcess() ? "unclaimed" : "pending",
        text: `The cluster has no GatewayClass with its gatewayClassName, only ${joinNamesTruncated(names, 5)}`,
    };
}
