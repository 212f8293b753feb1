/** Detects Kubernetes objects that two GatewayTls components both declare, since one would overwrite the other. */
import type * as pulumi from "@pulumi/pulumi";
import { oncePerRun } from "../../../../provider/engine/classes/engine";
import { isPluginProcess } from "../../../../provider/engine/classes/plugin";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { createGuard } from "../../../shared/guard";
import { resolveUrn } from "../../../shared/arguments/plain-values";
import type { GatewayPlan } from "../plan";

/** Maps the description of each object in a cluster to the name of the component that declares it. */
type Claims = Map<string, string>;

const getClaimsByProvider = oncePerRun(() => new Map<unknown, Claims>());

/**
 * Records the objects that the component declares.
 * @throws PortcullisError `InvalidInput` if another component of the program declares one of them too
 */
export function claimObjects(component: pulumi.ComponentResource, name: string, plan: GatewayPlan): void {
    const claim = (key: unknown): void => {
        const claims = getClaimsByProvider().get(key) ?? new Map<string, string>();
        getClaimsByProvider().set(key, claims);
        throwIfFailures("GatewayTls", name, addClaims(claims, name, plan));
    };
    const provider = component.getProvider("kubernetes:index:Provider");
    // The plugin gets a new object for the same provider with each component.
    if (provider === undefined || !isPluginProcess()) claim(provider);
    else void createGuard(name, component)(() => resolveUrn(provider.urn).then(claim));
}

/** Adds the plan's objects to `claims`, and returns a failure for each one that was already claimed. */
export function addClaims(claims: Claims, name: string, plan: GatewayPlan): readonly CheckFailure[] {
    const { gateway, routes, redirects, certificates } = plan;
    const { namespace = "" } = gateway.metadata;
    const objects = [
        { property: "gatewayName", object: `${gateway.kind} "${gateway.metadata.name}"`, namespace },
        ...Object.keys(certificates).map((secretName) => ({
            property: "certificates",
            object: `Certificate "${secretName}"`,
            namespace,
        })),
        // Two listeners with the same host and port conflict, even in different ListenerSets: only one gets traffic.
        ...plan.listenerBindings.map((binding) => ({
            property: "listeners",
            object: `listener for ${binding.host}`,
            namespace: binding.namespace,
        })),
        ...[...Object.values(routes), ...redirects].map(({ kind, metadata }) => ({
            property: "routes",
            object: `${kind} "${metadata.name}"`,
            namespace: metadata.namespace ?? "",
        })),
    ];
    const failures = objects.flatMap(({ property, object, namespace: objectNamespace }) => {
        const key = `${object} in the namespace "${objectNamespace}"`;
        const owner = claims.get(key);
        if (owner !== undefined) {
            const reason = `GatewayTls "${owner}" also declares the ${key}. Change one of them.`;
            return [{ property, reason }];
        }
        claims.set(key, name);
        return [];
    });
    // If the Gateway itself is a duplicate, do not also report each of its listeners.
    const isSameGateway = failures.some(({ property }) => property === "gatewayName");
    return failures.filter(({ property }) => !isSameGateway || property !== "listeners");
}
