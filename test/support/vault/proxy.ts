/** An HTTP proxy before a server of a test, which can refuse a call, cut it off, or change its answer. */
import { createServer, request, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import {
    createServer as createSecureServer,
    request as secureRequest,
    type Server as SecureServer,
} from "node:https";
import { TLSSocket } from "node:tls";
import { listen, type Listening } from "../../../emulators/shared/listening";
import { findFreePorts } from "../../../tools/services/shared/server";
import type { Pair } from "../shared/holders";

/** What becomes of a call: HTTP 500, HTTP 403, no answer at all, HTTP 204 without passing it on, an answer made of the server's, or the server's own where undefined. */
export type Interceptor = (
    incoming: IncomingMessage,
) =>
    | "refuse"
    | "deny"
    | "cut"
    | "swallow"
    | ((answer: IncomingMessage, outgoing: ServerResponse) => void)
    | undefined;

export interface ProxyOptions {
    /** Its certificate; plain HTTP unless given. */
    readonly tls?: Pair;
    /** Clients whose certificates it presents to the server, each for the client's own calls. */
    readonly clients?: readonly Pair[];
}

export class InterceptingProxy {
    readonly #server: Server | SecureServer;
    readonly #options: ProxyOptions;
    #port = 0;
    #listening: Listening | undefined;
    #interceptor: Interceptor | undefined;

    /** Does not listen yet. */
    constructor(
        /** Where calls go. */
        public target: string,
        options: ProxyOptions = {},
    ) {
        this.#options = options;
        const pass = (incoming: IncomingMessage, outgoing: ServerResponse): void => {
            this.#pass(incoming, outgoing);
        };
        const { tls } = options;
        this.#server =
            tls === undefined
                ? createServer(pass)
                : createSecureServer(
                      {
                          cert: tls.certificatePem,
                          key: tls.privateKeyPem,
                          requestCert: true,
                          rejectUnauthorized: false,
                      },
                      pass,
                  );
    }

    public get url(): string {
        return `${this.#options.tls === undefined ? "http" : "https"}://127.0.0.1:${this.#port}`;
    }

    /** Listens, after it was closed at the same address as before. */
    public async open(): Promise<this> {
        if (this.#port === 0) [this.#port = 0] = await findFreePorts(1);
        this.#listening = await listen(this.#server, this.#port);
        return this;
    }

    /** Nothing answers from then on. */
    public async close(): Promise<void> {
        await this.#listening?.close();
    }

    /** What is done to calls from now on; nothing unless given. */
    public intercept(interceptor?: Interceptor): void {
        this.#interceptor = interceptor;
    }

    #pass(incoming: IncomingMessage, outgoing: ServerResponse): void {
        const change = this.#interceptor?.(incoming);
        if (change === "refuse" || change === "deny") {
            incoming.resume();
            outgoing.writeHead(change === "deny" ? 403 : 500).end();
            return;
        }
        if (change === "cut") {
            incoming.resume().on("end", () => outgoing.destroy());
            return;
        }
        if (change === "swallow") {
            incoming.resume().on("end", () => outgoing.writeHead(204).end());
            return;
        }
        const { method, headers, url = "/" } = incoming;
        const client = this.#clientOf(incoming);
        const send = this.target.startsWith("https:") ? secureRequest : request;
        const passed = send(
            new URL(url, this.target),
            {
                method,
                headers,
                rejectUnauthorized: false,
                ...(client && { cert: client.certificatePem, key: client.privateKeyPem }),
            },
            (answer) => {
                if (change !== undefined) {
                    change(answer, outgoing);
                    return;
                }
                outgoing.writeHead(answer.statusCode ?? 500, answer.headers);
                answer.pipe(outgoing);
            },
        );
        passed.on("error", () => {
            // A server that refuses amid a body has answered already.
            if (!outgoing.headersSent) outgoing.destroy();
        });
        incoming.on("close", () => {
            if (!incoming.complete) passed.destroy();
        });
        incoming.pipe(passed);
    }

    #clientOf({ socket }: IncomingMessage): Pair | undefined {
        const presented =
            socket instanceof TLSSocket ? socket.getPeerX509Certificate()?.toString().trim() : undefined;
        return this.#options.clients?.find(({ certificatePem }) => certificatePem.trim() === presented);
    }
}

/** The whole body of an answer. */
export async function bodyOf(answer: IncomingMessage): Promise<Buffer> {
    const parts: Buffer[] = [];
    for await (const part of answer) parts.push(part as Buffer);
    return Buffer.concat(parts);
}
