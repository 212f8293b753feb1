/** Refuses a drill (a test restore) whose server could revoke leases or rotate passwords in other systems. */
import type { InventorySpan } from "../../../../provider/vault/snapshot/inventory";
import { getInventorySpan, type Manifest } from "../../../../provider/vault/snapshot/manifest";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";

/** Engines that touch only Vault's storage. `ssh` qualifies: OpenBao and Vault 1.13+ have no dynamic keys. */
const SELF_CONTAINED_ENGINES: ReadonlySet<string> = new Set([
    "agent_registry",
    "cubbyhole",
    "generic",
    "identity",
    "kmip",
    "kv",
    "pki",
    "ssh",
    "system",
    "totp",
    "transform",
    "transit",
    "ns_agent_registry",
    "ns_cubbyhole",
    "ns_identity",
    "ns_system",
]);

/** Auth methods that change nothing elsewhere. `azure` is not one: on a timer, it deletes the passwords it has replaced. */
const PASSIVE_AUTH_METHODS: ReadonlySet<string> = new Set(
    "alicloud approle aws cert cf gcp github jwt kerberos kubernetes ldap oci oidc okta radius token userpass".split(
        " ",
    ),
);

/**
 * Lists the mounts that may act on other systems, such as "database/ (database)". Every type counts unless it is
 * known to be harmless. Every namespace counts too, because the snapshot's manifest (the JSON file that describes
 * the snapshot) does not record the mounts inside namespaces.
 */
export function listExternalMounts(inventories: InventorySpan): readonly string[] {
    const externalMounts = inventories.flatMap(({ mounts, auth, namespaces }) => [
        ...Object.entries(mounts)
            .filter(([, type]) => !SELF_CONTAINED_ENGINES.has(type))
            .map(([path, type]) => `${path} (${type})`),
        ...Object.entries(auth)
            .filter(([, type]) => !PASSIVE_AUTH_METHODS.has(type))
            .map(([path, type]) => `auth/${path} (${type})`),
        ...namespaces.map((name) => `${name} (namespace)`),
    ]);
    return [...new Set(externalMounts)].sort();
}

/**
 * Throws if the drill could damage production. A restored server revokes the leases that have expired since the
 * snapshot was saved, although production may have renewed them.
 * @param isolated whether the user confirms that the server can reach only S3, STS and KMS
 */
export function assertNoExternalEffects(manifest: Manifest, isolated: boolean): void {
    if (isolated) return;
    const remedy = "Run the drill on a network that can reach only S3, STS and KMS, and set --isolated.";
    if (manifest.serverVersion.includes("+ent")) {
        throw new SnapshotRefused(
            "The snapshot is from Vault Enterprise. A restored server would resume replication, secrets sync, rotations and automated snapshots, none of which the manifest records. Nothing was started.",
            remedy,
        );
    }
    const inventories = getInventorySpan(manifest);
    if (inventories === undefined) {
        throw new SnapshotRefused(
            "The snapshot's manifest does not record its mounts. The mounts may include secrets engines whose leases a restored server would revoke in other systems. Nothing was started.",
            `${remedy} A save records the mounts if its Vault role can read \`sys/mounts\` and \`sys/auth\`, and list policies and namespaces.`,
        );
    }
    const externalMounts = listExternalMounts(inventories);
    if (externalMounts.length === 0) return;
    throw new SnapshotRefused(
        `The snapshot contains mounts that can act on other systems: ${externalMounts.join(", ")}. A restored server would revoke leases there that expired after the save, which production may have renewed, and rotate passwords that production uses. Nothing was started.`,
        remedy,
    );
}
