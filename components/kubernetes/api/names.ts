/** Validates Kubernetes names, and matches host names against certificates, Gateway listeners and domains. */

const DNS_LABEL = "[a-z0-9](?:[a-z0-9-]*[a-z0-9])?";
const SUBDOMAIN = new RegExp(`^${DNS_LABEL}(?:\\.${DNS_LABEL})*$`);
const HOST_NAME = new RegExp(`^(?:\\*\\.)?${DNS_LABEL}(?:\\.${DNS_LABEL})+$`);

/** Checks for an RFC 1123 DNS label (at most 63 characters), the format of namespace and service names. */
export function isDnsLabel(text: string): boolean {
    return text.length <= 63 && new RegExp(`^${DNS_LABEL}$`).test(text);
}

/** Checks for an RFC 1123 DNS subdomain (at most 253 characters), the format of most object names. */
export function isSubdomain(text: string): boolean {
    return text.length <= 253 && SUBDOMAIN.test(text);
}

export function isLabelValue(text: string): boolean {
    return /^(?:[A-Za-z0-9](?:[\w.-]{0,61}[A-Za-z0-9])?)?$/.test(text);
}

/** Checks for a valid label or annotation key: a name with an optional `domain/` prefix. */
export function isLabelKey(text: string): boolean {
    const slash = text.indexOf("/");
    const name = text.slice(slash + 1);
    return name !== "" && isLabelValue(name) && (slash < 0 || isSubdomain(text.slice(0, slash)));
}

/**
 * Checks for a host name that is valid in both Gateway API and certificates: two or more lower-case labels of at most
 * 63 characters, the last of which is not a number. A wildcard is `*.` followed by such a name.
 */
export function isHostName(text: string): boolean {
    const labels = text.split(".");
    return (
        text.length <= 253 &&
        HOST_NAME.test(text) &&
        labels.length >= (text.startsWith("*") ? 3 : 2) &&
        labels.every((label) => label.length <= 63) &&
        !/^[0-9]+$/.test(labels.at(-1) ?? "")
    );
}

/** Converts a host name to Gateway API's form: lower case, without surrounding spaces or a trailing dot. */
export function normalizeHostName(text: string): string {
    return text.trim().toLowerCase().replace(/\.$/, "");
}

export function isWildcard(hostName: string): boolean {
    return hostName.startsWith("*.");
}

/** Checks whether a certificate's name matches a host name. `*` matches exactly one label (RFC 6125, 6.4.3). */
export function certificateCovers(certificateName: string, hostName: string): boolean {
    if (certificateName === hostName) return true;
    return isWildcard(certificateName) && hostName.replace(/^[^.]+/, "*") === certificateName;
}

/** Checks whether a Gateway listener accepts a route's host name. In Gateway API, `*` matches one or more labels. */
export function listenerAccepts(listenerHostName: string, hostName: string): boolean {
    return (
        listenerHostName === hostName ||
        (listenerHostName.startsWith("*") && hostName.endsWith(listenerHostName.slice(1)))
    );
}

/** Checks whether a host name, ignoring a leading `*.`, is the domain or one of its subdomains. */
export function isWithinDomain(domain: string, hostName: string): boolean {
    const name = isWildcard(hostName) ? hostName.slice(2) : hostName;
    return name === domain || name.endsWith(`.${domain}`);
}
