/** Sends OUTSCALE API requests over node:https, with a keep-alive agent for each set of TLS settings. */
import type { Agent } from "node:https";
import { PortcullisError } from "../../shared/errors";
import { SecureAgent } from "../../shared/https/agent";
import { sendHttpRequest } from "../../shared/https/send-request";
import { createTlsIdentity } from "./identity";
import type { Transport, TransportTls } from "./transport";

/** Shorter than a server's idle timeout, so that a request rarely reuses a connection that the server is closing. */
const IDLE_TIMEOUT_MS = 4_000;

/** Closing is optional: idle connections do not keep the process alive. */
export interface HttpsTransport extends Transport {
    close(): void;
}

export function createHttpsTransport(): HttpsTransport {
    const agents = new Map<string, Agent>();
    const getAgent = (tls: TransportTls): Agent => {
        const agentKey = `${createTlsIdentity(tls.certificate).key}\0${tls.caPem ?? ""}`;
        const agent = agents.get(agentKey) ?? createAgent(tls);
        agents.set(agentKey, agent);
        return agent;
    };
    return {
        send: async ({ url, headers, body, timeoutMs }, tls) =>
            sendHttpRequest({ method: "POST", url, headers, body, timeoutMs, agent: getAgent(tls) }),
        close: () => {
            for (const agent of agents.values()) agent.destroy();
            agents.clear();
        },
    };
}

function createAgent({ certificate, caPem }: TransportTls): Agent {
    try {
        return new SecureAgent(
            { identity: certificate, pinnedCaPem: caPem },
            { keepAlive: true, timeout: IDLE_TIMEOUT_MS },
        );
    } catch {
        // Node's error is dropped, so that no part of a private key can reach a log.
        throw new PortcullisError({
            code: "InvalidInput",
            problem:
                "The client certificate, its private key or the endpoint's CA certificates cannot be used for TLS.",
            remedy: "Use PEM files, with the certificate's own private key, unencrypted.",
        });
    }
}
