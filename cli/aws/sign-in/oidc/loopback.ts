/** Runs the local HTTP server that receives the browser's redirect after an OpenID Connect sign-in (RFC 8252, 7.3). */
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import { SignInFailed } from "../failure";
import { raceWithAbort } from "../../../../provider/shared/abortable";
import { getSystemCode } from "../../../../provider/shared/error-code";

const REDIRECT_PATH = "/signed-in";

export interface Loopback {
    /** The redirect URI to give to the provider. */
    readonly address: URL;
    /** Waits for the redirect, and returns its URL, which contains the authorization code. Call it only once. */
    readonly waitForRedirect: (signal: AbortSignal) => Promise<URL>;
    readonly close: () => void;
}

/**
 * Starts the server, on 127.0.0.1 only.
 * @param state the OAuth `state` that the redirect must contain; other requests get a 404
 */
export async function listenForRedirect(port: number, state: string): Promise<Loopback> {
    const server = createServer();
    await once(server.listen(port, "127.0.0.1"), "listening").catch((error: unknown) => {
        throw new SignInFailed(
            "settings",
            `Cannot listen on port ${port} of 127.0.0.1 (${getSystemCode(error) ?? "unknown"}).`,
            "Stop the program that uses it, or set --port to another port that the provider allows in redirect addresses.",
        );
    });
    const bound = server.address();
    const boundPort = typeof bound === "object" && bound !== null ? bound.port : port;
    const address = new URL(REDIRECT_PATH, `http://127.0.0.1:${boundPort}`);
    const redirected = new Promise<URL>((resolve) => {
        server.on("request", (request, response) => {
            // Any web page or local program can reach the port, so the request may be malformed.
            const target = request.url ?? "/";
            const url = URL.canParse(target, address.href) ? new URL(target, address) : undefined;
            const isRedirect = request.method === "GET" && url?.pathname === REDIRECT_PATH;
            if (!isRedirect || url.searchParams.get("state") !== state) {
                sendPage(response, 404, "Nothing is here.");
                return;
            }
            const notice = url.searchParams.has("error") ? "You have not signed in. " : "";
            sendPage(response, 200, `${notice}You can close this window.`);
            server.close();
            resolve(url);
        });
    });
    return {
        address,
        waitForRedirect: (signal) => raceWithAbort(signal, redirected),
        close: () => {
            server.close();
            server.closeAllConnections();
        },
    };
}

function sendPage(response: ServerResponse, status: number, text: string): void {
    response
        .writeHead(status, {
            "Content-Type": "text/html; charset=utf-8",
            "Content-Security-Policy": "default-src 'none'",
            // The page's URL contains the authorization code, so the browser must not pass it on or cache it.
            "Referrer-Policy": "no-referrer",
            "Cache-Control": "no-store",
            Connection: "close",
        })
        .end(`<!doctype html><title>Portcullis</title><p>${text}</p>\n`);
}
