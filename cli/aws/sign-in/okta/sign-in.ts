/** Signs in at Okta: gets a session token from its Authentication API, then opens the AWS app for a SAML response. */
import type { NetworkOptions } from "../../../../provider/shared/https/agent";
import { buildCodeQuestion, showChallenge } from "../authenticators";
import type { Browser } from "../browser";
import { withSavedCookies } from "../cookie-session";
import { SignInFailed } from "../failure";
import { findSamlResponse } from "../forms/step";
import type { IdentityProvider, Prompter, IdentityProof } from "../identity-provider";
import { pause } from "../pause";
import { parseOktaResponse, type Transaction } from "./response";
import { chooseFactor, type FactorKind } from "./factors";
import { transactionError, notOktaError, oktaApiError } from "./errors";

export interface OktaSettings {
    /** The AWS app's embed link, such as `https://example.okta.com/home/amazon_aws/0oa…/272`. */
    readonly app: URL;
    readonly username?: string | undefined;
    readonly factor?: FactorKind | undefined;
    readonly authenticator?: string | undefined;
}

const POLL_MS = 2_000;
/** Polling lasts five minutes, after which Okta expires a push notification. */
const MAX_POLLS = 150;

export function createOktaProvider(settings: OktaSettings, network: NetworkOptions): IdentityProvider {
    return withSavedCookies(settings.app, network, async (browser, prompter, signal) => {
        // With valid session cookies, the app's page already contains the SAML response.
        const samlForm = browser.hasCookies(settings.app)
            ? findSamlResponse(await browser.open(settings.app))
            : undefined;
        if (samlForm !== undefined) return { kind: "saml", response: samlForm.response };
        return new OktaSignIn(settings, browser, prompter, signal).run();
    });
}

class OktaSignIn {
    constructor(
        private readonly settings: OktaSettings,
        private readonly browser: Browser,
        private readonly prompter: Prompter,
        private readonly signal: AbortSignal,
    ) {}

    public async run(): Promise<IdentityProof> {
        const { app } = this.settings;
        const username =
            this.settings.username ??
            (await this.prompter.ask({ kind: "username", text: `User name at ${app.host}` }));
        const passwordPrompt = `Password of ${username} at ${app.host}`;
        const password = await this.prompter.ask({ kind: "password", text: passwordPrompt });
        const afterPassword = await this.#post("/api/v1/authn", { username, password });
        const transaction =
            afterPassword.status === "MFA_REQUIRED"
                ? await this.#verifySecondFactor(afterPassword)
                : afterPassword;
        if (transaction.status !== "SUCCESS" || transaction.sessionToken === undefined)
            throw transactionError(transaction.status, app.host);
        return this.#openApp(transaction.sessionToken);
    }

    async #verifySecondFactor({ stateToken, _embedded }: Transaction): Promise<Transaction> {
        const chosen = await chooseFactor(_embedded?.factors ?? [], this.settings.factor, {
            host: this.settings.app.host,
            prompter: this.prompter,
            requestedName: this.settings.authenticator,
        });
        const verifyUrl =
            chosen.factor._links?.verify?.href ?? `/api/v1/authn/factors/${chosen.factor.id}/verify`;
        if (chosen.kind === "push") return this.#waitForPush(verifyUrl, stateToken);
        // A request without a code makes Okta send the text message.
        if (chosen.kind === "sms") await this.#post(verifyUrl, { stateToken });
        const passCode = await this.prompter.ask(buildCodeQuestion(this.settings.app.host, chosen.name));
        return this.#post(verifyUrl, { stateToken, passCode }, chosen.name);
    }

    async #waitForPush(verifyUrl: string, stateToken: string | undefined): Promise<Transaction> {
        let shownLine = "";
        for (let polls = 0; polls < MAX_POLLS; polls += 1) {
            const response = await this.#post(verifyUrl, { stateToken });
            if (response.factorResult !== "WAITING") {
                if (response.status === "SUCCESS") return response;
                throw transactionError(response.factorResult ?? response.status, this.settings.app.host);
            }
            const numberToPick = response._embedded?.factor?._embedded?.challenge?.correctAnswer?.toString();
            const line = `Approve the request in Okta Verify${numberToPick === undefined ? "." : `, and choose the number ${numberToPick}.`}`;
            // Okta's first response lacks the number to pick, so show the line again when its text changes.
            if (line !== shownLine) await showChallenge(this.prompter, line, true);
            shownLine = line;
            await pause(POLL_MS, this.signal);
        }
        throw transactionError("TIMEOUT", this.settings.app.host);
    }

    async #post(path: string, body: object, factorName?: string): Promise<Transaction> {
        const address = new URL(path, this.settings.app);
        const { status, body: text } = await this.browser.postJson(address, body);
        const response = parseOktaResponse(text);
        if (response === undefined) throw notOktaError(status, address.host);
        if ("errorCode" in response) throw oktaApiError(response, status, address.host, factorName);
        return response;
    }

    async #openApp(sessionToken: string): Promise<IdentityProof> {
        const { app } = this.settings;
        const sessionUrl = new URL("/login/sessionCookieRedirect", app);
        sessionUrl.search = new URLSearchParams({
            checkAccountSetupComplete: "true",
            token: sessionToken,
            redirectUrl: app.href,
        }).toString();
        const page = await this.browser.open(sessionUrl);
        const samlForm = findSamlResponse(page);
        if (samlForm !== undefined) return { kind: "saml", response: samlForm.response };
        throw new SignInFailed(
            "secondFactor",
            `${app.host} signed the user in, but refused access to the AWS app (status ${page.status}).`,
            "Check that --url is the app's embed link. The app's sign-on policy may also require an extra factor, as on Okta Identity Engine. If so, require that factor in the global session policy, or sign in with OpenID Connect.",
        );
    }
}
