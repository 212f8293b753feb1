/** Detects Kubernetes objects that one or two GatewayTls components declare twice, since one would overwrite the other. */
import type * as pulumi from "@pulumi/pulumi";
import { oncePerRun } from "../../../../provider/engine/classes/engine";
import { isPluginProcess } from "../../../../provider/engine/classes/plugin";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { createGuard } from "../../../shared/pulumi/guard";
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
    const { gateway, routes, certificates } = plan;
    const { namespace = "" } = gateway.metadata;
    const claim = (property: string, object: string, place = namespace): readonly CheckFailure[] => {
        const key = `${object} in the namespace "${place}"`;
        const owner = claims.get(key);
        if (owner !== undefined) {
            const reason = `GatewayTls "${owner}" ${owner === name ? "already" : "also"} declares the ${key}. Change one of them.`;
            return [{ property, reason }];
        }
        claims.set(key, name);
        return [];
    };
    const ofGateway = claim("gatewayName", `${gateway.kind} "${gateway.metadata.name}"`);
    // Two listeners with the same host and port conflict, even in different ListenerSets: only one gets traffic.
    const ofListeners = plan.listenerBindings.flatMap((binding) =>
        claim("listeners", `listener for ${binding.host}`, binding.namespace),
    );
    return [
        ...ofGateway,
        ...Object.keys(certificates).flatMap((secretName) =>
            claim("certificates", `Certificate "${secretName}"`),
        ),
        // If the Gateway itself is a duplicate, do not also report each of its listeners.
        ...(ofGateway.length > 0 ? [] : ofListeners),
        ...routes.flatMap((route) => claim("routes", `${route.kind} "${route.name}"`, route.namespace)),
    ];
}
