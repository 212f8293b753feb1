/** Saves an identity provider's cookies between sign-ins, as a browser does, so that the user is prompted only once. */
import type { NetworkOptions } from "../../../provider/shared/https/agent";
import { Browser } from "./browser";
import { SignInFailed, signInExpiredError } from "./failure";
import type { IdentityProvider, Prompter, IdentityProof } from "./identity-provider";

/** Navigates the provider's pages until they return a SAML response. Valid cookies skip the prompts. */
export type VisitPages = (
    browser: Browser,
    prompter: Prompter,
    signal: AbortSignal,
    isSilent: boolean,
) => Promise<IdentityProof>;

/**
 * Creates an identity provider that runs `visitPages` with the saved cookies (`session.state`). If AWS rejected the
 * last SAML response that those cookies produced, the sign-in starts without cookies.
 */
export function withSavedCookies(
    startUrl: URL,
    network: NetworkOptions,
    visitPages: VisitPages,
): IdentityProvider {
    return {
        signIn: async (prompter, signal, session) => {
            const isSilent = session?.isSilent === true;
            const attempt = async (cookies: string | undefined, attemptPrompter: Prompter) => {
                if (isSilent && cookies === undefined) throw signInExpiredError();
                const browser = new Browser(startUrl, network, signal, cookies);
                const proof = await visitPages(browser, attemptPrompter, signal, isSilent);
                await session?.save(browser.exportCookies());
                return proof;
            };
            if (session?.state === undefined || session.isRejected === true)
                return attempt(undefined, prompter);
            const interaction = { hasOccurred: false };
            const trackingPrompter: Prompter = {
                ...prompter,
                ask: (question) => {
                    interaction.hasOccurred = true;
                    return prompter.ask(question);
                },
                show: (line) => {
                    interaction.hasOccurred = true;
                    return prompter.show(line);
                },
            };
            try {
                const proof = await attempt(session.state, trackingPrompter);
                return interaction.hasOccurred ? proof : { ...proof, isReused: true };
            } catch (error) {
                // Stale cookies can cause an error page or a redirect loop, so retry without cookies. Do not retry if
                // the user has already seen a prompt.
                const mayBeStale = error instanceof SignInFailed && error.reason !== "unreachable";
                if (!mayBeStale || interaction.hasOccurred) throw error;
                return attempt(undefined, prompter);
            }
        },
    };
}
