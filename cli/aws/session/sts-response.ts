/** Interprets AWS STS responses: decides whether to retry, and explains why STS refused a request. */
import { readXmlElement } from "../../../provider/aws/api/xml-element";
import { SignInFailed } from "../sign-in/failure";
import { locatePage } from "../../../provider/shared/manual";

export interface StsResponse {
    readonly status: number;
    /** XML. */
    readonly body: string;
}

export interface StsCallContext {
    /** The current time by STS's clock. */
    readonly serviceTime: Date;
    /** The current time by this machine's clock. */
    readonly now: Date;
    /** When the SAML response or ID token was issued, by the identity provider's clock. */
    readonly issued?: Date | undefined;
    readonly role: string;
}

/** AWS rejects requests that are signed by a clock with more skew than this. */
const MAX_LOCAL_SKEW_MS = 5 * 60_000;
/** STS gets a SAML response or ID token right after it is issued, so a larger gap means the issuer's clock is wrong. */
const MAX_PROVIDER_SKEW_MS = 60_000;

export function isRetryable({ status, body }: StsResponse): boolean {
    return (
        status >= 500 ||
        status === 429 ||
        /Throttling|IDPCommunicationError/.test(readXmlElement(body, "Code") ?? "")
    );
}

/** Converts an STS error response into an error with a remedy. */
export function explainStsError(response: StsResponse, context: StsCallContext): SignInFailed {
    const { role } = context;
    const code = readXmlElement(response.body, "Code") ?? `status ${response.status}`;
    const message = sanitizeMessage(readXmlElement(response.body, "Message") ?? "");
    const detail = `${code}${message === "" ? "" : `: ${message}`}`;
    if (/DurationSeconds/i.test(message)) {
        return new SignInFailed(
            "duration",
            `${role} does not allow sessions this long.`,
            "Request a shorter one with `--duration`, or raise the role's maximum session duration.",
        );
    }
    if (/^Expired|not yet valid/i.test(detail)) {
        return findClockError(context) ?? rejectedAssertionError(detail);
    }
    switch (code) {
        case "AccessDenied":
            return new SignInFailed(
                "role",
                `${role} does not exist, or its trust policy does not allow this user to assume it.`,
                "Check the role's trust policy: provider, action and conditions.",
            );
        case "RegionDisabledException":
            return new SignInFailed(
                "settings",
                "STS is not activated for this account in the region.",
                "Choose another region with `--region`, or activate STS in the account's settings.",
            );
        case "InvalidIdentityToken":
        case "IDPRejectedClaim":
            return rejectedAssertionError(detail);
        case "IDPCommunicationError":
            return new SignInFailed(
                "unreachable",
                "AWS cannot reach the identity provider.",
                "Make the issuer reachable from the internet, or sign in with SAML.",
            );
        default:
            if (isRetryable(response)) {
                const problem = `STS is unavailable (${detail}).`;
                return new SignInFailed("unreachable", problem, "Run this again in a minute.");
            }
            return new SignInFailed(
                "answer",
                `STS refused the request for ${role}: ${detail}.`,
                "Correct what STS reports. The request is made from `--role`, `--idp`, `--region` and `--session-name`.",
            );
    }
}

/** Returns an error if the clock of this machine or of the identity provider differs too much from STS's. */
export function findClockError({
    serviceTime,
    now,
    issued = serviceTime,
}: Omit<StsCallContext, "role">): SignInFailed | undefined {
    const [clockOwner, time, maxSkewMs] =
        Math.abs(now.getTime() - serviceTime.getTime()) > MAX_LOCAL_SKEW_MS
            ? (["This machine's", now, MAX_LOCAL_SKEW_MS] as const)
            : (["The identity provider's", issued, MAX_PROVIDER_SKEW_MS] as const);
    const skewMs = time.getTime() - serviceTime.getTime();
    if (Math.abs(skewMs) <= maxSkewMs) return undefined;
    const minutes = Math.max(1, Math.round(Math.abs(skewMs) / 60_000));
    const problem = `${clockOwner} clock is ${minutes} min ${skewMs > 0 ? "ahead of" : "behind"} AWS's.`;
    return new SignInFailed("clock", problem, "Synchronise it with a time server.");
}

function rejectedAssertionError(detail: string): SignInFailed {
    const problem = `STS rejected the identity provider's assertion (${detail}).`;
    return new SignInFailed("proof", problem, chooseRemedy(detail));
}

function chooseRemedy(detail: string): string {
    if (detail.startsWith("Expired"))
        return "Configure the identity provider's assertions and tokens to be valid for at least a minute.";
    if (detail.includes("mandatory signature"))
        return "Configure the identity provider to sign the assertions, not only the response around them.";
    return `Run this again. If it still fails, compare the provider's metadata or keys, audience and recipient with those in the AWS account: see ${locatePage("docs/emergency/locked-out.md")}.`;
}

/** Removes AWS's internal service names from a message, and any long string, which may be the secret token. */
function sanitizeMessage(message: string): string {
    return message
        .replace(/ \(Service: [^)]*\)/, "")
        .replace(/[\w+/=.%-]{60,}/g, "…")
        .replace(/\s+/g, " ")
        .replace(/\.$/, "");
}
