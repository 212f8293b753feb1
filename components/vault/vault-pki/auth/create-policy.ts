/** Declares one of VaultPki's ACL policies. */
import type * as Vault from "@pulumi/vault";
import type { PkiContext } from "../context";
import { loadVault } from "../vault";

export function createPolicy(
    name: string,
    suffix: string,
    { chain, takeover, policies }: PkiContext,
): Vault.Policy {
    const policy = policies.find((each) => each.suffix === suffix);
    if (policy === undefined) throw new Error(`the policy ${suffix} is not listed`);
    const args = { name: policy.name, policy: policy.rules };
    return chain.create(loadVault().Policy, `${name}-${suffix}`, args, takeover.policyOptions(policy));
}
