/** Explains the request failures that all HTTP clients share: proxy errors, CA bundles and oversized responses. */
import { classifyErrorCode, type TransportFailure } from "./failure";
import { noProxyVariable, type ProxyName } from "./proxy";
import { SYSTEM_STORE_HINT, describeSkippedBundles } from "./trust";
import { formatLimit, LIMITS } from "../input/limits";

export interface Explanation {
    /** What happened, as a clause that completes a sentence. */
    readonly why: string;
    readonly remedy: string;
}

/** The explanation that one service's client supplies for a failure. Its remedy names that client's settings. */
export interface ClientExplanation extends Explanation {
    /** Whether the client trusts only the CA certificates that were configured for its service. */
    readonly isPinned?: boolean;
}

/** The failure reasons that each service's client must explain, because this module has no explanation for them. */
export type ClientReason = Exclude<TransportFailure["reason"], "proxyRefused" | "proxyFailed" | "tooLarge">;

/** Explains a failure, and names the proxy if one was used. `host` includes the port, as in a URL. */
export function explainFailure(
    failure: Pick<TransportFailure, "reason" | "systemCode" | "proxy">,
    host: string,
    explainForClient: (reason: ClientReason) => ClientExplanation,
): Explanation {
    const { reason, proxy, systemCode = "unknown error" } = failure;
    if (reason === "tooLarge") {
        return {
            why: `the response from ${host} is larger than the limit of ${formatLimit(LIMITS.response)}`,
            remedy: "Check the address: it may lead to another service.",
        };
    }
    if (reason === "proxyRefused" || reason === "proxyFailed")
        return proxy === undefined ? explainForClient("other") : explainProxy(proxy, systemCode, host);
    const { why, remedy, isPinned = false } = explainForClient(reason);
    const isUntrusted = reason === "untrustedServer";
    const bundleNotes = isUntrusted && !isPinned ? SYSTEM_STORE_HINT + describeSkippedBundles() : "";
    if (proxy === undefined) return { why, remedy: remedy + bundleNotes };
    if (reason === "clientCertificateRefused")
        return { why: `${why}, through the proxy ${proxy.origin}`, remedy };
    const inspectionHint = isPinned
        ? `If the proxy inspects TLS, have it exempt this host, or ${formatBypassAdvice(host)}.`
        : "If the proxy inspects TLS, set NODE_EXTRA_CA_CERTS to the file with the proxy's CA certificate.";
    const hint = isUntrusted ? inspectionHint : `To connect without the proxy, ${formatBypassAdvice(host)}.`;
    return { why: `${why}, through the proxy ${proxy.origin}`, remedy: `${remedy} ${hint}${bundleNotes}` };
}

/**
 * Explains a failure at the proxy.
 * @param code the proxy's HTTP status, or the system's error code
 */
function explainProxy({ origin, variable }: ProxyName, code: string, host: string): Explanation {
    // 407 is the standard status, but Tinyproxy responds to a wrong password with 401.
    if (code === "407" || code === "401") {
        return {
            why: `the proxy ${origin} requires a valid user name and password (status ${code})`,
            remedy: `Put them into ${variable}, as \`${origin.replace("//", "//user:password@")}\`, and write a % in them as %25. For NTLM or Kerberos, use a local relay such as Px.`,
        };
    }
    if (/^5\d\d$/.test(code)) {
        return {
            why: `the proxy ${origin} could not connect to ${host} (status ${code})`,
            remedy: `Check the address. If the proxy has no route there, ${formatBypassAdvice(host)}.`,
        };
    }
    if (/^\d+$/.test(code)) {
        return {
            why: `the proxy ${origin} refused to connect to ${host} (status ${code})`,
            remedy: `Have this host and port allowed on the proxy, or ${formatBypassAdvice(host)}.`,
        };
    }
    if (classifyErrorCode(code) === "untrustedServer") {
        return {
            why: `the TLS certificate of the proxy ${origin} could not be verified (${code})`,
            remedy: `Set NODE_EXTRA_CA_CERTS to the file with the proxy's CA certificate.${SYSTEM_STORE_HINT}${describeSkippedBundles()}`,
        };
    }
    const schemeHint = origin.startsWith("https:") ? ": most proxies use http://" : "";
    return {
        why: `the connection to the proxy ${origin} failed (${code})`,
        remedy: `Check ${variable}${schemeHint}. To connect without the proxy, ${formatBypassAdvice(host)}.`,
    };
}

function formatBypassAdvice(host: string): string {
    // Omit the port, and the brackets of an IPv6 address. Other tools read NO_PROXY too, and not all support ports.
    return `add ${host.replace(/:\d+$/, "").replaceAll(/[[\]]/g, "")} to ${noProxyVariable()}`;
}
