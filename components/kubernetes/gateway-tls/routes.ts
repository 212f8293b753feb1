/** Chooses the kinds of GatewayTls's routes, and divides its listeners among those that redirect HTTP to HTTPS. */
import type * as pulumi from "@pulumi/pulumi";
import type { GatewayTlsArgs, RouteArgs } from "./args";
import { getHttpsPort, getPort, getRedirectPort } from "./listeners";

export type ResolvedRouteArgs = pulumi.Unwrap<RouteArgs>;

export const DEFAULT_HTTPS_PORT = 443;

/** Gateway API's limit on the host names of a route. */
const MAX_PER_ROUTE = 16;

/** The listeners that one redirect route covers: at most `MAX_PER_ROUTE`. */
export interface RedirectGroup {
    /** Ends the route's name. */
    readonly suffix: string;
    /** The port to which browsers are sent. */
    readonly httpsPort: number;
    /** Indices into the `listeners` argument. */
    readonly listeners: readonly number[];
}

/** Divides the HTTPS listeners among redirect routes. Host names are ignored, because they may still be unknown. */
export function groupRedirects(
    args: Pick<GatewayTlsArgs, "listeners" | "redirectHttp">,
): readonly RedirectGroup[] {
    if (getRedirectPort(args) === undefined) return [];
    const https = [...args.listeners.entries()].filter(([, { protocol }]) => protocol === "HTTPS");
    // Deployed routes are named after a listener's port, so the name does not follow `httpsPort`.
    const lowestPort = Math.min(...https.map(([, listener]) => getPort(listener)));
    return Array.from({ length: Math.ceil(https.length / MAX_PER_ROUTE) }, (_, part) => ({
        suffix: `${lowestPort}${part > 0 ? `-${part + 1}` : ""}`,
        httpsPort: getHttpsPort(args) ?? DEFAULT_HTTPS_PORT,
        listeners: https.slice(part * MAX_PER_ROUTE, (part + 1) * MAX_PER_ROUTE).map(([index]) => index),
    }));
}

export type RouteKind = `${"HTTP" | "TLS" | "TCP" | "UDP"}Route`;

export function getRouteKind({ listeners }: Pick<GatewayTlsArgs, "listeners">, route: RouteArgs): RouteKind {
    const { protocol } = listeners.find(({ name }) => name === route.listener) ?? {};
    return protocol === "TLS" || protocol === "TCP" || protocol === "UDP" ? `${protocol}Route` : "HTTPRoute";
}
