/** Builds the HCL of the Vault ACL policies that VaultPki creates. */
import type { PolicyRule } from "../../../../provider/vault/initialization/policies";
import { canaryPath } from "../../../../provider/vault/snapshot/canary-path";

interface Rule extends PolicyRule {
    /** Whether the caller must request response wrapping, with a TTL of at most one day. */
    readonly wrapped?: boolean;
}

/** Allows only signing leaf certificates with one PKI role. It gives no access to keys, issuers or other roles. */
export function buildSignPolicy(signPath: string): string {
    return renderPolicy([{ path: signPath, capabilities: ["update"] }]);
}

/**
 * Allows taking a storage snapshot, reading and writing the canary (a marker entry that identifies the snapshot), and
 * listing the server's configuration. It does not allow a restore, which needs "update" on the snapshot path.
 */
export function buildSnapshotPolicy(canaryMount: string): string {
    return renderPolicy([
        { path: "sys/storage/raft/snapshot", capabilities: ["read"] },
        { path: canaryPath(canaryMount), capabilities: ["create", "read", "update"] },
        ...INVENTORY_RULES,
    ]);
}

/** Allows a drill (a test restore) to check that the restored server contains what was saved. */
export function buildDrillPolicy(canaryMount: string): string {
    return renderPolicy([{ path: canaryPath(canaryMount), capabilities: ["read"] }, ...INVENTORY_RULES]);
}

/** Allows listing mounts, auth methods, policies and namespaces. Listing a PKI's issuers needs no permission. */
const INVENTORY_RULES: readonly Rule[] = [
    { path: "sys/mounts", capabilities: ["read"] },
    { path: "sys/auth", capabilities: ["read"] },
    { path: "sys/policies/acl", capabilities: ["list"] },
    { path: "sys/namespaces", capabilities: ["list"] },
];

export interface AdministeredPaths {
    readonly mount: string;
    readonly authMount: string;
    readonly appRoles: readonly string[];
}

/**
 * Allows inspecting the CA, revoking certificates, and creating response-wrapped AppRole secret ids. It does not allow
 * issuing certificates, or changing the issuer, role and settings, which the Pulumi program manages.
 */
export function buildAdminPolicy({ mount, authMount, appRoles }: AdministeredPaths): string {
    const rolesPath = `auth/${authMount}/role`;
    const listablePaths = ["certs", "certs/revoked", "roles", "issuers", "keys"];
    const readablePaths = ["cert/*", "roles/*", "issuer/*", "config/*", "tidy-status"];
    return renderPolicy([
        ...listablePaths.map((path): Rule => ({ path: `${mount}/${path}`, capabilities: ["list"] })),
        ...readablePaths.map((path): Rule => ({ path: `${mount}/${path}`, capabilities: ["read"] })),
        { path: `${mount}/revoke`, capabilities: ["update"] },
        { path: `${mount}/crl/rotate`, capabilities: ["read", "update"] },
        { path: `${mount}/tidy`, capabilities: ["update"] },
        ...appRoles.flatMap((role): Rule[] => [
            { path: `${rolesPath}/${role}/role-id`, capabilities: ["read"] },
            { path: `${rolesPath}/${role}/secret-id`, capabilities: ["list", "update"], wrapped: true },
            { path: `${rolesPath}/${role}/secret-id-accessor/lookup`, capabilities: ["update"] },
            { path: `${rolesPath}/${role}/secret-id-accessor/destroy`, capabilities: ["update"] },
        ]),
    ]);
}

function renderPolicy(rules: readonly Rule[]): string {
    return rules
        .map(({ path, capabilities, wrapped: requiresWrapping = false }) => {
            const allowed = capabilities.map((capability) => `"${capability}"`).join(", ");
            const wrapping = requiresWrapping
                ? '\n  min_wrapping_ttl = "1m"\n  max_wrapping_ttl = "24h"'
                : "";
            return `path "${path}" {\n  capabilities = [${allowed}]${wrapping}\n}\n`;
        })
        .join("");
}
