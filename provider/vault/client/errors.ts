/** Defines the errors of calls to a Vault server. No error contains a token, a recovery share or a request body. */
import { PortcullisError, type ErrorParts } from "../../shared/errors";
import { explainFailure, type ClientReason } from "../../shared/https/explain";
import type { TransportFailure, TransportReason } from "../../shared/https/failure";
import { locatePage } from "../../shared/manual";
import { chooseWording, quoteArgument } from "../../shared/text/naming";

abstract class VaultCallError extends PortcullisError {
    /** The method and path, for example "PUT sys/init". */
    public readonly call: string;

    protected constructor(details: ErrorParts & { readonly call: string }) {
        super(details);
        this.call = details.call;
    }
}

const INVALID_CERTIFICATE_REMEDY = `Set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY to a certificate that is valid today, and its key. If no administrator has one, see "Nobody can sign in" in ${locatePage("docs/emergency/locked-out.md")}.`;
const EXPIRED_SERVER_REMEDY =
    "That certificate, or a CA in its chain, has expired. Renew it, as `portcullis status` says, and run `pulumi up`. The nodes of a VaultCluster load it within ten minutes, even if that update fails here. Then run again.";
const REMEDY_BY_CODE: Readonly<Record<string, string>> = {
    CERT_HAS_EXPIRED: EXPIRED_SERVER_REMEDY,
    EPROTO: "The TLS handshake failed. If the server has no TLS, as with the Helm charts' defaults, use its http:// address.",
};

/** The `cert` auth method answers an expired or otherwise invalid certificate with HTTP 500, as if it had failed itself. */
export function reportsInvalidCertificate(serverMessages: readonly string[]): boolean {
    return serverMessages.some((text) => text.includes("failed to verify client's certificate"));
}

/** The server responded with an HTTP error status. */
export class VaultRefusal extends VaultCallError {
    /** @param serverMessages the server's error messages, with secrets redacted */
    constructor(
        call: string,
        public readonly status: number,
        public readonly serverMessages: readonly string[],
        host?: string,
    ) {
        super({
            code: "ServiceError",
            call,
            problem: `The Vault server ${host === undefined ? "" : `at ${host} `}refused ${call}: HTTP ${status}${serverMessages.length === 0 ? "" : ` (${serverMessages.join("; ")})`}.`,
            remedy: reportsInvalidCertificate(serverMessages)
                ? INVALID_CERTIFICATE_REMEDY
                : getStatusRemedy(status, call),
        });
        this.name = "VaultRefusal";
    }
}

/** No complete response arrived from the server. */
export class VaultUnreachable extends VaultCallError {
    public readonly reason: TransportReason;
    /** Whether the request may have reached the server, which may then have executed it. */
    public readonly mayHaveSent: boolean;

    constructor(details: {
        readonly call: string;
        readonly host: string;
        /** The underlying failure, with details such as the proxy. */
        readonly failure: TransportFailure;
        /** Whether the server is verified against a configured CA certificate, rather than the system's. */
        readonly isPinned?: boolean;
    }) {
        const { call, host, failure, isPinned = false } = details;
        const { why, remedy } = explainFailure(failure, host, (clientReason) => ({
            why: describeReason(clientReason, host),
            remedy: REMEDY_BY_CODE[failure.systemCode ?? ""] ?? getUnreachableRemedy(clientReason),
            isPinned,
        }));
        super({ code: "Unreachable", call, problem: `No answer to ${call}: ${why}.`, remedy });
        this.name = "VaultUnreachable";
        this.reason = failure.reason;
        this.mayHaveSent = failure.mayHaveSent;
    }
}

/** The response is not from the Vault API. It may come from a proxy or another service. */
export class VaultUnusableAnswer extends VaultCallError {
    constructor(call: string, status: number) {
        super({
            code: "ServiceError",
            call,
            problem: `The answer to ${call} (HTTP ${status}) is not from the Vault API.`,
            remedy: `Check ${quoteArgument("address")} (for a command, VAULT_ADDR): it may lead to a proxy or another service.`,
        });
        this.name = "VaultUnusableAnswer";
    }
}

function getStatusRemedy(status: number, call: string): string {
    if (call.endsWith("/login") && [400, 403].includes(status))
        return "Check that the auth method is enabled at that path, and knows these credentials. A Vault that was initialised again has lost both, and a restore brings back those of its snapshot.";
    switch (status) {
        case 301:
        case 302:
        case 308:
            return "Redirects are not followed. Use the address that the redirect leads to, which usually begins with https://.";
        case 307:
        case 472:
        case 473:
            return "Wait until the cluster has an active node: this standby could not forward the call. If there is an active node, use its own address, or that of a load balancer that forwards TCP.";
        case 403:
            return "Use an identity with the administrators' policy. To see the permissions of an identity, run `bao token capabilities <path>` as that identity.";
        case 429:
            return "Run again later, or raise the rate limit that applies to this client.";
        case 503:
            return "Check the node's log for why it cannot use its seal key. It unseals by itself once it can use the key. With a Shamir seal, unseal it with its keys.";
        default:
            return status >= 500
                ? "Check the server's log at the time of this call, and run again: completed steps are not repeated."
                : "Correct what the server reports.";
    }
}

function describeReason(reason: ClientReason, host: string): string {
    const descriptions: Record<ClientReason, string> = {
        reset: `the connection to ${host} was lost`,
        timeout: `${host} did not answer in time`,
        refused: `${host} refused the connection`,
        unknownHost: `unknown host ${host}`,
        untrustedServer: `the TLS certificate of ${host} could not be verified`,
        clientCertificateRefused: `${host} did not accept the client certificate`,
        other: `the connection to ${host} failed`,
    };
    return descriptions[reason];
}

function getUnreachableRemedy(reason: ClientReason): string {
    if (reason === "clientCertificateRefused")
        return "Check the files in VAULT_CLIENT_CERT and VAULT_CLIENT_KEY.";
    if (reason === "untrustedServer")
        return (
            chooseWording(
                `Set ${quoteArgument("caCertificatePem")} to the CA that issued the server's certificate (or VAULT_CACERT to its file). If the name in the certificate differs from ${quoteArgument("address")}, set ${quoteArgument("serverName")} (or VAULT_TLS_SERVER_NAME) to the certificate's name.`,
                `Check that ${quoteArgument("address")} or ${quoteArgument("serverName")} leads to this cluster, and that root-ca.pem or trusted-roots.pem has the nodes' root.`,
            ) + " Verification cannot be disabled."
        );
    return `Check ${quoteArgument("address")} (for a command, VAULT_ADDR), and that this machine can reach the private network: a tunnel or peering may be down. Then run again.`;
}
