/** Warns of a redirect from HTTP that may send browsers to the wrong port. They remember it, since it is permanent. */
import { z } from "zod";
import { listenerAccepts } from "../../api/names";
import { getHttpsPort, getRedirectPort } from "../listeners";
import type { DeployedObjects } from "../secret-moves";
import type { KnownSettings } from "./gateway-schema";

const filterSchema = z.object({ requestRedirect: z.object({ port: z.number() }) });
const redirectSchema = z.object({ rules: z.tuple([z.object({ filters: z.tuple([filterSchema]) })]) });

export function findRedirectWarnings(deployed: DeployedObjects, args: KnownSettings): readonly string[] {
    if (getRedirectPort(args) === undefined) return [];
    return [...findChangedDestinations(deployed, getHttpsPort(args)), ...findUnservedHosts(args)];
}

function findChangedDestinations(deployed: DeployedObjects, httpsPort: number): readonly string[] {
    const ports = deployed.flatMap(
        ({ outputs }) =>
            redirectSchema.safeParse(outputs.spec).data?.rules[0].filters[0].requestRedirect.port ?? [],
    );
    return [...new Set(ports)]
        .filter((port) => port !== httpsPort)
        .map(
            (port) =>
                `HTTP requests that were redirected to port ${port} now go to port ${httpsPort}. If browsers use port ${port}, set redirectHttp.httpsPort to ${port}.`,
        );
}

function findUnservedHosts(args: KnownSettings): readonly string[] {
    const httpsPort = getHttpsPort(args);
    if (httpsPort === getRedirectPort(args))
        return [
            `HTTP is redirected to port ${httpsPort}, where the Gateway listens for plain HTTP. Set redirectHttp.httpsPort to the port that browsers use for HTTPS.`,
        ];
    // A Service or a load balancer may forward any port to a listener, which only the user knows.
    if (typeof args.redirectHttp === "object" && args.redirectHttp.httpsPort === httpsPort) return [];
    const https = args.listeners.filter(({ protocol }) => protocol === "HTTPS");
    const unserved = https.find(
        (host) =>
            !https.some(
                ({ port, hostname }) => port === httpsPort && listenerAccepts(hostname, host.hostname),
            ),
    );
    if (unserved === undefined) return [];
    return [
        `HTTP is redirected to port ${httpsPort}, but the listener for "${unserved.hostname}" is on port ${unserved.port}. Set redirectHttp.httpsPort to the port that browsers use, even if that is ${httpsPort}.`,
    ];
}
