/** Sends one HTTP request and reads its response, within one deadline. */
import type { Agent, ClientRequest, IncomingMessage } from "node:http";
import type { Readable } from "node:stream";
import { toTransportFailure, TransportFailure } from "./failure";
import { startRequest } from "./request";
import { LIMITS, readAtMost } from "../input/limits";

export interface HttpRequest {
    readonly url: string | URL;
    readonly method: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body: string;
    /** The time allowed from the start of the connection to the last byte of the response. */
    readonly timeoutMs: number;
    readonly agent: Agent;
    /** Aborts the request. The resulting failure does not include the signal's reason. */
    readonly signal?: AbortSignal;
}

export interface HttpResponse {
    readonly status: number;
    /** The headers by lower-case name. */
    readonly headers: Readonly<Record<string, string | undefined>>;
    /** The `Set-Cookie` headers. They cannot be joined like the others, because their dates contain commas. */
    readonly cookies: readonly string[];
    readonly body: string;
}

/** @throws TransportFailure if no complete response arrives, or PortcullisError if the proxy variable is invalid */
export function sendHttpRequest(request: HttpRequest): Promise<HttpResponse> {
    const { url, method, headers, body, timeoutMs, agent, signal } = request;
    return new Promise((resolve, reject) => {
        const allHeaders = { ...headers, "Content-Length": Buffer.byteLength(body) };
        const { outgoing, proxy } = startRequest(new URL(url), {
            method,
            agent,
            signal,
            headers: allHeaders,
        });
        const mayHaveSent = watchConnection(outgoing);
        const deadline = setTimeout(() => {
            fail(new TransportFailure("timeout", mayHaveSent(), undefined, { proxy }));
        }, timeoutMs);
        const fail = (error: unknown): void => {
            clearTimeout(deadline);
            reject(toTransportFailure(error, mayHaveSent(), proxy));
            outgoing.destroy();
        };
        outgoing.on("error", fail);
        outgoing.on("response", (incoming) => {
            // For a plain HTTP request there is no CONNECT tunnel, so a proxy's rejection arrives as the response.
            if (proxy !== undefined && incoming.statusCode === 407) {
                fail(new TransportFailure("proxyRefused", false, "407", { proxy }));
                return;
            }
            readResponse(incoming).then((response) => {
                clearTimeout(deadline);
                resolve(response);
            }, fail);
        });
        outgoing.end(body);
    });
}

/** Returns a function that reports whether the connection was established. If so, the request may have been sent. */
function watchConnection(outgoing: ClientRequest): () => boolean {
    let isConnected = false;
    const readyEvent = outgoing.protocol === "http:" ? "connect" : "secureConnect";
    outgoing.on("socket", (socket) => {
        // Node does not set `reusedSocket` for a request that waited in the agent's queue.
        if (socket.bytesRead > 0) isConnected = true;
        else socket.once(readyEvent, () => (isConnected = true));
    });
    return () => isConnected;
}

/** @throws TransportFailure `tooLarge` */
export function readBody(incoming: Readable): Promise<Buffer> {
    return readAtMost(incoming, LIMITS.response, () => new TransportFailure("tooLarge", true));
}

async function readResponse(incoming: IncomingMessage): Promise<HttpResponse> {
    const headers: Record<string, string | undefined> = {};
    for (const [name, value] of Object.entries(incoming.headers)) {
        headers[name] = Array.isArray(value) ? value.join(", ") : value;
    }
    return {
        status: incoming.statusCode ?? 0,
        headers,
        cookies: incoming.headers["set-cookie"] ?? [],
        body: (await readBody(incoming)).toString("utf8"),
    };
}
