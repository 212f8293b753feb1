/** An HTTP proxy that passes each AWS API call through layers of handlers, and then to moto, the AWS mock. */
import { once } from "node:events";
import { createServer, request, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { errorResponse, type AwsResponse, type AwsCall, type Form, type Handlers } from "./calls";

export interface LoggedCall extends Omit<AwsCall, "body"> {
    /** Empty for S3, whose objects can be large. */
    readonly body: string;
    readonly status: number;
}

export class MotoProxy {
    /** The completed calls, oldest first. */
    readonly calls: LoggedCall[] = [];
    /** The handler layers, in the order in which a call passes through them. */
    private layers: readonly Handlers[] = [];
    private readonly servers: Server[] = [];
    private readonly offRegions = new Set<string | undefined>();

    constructor(private readonly motoUrl: string) {}

    /** Adds handlers that run before all existing ones. Returns a function that removes them. */
    use(handlers: Handlers): () => void {
        this.layers = [handlers, ...this.layers];
        return () => {
            this.layers = this.layers.filter((layer) => layer !== handlers);
        };
    }

    /** Answers every call that is signed for the region with HTTP 503. Returns a function that ends the outage. */
    switchOffRegion(region: string): () => void {
        this.offRegions.add(region);
        return () => void this.offRegions.delete(region);
    }

    /** Listens on an address and returns its URL. May be called for several addresses. */
    async listen(host: string, port = 0): Promise<string> {
        const server = createServer((incoming, response) => {
            this.serve(incoming, response).catch(() => response.destroy());
        });
        // Refuse CONNECT, so that a client that uses this server as its HTTP proxy cannot reach other hosts.
        server.on("connect", (_request, socket) => {
            socket.on("error", () => undefined).end("HTTP/1.1 403 Forbidden\r\n\r\n");
        });
        // Never close idle connections, because the close could race with the client's next call.
        server.keepAliveTimeout = 0;
        this.servers.push(server);
        await once(server.listen(port, host), "listening");
        const address = server.address();
        return `http://${host}:${typeof address === "object" && address !== null ? address.port : port}`;
    }

    close(): void {
        for (const server of this.servers) server.close().closeAllConnections();
    }

    private async serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
        const call = parseCall(incoming, await buffer(incoming));
        const result = await this.dispatch(this.layers, call, incoming).catch((error: unknown) =>
            errorResponse(call, "MockFailure", String(error)),
        );
        const body = call.service === "s3" ? "" : call.body.toString();
        this.calls.push({ ...call, body, status: result.status });
        // Drop the headers that no longer apply, because a handler may have changed the body.
        const { connection, "transfer-encoding": encoding, "x-amz-crc32": crc, ...headers } = result.headers;
        if (incoming.method !== "HEAD") headers["content-length"] = String(result.body.length);
        response.writeHead(result.status, headers).end(result.body);
    }

    private async dispatch(
        [layer, ...rest]: readonly Handlers[],
        call: AwsCall,
        incoming: IncomingMessage,
    ): Promise<AwsResponse> {
        if (this.offRegions.has(call.region))
            return errorResponse(call, "ServiceUnavailable", "The region is switched off.", 503);
        if (layer === undefined) return this.forward(call, incoming);
        const next = (form?: Form) => this.dispatch(rest, form ? withForm(call, form) : call, incoming);
        const handler = layer[`${call.service}:${call.action}`] ?? layer[`${call.service}:*`];
        return handler === undefined ? next() : handler(call, next);
    }

    private async forward(
        { path, body }: AwsCall,
        { method, headers: incomingHeaders }: IncomingMessage,
    ): Promise<AwsResponse> {
        // The body is already buffered and is sent in one piece, so drop the headers that concern streaming.
        const { expect, "transfer-encoding": encoding, ...headers } = incomingHeaders;
        headers["content-length"] = String(body.length);
        // S3 Control clients prefix the account id to the host, so strip that prefix. Any other host must stay
        // unchanged, because it is part of the request's signature.
        headers.host = headers.host?.replace(/^\d{12}\./, "");
        const response = await new Promise<IncomingMessage>((resolve, reject) => {
            request(this.motoUrl, { method, path, headers, agent: false }, resolve)
                .on("error", reject)
                .end(body);
        });
        const status = response.statusCode ?? 502;
        return { status, headers: response.headers, body: await buffer(response) };
    }
}

function parseCall({ method = "", url = "", headers }: IncomingMessage, body: Buffer): AwsCall {
    const scope = /Credential=([^/]+)\/\d+\/([^/]+)\/([^/]+)/.exec(headers.authorization ?? "");
    const [, accessKeyId = "", region, service = ""] = scope ?? [];
    const isForm = service !== "s3" && headers["content-type"]?.includes("x-www-form-urlencoded") === true;
    const form = isForm ? Object.fromEntries(new URLSearchParams(body.toString())) : {};
    // Query APIs name the action in the form, and JSON APIs in "X-Amz-Target: <service>.<action>". For REST APIs such
    // as S3, the HTTP method stands in for the action.
    const action = form.Action ?? headers["x-amz-target"]?.toString().split(".").at(-1) ?? method;
    // Requests to an HTTP proxy carry an absolute URL, so strip the origin.
    return { service, action, accessKeyId, region, path: url.replace(/^http:\/\/[^/]+/, ""), form, body };
}

function withForm(call: AwsCall, form: Form): AwsCall {
    const body = Buffer.from(new URLSearchParams(form).toString());
    return { ...call, action: form.Action ?? call.action, form, body };
}
