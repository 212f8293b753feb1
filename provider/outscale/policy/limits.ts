/** Refuses keys and rules that the account's API access policy forbids, whoever has set it. */
import { PortcullisError } from "../../shared/errors";
import type { OutscaleApi } from "../api/client";
import type { RecordedRule } from "../rule/recorded-rule";
import { readPolicy } from "./account-record";
import { nameArgument } from "../../shared/text/naming";
import { formatSessionEnding, SECURE_MODE_EFFECT, type Policy } from "./trusted-session";

/**
 * Throws if a key with this date (undefined for none) would outlive the maximum, which it may reach exactly.
 * Source: OUTSCALE user guide, "Managing Your API Access Policy".
 * @param action completes "Refused to …"
 */
export function assertWithinMaximum(
    action: string,
    expirationDate: string | undefined,
    { maxAccessKeyExpirationSeconds: seconds }: Policy,
    now: Date,
): void {
    const lifeMs = expirationDate === undefined ? Infinity : Date.parse(expirationDate) - now.getTime();
    if (seconds === 0 || lifeMs <= seconds * 1_000) return;
    const maximum = seconds % 86_400 === 0 ? `${seconds / 86_400}d` : `${seconds}s`;
    throw new PortcullisError({
        code: "InvalidInput",
        problem: `Refused to ${action}: the account's API access policy limits every key to ${maximum}, and this one would ${expirationDate === undefined ? "never expire" : "last longer"}.`,
        remedy: "Give the key a lifetime or a date within that limit, or first raise the limit. This change was not made.",
    });
}

/** @param action completes "Refused to …", for a key that is not trusted */
export function assertWithoutSecureMode(action: string, { secureMode }: Pick<Policy, "secureMode">): void {
    if (secureMode !== true) return;
    throw new PortcullisError({
        code: "InvalidInput",
        problem: `Refused to ${action}: in the account's secure mode, ${SECURE_MODE_EFFECT}.`,
        remedy: `Make the key in Cockpit, and declare it with ${nameArgument("adoptId")} under a new name, or not at all. This change was not made.`,
    });
}

/** Throws if the rule names no CA, and the account has a trusted session, in which every rule must. */
export async function assertRestorable(
    { ruleId, caIds }: Pick<RecordedRule, "ruleId" | "caIds">,
    api: OutscaleApi,
): Promise<void> {
    if (caIds.length > 0) return;
    const policy = await readPolicy(api);
    // Whether the secure mode allows the rule is for OUTSCALE to say.
    if (!policy.requireTrustedEnv || policy.secureMode === true) return;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        problem: `Refused to restore the access rule ${ruleId}: it names no CA, and the account has a trusted session, in which every rule must.`,
        remedy: `To turn the session off, ${formatSessionEnding(policy)}. Then run again. This change was not made.`,
    });
}
