/** Lists what OUTSCALE does not document, and the emulator can answer in more than one way. */
import type { ApiAccessPolicyRecord } from "./state/state";

export interface Assumptions {
    /** Whether the secure mode needs a CA in every rule, as the user guide says of a trusted session. */
    secureModeNeedsCa: boolean;
    /** The calls that the secure mode refuses to an access key, as it does for a missing permission. */
    restrictedCalls: readonly string[];
    /** What OUTSCALE has removed: the four calls for CAs, or with them the acceptance of every certificate. */
    removed: "nothing" | "calls" | "certificates";
    /** How long a call takes to appear in the API log. */
    logDelayMs: number;
}

export const DEFAULT_ASSUMPTIONS: Readonly<Assumptions> = {
    secureModeNeedsCa: false,
    restrictedCalls: [],
    removed: "nothing",
    logDelayMs: 0,
};

export function needsCaInEveryRule(policy: ApiAccessPolicyRecord, assumptions: Assumptions): boolean {
    return policy.RequireTrustedEnvSecureMode === true
        ? assumptions.secureModeNeedsCa
        : policy.RequireTrustedEnv;
}
