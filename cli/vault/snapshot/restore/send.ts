/** Streams a snapshot archive to Vault's restore endpoint, with backpressure. */
import type { ClientRequest, IncomingMessage } from "node:http";
import { PortcullisError } from "../../../../provider/shared/errors";
import type { Connection } from "../../../../provider/vault/client/client";
import { VaultRefusal, type VaultUnreachable } from "../../../../provider/vault/client/errors";
import { RAFT_SNAPSHOT_PATH, startRaftCall } from "../../../../provider/vault/snapshot/raft-call";
import { DEFAULT_READ_TIMEOUT_MS, READ_TIMEOUT } from "../../../../provider/vault/snapshot/limits";
import { locatePage } from "../../../../provider/shared/manual";
import { CHECK_FIRST, RestoreUnknown } from "./unknown";

/** How long to wait for "100 Continue" before sending anyway. A proxy may drop that response. */
const CONTINUE_TIMEOUT_MS = 2_000;

/**
 * Sends an archive, and resolves once the server has accepted it. If `chunks` ends early or throws, the request is
 * incomplete and the server changes nothing.
 * @param size size of the archive, in bytes, if it is known
 * @param force whether to restore even if the server's seal cannot open the snapshot
 * @throws RestoreUnknown if everything was sent but no response came; PortcullisError if the upload met a limit or was
 * cut off; VaultRefusal, VaultUnreachable, and any error of `chunks`
 */
export async function sendSnapshot(
    connection: Connection,
    token: string,
    { chunks, size }: { readonly chunks: AsyncIterable<Uint8Array>; readonly size?: number },
    force = false,
): Promise<void> {
    const call = startRaftCall(connection, {
        method: "POST",
        path: force ? `${RAFT_SNAPSHOT_PATH}-force` : RAFT_SNAPSHOT_PATH,
        token,
        headers: {
            "Content-Type": "application/gzip",
            ...(size !== undefined && { "Content-Length": size }),
            // Lets the server refuse before the upload. A refusal in mid-upload could be lost as the connection closes.
            Expect: "100-continue",
        },
    });
    const { request } = call;
    const responseState = { isSettled: false };
    const pendingResponse = new Promise<IncomingMessage>((resolve, reject) => {
        request.on("response", resolve).on("error", reject);
    }).finally(() => {
        responseState.isSettled = true;
        // A custom event, which ends any pending `waitForEvent`.
        request.emit("settled");
    });
    // Avoid an unhandled rejection if the request fails before this promise is awaited below.
    pendingResponse.catch(() => undefined);
    let bytesSent = 0;
    try {
        await waitForEvent(request, "continue", responseState, CONTINUE_TIMEOUT_MS);
        for await (const chunk of chunks) {
            if (responseState.isSettled) break;
            bytesSent += chunk.length;
            if (!request.write(chunk)) await waitForEvent(request, "drain", responseState);
        }
        if (!responseState.isSettled) request.end();
        const isFullySent = request.writableEnded || bytesSent === size;
        const response = await pendingResponse.catch((error: unknown) => {
            throw noResponseError(call.toUnreachableError(error), isFullySent);
        });
        const { statusCode = 0 } = response;
        if (statusCode < 200 || statusCode > 299) throw explainRefusal(await call.readRefusalError(response));
    } finally {
        request.destroy();
    }
}

/** Says what to do about an upload that outlasts the limit of a VaultCluster's nodes. Neither way needs a working Vault. */
export function describeTimeoutRemedy(limitMs = DEFAULT_READ_TIMEOUT_MS): string {
    const moveCloser = "Run the command on a host with a faster link, such as one in Vault's own network.";
    if (limitMs > DEFAULT_READ_TIMEOUT_MS) return moveCloser;
    return `${moveCloser} Or, for a VaultCluster of 0.5.0 or earlier, first deploy this package's nodes: "A slow link" in ${locatePage("docs/reference/topics/earlier-upgrades.md")} shows how, also while Vault is down.`;
}

function describeTimeLimit(): string {
    return `A server ends an upload after its listener's \`http_read_timeout\`, by default ${DEFAULT_READ_TIMEOUT_MS / 1_000} s. ${describeTimeoutRemedy()} On a server that you configure, set \`http_read_timeout = "${READ_TIMEOUT}"\` and restart it, and raise the limit of any proxy before it.`;
}

function explainRefusal(error: Error): Error {
    if (!(error instanceof VaultRefusal)) return error;
    // A proxy gives up on its own, and the server may go on.
    if (error.status === 502 || error.status === 504)
        return new RestoreUnknown(error.problem, `${CHECK_FIRST} ${describeTimeLimit()}`);
    const remedy = findLimitRemedy(error);
    return remedy === undefined
        ? error
        : new PortcullisError({ code: error.code, problem: error.problem, remedy, cause: error });
}

function findLimitRemedy({ status, problem, remedy }: VaultRefusal): string | undefined {
    if (status === 408 || problem.includes("i/o timeout")) return describeTimeLimit();
    if (status === 413 || problem.includes("request body too large"))
        return "Raise `max_request_size` in the server's listener above the snapshot's size, and the limit of any proxy before it.";
    if (/no space left|quota exceeded/.test(problem))
        return "The server unpacks the snapshot in its TMPDIR. Make room there: see `volumeSize` of VaultCluster, or `drill.storage` of VaultBackup.";
    if (status !== 403) return undefined;
    return `${remedy} If the token expired while the command ran, sign in again, and first run \`bao token renew -increment=4h\`.`;
}

/** A server that stops reading closes the connection, and its answer is often lost. */
function noResponseError(cause: VaultUnreachable, isFullySent: boolean): Error {
    if (cause.reason === "untrustedServer") return cause;
    if (!isFullySent) {
        return new PortcullisError({
            code: cause.code,
            problem: `The upload was cut off, so nothing was restored. ${cause.problem}`,
            remedy: `Check that the server still runs, and that any tunnel is open. ${describeTimeLimit()}`,
            cause,
        });
    }
    return new RestoreUnknown(
        `All of it was sent, but no answer came. ${cause.problem}`,
        `${CHECK_FIRST} ${describeTimeLimit()}`,
    );
}

/** Waits until the request emits the event or ends, or until the optional timeout passes. */
function waitForEvent(
    request: ClientRequest,
    eventName: "continue" | "drain",
    responseState: { readonly isSettled: boolean },
    timeoutMs?: number,
): Promise<void> {
    return new Promise((resolve) => {
        const events = [eventName, "close", "settled"];
        const done = (): void => {
            clearTimeout(timer);
            for (const event of events) request.off(event, done);
            resolve();
        };
        const timer = timeoutMs === undefined ? undefined : setTimeout(done, timeoutMs);
        for (const event of events) request.on(event, done);
        if (responseState.isSettled) done();
    });
}
