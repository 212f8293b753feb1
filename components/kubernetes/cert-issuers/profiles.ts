/** Derives an ACME issuer's limits and defaults from its certificate profile (letsencrypt.org/docs/profiles). */
import type { CertificateDefaults, IssuerLimits } from "../api/issuer";
import { tryParseDuration, DAY_MS } from "../../../provider/shared/duration";
import type { LetsEncryptArgs } from "./args";
import type { CertManagerSettings } from "./cert-manager-settings";
import { spellArgument } from "../../../provider/shared/text/naming";

type ProfileArgs = Pick<LetsEncryptArgs, "profile" | "leafLifetime">;

/** The certificate lifetime of each Let's Encrypt profile: `longest` today, `shortest` after announced reductions. */
const PROFILE_LIFETIMES = new Map([
    // "classic" drops to 64 days on 10 February 2027, and to 45 days on 16 February 2028.
    ["classic", { longest: "90d", shortest: "45d" }],
    ["tlsserver", { longest: "45d", shortest: "45d" }],
    ["shortlived", { longest: "160h", shortest: "160h" }],
]);

/** Checks whether an ACME directory URL belongs to Let's Encrypt. Undefined means the default: Let's Encrypt. */
export function isLetsEncrypt(server: string | undefined): boolean {
    return server === undefined || /^https:\/\/[\w-]+\.api\.letsencrypt\.org\//.test(server);
}

export function getAcmeLimits(
    { zones, profile = "classic", leafLifetime }: ProfileArgs & Pick<LetsEncryptArgs, "zones">,
    server: string | undefined,
): IssuerLimits {
    const nameLimits = { domains: zones, allowWildcards: true, allowBareDomains: true };
    if (!isLetsEncrypt(server)) return { ...nameLimits, leafLifetime: leafLifetime ?? "90d" };
    const lifetimes = PROFILE_LIFETIMES.get(profile);
    const longest = leafLifetime ?? lifetimes?.longest ?? "90d";
    const shortest = lifetimes?.shortest ?? longest;
    return {
        ...nameLimits,
        leafLifetime: longest,
        shortestLifetime: toMilliseconds(shortest) < toMilliseconds(longest) ? shortest : longest,
        allowClientAuth: false,
    };
}

/**
 * Returns the renewal time that Let's Encrypt recommends: when a third of the lifetime is left, or half if the lifetime
 * is under ten days. Returns undefined before cert-manager 1.17, because 1.16.0 to 1.16.2 miscalculate
 * `renewBeforePercentage`.
 */
export function getAcmeCertificateDefaults(
    { leafLifetime }: IssuerLimits,
    { minor }: Pick<CertManagerSettings, "minor">,
): CertificateDefaults | undefined {
    if (minor < 17) return undefined;
    return { renewBeforePercentage: toMilliseconds(leafLifetime ?? "90d") < 10 * DAY_MS ? 50 : 33 };
}

/** Returns an error message if the profile cannot be used at Let's Encrypt. */
export function findProfileProblem({ profile, leafLifetime }: ProfileArgs): string | undefined {
    if (profile === undefined || PROFILE_LIFETIMES.has(profile)) return undefined;
    if (profile === "tlsclient")
        return "Let's Encrypt discontinued this profile on 8 July 2026. Remove it, and use a Vault issuer for client certificates.";
    if (leafLifetime !== undefined) return undefined;
    return `Unknown profile of Let's Encrypt. Use "classic", "tlsserver" or "shortlived". For a newer one, also set ${spellArgument("leafLifetime")}.`;
}

function toMilliseconds(duration: string): number {
    return tryParseDuration(duration) ?? 0;
}
