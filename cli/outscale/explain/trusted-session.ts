/** Reports what prevents enabling an OUTSCALE trusted session, and who would lose access by enabling it. */
import type { OwnedKey } from "../../../provider/outscale/access-key/account-keys";
import type { AccessRule } from "../../../provider/outscale/lockout/access-decision";
import type { ApiAccessPolicy } from "../../../provider/outscale/api/objects";
import {
    findBlockingKeys,
    findBlockingRules,
    describeBlockingKey,
    describeBlockingRule,
} from "../../../provider/outscale/policy/trusted-session";
import { findLosses, type IdentityAccess } from "./losses";
import type { PolicyReport } from "./report";

/**
 * A trusted session (`RequireTrustedEnv`) has three requirements: the account sets a maximum lifetime for access keys,
 * every key expires within that lifetime, and every API access rule names a CA.
 * Source: OUTSCALE user guide, "Activating a Trusted Session"; UpdateApiAccessPolicy in the API's specification.
 */
export function explainPolicy(
    {
        MaxAccessKeyExpirationSeconds: maxKeySeconds,
        RequireTrustedEnv,
        RequireTrustedEnvSecureMode: secureMode = false,
    }: ApiAccessPolicy,
    rules: readonly AccessRule[],
    keys: readonly OwnedKey[],
    accesses: readonly IdentityAccess[],
    at: Date,
): PolicyReport {
    const noMaximumMessage = "Access keys have no maximum lifetime (MaxAccessKeyExpirationSeconds is 0).";
    return {
        maxAccessKeyExpirationSeconds: maxKeySeconds,
        requireTrustedEnv: RequireTrustedEnv,
        secureMode,
        blockers: [
            ...(maxKeySeconds > 0 ? [] : [noMaximumMessage]),
            ...findBlockingRules(secureMode ? [] : rules).map(describeBlockingRule),
            ...findBlockingKeys(keys, maxKeySeconds, at).map(describeBlockingKey),
        ],
        // Simulate deleting every rule that names no CA, since a trusted session does not allow those rules.
        losses: secureMode
            ? []
            : findLosses(accesses, (rule) => (rule.authorities.length > 0 ? rule : undefined), at),
    };
}
