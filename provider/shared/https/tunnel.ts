/** Adapts `https-proxy-agent`, which opens tunnels with CONNECT, to this package's errors and deadlines. */
import type { ClientRequest } from "node:http";
import type { Agent } from "node:https";
import type { Socket } from "node:net";
import { HttpsProxyAgent } from "https-proxy-agent";
import { getSystemCode } from "../error-code";
import { TransportFailure } from "./failure";
import { formatAuthority, type Proxy } from "./proxy";
import { createTlsContext } from "./trust";
import { USER_AGENT } from "./user-agent";

const CONNECT_TIMEOUT_MS = 15_000;

/** Serves the requests of `owner` that need the proxy, with the owner's TLS settings and in the owner's pool. */
export class TunnelAgent extends HttpsProxyAgent<string> {
    readonly #name: Proxy["name"];
    /** The tunnels that are not open yet. The library closes them neither with their request nor with the agent. */
    readonly #attempts = new Set<AbortController>();

    constructor({ name, headers }: Proxy, caPem: string | undefined, owner: Agent) {
        // The password is not part of the URL, which the library logs.
        super(name.origin, {
            keepAlive: owner.options.keepAlive,
            maxSockets: owner.maxSockets,
            headers: () => ({ "User-Agent": USER_AGENT, ...headers }),
            // The proxy never gets a client certificate, and pinned CAs do not apply to it.
            secureContext: createTlsContext({ caPem }),
            rejectUnauthorized: true,
        });
        this.#name = name;
        Object.assign(this, {
            options: owner.options,
            sockets: owner.sockets,
            freeSockets: owner.freeSockets,
        });
    }

    /** The library would guess this from the stack trace. */
    public override isSecureEndpoint(): boolean {
        return true;
    }

    /** Fails with a `TransportFailure` if the proxy refuses. The library would pass that on as the host's response. */
    public override async connect(
        request: ClientRequest,
        options: Parameters<HttpsProxyAgent<string>["connect"]>[1],
    ): Promise<Socket> {
        const attempt = new AbortController();
        const deadline = setTimeout(() => {
            attempt.abort(systemError("ETIMEDOUT"));
        }, CONNECT_TIMEOUT_MS);
        const destroy = request.destroy.bind(request);
        request.destroy = (error) => {
            if (this.#attempts.has(attempt)) attempt.abort();
            return destroy(error);
        };
        const answer: { statusCode?: number } = {};
        request.once("proxyConnect", (response: object) => Object.assign(answer, response));
        this.#attempts.add(attempt);
        this.connectOpts.signal = attempt.signal;
        let code = "ECONNRESET";
        try {
            const socket = await super.connect(request, options);
            if (answer.statusCode === 200) return allowEarlyHandshake(socket);
        } catch (error) {
            // Only the code is kept, because the library's messages quote the proxy.
            code = getSystemCode(attempt.signal.reason ?? error) ?? code;
        } finally {
            clearTimeout(deadline);
            this.#attempts.delete(attempt);
        }
        const { statusCode: status } = answer;
        const details = { proxy: this.#name, host: formatAuthority(options) };
        // `false` is `mayHaveSent`. A 5xx status means that the proxy could not reach the host, perhaps temporarily.
        if (status !== undefined && status < 500)
            throw new TransportFailure("proxyRefused", false, String(status), details);
        // The AWS SDK uses the cause's code to decide whether to retry.
        const cause = systemError(status === undefined ? code : "EHOSTUNREACH");
        throw new TransportFailure("proxyFailed", false, String(status ?? code), { ...details, cause });
    }

    public override destroy(): void {
        for (const attempt of this.#attempts) attempt.abort();
    }
}

/**
 * Node 26.15 fails a request with "socket hang up" if its socket has unread bytes, which could pass for the response. In
 * a new tunnel they are the host's side of the TLS handshake, so the test is off until that has ended.
 */
function allowEarlyHandshake(socket: Socket): Socket {
    // The cast is safe: an open socket has a handle.
    const handle = Reflect.get(socket, "_handle") as { hasPendingRead?: () => boolean };
    handle.hasPendingRead = () => false;
    return socket.once("secureConnect", () => delete handle.hasPendingRead);
}

function systemError(code: string): Error {
    return Object.assign(new Error(code), { code });
}
