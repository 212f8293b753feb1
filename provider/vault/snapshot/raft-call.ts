/** Starts a streaming request that downloads or uploads a Raft snapshot, and aborts it if the transfer stalls. */
import type { ClientRequest, IncomingMessage } from "node:http";
import { toTransportFailure, TransportFailure } from "../../shared/https/failure";
import { startRequest } from "../../shared/https/request";
import { parseErrorMessages, type Connection } from "../client/client";
import { VaultRefusal, VaultUnreachable } from "../client/errors";
import { explainMissingEndpoint } from "./prerequisites";

export const RAFT_SNAPSHOT_PATH = "sys/storage/raft/snapshot";

/** How long a transfer may be idle. It is long, because the server reads or writes all its data before it responds. */
const STALL_TIMEOUT_MS = 300_000;
const MAX_ERROR_BODY_LENGTH = 64 * 1024;

export interface RaftCall {
    /** The request, which the caller must finish with `end()`. Destroying it early closes the connection. */
    readonly request: ClientRequest;
    /** Wraps a network error, after which no complete response arrived. */
    readonly toUnreachableError: (error: unknown) => VaultUnreachable;
    /** Reads an HTTP error response, and builds an error with the server's messages. */
    readonly readRefusalError: (response: IncomingMessage) => Promise<Error>;
}

export interface RaftCallOptions {
    readonly method: "GET" | "POST";
    readonly path: string;
    readonly token: string;
    readonly headers?: Readonly<Record<string, string | number>>;
}

export function startRaftCall(
    { target, agent }: Connection,
    { method, path, token, headers }: RaftCallOptions,
): RaftCall {
    const call = `${method} ${path}`;
    const url = new URL(`/v1/${path}`, target.address);
    const { outgoing, proxy } = startRequest(url, {
        method,
        agent,
        headers: { "X-Vault-Token": token, "X-Vault-Request": "true", ...headers },
    });
    let hasStalled = false;
    outgoing.setTimeout(STALL_TIMEOUT_MS, () => {
        hasStalled = true;
        outgoing.destroy();
    });
    return {
        request: outgoing,
        toUnreachableError: (error) => {
            const mayHaveSent = true;
            const failure = hasStalled
                ? new TransportFailure("timeout", mayHaveSent, undefined, { proxy })
                : toTransportFailure(error, mayHaveSent, proxy);
            const isPinned = target.caCertificatePem !== undefined;
            return new VaultUnreachable({ call, host: url.host, failure, isPinned });
        },
        readRefusalError: async (response) => {
            // If the body is cut off, report the status without the server's messages.
            const body = await readErrorBody(response).catch(() => "");
            return explainMissingEndpoint(
                new VaultRefusal(call, response.statusCode ?? 0, parseErrorMessages(body, [token]), url.host),
            );
        },
    };
}

async function readErrorBody(response: IncomingMessage): Promise<string> {
    let text = "";
    for await (const chunk of response.setEncoding("utf8")) {
        text += String(chunk);
        if (text.length > MAX_ERROR_BODY_LENGTH) break;
    }
    return text;
}
