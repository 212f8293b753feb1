/** Declares the mount of Vault's AppRole auth method for the VaultPki component. */
import type * as pulumi from "@pulumi/pulumi";
import type { ReadChildren } from "../../../shared/state/find-deployment";
import type { PkiContext } from "../context";
import type { VaultPkiSettings } from "../settings";
import { loadVault } from "../vault";

const VAULT_DEFAULT_MAX_LEASE_HOURS = 768;

export function declareAuthMount(
    name: string,
    { authMount, certManager, snapshot, drill }: VaultPkiSettings,
    { chain, takeover }: PkiContext,
): void {
    // `certManager`, `snapshot` and `drill` (the test restore of a snapshot) are the mount's optional AppRoles.
    const maxTtlSeconds = Math.max(...[certManager, snapshot, drill].map((role) => role?.secretIdTtl ?? 0));
    // Vault silently caps a secret id's TTL at the mount's maximum lease, so raise that maximum if necessary. Use whole
    // hours, because Pulumi's Vault provider reads the maximum back in hours.
    const hours = Math.ceil(maxTtlSeconds / 3_600);
    const tune = hours > VAULT_DEFAULT_MAX_LEASE_HOURS ? { tune: { maxLeaseTtl: `${hours}h` } } : {};
    const description = takeover.markAsOwned("AppRoles of an issuing authority");
    const { AuthBackend } = loadVault();
    // The chain makes Pulumi create resources one at a time. `takeover` imports a mount that is already in Vault.
    const args = { type: "approle", path: authMount, description, ...tune };
    chain.create(AuthBackend, `${name}-auth`, args, takeover.importOptions("authMount"));
}

/**
 * Stops managing the mount, for `enableAuthMount: false`. If an earlier update enabled the mount, omitting the resource
 * would delete the mount and all its roles. So the resource stays declared, but is never changed or deleted.
 */
export async function releaseAuthMount(
    name: string,
    parent: pulumi.Resource,
    readChildren: ReadChildren,
): Promise<void> {
    const path = (await readChildren()).find(({ suffix }) => suffix === "auth")?.outputs.path;
    if (typeof path !== "string") return;
    const { AuthBackend } = loadVault();
    new AuthBackend(
        `${name}-auth`,
        { type: "approle", path },
        { parent, retainOnDelete: true, ignoreChanges: ["description", "tune"] },
    );
}
