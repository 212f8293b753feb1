/** Chooses the kinds of GatewayTls's routes, and divides its listeners among those that redirect HTTP to HTTPS. */
import type * as pulumi from "@pulumi/pulumi";
import type { GatewayTlsArgs, ListenerArgs, RouteArgs } from "./args";
import { getHttpsPort, getRedirectPort, type Listener } from "./listeners";

export type ResolvedRouteArgs = pulumi.Unwrap<RouteArgs>;

export const DEFAULT_HTTPS_PORT = 443;

/** Gateway API's limit on both the host names and the rules of a route. */
export const MAX_PER_ROUTE = 16;

/** The listeners that one redirect route covers: at most `MAX_PER_ROUTE`. */
export interface RedirectGroup {
    /** Ends the route's name. */
    readonly suffix: string;
    /** The port to which browsers are sent. */
    readonly httpsPort: number;
    /** Indices into the `listeners` argument. */
    readonly listeners: readonly number[];
}

type RedirectArgs = Pick<GatewayTlsArgs, "redirectHttp"> & {
    readonly listeners: readonly Pick<Listener, "port" | "protocol">[];
};

/** Divides the HTTPS listeners among redirect routes. Host names are ignored, because they may still be unknown. */
export function groupRedirects(args: RedirectArgs): readonly RedirectGroup[] {
    if (getRedirectPort(args) === undefined) return [];
    const https = [...args.listeners.entries()].filter(([, { protocol }]) => protocol !== "TLS");
    // Deployed routes are named after a listener's port, so the name does not follow `httpsPort`.
    const lowestPort = Math.min(...https.map(([, { port }]) => port));
    return Array.from({ length: Math.ceil(https.length / MAX_PER_ROUTE) }, (_, part) => ({
        suffix: `${lowestPort}${part > 0 ? `-${part + 1}` : ""}`,
        httpsPort: getHttpsPort(args) ?? DEFAULT_HTTPS_PORT,
        listeners: https.slice(part * MAX_PER_ROUTE, (part + 1) * MAX_PER_ROUTE).map(([index]) => index),
    }));
}

/** Returns the route's listener if its protocol is "TLS" rather than "HTTPS". */
export function findTlsListener({ listeners }: GatewayTlsArgs, route: RouteArgs): ListenerArgs | undefined {
    return listeners.find(({ name, protocol }) => name === route.listener && protocol === "TLS");
}

export function getRouteKind(args: GatewayTlsArgs, route: RouteArgs): "HTTPRoute" | "TLSRoute" {
    return findTlsListener(args, route) === undefined ? "HTTPRoute" : "TLSRoute";
}
