/** A minimal client of Vault's HTTP API for tests. */
import { request as httpRequest } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import { pollUntil } from "../shared/poll";

/** The connection and TLS options of node:https. */
type Connection = Pick<
    RequestOptions,
    "agent" | "ca" | "cert" | "key" | "localAddress" | "servername" | "socketPath"
>;

export interface CallOptions extends Connection {
    readonly token?: string;
    /** Sent as JSON. */
    readonly body?: unknown;
    readonly headers?: Readonly<Record<string, string>>;
    /** Default: 10,000. */
    readonly timeoutMs?: number;
}

export interface VaultHttpResponse {
    readonly status: number;
    readonly bytes: Buffer;
    readonly text: string;
}

/** Sends one HTTP request and resolves for any status. Verifies the server's certificate only if `ca` is set. */
export function sendVaultRequest(
    address: string,
    method: string,
    { token, body, headers, timeoutMs = 10_000, ...connection }: CallOptions = {},
): Promise<VaultHttpResponse> {
    const payload = body === undefined ? "" : JSON.stringify(body);
    const send = address.startsWith("https:") ? httpsRequest : httpRequest;
    const options: RequestOptions = {
        method,
        rejectUnauthorized: connection.ca !== undefined,
        signal: AbortSignal.timeout(timeoutMs),
        ...connection,
        headers: {
            // For DELETE, Node omits this header by default, and the server would read the body as the next request.
            "Content-Length": Buffer.byteLength(payload),
            ...(token !== undefined && { "X-Vault-Token": token }),
            ...headers,
        },
    };
    return new Promise((resolve, reject) => {
        const outgoing = send(address, options, (response) => {
            const chunks: Buffer[] = [];
            response.on("data", (chunk: Buffer) => chunks.push(chunk));
            response.on("error", reject);
            response.on("end", () => {
                const bytes = Buffer.concat(chunks);
                resolve({ status: response.statusCode ?? 0, bytes, text: bytes.toString() });
            });
        });
        outgoing.on("error", reject).end(payload);
    });
}

/** Calls a path under `/v1/` and returns the parsed JSON. Rejects with the status and body unless the status is 2xx. */
export async function callVaultApi(
    url: string,
    method: string,
    path: string,
    options?: CallOptions,
): Promise<unknown> {
    const { status, text } = await sendVaultRequest(`${url}/v1/${path}`, method, options);
    if (status < 200 || status > 299) throw new Error(`${method} ${path}: HTTP ${status} ${text}`);
    return text === "" ? undefined : JSON.parse(text);
}

/** Returns the HTTP status of `sys/health`: 200 active, 429 standby, 501 not initialised, 503 sealed. */
export async function getHealthStatus(url: string, options?: CallOptions): Promise<number> {
    return (await sendVaultRequest(`${url}/v1/sys/health`, "GET", options)).status;
}

/** Initialises an auto-unsealing server, and waits until the node is active. */
export async function initialiseVault(
    url: string,
    { shares = 1, threshold = 1 } = {},
): Promise<{ readonly token: string; readonly recoveryShares: readonly string[] }> {
    const response = await callVaultApi(url, "PUT", "sys/init", {
        body: { recovery_shares: shares, recovery_threshold: threshold },
        timeoutMs: 60_000,
    });
    // A successful response always contains the root token and the requested number of shares.
    const keys = response as { root_token: string; recovery_keys_base64: string[] };
    await pollUntil(`${url} is active`, 30_000, async () => (await getHealthStatus(url)) === 200);
    return { token: keys.root_token, recoveryShares: keys.recovery_keys_base64 };
}

/**
 * Seals an auto-unsealing server, and waits until it stays sealed. A server that started uninitialised retries its
 * unsealing every five seconds, and the last of these attempts can undo a seal.
 */
export async function sealVault(url: string, token: string): Promise<void> {
    let lastUnsealed = performance.now();
    await pollUntil(`${url} stays sealed`, 90_000, async () => {
        if ((await getHealthStatus(url)) === 503) return performance.now() - lastUnsealed > 7_000;
        lastUnsealed = performance.now();
        await callVaultApi(url, "PUT", "sys/seal", { token });
        return false;
    });
}
