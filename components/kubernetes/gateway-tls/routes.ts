/** Groups the listeners of GatewayTls for the HTTP-to-HTTPS redirects. */
import type * as pulumi from "@pulumi/pulumi";
import type { RouteArgs } from "./args";
import type { Listener } from "./listeners";

export type ResolvedRouteArgs = pulumi.Unwrap<RouteArgs>;

/** Gateway API's limit on both the host names and the rules of a route. */
export const MAX_PER_ROUTE = 16;

/** The listeners that one redirect route covers: at most `MAX_PER_ROUTE`, all on the same port. */
export interface RedirectGroup {
    readonly port: number;
    /** The group's number, from 1. A port with too many listeners for one route has several groups. */
    readonly part: number;
    /** Indices into the `listeners` argument. */
    readonly listeners: readonly number[];
}

/** Groups the HTTPS listeners into redirect routes. Host names are ignored, because they may still be unknown. */
export function groupRedirects(
    listeners: readonly Pick<Listener, "port" | "protocol">[],
): readonly RedirectGroup[] {
    const indicesByPort = new Map<number, number[]>();
    for (const [index, { port, protocol }] of listeners.entries()) {
        if (protocol !== "TLS") indicesByPort.set(port, [...(indicesByPort.get(port) ?? []), index]);
    }
    return [...indicesByPort].flatMap(([port, indices]) =>
        Array.from({ length: Math.ceil(indices.length / MAX_PER_ROUTE) }, (_, part) => ({
            port,
            part: part + 1,
            listeners: indices.slice(part * MAX_PER_ROUTE, (part + 1) * MAX_PER_ROUTE),
        })),
    );
}
