/** Declares the mount of Vault's AppRole auth method for the VaultPki component. */
import { findOutputs } from "../../../shared/state/find-deployment";
import type { PkiContext } from "../context";
import { loadVault } from "../vault";
import { markAsOwned } from "../takeover";
import { applyTakeover } from "../transforms";

const VAULT_DEFAULT_MAX_LEASE_HOURS = 768;

export function declareAuthMount(context: PkiContext): void {
    const { authMount, certManager, snapshot, drill } = context.settings;
    // `certManager`, `snapshot` and `drill` (the test restore of a snapshot) are the mount's optional AppRoles.
    const maxTtlSeconds = Math.max(...[certManager, snapshot, drill].map((role) => role?.secretIdTtl ?? 0));
    // Vault silently caps a secret id's TTL at the mount's maximum lease, so raise that maximum if necessary. Use whole
    // hours, because Pulumi's Vault provider reads the maximum back in hours.
    const hours = Math.ceil(maxTtlSeconds / 3_600);
    const tune = hours > VAULT_DEFAULT_MAX_LEASE_HOURS ? { tune: { maxLeaseTtl: `${hours}h` } } : {};
    const description = markAsOwned(context, "AppRoles of an issuing authority");
    const args = { type: "approle", path: authMount, description, ...tune };
    const options = applyTakeover(context.takeover, "authMount");
    context.chain.create(loadVault().AuthBackend, `${context.name}-auth`, args, options);
}

/**
 * Stops managing the mount, for `enableAuthMount: false`. If an earlier update enabled the mount, omitting the resource
 * would delete the mount and all its roles. So the resource stays declared, but is never changed or deleted.
 */
export async function releaseAuthMount({ name, parent, readChildren }: PkiContext): Promise<void> {
    const path = findOutputs(await readChildren(), "auth")?.path;
    if (typeof path !== "string") return;
    const { AuthBackend } = loadVault();
    new AuthBackend(
        `${name}-auth`,
        { type: "approle", path },
        { parent, retainOnDelete: true, ignoreChanges: ["description", "tune"] },
    );
}
