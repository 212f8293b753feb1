/** Creates the AppRole that takes Vault snapshots, and a mount for the canary: a marker written before a snapshot. */
import { createAppRole, type AppRoleAccess, type AppRoleOptions } from "./app-role";
import type { PkiContext } from "../context";
import { CANARY_DESCRIPTION } from "../existing/survey";
import type { SnapshotRoleSettings } from "../settings";
import { loadVault } from "../vault";
import { locatePage } from "../../../../provider/shared/manual";
import { spellArgument } from "../../../../provider/shared/text/naming";

export interface SnapshotRoleOptions extends Pick<AppRoleOptions, "boundCidrs" | "backend"> {
    readonly settings: SnapshotRoleSettings;
}

/** The values that a client needs to sign in and take snapshots. */
export interface SnapshotAccess extends AppRoleAccess {
    /** Path of the canary's mount, for VaultBackup's `vault.canaryMount`: for example "portcullis-canary". */
    readonly canaryMount: string;
}

/** Creates the canary's mount. It is safe to delete, as every snapshot rewrites the canary. */
export function createCanaryMount(name: string, path: string, context: PkiContext): void {
    const { Mount } = loadVault();
    // `chain` creates resources one at a time. `takeover` imports objects that already exist in Vault.
    const { chain, takeover } = context;
    const mountArgs = {
        type: "kv",
        path,
        // KV version 1 keeps no history, which would otherwise grow with every snapshot.
        options: { version: "1" },
        description: takeover.markAsOwned(CANARY_DESCRIPTION),
    };
    chain.add((opts) => new Mount(`${name}-canary`, mountArgs, opts), takeover.importOptions("canaryMount"));
}

export function createSnapshotRole(
    name: string,
    options: SnapshotRoleOptions,
    context: PkiContext,
): SnapshotAccess {
    const { canaryMount } = options.settings;
    return { ...createAppRole(name, { ...options, property: "snapshot" }, context), canaryMount };
}

/** Returns the warning for a snapshot role outside the root namespace, the only one that has `sys/storage`. */
export function formatNamespaceWarning(namespace: string, isAppRole = true): string {
    return `${isAppRole ? "snapshot: An AppRole" : `${spellArgument("workloads.backup")}: A role`} in the namespace "${namespace}" cannot take snapshots: only the root namespace can. Create the snapshot role in the root namespace: see "Namespaces" in ${locatePage("docs/reference/commands/snapshot.md")}.`;
}
