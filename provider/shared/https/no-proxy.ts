/** Decides which hosts bypass the proxy: those in NO_PROXY, loopback addresses and metadata services (ADR 34). */
import { BlockList, isIP } from "node:net";

/** The NO_PROXY entry that sends loopback connections through the proxy too. Chrome uses the same syntax. */
const PROXY_LOOPBACK = "<-loopback>";

const LOOPBACK = ["localhost", "127.0.0.0/8", "::1", "0.0.0.0", "::"];
/**
 * Link-local addresses and EC2's IPv6 range, where instance metadata services listen. Through a proxy, a request would
 * return the metadata and credentials of the proxy's machine.
 */
const METADATA = ["169.254.0.0/16", "fe80::/10", "fd00:ec2::/32"];

/** Returns whether the URL is reached directly, given the value of NO_PROXY. */
export function bypassesProxy({ hostname, port, protocol }: URL, noProxy: string): boolean {
    const noProxyEntries = noProxy.toLowerCase().split(/[\s,;]+/);
    const entries = [
        ...METADATA,
        ...(noProxyEntries.includes(PROXY_LOOPBACK) ? [] : LOOPBACK),
        ...noProxyEntries,
    ];
    const host = normalizeHost(hostname);
    const urlPort = port === "" ? defaultPort(protocol) : Number(port);
    return entries.some((entry) => {
        // An IPv6 address can only have a port if it is in brackets.
        const [, pattern = entry, entryPort] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
        return (entryPort === undefined || Number(entryPort) === urlPort) && matchesHost(pattern, host);
    });
}

export function isLoopback({ hostname }: URL): boolean {
    const host = normalizeHost(hostname);
    // Not every resolver keeps the names below "localhost" on this machine.
    return isIP(host) === 0 ? host === "localhost" : LOOPBACK.some((range) => isInRange(host, range));
}

export function defaultPort(protocol: string): number {
    return protocol === "https:" ? 443 : 80;
}

/** Removes the brackets from an IPv6 address, and the trailing dot from a domain name. */
export function normalizeHost(host: string): string {
    return host.replaceAll(/[[\]]|\.$/g, "");
}

function matchesHost(pattern: string, host: string): boolean {
    if (pattern === "*") return true;
    if (isIP(host) !== 0) return isInRange(host, normalizeHost(pattern));
    const domain = normalizeHost(pattern).replace(/^\*?\.?/, "");
    return domain !== "" && (host === domain || host.endsWith(`.${domain}`));
}

/**
 * Returns whether the address is in `range`, which is an address or a CIDR range. An invalid `range` matches nothing.
 */
function isInRange(address: string, range: string): boolean {
    const [, network = "", prefix] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
    const bits = isIP(network) === 4 ? 32 : 128;
    if (isIP(network) === 0 || Number(prefix ?? bits) > bits) return false;
    const subnet = new BlockList();
    subnet.addSubnet(network, Number(prefix ?? bits), getIpFamily(network));
    return subnet.check(address, getIpFamily(address));
}

function getIpFamily(address: string): "ipv4" | "ipv6" {
    return isIP(address) === 4 ? "ipv4" : "ipv6";
}
