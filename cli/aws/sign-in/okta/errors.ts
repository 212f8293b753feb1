/** Turns Okta's sign-in failures into errors with a remedy: https://developer.okta.com/docs/reference/error-codes/ */
import { wrongCodeError } from "../authenticators";
import { SignInFailed } from "../failure";
import { toShortLine } from "../../../../provider/shared/text/one-line";
import type { OktaErrorResponse } from "./response";
import { factorSetupError, newPasswordError } from "../required-actions";

/** Returns the error for a response that has an `errorCode`. `device` names the authenticator of a one-time code. */
export function oktaApiError(
    { errorCode, errorSummary = "" }: OktaErrorResponse,
    status: number,
    host: string,
    device?: string,
): SignInFailed {
    switch (errorCode) {
        case "E0000004":
            return new SignInFailed(
                "wrongPassword",
                `${host} rejected this user name and password.`,
                "Check both, and run again. Too many failed attempts lock the account.",
            );
        case "E0000068":
            return wrongCodeError(host, device);
        default:
            return new SignInFailed(
                "answer",
                `${host} refused the sign-in with ${toShortLine(errorCode)} (status ${status}): "${toShortLine(errorSummary)}"`,
                "On Okta Identity Engine, the organisation's policies may block sign-in through the Authentication API: sign in with OpenID Connect instead.",
            );
    }
}

/** Returns the error for a transaction (Okta's term for a sign-in) or push notification that yielded no session. */
export function transactionError(status: string, host: string): SignInFailed {
    switch (status) {
        case "PASSWORD_EXPIRED":
            return newPasswordError(host);
        case "LOCKED_OUT":
            return new SignInFailed(
                "wrongPassword",
                `The account is locked at ${host}.`,
                "Unlock it in a browser, or ask an administrator to unlock it.",
            );
        case "MFA_ENROLL":
        case "MFA_ENROLL_ACTIVATE":
            return factorSetupError(host);
        case "REJECTED":
            return new SignInFailed(
                "secondFactor",
                `The sign-in at ${host} was rejected on the phone.`,
                "If you started this sign-in, run again and approve it.",
            );
        case "TIMEOUT":
            return new SignInFailed(
                "secondFactor",
                `The sign-in at ${host} was not approved on the phone in time.`,
                "Run again and approve the sign-in.",
            );
        default:
            return new SignInFailed(
                "answer",
                `${host} ended the sign-in with ${toShortLine(status)}.`,
                "Sign in with a browser to see what it requires.",
            );
    }
}

export function notOktaError(status: number, host: string): SignInFailed {
    return new SignInFailed(
        "answer",
        `${host} does not respond like Okta (status ${status}).`,
        "Set --url to the embed link of the AWS app: `https://<organisation>.okta.com/home/amazon_aws/…`.",
    );
}
