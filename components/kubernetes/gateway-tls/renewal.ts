/** Resolves and validates how long a Gateway's certificate is valid, and when cert-manager renews it. */
import { formatGoDuration } from "../api/durations";
import { describeIssuer, getMaxLifetime, isVaultIssuer, type Issuer } from "../api/issuer";
import { DURATION_FORMAT, tryParseDuration, HOUR_MS, MINUTE_MS } from "../../../provider/shared/duration";
import type { CheckFailure } from "../../../provider/engine/resource";
import { spellArgument } from "../../../provider/shared/text/naming";

/** The user's settings, from a certificate's arguments. */
export interface TimingArgs {
    readonly validity?: string | undefined;
    readonly renewBefore?: string | undefined;
    readonly renewBeforePercentage?: number | undefined;
}

/** The resolved settings. Times are in milliseconds. By default, cert-manager renews with a third of the time left. */
export interface CertificateTiming {
    readonly duration: number;
    readonly renewBefore: number | undefined;
    readonly renewBeforePercentage: number | undefined;
}

const DEFAULT_DURATION = 2_160 * HOUR_MS;
/** Issuers backdate a certificate, Vault by 30s by default, and cert-manager counts that as part of its lifetime. */
const MAX_BACKDATING = HOUR_MS;
/** The minimums that cert-manager's webhook enforces. Source: its pkg/apis/certmanager/v1/const.go. */
const MIN_DURATION = HOUR_MS;
const MIN_RENEW_BEFORE = 5 * MINUTE_MS;

function toMilliseconds(text: string | undefined): number | undefined {
    return text === undefined ? undefined : tryParseDuration(text);
}

export function resolveTiming(args: TimingArgs, issuer: Issuer): CertificateTiming {
    const duration =
        toMilliseconds(args.validity) ??
        Math.min(DEFAULT_DURATION, getMaxLifetime(issuer) ?? DEFAULT_DURATION);
    const renewBefore = toMilliseconds(args.renewBefore);
    if (renewBefore !== undefined) return { duration, renewBefore, renewBeforePercentage: undefined };
    const renewBeforePercentage =
        args.renewBeforePercentage ?? issuer.certificateDefaults?.renewBeforePercentage;
    return { duration, renewBefore: undefined, renewBeforePercentage };
}

/** Validates the settings. Each failure's `property` is a key of `TimingArgs`. */
export function validateCertificateTiming(args: TimingArgs, issuer: Issuer): readonly CheckFailure[] {
    const timing = resolveTiming(args, issuer);
    const validityProblem =
        checkDurationSyntax(args.validity) ?? checkValidity(args, timing.duration, issuer);
    // `renewBefore` can only be compared with a well-formed validity.
    const isValidityWellFormed = checkDurationSyntax(args.validity) === undefined;
    const reasons = {
        validity: validityProblem,
        renewBefore:
            checkDurationSyntax(args.renewBefore) ??
            (isValidityWellFormed ? checkRenewBefore(timing, issuer) : undefined),
        renewBeforePercentage:
            args.renewBefore !== undefined && args.renewBeforePercentage !== undefined
                ? `Cannot be combined with ${spellArgument("renewBefore")}. Remove one of them.`
                : validityProblem === undefined
                  ? checkRenewalMargin(timing)
                  : undefined,
    };
    return listReasons(reasons);
}

function listReasons(reasons: Readonly<Record<string, string | undefined>>): readonly CheckFailure[] {
    return Object.entries(reasons).flatMap(([property, reason]) =>
        reason === undefined ? [] : [{ property, reason }],
    );
}

function checkDurationSyntax(text: string | undefined): string | undefined {
    if (text === undefined || tryParseDuration(text) !== undefined) return undefined;
    return `Invalid duration ${JSON.stringify(text.slice(0, 40))}. Use ${DURATION_FORMAT}.`;
}

function checkValidity(args: TimingArgs, duration: number, issuer: Issuer): string | undefined {
    if (duration < MIN_DURATION) return "Too short. cert-manager requires at least 1h.";
    // Vault and ACME servers grant their maximum instead. Other issuers may reject the request.
    return isVaultIssuer(issuer) || issuer.type === "acme" ? undefined : checkMaxLifetime(args, issuer);
}

function checkMaxLifetime({ validity }: TimingArgs, issuer: Issuer): string | undefined {
    if ((toMilliseconds(validity) ?? 0) <= (getMaxLifetime(issuer) ?? Infinity)) return undefined;
    return `The validity is longer than ${String(issuer.limits?.leafLifetime)}, the maximum of the ${describeIssuer(issuer)}. Use a shorter time, or remove it.`;
}

function checkRenewBefore({ duration, renewBefore }: CertificateTiming, issuer: Issuer): string | undefined {
    if (renewBefore === undefined) return undefined;
    if (renewBefore < MIN_RENEW_BEFORE) return "Too short. cert-manager requires at least 5m.";
    if (renewBefore >= duration)
        return "The renewal time is not shorter than the validity, so the certificate would be renewed endlessly. Use a shorter time.";
    const excess = renewBefore - (getMaxLifetime(issuer) ?? Infinity);
    if (excess >= 0 && excess <= MAX_BACKDATING)
        return `Certificates of the ${describeIssuer(issuer)} last only ${String(issuer.limits?.leafLifetime)}, so they would be renewed endlessly. Remove this setting, or use a shorter time.`;
    if (renewBefore < (toMilliseconds(issuer.limits?.shortestLifetime) ?? Infinity)) return undefined;
    return `${describeShortestLifetime(issuer)}, so this value must be shorter. Remove it, or renew by a percentage.`;
}

/** Checks that renewal is at least 5 minutes from both issuance and expiry, as cert-manager's webhook requires. */
function checkRenewalMargin(timing: CertificateTiming): string | undefined {
    const { duration, renewBeforePercentage: percentage } = timing;
    if (percentage === undefined) return undefined;
    if ((duration * Math.min(percentage, 100 - percentage)) / 100 >= MIN_RENEW_BEFORE) return undefined;
    return `With ${percentage}, there are less than 5m before or after the renewal. Use a number nearer to 50, or a longer validity.`;
}

function describeShortestLifetime(issuer: Issuer): string {
    return `Certificates of the ${describeIssuer(issuer)} may last only ${String(issuer.limits?.shortestLifetime)}`;
}

/** Warns about settings that have passed validation. Each `property` is a key of `TimingArgs`. */
export function findTimingWarnings(args: TimingArgs, issuer: Issuer): readonly CheckFailure[] {
    return listReasons({
        validity: checkMaxLifetime(args, issuer),
        renewBefore: findRenewalRisk(resolveTiming(args, issuer), issuer),
    });
}

/** Warns if `renewBefore` may renew a certificate in the first third of the lifetime that it really gets. */
function findRenewalRisk({ duration, renewBefore }: CertificateTiming, issuer: Issuer): string | undefined {
    if (renewBefore === undefined) return undefined;
    const granted = toMilliseconds(issuer.limits?.shortestLifetime) ?? getMaxLifetime(issuer);
    const lifetime = Math.min(duration, granted ?? duration);
    if (renewBefore * 3 <= lifetime * 2) return undefined;
    const effect =
        renewBefore > lifetime
            ? "cert-manager ignores this"
            : "this renews them soon after they are issued, and may reach the issuer's rate limits";
    return `The certificates may last only ${formatGoDuration(lifetime)}, so ${effect}. Remove the setting, or renew by a percentage.`;
}
