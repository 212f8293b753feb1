/** Creates the policies of VaultPki's `workloads`, and describes the JWT roles that VaultAccess creates for them. */
import type * as pulumi from "@pulumi/pulumi";
import { buildServiceAccountName } from "../../vault-backup/jobs/names";
import type { PkiContext } from "../context";
import { DRILL_CIDRS } from "./cidrs";
import type { ParsedPkiArgs } from "../schema";
import { createPolicy } from "../takeover";

/** A service account and what it may do: one of the `roles` of VaultAccess's `workloads`. */
export interface PkiWorkloadRole {
    readonly namespace: string;
    readonly serviceAccount: string;
    /** The names of the role's policies. */
    readonly policies: pulumi.Output<string[]>;
    readonly boundCidrs?: pulumi.Input<pulumi.Input<string>[]>;
    /** These clients sign in for each task, and neither renew nor revoke their tokens. */
    readonly tokenTtl: string;
    readonly tokenMaxTtl: string;
}

/** The roles of cert-manager and VaultBackup's jobs. */
export type PkiWorkloadRoles = {
    /** May request leaves, and nothing else. Only present with `workloads`. */
    readonly sign: PkiWorkloadRole;
    /** May take snapshots, and write the canary. Only present with `workloads.backup`. */
    readonly snapshot: PkiWorkloadRole;
    /** May compare a restored server with what was saved. Only present with `workloads.backup`. */
    readonly drill: PkiWorkloadRole;
};

const LIFETIMES = { tokenTtl: "10m", tokenMaxTtl: "10m" };

type RoleName = keyof PkiWorkloadRoles;

/** The role that does the work of each AppRole. */
export const APP_ROLE_SUCCESSORS = { certManager: "sign", snapshot: "snapshot", drill: "drill" } as const;

/** Returns the suffix of the resource name of a role's policy. */
export function getWorkloadPolicySuffix(role: RoleName): string {
    return `jwt-${role}-policy`;
}

/** The policies are separate from those of the AppRoles, so that removing an AppRole does not touch them. */
export function createWorkloadRoles(
    context: PkiContext,
    { certManager, backup, boundCidrs }: NonNullable<ParsedPkiArgs["workloads"]>,
): Partial<PkiWorkloadRoles> {
    const createRole = (role: RoleName, namespace: string, serviceAccount: string, cidrs = boundCidrs) => {
        const policies = createPolicy(context, getWorkloadPolicySuffix(role)).name.apply((name) => [name]);
        return { namespace, serviceAccount, policies, ...LIFETIMES, ...(cidrs && { boundCidrs: cidrs }) };
    };
    const sign = createRole("sign", certManager.namespace, certManager.serviceAccount);
    if (backup === undefined) return { sign };
    return {
        sign,
        snapshot: createRole("snapshot", backup.namespace, buildServiceAccountName(backup.name, "save")),
        drill: createRole(
            "drill",
            backup.namespace,
            buildServiceAccountName(backup.name, "drill"),
            DRILL_CIDRS,
        ),
    };
}
