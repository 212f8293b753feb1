/** Defines the HTTP agents for all outgoing connections. They use the environment's proxy, and always verify TLS. */
import { Agent as HttpAgent, type AgentOptions, type ClientRequest, type ClientRequestArgs } from "node:http";
import { Agent as HttpsAgent } from "node:https";
import { connect, isIP } from "node:net";
import { connect as connectTls } from "node:tls";
import { defaultPort, normalizeHost } from "./no-proxy";
import { findProxy, formatAuthority } from "./proxy";
import { createTlsContext, type TlsSettings } from "./trust";
import type * as Tunnel from "./tunnel";

/** Declares a method of Node's agents that its types omit. */
declare module "node:http" {
    interface Agent {
        addRequest(request: ClientRequest, options: ClientRequestArgs): void;
    }
}

export interface NetworkOptions {
    /** CA certificates (PEM) to trust in addition to those that Node and the environment provide. */
    readonly caPem?: string | undefined;
}

export type PoolOptions = Pick<AgentOptions, "keepAlive" | "maxSockets" | "timeout">;

export function createAgent(address: URL, { caPem }: NetworkOptions = {}): HttpAgent {
    return address.protocol === "http:" ? new PlainAgent({ caPem }) : new SecureAgent({ caPem });
}

/** The agent for https://. Behind a proxy, TLS runs inside a tunnel, so the server sees the client certificate. */
export class SecureAgent extends HttpsAgent {
    readonly #caPem: string | undefined;
    #tunnels: Tunnel.TunnelAgent | undefined;

    /** @throws OpenSSL's error if the client certificate or its key is unusable */
    constructor(tls: TlsSettings & { readonly serverName?: string | undefined }, pool: PoolOptions = {}) {
        super({
            ...pool,
            ...(tls.serverName !== undefined && { servername: tls.serverName }),
            secureContext: createTlsContext(tls),
            // Set explicitly, so that NODE_TLS_REJECT_UNAUTHORIZED in the environment cannot turn verification off.
            rejectUnauthorized: true,
        });
        this.#caPem = tls.caPem;
    }

    public override addRequest(request: ClientRequest, options: ClientRequestArgs): void {
        const proxy = findProxy(new URL(`https://${formatAuthority(options)}`));
        if (proxy === undefined) {
            super.addRequest(request, options);
            return;
        }
        // oxlint-disable-next-line typescript/no-require-imports -- only a machine with a proxy loads the library
        const { TunnelAgent } = require("./tunnel") as typeof Tunnel;
        (this.#tunnels ??= new TunnelAgent(proxy, this.#caPem, this)).addRequest(request, options);
    }

    public override destroy(): void {
        this.#tunnels?.destroy();
        super.destroy();
    }
}

/**
 * The agent for http://. Behind a proxy, it sends the full URL in the request line. It does not tunnel, because most
 * proxies only allow tunnels to port 443.
 */
export class PlainAgent extends HttpAgent {
    readonly #caPem: string | undefined;

    constructor({ caPem }: NetworkOptions, pool: PoolOptions = {}) {
        super(pool);
        this.#caPem = caPem;
    }

    public override addRequest(request: ClientRequest, options: ClientRequestArgs): void {
        const address = new URL(`http://${formatAuthority(options)}`);
        const proxy = findProxy(address);
        if (proxy !== undefined) {
            request.path = address.origin + request.path;
            for (const [name, value] of Object.entries(proxy.headers)) request.setHeader(name, value);
        }
        super.addRequest(request, options);
    }

    public override createConnection(options: ClientRequestArgs): ReturnType<HttpAgent["createConnection"]> {
        const proxy = findProxy(new URL(`http://${formatAuthority(options)}`));
        if (proxy === undefined) return super.createConnection(options);
        const url = new URL(proxy.name.origin);
        const address = {
            host: normalizeHost(url.hostname),
            port: Number(url.port || defaultPort(url.protocol)),
        };
        if (url.protocol === "http:") return connect(address);
        const secureContext = createTlsContext({ caPem: this.#caPem });
        // TLS does not allow an IP address as the server name (SNI). An empty name turns SNI off.
        const servername = isIP(address.host) === 0 ? address.host : "";
        return connectTls({ ...address, servername, secureContext, rejectUnauthorized: true });
    }
}
