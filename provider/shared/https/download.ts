/** Downloads a file, following redirects. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createAgent } from "./agent";
import { explainFailure, type Explanation } from "./explain";
import { toTransportFailure, TransportFailure } from "./failure";
import { startRequest } from "./request";

const REDIRECT_STATUSES = new Set([301, 302, 303, 307, 308]);
const MAX_REDIRECTS = 20;
const REMEDY = "Check the address. This machine must be able to reach it and any redirect target.";
const UNTRUSTED_REMEDY = "Set NODE_EXTRA_CA_CERTS to a file with the server's CA certificate.";

/**
 * Downloads a file to a stream. Returns undefined on success, or else an explanation of the failure.
 * @param openOutput opens the stream; called once the server responds with the file
 * @throws PortcullisError if the proxy variable in the environment is invalid
 */
export async function download(
    source: URL,
    openOutput: () => Writable,
    timeoutMs: number,
): Promise<Explanation | undefined> {
    const signal = AbortSignal.timeout(timeoutMs);
    let url = source;
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
        const { outgoing, proxy } = startRequest(url, { method: "GET", agent: createAgent(url), signal });
        // Prevent an unhandled `error` event. `once` and `pipeline` below report the failures.
        outgoing.on("error", () => undefined);
        try {
            const [response] = (await once(outgoing.end(), "response")) as [IncomingMessage];
            const { statusCode = 0, headers } = response;
            if (statusCode === 200) {
                await pipeline(response, openOutput());
                return undefined;
            }
            const next = REDIRECT_STATUSES.has(statusCode)
                ? resolveRedirect(headers.location, url)
                : undefined;
            if (next === undefined) return { why: `HTTP ${statusCode}`, remedy: REMEDY };
            url = next;
        } catch (error) {
            // `true` is the `mayHaveSent` argument: the request may have reached the server.
            const failure = signal.aborted
                ? new TransportFailure("timeout", true, undefined, { proxy })
                : toTransportFailure(error, true, proxy);
            return explainFailure(failure, url.host, (reason) => ({
                why: failure.systemCode ?? reason,
                remedy: reason === "untrustedServer" ? UNTRUSTED_REMEDY : REMEDY,
            }));
        } finally {
            outgoing.destroy();
        }
    }
    return { why: `more than ${MAX_REDIRECTS} redirects`, remedy: REMEDY };
}

function resolveRedirect(location: string | undefined, base: URL): URL | undefined {
    const url = location === undefined ? null : URL.parse(location, base.href);
    return url?.protocol === "https:" || url?.protocol === "http:" ? url : undefined;
}
