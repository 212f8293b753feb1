/** Classifies HTTP requests that got no complete response, and records whether the server may have received them. */
import { getSystemCode } from "../error-code";
import type { ProxyName } from "./proxy";

export type TransportReason =
    /** The connection broke. */
    | "reset"
    | "timeout"
    /** The connection was refused, or there is no route to the host. */
    | "refused"
    | "unknownHost"
    /** The server's certificate could not be verified. */
    | "untrustedServer"
    /** The server rejected the client certificate in the TLS handshake. */
    | "clientCertificateRefused"
    /** The proxy forbids this connection, or requires a password. */
    | "proxyRefused"
    /** The proxy cannot be reached, or cannot reach the host. */
    | "proxyFailed"
    /** The response exceeds the client's size limit. */
    | "tooLarge"
    /** Any other connection or TLS error. */
    | "other";

export interface FailureDetails {
    readonly proxy?: ProxyName | undefined;
    readonly host?: string;
    readonly cause?: Error;
}

/** A request that got no complete response. The error never contains headers, bodies or keys. */
export class TransportFailure extends Error {
    public readonly proxy: ProxyName | undefined;
    /** The target of the proxy tunnel, if the tunnel failed to open. */
    public readonly host: string | undefined;

    constructor(
        public readonly reason: TransportReason,
        /** Whether the request may have reached the service, and so may have been executed. */
        public readonly mayHaveSent: boolean,
        /** The system's error code, such as `ECONNRESET`, or the HTTP status with which a proxy refused. */
        public readonly systemCode?: string,
        { proxy, host, cause }: FailureDetails = {},
    ) {
        const code = systemCode === undefined ? "" : ` (${systemCode})`;
        super(`${reason}${code}${proxy === undefined ? "" : `, proxy ${proxy.origin}`}`, cause && { cause });
        this.name = "TransportFailure";
        this.proxy = proxy;
        this.host = host;
    }
}

/** Returns whether a retry would fail the same way. (Retrying a wrong proxy password could even lock the user out.) */
export function isPermanentFailure(reason: TransportReason): boolean {
    return ["untrustedServer", "clientCertificateRefused", "proxyRefused", "tooLarge"].includes(reason);
}

/** Converts a request's error to a TransportFailure. `mayHaveSent` is whether the connection was ready to send. */
export function toTransportFailure(
    error: unknown,
    mayHaveSent: boolean,
    proxy: ProxyName | undefined,
): TransportFailure {
    if (error instanceof TransportFailure) return error;
    const code = getSystemCode(error);
    const reason = classifyErrorCode(code);
    // Behind a proxy, this machine only resolves and connects to the proxy, so these errors concern the proxy.
    if (proxy !== undefined && (reason === "refused" || reason === "unknownHost"))
        return new TransportFailure("proxyFailed", mayHaveSent, code, { proxy });
    const failedInHandshake = reason === "clientCertificateRefused" || reason === "untrustedServer";
    return new TransportFailure(reason, mayHaveSent && !failedInHandshake, code, { proxy });
}

const RESET_CODES = ["ECONNRESET", "EPIPE", "ECONNABORTED", "HPE_INVALID_EOF_STATE"];
const REFUSED_CODES = [
    "ECONNREFUSED",
    "EHOSTUNREACH",
    "ENETUNREACH",
    "EADDRNOTAVAIL",
    "EHOSTDOWN",
    "ENETDOWN",
];
const UNTRUSTED_CODES = [
    "SELF_SIGNED_CERT_IN_CHAIN",
    "DEPTH_ZERO_SELF_SIGNED_CERT",
    "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
    "UNABLE_TO_GET_ISSUER_CERT",
    "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
    "CERT_HAS_EXPIRED",
    "CERT_NOT_YET_VALID",
    "CERT_SIGNATURE_FAILURE",
    "CERT_UNTRUSTED",
    "CERT_REJECTED",
    "CERT_REVOKED",
    "CERT_CHAIN_TOO_LONG",
    "INVALID_CA",
    "INVALID_PURPOSE",
    "HOSTNAME_MISMATCH",
    "ERR_TLS_CERT_ALTNAME_INVALID",
];

export function classifyErrorCode(systemCode: string | undefined): TransportReason {
    if (systemCode === undefined) return "other";
    if (RESET_CODES.includes(systemCode)) return "reset";
    if (systemCode === "ETIMEDOUT") return "timeout";
    if (REFUSED_CODES.includes(systemCode)) return "refused";
    if (systemCode === "ENOTFOUND" || systemCode === "EAI_AGAIN") return "unknownHost";
    if (UNTRUSTED_CODES.includes(systemCode)) return "untrustedServer";
    if (/^ERR_SSL_.*ALERT.*(CERTIFICATE|UNKNOWN_CA|ACCESS_DENIED)/.test(systemCode))
        return "clientCertificateRefused";
    return "other";
}
