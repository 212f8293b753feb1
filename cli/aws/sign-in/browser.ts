/** Implements a minimal browser for sign-in pages: cookies, redirects and forms over HTTPS, but no scripts. */
import { CookieJar } from "tough-cookie";
import type { NetworkOptions } from "../../../provider/shared/https/agent";
import type { HttpResponse } from "../../../provider/shared/https/send-request";
import { SignInFailed } from "./failure";
import { parsePage, type Form, type Page } from "./forms/page";
import { sendSignInRequest } from "./unreachable";
import { MAX_TAGS } from "../../../provider/shared/input/limits";

/** The time for each request. A slower identity provider counts as down. */
const TIMEOUT_MS = 30_000;
/** The most redirects in one sign-in. More indicate a loop. */
const MAX_REDIRECTS = 30;

interface PageRequest {
    readonly method: "GET" | "POST";
    readonly body: string;
    readonly type?: "application/x-www-form-urlencoded" | "application/json";
}

export class Browser {
    readonly #cookies: CookieJar;
    readonly #network: NetworkOptions;
    readonly #signal: AbortSignal;
    /** The origins that may receive the user's input: the configured one, and those that it redirected to. */
    readonly #trustedOrigins: Set<string>;
    #redirects = 0;

    /**
     * @param providerUrl the identity provider's configured address
     * @param cookies the result of `exportCookies` in an earlier sign-in
     */
    constructor(providerUrl: URL, network: NetworkOptions, signal: AbortSignal, cookies?: string) {
        this.#cookies = importCookies(cookies);
        this.#network = network;
        this.#signal = signal;
        this.#trustedOrigins = new Set([providerUrl.origin]);
    }

    /** Serializes all cookies, including session cookies. The result is secret. */
    public exportCookies(): string {
        return JSON.stringify(this.#cookies.serializeSync());
    }

    public hasCookies(address: URL): boolean {
        return this.#cookies.getCookieStringSync(address.href) !== "";
    }

    public async open(address: URL): Promise<Page> {
        return this.#follow(address, { method: "GET", body: "" });
    }

    /** Submits a form with its current values and the user's input. */
    public async submit(form: Form, userInput: Readonly<Record<string, string>>): Promise<Page> {
        const values = new URLSearchParams([...form.values]);
        for (const [name, value] of Object.entries(userInput)) values.set(name, value);
        const type = "application/x-www-form-urlencoded";
        return this.#follow(form.action, { method: "POST", body: values.toString(), type });
    }

    /** Submits a form without user input, as a page's script would. Its target becomes trusted, as after a redirect. */
    public async autoSubmit(form: Form): Promise<Page> {
        if (form.action.protocol === "https:") this.#trustedOrigins.add(form.action.origin);
        return this.submit(form, {});
    }

    /** Checks whether the address belongs to the identity provider. */
    public isTrusted({ origin }: URL): boolean {
        return this.#trustedOrigins.has(origin);
    }

    /** Posts JSON, and returns the response without following redirects. */
    public async postJson(address: URL, value: unknown): Promise<HttpResponse> {
        return this.#send(address, { method: "POST", body: JSON.stringify(value), type: "application/json" });
    }

    /** Sends the request, follows redirects, and parses the final page. */
    async #follow(address: URL, request: PageRequest): Promise<Page> {
        const response = await this.#send(address, request);
        const { status, headers, body } = response;
        const location = headers.location;
        if (status < 300 || status > 399 || location === undefined) {
            // The response is not a redirect. Estimate its number of tags before parsing it.
            if (body.split("<").length > MAX_TAGS) {
                throw new SignInFailed(
                    "answer",
                    `${address.host} shows a page that is too large for a sign-in form.`,
                    "Open the provider's address in a browser to see what it shows.",
                );
            }
            return parsePage(address, status, body);
        }
        this.#redirects += 1;
        if (this.#redirects > MAX_REDIRECTS || !URL.canParse(location, address.href)) {
            throw navigationError(address, "redirects too often, or to an invalid address");
        }
        const next = new URL(location, address);
        // 307 and 308 repeat the POST (RFC 9110, 15.4.8). Never resend a form to another origin.
        const repeatsPost = request.method === "POST" && (status === 307 || status === 308);
        if (repeatsPost && next.origin !== address.origin)
            throw navigationError(address, `forwards a form to ${next.host}`);
        if (next.protocol === "https:") this.#trustedOrigins.add(next.origin);
        return this.#follow(next, repeatsPost ? request : { method: "GET", body: "" });
    }

    async #send(address: URL, { method, body, type }: PageRequest): Promise<HttpResponse> {
        if (address.protocol !== "https:") throw navigationError(address, "does not use HTTPS");
        if (method === "POST" && !this.#trustedOrigins.has(address.origin)) {
            throw navigationError(
                address,
                "is neither the configured provider nor one that it redirected to",
            );
        }
        this.#signal.throwIfAborted();
        const cookie = await this.#cookies.getCookieString(address.href);
        const response = await sendSignInRequest(address, this.#network, {
            method,
            body,
            signal: this.#signal,
            timeoutMs: TIMEOUT_MS,
            headers: {
                Accept: type === "application/json" ? type : "text/html",
                ...(type !== undefined && { "Content-Type": type }),
                ...(cookie !== "" && { Cookie: cookie }),
            },
        });

        for (const setCookie of response.cookies) {
            await this.#cookies.setCookie(setCookie, address.href, { ignoreError: true });
        }
        return response;
    }
}

/** Restores saved cookies, or starts with none if they are damaged. */
function importCookies(cookies: string | undefined): CookieJar {
    try {
        return cookies === undefined ? new CookieJar() : CookieJar.deserializeSync(cookies);
    } catch {
        return new CookieJar();
    }
}

function navigationError({ host }: URL, problem: string): SignInFailed {
    return new SignInFailed(
        "answer",
        `Refused to follow the identity provider's pages: ${host} ${problem}. Nothing you typed was sent there.`,
        "Check the provider's address in --url, and open it in a browser to see where it leads.",
    );
}
