/** Builds the NetworkPolicy rule that lets VaultBackup's drill (test restore) reach a Prometheus Pushgateway. */
import { isIP } from "node:net";

/** IP ranges, as the peers of a NetworkPolicy rule. */
type IpPeers = { ipBlock: { cidr: string } }[];

/**
 * Allows egress to the gateway's port. The destination is the gateway's IP address, or the namespace of its Service.
 * For any other host name, the destination is `fallbackPeers`, or every address if that is undefined.
 */
export function buildPushgatewayEgress(address: string, fallbackPeers: IpPeers | undefined) {
    const to = resolvePeers(new URL(address).hostname) ?? fallbackPeers;
    return { ...(to && { to }), ports: [{ protocol: "TCP", port: parsePort(address) }] };
}

export function parsePort(url: string): number {
    const { protocol, port } = new URL(url);
    if (port !== "") return Number(port);
    return protocol === "https:" ? 443 : 80;
}

/** Matches `service`, `service.namespace` and `service.namespace.svc[.domain]`, and captures the namespace. */
const SERVICE_HOST = /^[a-z0-9-]+(?:\.([a-z0-9-]+)(?:\.svc(?:\..+)?)?)?$/;

function resolvePeers(hostname: string) {
    const host = hostname.replace(/^\[|\]$/g, "");
    const family = isIP(host);
    if (family !== 0) return [{ ipBlock: { cidr: `${host}/${family === 4 ? 32 : 128}` } }];
    const match = SERVICE_HOST.exec(host);
    if (match === null) return undefined;
    const [, namespace] = match;
    // A `podSelector` without a `namespaceSelector` selects pods in the policy's own namespace.
    if (namespace === undefined) return [{ podSelector: {} }];
    return [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } } }];
}
