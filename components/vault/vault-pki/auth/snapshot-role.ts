/** Describes the AppRole that takes Vault snapshots, and creates the canary's mount: a marker written before each. */
import type { AppRoleAccess } from "./app-role";
import type { PkiContext } from "../context";
import { CANARY_DESCRIPTION } from "../existing/survey";
import { loadVault } from "../vault";
import { locatePage } from "../../../../provider/shared/manual";
import { spellArgument } from "../../../../provider/shared/text/naming";
import { markAsOwned } from "../takeover";
import { applyTakeover } from "../transforms";

/** The values that a client needs to sign in and take snapshots. */
export interface SnapshotAccess extends AppRoleAccess {
    /** Path of the canary's mount, for VaultBackup's `vault.canaryMount`: for example "portcullis-canary". */
    readonly canaryMount: string;
}

/** Creates the canary's mount. It is safe to delete, as every snapshot rewrites the canary. */
export function createCanaryMount(context: PkiContext, path: string): void {
    const { name, chain, takeover } = context;
    const mountArgs = {
        type: "kv",
        path,
        // KV version 1 keeps no history, which would otherwise grow with every snapshot.
        options: { version: "1" },
        description: markAsOwned(context, CANARY_DESCRIPTION),
    };
    chain.create(loadVault().Mount, `${name}-canary`, mountArgs, applyTakeover(takeover, "canaryMount"));
}

/** Returns the warning for a snapshot role outside the root namespace, the only one that has `sys/storage`. */
export function formatNamespaceWarning(namespace: string, isAppRole = true): string {
    return `${isAppRole ? "snapshot: An AppRole" : `${spellArgument("workloads.backup")}: A role`} in the namespace "${namespace}" cannot take snapshots: only the root namespace can. Create the snapshot role in the root namespace: see "Namespaces" in ${locatePage("docs/reference/commands/snapshot.md")}.`;
}
