/** Chooses the remedy (the advice in an error message) for each known error of the OUTSCALE API. */
import { noProxyVariable, type ProxyName } from "../../shared/https/proxy";
import { locatePage } from "../../shared/manual";
import type { CertificateSummary } from "./identity";
import { classifyRefusal, type RefusalFields } from "./refusal-kind";
import { nameArgument, quoteArgument } from "../../shared/text/naming";

/** The API's error, and the circumstances of the call that caused it. */
export interface RefusalContext extends RefusalFields {
    /** The client certificate that was presented, if any. */
    readonly certificate: CertificateSummary | undefined;
    readonly now: Date;
    /** How far this machine's clock is ahead of the service's; negative if it is behind. */
    readonly clockAheadMs: number | undefined;
    /** The proxy that the call went through, if any. */
    readonly proxy?: ProxyName | undefined;
}

export const WITHOUT_CA_CALLS = `OUTSCALE has removed its calls for CAs, so no CA can be added, renewed or checked any more. Guard the account without certificates: see ${locatePage("docs/operate/outscale.md#leave-certificates")}.`;

const LOCKOUT_ADVICE =
    "If a deployment was interrupted, run `pulumi up` first. If everyone is locked out, run it from a backup address " +
    `(${quoteArgument("backupIpRanges")}); without one, only OUTSCALE Support can restore access.`;
/** OUTSCALE accepts a call within 5 minutes of its timestamp. This tolerance leaves 1 minute for network delay. */
const CLOCK_TOLERANCE_MS = 4 * 60_000;

/**
 * Returns the remedy for an API error. The advice is based on the OUTSCALE user guide: its page on API errors and, for
 * codes 6, 24 and 25, its page on throttling.
 */
export function chooseRemedy(refusal: RefusalContext): string {
    switch (classifyRefusal(refusal)) {
        case "noMatchingRule":
            return `${formatProxyNote(refusal.proxy)}${explainNoMatchingRule(refusal)} See ${locatePage("docs/emergency/locked-out.md")}.`;
        case "unknownKey":
            return (
                "Check whether the key is mistyped, was deleted, or belongs to another region. Do not just try again: " +
                "4 failures in a row block the caller."
            );
        case "badSignature":
            return explainBadSignature(refusal);
        case "permissionDenied":
            return "Allow this call for the EIM user that owns the access key, or use an access key of the root user. The secure mode restricts some calls for every key: then do this in Cockpit, or turn the mode off there.";
        case "removedCall":
            return WITHOUT_CA_CALLS;
        case undefined:
            return chooseRemedyByCode(refusal);
    }
}

function chooseRemedyByCode({ apiCode, status }: RefusalContext): string {
    switch (apiCode) {
        case "11":
            return "Do not try again: the caller is blocked for repeated failed authentications. Ask OUTSCALE Support.";
        case "13":
            return (
                "Stop everything that uses this access key, correct the secret key, and wait: after 4 failed " +
                "authentications in a row the caller is blocked for 1 minute, then longer, up to 10 minutes."
            );
        case "20":
            return "Change the expired password of the account or user in Cockpit, then run again.";
        case undefined:
        default:
            // These codes mean throttling, whatever the status.
            return chooseRemedyByStatus(["6", "24", "25"].includes(apiCode ?? "") ? 429 : status);
    }
}

function formatProxyNote(proxy: ProxyName | undefined): string {
    if (proxy === undefined) return "";
    return (
        `Note that the call went through the proxy ${proxy.origin}, so OUTSCALE saw the proxy's address, not this ` +
        `machine's. Use that address in IP rules and in ${nameArgument("sourceIp")} of ${nameArgument("protect")}, or add the endpoint's host to ` +
        `${noProxyVariable()} to call directly. `
    );
}

function explainNoMatchingRule({ certificate, now }: RefusalContext): string {
    if (certificate === undefined) {
        return (
            "Present a client certificate (x509CertPath and x509KeyPath, or OSC_X509_CLIENT_CERT and " +
            `OSC_X509_CLIENT_KEY), or call from an address that an API access rule admits. ${LOCKOUT_ADVICE}`
        );
    }
    const { subject, notBefore, notAfter } = certificate;
    if (notAfter < now) {
        return `Renew the client certificate: the one presented (${subject}) expired on ${notAfter.toISOString()}. If the stack issued it, run \`pulumi up --refresh=false\`: a refresh calls the account before the renewal. ${LOCKOUT_ADVICE}`;
    }
    if (notBefore > now) {
        return (
            `Wait, or correct this machine's clock: the client certificate presented (${subject}) is not valid ` +
            `before ${notBefore.toISOString()}.`
        );
    }
    return (
        `Check the client certificate presented (${subject}): an API access rule must name the CA that ` +
        `signed it. If the rule lists CNs, they must include the certificate's CN. If the rule lists addresses, they must include this machine's address. The certificate must also ` +
        `allow client authentication. In AccountMfa, ${nameArgument("operator")} chooses another client's certificate. ${LOCKOUT_ADVICE}`
    );
}

function explainBadSignature({ clockAheadMs }: RefusalContext): string {
    if (clockAheadMs !== undefined && Math.abs(clockAheadMs) > CLOCK_TOLERANCE_MS) {
        const minutes = Math.round(Math.abs(clockAheadMs) / 60_000);
        const direction = clockAheadMs > 0 ? "ahead of" : "behind";
        return `Correct this machine's clock: it is ${minutes} minutes ${direction} the service's.`;
    }
    return (
        "Check that the access key and secret key belong together and to the configured region, that the key is " +
        "active, has not expired and, in the secure mode, was made in Cockpit, and that this machine's clock is right. Do not just try again: 4 failures in " +
        "a row block the caller."
    );
}

function chooseRemedyByStatus(status: number): string {
    if (status === 401 || status === 403) {
        return "Check that the access key is active, and that its owner may make this call.";
    }
    if (status === 429 || status === 503) {
        return "Wait, then run again, with fewer parallel operations (`--parallel`) if it keeps happening.";
    }
    if (status === 404) return "Check the endpoint: it should be https://api.<region>.outscale.com/api/v1.";
    if (status >= 300 && status < 400) return "Check the endpoint: the OUTSCALE API itself never redirects.";
    if (status >= 500)
        return "Run again later. If it keeps failing, give the request id to OUTSCALE Support.";
    return "Correct what OUTSCALE reports, then run again.";
}
