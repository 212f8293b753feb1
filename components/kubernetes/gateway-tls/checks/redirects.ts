/** Checks the port to which HTTP is redirected. Browsers remember a redirect, so a wrong one outlasts its correction. */
import type { CheckFailure } from "../../../../provider/engine/resource";
import { createChildReader, type Deployed } from "../../../shared/access/gains";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { listenerAccepts } from "../../api/names";
import type { GatewayTlsArgs } from "../args";
import { ANY_HOST, getHttpsPort, getPort, getRedirectPort } from "../listeners";
import { DEFAULT_HTTPS_PORT } from "../routes";
import type { KnownSettings } from "./gateway-schema";
import { spellArgument } from "../../../../provider/shared/text/naming";

const PORT_PATH = "spec.rules.0.filters.0.requestRedirect.port";

/** Lists the different ports to which the deployed routes redirect. */
export function listDeployedPorts(children: readonly DeployedChild[]): readonly Deployed[] {
    const readChild = createChildReader(children);
    const ports = children
        .filter(({ suffix }) => suffix.startsWith("redirect-"))
        .flatMap(({ suffix }) => readChild(suffix, PORT_PATH, (port) => port ?? DEFAULT_HTTPS_PORT) ?? []);
    return [...new Map(ports.map((port) => [port.value, port])).values()];
}

/** Refuses to change a deployed redirect's port by default: only the user knows which port browsers can reach. */
export function checkRedirectChange(
    children: readonly DeployedChild[],
    args: GatewayTlsArgs,
): readonly CheckFailure[] {
    if (getRedirectPort(args) === undefined || getHttpsPort(args) !== undefined) return [];
    return listDeployedPorts(children)
        .filter(({ value }) => value !== DEFAULT_HTTPS_PORT)
        .map(({ value }) => ({
            property: "redirectHttp.httpsPort",
            reason: `HTTP is redirected to port ${String(value)}, and would go to port ${DEFAULT_HTTPS_PORT}. Browsers remember a redirect. Set ${spellArgument("httpsPort")} to the port that they use for all hosts, even if that is ${DEFAULT_HTTPS_PORT}.`,
        }));
}

export function findRedirectWarnings(args: KnownSettings): readonly string[] {
    if (getRedirectPort(args) === undefined) return [];
    const httpsPort = getHttpsPort(args) ?? DEFAULT_HTTPS_PORT;
    if (httpsPort === getRedirectPort(args))
        return [
            `HTTP is redirected to port ${httpsPort}, where the Gateway listens for plain HTTP. Set ${spellArgument("redirectHttp.httpsPort")} to the port that browsers use for HTTPS.`,
        ];
    // A Service or a load balancer may forward any port to a listener, which only the user knows.
    if (getHttpsPort(args) !== undefined) return [];
    const https = args.listeners
        .filter(({ protocol }) => protocol === "HTTPS")
        .map((listener) => ({ hostname: listener.hostname ?? ANY_HOST, port: getPort(listener) }));
    const unserved = https.find(
        (host) =>
            !https.some(
                ({ port, hostname }) => port === httpsPort && listenerAccepts(hostname, host.hostname),
            ),
    );
    if (unserved === undefined) return [];
    return [
        `HTTP is redirected to port ${httpsPort}, but the listener for "${unserved.hostname}" is on port ${unserved.port}. Set ${spellArgument("redirectHttp.httpsPort")} to the port that browsers use, even if that is ${httpsPort}.`,
    ];
}
