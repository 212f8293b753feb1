/** Turns a failed connection to the OUTSCALE endpoint into an error with a cause and a remedy. */
import { explainFailure, type Explanation, type ClientReason } from "../../shared/https/explain";
import type { TransportFailure } from "../../shared/https/failure";
import type { CallName } from "./calls";
import { EndpointUnreachable } from "./errors";
import { summariseCertificate, type ClientCertificate } from "./identity";

export interface ConnectionAttempt {
    readonly call: CallName;
    readonly host: string;
    readonly timeoutMs: number;
    readonly certificate: ClientCertificate | undefined;
    readonly now: Date;
    /** Whether the `caFile` setting replaces the system's trusted CAs. */
    readonly isPinned: boolean;
}

export function explainConnectionFailure(failure: TransportFailure, attempt: ConnectionAttempt): Explanation {
    return explainFailure(failure, attempt.host, (reason) => ({
        why: describeReason(reason, attempt),
        remedy: chooseConnectionRemedy(reason, attempt),
        isPinned: attempt.isPinned,
    }));
}

function describeReason(reason: ClientReason, { host, timeoutMs }: ConnectionAttempt): string {
    return {
        reset: `the connection to ${host} broke before the answer was complete`,
        timeout: `${host} did not answer within ${timeoutMs / 1000} s`,
        refused: `nothing accepts connections at ${host}`,
        unknownHost: `unknown host ${host}`,
        untrustedServer: `the TLS certificate of ${host} could not be verified`,
        clientCertificateRefused: `${host} rejected the client certificate`,
        other: `the connection to ${host} failed`,
    }[reason];
}

export function unreachableError(failure: TransportFailure, attempt: ConnectionAttempt): EndpointUnreachable {
    return new EndpointUnreachable({
        call: attempt.call,
        host: attempt.host,
        ...explainConnectionFailure(failure, attempt),
        certificateRefused: failure.reason === "clientCertificateRefused",
        isTransient: ["reset", "timeout", "refused"].includes(failure.reason),
        // The explanation of a proxy failure already includes the code.
        systemCode: failure.reason.startsWith("proxy") ? undefined : failure.systemCode,
    });
}

function chooseConnectionRemedy(reason: ClientReason, { certificate, now }: ConnectionAttempt): string {
    switch (reason) {
        case "untrustedServer":
            return (
                "If a private CA signed the endpoint's certificate, set `caFile` (or OSC_CA_FILE) to " +
                "its PEM file. If the certificate has expired or is for another host, check the `endpoint`."
            );
        case "clientCertificateRefused": {
            const summary = summariseCertificate(certificate);
            if (summary !== undefined && summary.notAfter < now) {
                return `Renew the client certificate: ${summary.subject} expired on ${summary.notAfter.toISOString()}.`;
            }
            return "Check the client certificate (x509CertPath and x509KeyPath, or OSC_X509_CLIENT_CERT and OSC_X509_CLIENT_KEY).";
        }
        case "unknownHost":
            return "Check the `endpoint` and the `region` (or OSC_ENDPOINT_API and OSC_REGION), and this machine's name resolution.";
        case "reset":
        case "timeout":
        case "refused":
        case "other":
            return (
                "Check the `endpoint` and the `region` (or OSC_ENDPOINT_API and OSC_REGION), and that the network " +
                "and its firewall let this machine reach the endpoint."
            );
    }
}
