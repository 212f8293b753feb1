/** Divides the listeners of GatewayTls among the routes that redirect HTTP to HTTPS. */
import type * as pulumi from "@pulumi/pulumi";
import type { RouteArgs } from "./args";
import type { Listener } from "./listeners";

export type ResolvedRouteArgs = pulumi.Unwrap<RouteArgs>;

/** Gateway API's limit on both the host names and the rules of a route. */
export const MAX_PER_ROUTE = 16;

/** The listeners that one redirect route covers: at most `MAX_PER_ROUTE`. */
export interface RedirectGroup {
    /** Ends the route's name. */
    readonly suffix: string;
    /** Indices into the `listeners` argument. */
    readonly listeners: readonly number[];
}

/** Divides the HTTPS listeners among redirect routes. Host names are ignored, because they may still be unknown. */
export function groupRedirects(
    listeners: readonly Pick<Listener, "port" | "protocol">[],
): readonly RedirectGroup[] {
    const https = [...listeners.entries()].filter(([, { protocol }]) => protocol !== "TLS");
    // Deployed routes are named after a listener's port, so the name does not follow `httpsPort`.
    const lowestPort = Math.min(...https.map(([, { port }]) => port));
    return Array.from({ length: Math.ceil(https.length / MAX_PER_ROUTE) }, (_, part) => ({
        suffix: `${lowestPort}${part > 0 ? `-${part + 1}` : ""}`,
        listeners: https.slice(part * MAX_PER_ROUTE, (part + 1) * MAX_PER_ROUTE).map(([index]) => index),
    }));
}
