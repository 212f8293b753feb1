/** Creates the agent for a Vault server. With TLS, the server's certificate is always verified. */
import type { Agent } from "node:http";
import { PortcullisError } from "../../shared/errors";
import { PlainAgent, SecureAgent } from "../../shared/https/agent";
import { assertUsableAddress, type VaultAddress } from "./usable-address";
import { quoteArgument } from "../../shared/text/naming";

/** A client certificate, followed by its intermediates if any, and its private key. */
export interface ClientIdentity {
    readonly certificatePem: string;
    readonly privateKeyPem: string;
}

/** Shorter than the idle timeout of an AWS Network Load Balancer, so that the client closes idle connections first. */
const IDLE_TIMEOUT_MS = 60_000;

interface AgentOptions extends VaultAddress {
    readonly identity?: ClientIdentity | undefined;
    readonly caCertificatePem?: string | undefined;
    readonly serverName?: string | undefined;
    readonly keepAlive: boolean;
}

/**
 * Creates an agent with a single connection, so that calls run sequentially and a load balancer keeps them on one node.
 * @throws PortcullisError `InvalidInput`, which never quotes the key, or the errors of `assertUsableAddress`
 */
export function createVaultAgent(options: AgentOptions): Agent {
    assertUsableAddress(options);
    const { address, keepAlive, identity, caCertificatePem, serverName } = options;
    const pool = { keepAlive, maxSockets: 1, timeout: IDLE_TIMEOUT_MS };
    if (new URL(address).protocol === "http:") return new PlainAgent({}, pool);
    try {
        return new SecureAgent({ identity, serverName, pinnedCaPem: caCertificatePem }, pool);
    } catch {
        throw new PortcullisError({
            code: "InvalidInput",
            problem: `The client certificate, its private key or ${quoteArgument("caCertificatePem")} cannot be used for TLS.`,
            remedy: "Use PEM, with an unencrypted key that matches the certificate.",
        });
    }
}

/** Checks whether the agent has an open socket. If it has none, its next request may reach a different Vault node. */
export function isConnected({ sockets, freeSockets }: Agent): boolean {
    return [...Object.values(sockets), ...Object.values(freeSockets)]
        .flat()
        .some((socket) => socket?.readyState === "open");
}
