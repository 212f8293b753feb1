/** Defines the error of a failed AWS sign-in, with a distinct exit code for each reason. */
import { PortcullisError, type ErrorCode } from "../../../provider/shared/errors";
import { shellQuote } from "../../../provider/shared/text/shell-quote";

/** The error code and the exit code of `portcullis credentials` for each reason. These codes never change. */
export const FAILURE_REASONS = {
    /** A setting is missing or invalid. */
    settings: { code: "InvalidConfiguration", exitCode: 2 },
    /** The sign-in needs input, but the user cannot be prompted or did not respond. */
    noTerminal: { code: "InvalidConfiguration", exitCode: 3 },
    /** The identity provider rejected the user name and password. */
    wrongPassword: { code: "ServiceError", exitCode: 4 },
    /** The second factor is not set up, was wrong, or works only in a browser. */
    secondFactor: { code: "ServiceError", exitCode: 5 },
    /** The user may not assume the role, or has several roles and chose none. */
    role: { code: "InvalidConfiguration", exitCode: 6 },
    /** STS does not allow sessions this long. */
    duration: { code: "InvalidConfiguration", exitCode: 7 },
    /** STS rejected the SAML response or ID token: it has expired, has an unknown signer, or has the wrong audience. */
    proof: { code: "ServiceError", exitCode: 8 },
    /** The clock of this machine or of the identity provider differs from AWS's. */
    clock: { code: "InvalidConfiguration", exitCode: 9 },
    /** The identity provider, STS or a proxy did not respond, or is temporarily unavailable. */
    unreachable: { code: "Unreachable", exitCode: 10 },
    /** The identity provider or STS sent an unexpected response. */
    answer: { code: "ServiceError", exitCode: 11 },
    /** Another process has been signing in for too long. */
    busy: { code: "Unreachable", exitCode: 12 },
} as const satisfies Readonly<Record<string, { readonly code: ErrorCode; readonly exitCode: number }>>;

export type FailureReason = keyof typeof FAILURE_REASONS;

/** A failure to get credentials. Its message is one line, with no password, code, assertion, token or cookie. */
export class SignInFailed extends PortcullisError {
    constructor(
        public readonly reason: FailureReason,
        problem: string,
        remedy: string,
        options: { readonly property?: string; readonly cause?: unknown } = {},
    ) {
        super({ code: FAILURE_REASONS[reason].code, problem, remedy, ...options });
        this.name = "SignInFailed";
    }
}

/** The user was asked, and gave no answer. */
export class PromptCancelled extends SignInFailed {
    /** @param isDialog whether an askpass program asked, and not the terminal */
    constructor(
        question: string,
        public readonly isDialog: boolean,
    ) {
        super(
            "noTerminal",
            `No ${question} was given.`,
            `Run this again${isDialog ? " in half a minute" : ""}, and enter it.`,
        );
    }
}

/** The failure of a silent attempt that would need the user. */
export function signInExpiredError(): SignInFailed {
    return new SignInFailed("noTerminal", "The saved sign-in has expired.", "Run this again.");
}

export function adviseLogin(profile: string | undefined): string {
    return `Run \`portcullis credentials login --profile ${profile === undefined ? "<name>" : shellQuote(profile)}\` in a terminal, which saves the session.`;
}
