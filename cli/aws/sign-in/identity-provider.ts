/** Defines the interface of identity providers, which prompt the user and return a proof of identity for AWS. */

/** A SAML response or an ID token. It is secret: until it expires, anyone who has it can assume the user's roles. */
export type IdentityProof =
    | {
          readonly kind: "saml";
          /** The base64-encoded SAML response. */
          readonly response: string;
          /** Set if saved cookies were enough to get the response, without prompting the user. */
          readonly isReused?: true;
      }
    | {
          readonly kind: "oidc";
          /** The ID token, a JWT. */
          readonly idToken: string;
          /** Set if an earlier call saved the token. If STS rejects it, a new token may still work. */
          readonly isReused?: true;
      };

export interface Question {
    /** An empty answer to a `choice` selects the default. A `notice` only shows text, when `show` has no terminal. */
    readonly kind: "username" | "password" | "code" | "choice" | "notice";
    /** The prompt, without a trailing ": ". */
    readonly text: string;
}

/** Interacts with the user who signs in. It never uses standard output, which is reserved for the credentials. */
export interface Prompter {
    /** The AWS profile that the sign-in is for, if it is known. */
    readonly profile?: string | undefined;
    /** @throws SignInFailed if the user cannot be prompted */
    readonly ask: (question: Question) => Promise<string>;
    /** Shows a line, such as a sign-in URL. Returns false if there is no terminal to show it on. */
    readonly show: (line: string) => boolean;
}

/** The user's session at the identity provider, which is saved between runs. */
export interface ProviderSession {
    /** The secret cookies or tokens that were saved last. They may have expired or been revoked since. */
    readonly state: string | undefined;
    readonly save: (state: string) => Promise<void>;
    /** Whether other processes are using the state. If so, do not spend a refresh token. */
    readonly isReadOnly: boolean;
    /** Whether only the saved state may be used: no password, question, browser, push or text message. */
    readonly isSilent?: boolean;
    /** Whether AWS rejected the proof that the saved state produced. If so, the provider must obtain a new proof. */
    readonly isRejected?: boolean;
}

/** Keycloak, ADFS, Okta or an OpenID Connect provider. */
export interface IdentityProvider {
    /**
     * Signs in once. It does not prompt the user if the session is still valid.
     * @param signal aborts the sign-in, for example when the calling tool has exited
     * @throws SignInFailed
     */
    readonly signIn: (
        prompter: Prompter,
        signal: AbortSignal,
        session?: ProviderSession,
    ) => Promise<IdentityProof>;
}
