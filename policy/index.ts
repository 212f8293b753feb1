/** Exports the Pulumi policies that a team can enforce on all its stacks with a policy pack. */
import type { Policies } from "@pulumi/policy";
import { createKeyExpiresPolicy, createKeyLifetimePolicy, createKeyEncryptedPolicy } from "./key-policies";
import type { AccessPolicyOptions } from "./options";
import { createPrivateKeyPolicy } from "./private-key-policy";
import { createProtectPolicy } from "./protect-policy";
import { createOpenRulePolicy, createCombinedRulesPolicy } from "./rule-policies";
import { createOpenSubjectPolicy } from "./subject-policy";

export type { AccessEnforcement, AccessPolicyOptions } from "./options";

/**
 * Returns the `policies` for a `PolicyPack`: `no-world-open-rule`, `no-world-open-rules-together`,
 * `access-key-expires`, `access-key-max-lifetime`, `access-key-secret-encrypted`, which check OUTSCALE's rules and keys,
 * also those of its own Pulumi provider; `no-plain-private-key`, which checks all resources; `access-is-protected`, which
 * is off unless `requireProtect` is set; and `no-open-subject`, which checks FederatedCredentials.
 * @throws PortcullisError `InvalidInput` if an option is malformed
 */
export function accessPolicies(options: AccessPolicyOptions = {}): Policies {
    return [
        createOpenRulePolicy(options),
        createCombinedRulesPolicy(options),
        createKeyExpiresPolicy(options),
        createKeyLifetimePolicy(options, () => new Date()),
        createKeyEncryptedPolicy(options),
        createPrivateKeyPolicy(options),
        createProtectPolicy(options),
        createOpenSubjectPolicy(options),
    ];
}
