/** Signs in by filling in an identity provider's HTML forms. Never retries a secret: that could lock the account. */
import { redactSecrets } from "../../../../provider/shared/text/redaction";
import type { NetworkOptions } from "../../../../provider/shared/https/agent";
import { buildCodeQuestion, showChallenge, wrongCodeError } from "../authenticators";
import type { Browser } from "../browser";
import { withSavedCookies } from "../cookie-session";
import { SignInFailed, signInExpiredError } from "../failure";
import type { IdentityProvider, Prompter, IdentityProof, Question } from "../identity-provider";
import { AuthenticatorChooser } from "./chooser";
import type { Page } from "./page";
import type { PageReader, InputKind } from "./step";
import { pause } from "../pause";

const POLL_MS = 1_000;
/** More automatic submissions than this in one sign-in indicate a loop. */
const MAX_AUTO_SUBMITS = 20;
/** The most pages in one sign-in. At one poll a second, the user has about five minutes to approve on their phone. */
const MAX_PAGES = 300;

export function createFormsProvider(
    reader: PageReader,
    username: string | undefined,
    network: NetworkOptions,
): IdentityProvider {
    return withSavedCookies(reader.start, network, (browser, prompter, signal, isSilent) =>
        new FormSignIn(reader, browser, prompter, username).run(signal, isSilent),
    );
}

function redirectLoopError({ address: { host } }: Page): SignInFailed {
    return new SignInFailed(
        "answer",
        `${host} redirects in a loop.`,
        "Try to sign in with a browser. If that works, switch this command to OpenID Connect, which uses the browser.",
    );
}

class FormSignIn {
    readonly #answers = new Map<InputKind, string>();
    readonly #chooser: AuthenticatorChooser;
    #shownLine = "";

    constructor(
        private readonly reader: PageReader,
        private readonly browser: Browser,
        private readonly prompter: Prompter,
        private readonly username: string | undefined,
    ) {
        this.#chooser = new AuthenticatorChooser(prompter, reader.authenticator);
    }

    public async run(signal: AbortSignal, isSilent: boolean): Promise<IdentityProof> {
        let page = await this.browser.open(this.reader.start);
        let autoSubmits = 0;
        for (let pageCount = 0; pageCount < MAX_PAGES; pageCount += 1) {
            const found = this.reader.read(page);
            // Even a step that needs no question can make the provider call the user's phone.
            if (isSilent && found.kind !== "samlResponse") throw signInExpiredError();
            const step = await this.#chooser.resolve(found);
            switch (step.kind) {
                case "samlResponse":
                    // A trusted host belongs to the identity provider, so a response addressed to one is an
                    // intermediate step and is submitted there. Any other response is the final one, for AWS.
                    if (!this.browser.isTrusted(step.form.action))
                        return { kind: "saml", response: step.response };
                    page = await this.browser.autoSubmit(step.form);
                    break;
                case "autoSubmit":
                    autoSubmits += 1;
                    if (autoSubmits > MAX_AUTO_SUBMITS) throw redirectLoopError(page);
                    page = await this.browser.autoSubmit(step.form);
                    break;
                case "fail":
                    throw step.failure;
                case "wait":
                    await this.#showOnce(step.line);
                    await pause(POLL_MS, signal);
                    page = await this.browser.submit(step.form, {});
                    break;
                case "ask": {
                    const userInput: Record<string, string> = {};
                    for (const [kind, field] of Object.entries(step.fields) as [InputKind, string][]) {
                        userInput[field] = await this.#getAnswer(kind, page);
                    }
                    page = await this.browser.submit(step.form, userInput);
                    break;
                }
            }
        }
        throw new SignInFailed(
            "secondFactor",
            `The sign-in at ${page.address.host} was not approved in time.`,
            "Run again and approve the request on your phone.",
        );
    }

    /** Gets the value for a field. If a page asks again for the same kind of value, the earlier value was rejected. */
    async #getAnswer(kind: InputKind, page: Page): Promise<string> {
        if (this.#answers.has(kind)) throw this.#rejectedError(page);
        const answer =
            kind === "username" && this.username !== undefined
                ? this.username
                : await this.prompter.ask(this.#buildQuestion(kind, page.address.host));
        if (kind === "username") this.reader.validateUsername?.(answer);
        this.#answers.set(kind, answer);
        return answer;
    }

    #buildQuestion(kind: InputKind, host: string): Question {
        if (kind === "code") return buildCodeQuestion(host, this.#chooser.chosenName);
        if (kind === "username") return { kind, text: `User name at ${host}` };
        return { kind, text: `Password of ${this.#answers.get("username") ?? "the user"} at ${host}` };
    }

    #rejectedError(page: Page): SignInFailed {
        const { host } = page.address;
        const errorText = this.reader.readError(page);
        const secrets = [...this.#answers]
            .filter(([kind]) => kind !== "username")
            .map(([, answer]) => answer);
        const quotedError =
            errorText === undefined ? "" : ` It says: "${redactSecrets(errorText, secrets, "…")}"`;
        if (this.#answers.has("code")) return wrongCodeError(host, this.#chooser.chosenName, quotedError);
        return new SignInFailed(
            "wrongPassword",
            `${host} rejected this user name and password.${quotedError}`,
            "Check both, and run again. Too many failed attempts may lock the account.",
        );
    }

    async #showOnce(line: string): Promise<void> {
        if (line === this.#shownLine) return;
        this.#shownLine = line;
        await showChallenge(this.prompter, line, false);
    }
}
