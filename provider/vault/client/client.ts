/** Implements a Vault API client that sends calls sequentially, retries when safe, and validates responses. */
import type { Agent } from "node:http";
import { z } from "zod";
import { sendHttpRequest, type HttpResponse } from "../../shared/https/send-request";
import { TransportFailure } from "../../shared/https/failure";
import { redactSecrets } from "../../shared/text/redaction";
import { VaultRefusal, VaultUnreachable, VaultUnusableAnswer } from "./errors";
import { canRetry, getRetryDelayMs, type RetryOptions, type FailedAttempt } from "./retry";
import { createVaultAgent, type ClientIdentity } from "./transport";
import type { VaultAddress } from "./usable-address";
import { tryParseJson } from "../../shared/json";

export type { ClientIdentity } from "./transport";

/** A Vault server's address, and the settings that verify its TLS certificate. */
export interface VaultTarget extends VaultAddress {
    /** The name in the server's certificate, if it differs from the host in `address`. */
    readonly serverName?: string | undefined;
    /** The CA certificates (PEM) to trust instead of the system's. */
    readonly caCertificatePem?: string | undefined;
}

export interface CallOptions extends RetryOptions {
    readonly token?: string | undefined;
    readonly body?: object;
    /** Values in the body to redact from errors. `body.token` is always redacted. */
    readonly secrets?: readonly string[];
    /** HTTP statuses besides 2xx that count as success. */
    readonly acceptStatuses?: readonly number[];
    /** How long to keep retrying the call. Default: the client's retry window. */
    readonly retryWindowMs?: number;
    /** Whether to use a separate connection, which a load balancer may route to another node. */
    readonly newConnection?: boolean;
    /** Asks for the response in a wrapping token that lasts this long. */
    readonly wrapSeconds?: number;
}

export interface VaultResponse<T> {
    readonly status: number;
    readonly data: T;
}

export interface VaultServer {
    /**
     * Calls a path below `/v1/`. By default, all calls share one connection and run sequentially.
     * @throws VaultRefusal, VaultUnreachable, VaultUnusableAnswer
     */
    call<T>(
        method: "GET" | "POST" | "DELETE",
        path: string,
        schema: z.ZodType<T>,
        options?: CallOptions,
    ): Promise<VaultResponse<T>>;
    /** Returns a client that shares this connection but retries for a different length of time. */
    withRetryWindow(retryWindowMs: number): VaultServer;
    close(): void;
}

export const anySchema = z.unknown();

const TIMEOUT_MS = 30_000;
/**
 * The response to such a call can hold the only copy of the recovery shares, so giving up on a slow node would lose them.
 * An AWS Network Load Balancer drops a silent connection after 350 seconds.
 */
const AT_MOST_ONCE_TIMEOUT_MS = 300_000;

export interface VaultClientOptions {
    /** How long to keep retrying a call. Default: 15000. */
    readonly retryWindowMs?: number;
    /** The timeout of one attempt. Default: 30000, or five minutes for a call with `atMostOnce`. */
    readonly timeoutMs?: number;
    /** Returns the current time in milliseconds. Only differences are used. */
    readonly now?: () => number;
    readonly sleep?: (ms: number) => Promise<void>;
}

/** An agent that holds at most one connection, and the server that it connects to. */
export interface Connection {
    readonly target: VaultTarget;
    readonly agent: Agent;
}

/** Provides a connection for each attempt of a call. */
export interface ConnectionSource {
    /** Returns the connection for the next attempt. */
    connect(options: CallOptions): Connection | Promise<Connection>;
    /** Called after each attempt. `failure` is undefined if the attempt succeeded. */
    release(connection: Connection, failure: FailedAttempt | undefined): void;
    readonly close: () => void;
}

/** Creates a client that connects on its first call, and presents `identity` as its TLS client certificate. */
export function createVaultClient(
    target: VaultTarget,
    identity: ClientIdentity | undefined,
    clientOptions: VaultClientOptions = {},
): VaultServer {
    const createConnection = (keepAlive: boolean): Connection => ({
        target,
        agent: createVaultAgent({ ...target, identity, keepAlive }),
    });
    let sharedConnection: Connection | undefined;
    const connections: ConnectionSource = {
        connect: ({ newConnection }) =>
            newConnection ? createConnection(false) : (sharedConnection ??= createConnection(true)),
        release(connection, failure) {
            // A 307 comes from a standby node. A new connection through a load balancer may reach another node.
            const isRedirect = failure?.kind === "httpError" && failure.status === 307;
            if (connection !== sharedConnection || isRedirect) connection.agent.destroy();
        },
        close: () => sharedConnection?.agent.destroy(),
    };
    return createClientWithConnections(connections, clientOptions);
}

export function createClientWithConnections(
    connections: ConnectionSource,
    clientOptions: VaultClientOptions = {},
): VaultServer {
    const { retryWindowMs = 15_000, timeoutMs } = clientOptions;
    const now = clientOptions.now ?? Date.now;
    const sleep = clientOptions.sleep ?? ((ms) => new Promise((resolve) => setTimeout(resolve, ms)));

    const sendOnce = async (
        { target, agent }: Connection,
        method: string,
        path: string,
        { token, body, wrapSeconds, atMostOnce = false }: CallOptions,
    ): Promise<HttpResponse | FailedAttempt> => {
        try {
            return await sendHttpRequest({
                url: new URL(`/v1/${path}`, target.address),
                method,
                headers: {
                    "X-Vault-Request": "true",
                    "Content-Type": "application/json",
                    ...(token === undefined ? {} : { "X-Vault-Token": token }),
                    ...(wrapSeconds === undefined ? {} : { "X-Vault-Wrap-TTL": `${wrapSeconds}s` }),
                },
                body: body === undefined ? "" : JSON.stringify(body),
                timeoutMs: timeoutMs ?? (atMostOnce ? AT_MOST_ONCE_TIMEOUT_MS : TIMEOUT_MS),
                agent,
            });
        } catch (error) {
            if (!(error instanceof TransportFailure)) throw error;
            return { kind: "noResponse", failure: error };
        }
    };

    const createClient = (defaultWindowMs: number): VaultServer => ({
        async call(method, path, schema, options = {}) {
            const callName = `${method} ${path}`;
            const deadline = now() + (options.retryWindowMs ?? defaultWindowMs);
            for (let attempt = 1; ; attempt += 1) {
                const connection = await connections.connect(options);
                const outcome = await sendOnce(connection, method, path, options);
                const failure = "kind" in outcome ? outcome : getStatusFailure(outcome, options);
                connections.release(connection, failure);
                // `outcome` must be a response, because there is no failure.
                if (failure === undefined) return parseResponse(callName, outcome as HttpResponse, schema);
                const delayMs = getRetryDelayMs(attempt);
                if (canRetry(failure, options) && now() + delayMs <= deadline) await sleep(delayMs);
                else throw toCallError(callName, connection.target, failure);
            }
        },
        withRetryWindow: createClient,
        close: connections.close,
    });
    return createClient(retryWindowMs);
}

/** Returns undefined if the response's status counts as success. */
function getStatusFailure({ status, body }: HttpResponse, options: CallOptions): FailedAttempt | undefined {
    if ((status >= 200 && status <= 299) || options.acceptStatuses?.includes(status) === true)
        return undefined;
    return { kind: "httpError", status, serverMessages: parseErrorMessages(body, listSecrets(options)) };
}

function toCallError(call: string, target: VaultTarget, failure: FailedAttempt): Error {
    const { host } = new URL(target.address);
    return failure.kind === "httpError"
        ? new VaultRefusal(call, failure.status, failure.serverMessages, host)
        : new VaultUnreachable({ call, host, isPinned: target.caCertificatePem !== undefined, ...failure });
}

function parseResponse<T>(call: string, { status, body }: HttpResponse, schema: z.ZodType<T>) {
    const parsed = schema.safeParse(tryParseJson(body));
    // Zod's error is dropped, because it could quote secrets from the response.
    if (!parsed.success) throw new VaultUnusableAnswer(call, status);
    return { status, data: parsed.data };
}

const errorResponseSchema = z.object({ errors: z.array(z.string()) });
const MAX_MESSAGE_LENGTH = 300;

/** Extracts the server's messages from an error response, with `secrets` redacted. */
export function parseErrorMessages(body: string, secrets: readonly string[]): readonly string[] {
    // Go's HTTP server sends this as plain text.
    if (body.startsWith("Client sent an HTTP request to an HTTPS server"))
        return ["the server expects TLS: use https://"];
    const parsed = errorResponseSchema.safeParse(tryParseJson(body));
    const messages = parsed.data?.errors ?? [];
    return messages.map((text) => redactSecrets(text, secrets, "[secret]").slice(0, MAX_MESSAGE_LENGTH));
}

/** Lists the values to redact from errors: the call's token, `body.token` and `secrets`. */
function listSecrets({ token, body, secrets = [] }: CallOptions): readonly string[] {
    const bodyToken = body !== undefined && "token" in body ? body.token : undefined;
    return [token, bodyToken, ...secrets].filter((value) => typeof value === "string");
}
