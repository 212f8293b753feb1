/** Defines the Vault ACL policies for administrators and nodes, and the permissions that administrators must have. */

export const ADMINISTRATOR_POLICY = "portcullis-administrator";
export const NODE_POLICY = "portcullis-node";

/** How long tokens last. Renewals extend an administrator's up to the maximum. */
export const TOKEN_SECONDS = { administrator: 3_600, administratorMax: 8 * 3_600, node: 300 } as const;

/** The mount of the KV secrets engine in which this package records who initialised the cluster. */
export const RECORD_MOUNT = "portcullis";

type Capability = "create" | "read" | "update" | "patch" | "delete" | "list" | "sudo";

export interface PolicyRule {
    readonly path: string;
    readonly capabilities: readonly Capability[];
}

/**
 * Grants everything, including `sudo`, because anyone who can write policies could grant themselves the rest. This is
 * still safer than the root token: the audit log names the administrator, tokens last an hour, and deleting an
 * administrator's login role removes their access.
 */
const ADMINISTRATOR_RULES: readonly PolicyRule[] = [
    { path: "*", capabilities: ["create", "read", "update", "patch", "delete", "list", "sudo"] },
];

/** Lets a node leave the cluster, and detect its removal. On OpenBao 2.6.2, only `sys/step-down` needs `sudo`. */
const NODE_RULES: readonly PolicyRule[] = [
    { path: "sys/storage/raft/configuration", capabilities: ["read"] },
    { path: "sys/storage/raft/autopilot/state", capabilities: ["read"] },
    { path: "sys/storage/raft/remove-peer", capabilities: ["update"] },
    { path: "sys/step-down", capabilities: ["update", "sudo"] },
];

/** The HCL text of each policy, by name. */
export const POLICIES: Readonly<Record<string, string>> = {
    [ADMINISTRATOR_POLICY]: formatPolicy(ADMINISTRATOR_RULES),
    [NODE_POLICY]: formatPolicy(NODE_RULES),
};

export function formatPolicy(rules: readonly PolicyRule[]): string {
    return rules
        .map(
            ({ path, capabilities }) =>
                `path ${JSON.stringify(path)} {\n  capabilities = [${capabilities.map((capability) => JSON.stringify(capability)).join(", ")}]\n}\n`,
        )
        .join("\n");
}

/** Verified for an administrator before the root token is revoked. `example` stands for any name. */
export const REQUIRED_PERMISSIONS: readonly PolicyRule[] = [
    { path: `${RECORD_MOUNT}/initialization`, capabilities: ["create", "read", "update", "delete"] },
    {
        path: `sys/policies/acl/${ADMINISTRATOR_POLICY}`,
        capabilities: ["create", "read", "update", "delete"],
    },
    { path: "sys/mounts/example", capabilities: ["create", "read", "update", "delete", "sudo"] },
    { path: "sys/auth/example", capabilities: ["create", "read", "update", "delete", "sudo"] },
    { path: "auth/cert/certs/example", capabilities: ["create", "read", "update", "delete"] },
    { path: "auth/token/revoke-accessor", capabilities: ["update"] },
    { path: "sys/storage/raft/configuration", capabilities: ["read"] },
    { path: "sys/storage/raft/remove-peer", capabilities: ["update"] },
    { path: "sys/storage/raft/autopilot/configuration", capabilities: ["read", "update"] },
    { path: "sys/storage/raft/snapshot", capabilities: ["read", "update"] },
    { path: "sys/step-down", capabilities: ["update", "sudo"] },
];

/**
 * Lists the missing permissions, for example "update on sys/step-down".
 * @param granted the response of `sys/capabilities-self`; a path that it omits has no capabilities
 */
export function findMissingPermissions(
    granted: Readonly<Record<string, readonly string[]>>,
): readonly string[] {
    return REQUIRED_PERMISSIONS.flatMap(({ path, capabilities }) => {
        const actual = granted[path] ?? [];
        if (actual.includes("root")) return [];
        return capabilities
            .filter((capability) => !actual.includes(capability))
            .map((capability) => `${capability} on ${path}`);
    });
}
