/** Creates the policies of VaultPki's `workloads`, and describes the JWT roles that VaultAccess creates for them. */
import type * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { isDnsLabel, isSubdomain } from "../../../kubernetes/api/names";
import { DEFAULT_ISSUER_ACCOUNT } from "../../jwt-auth";
import { buildServiceAccountName } from "../../vault-backup/jobs/names";
import type { VaultPkiArgs } from "../args";
import type { PkiContext } from "../context";
import { loadVault } from "../vault";
import { DRILL_CIDRS } from "./cidrs";
import { buildDrillPolicy, buildSignPolicy, buildSnapshotPolicy } from "./policies";
import type { PkiWorkloadsArgs } from "./workload-args";

/** A service account and what it may do: one of the `roles` of VaultAccess's `workloads`. */
export interface PkiWorkloadRole {
    readonly namespace: string;
    readonly serviceAccount: string;
    /** The names of the role's policies. */
    readonly policies: pulumi.Output<string[]>;
    readonly boundCidrs?: pulumi.Input<pulumi.Input<string>[]>;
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

type RoleName = keyof PkiWorkloadRoles;

/** The role that does the work of each AppRole. */
export const APP_ROLE_SUCCESSORS = { certManager: "sign", snapshot: "snapshot", drill: "drill" } as const;

/** Returns the suffix of the resource name of a role's policy. */
export function getWorkloadPolicySuffix(role: RoleName): string {
    return `jwt-${role}-policy`;
}

export interface WorkloadRoleOptions {
    /** A policy is named `<policyPrefix>-jwt-<role>`. */
    readonly policyPrefix: string;
    readonly signPath: string;
    readonly canaryMount: string | undefined;
}

/** The policies are separate from those of the AppRoles, so that removing an AppRole does not touch them. */
export function createWorkloadRoles(
    name: string,
    { certManager = {}, backup, boundCidrs }: PkiWorkloadsArgs,
    { policyPrefix, signPath, canaryMount }: WorkloadRoleOptions,
    { chain }: PkiContext,
): Partial<PkiWorkloadRoles> {
    const { Policy } = loadVault();
    const createPolicy = (role: RoleName, policy: string): pulumi.Output<string[]> => {
        const args = { name: `${policyPrefix}-jwt-${role}`, policy };
        const created = chain.add(
            (opts) => new Policy(`${name}-${getWorkloadPolicySuffix(role)}`, args, opts),
        );
        return created.name.apply((policyName) => [policyName]);
    };
    const networks = boundCidrs === undefined ? {} : { boundCidrs };
    const sign = {
        namespace: certManager.namespace ?? "cert-manager",
        serviceAccount: certManager.serviceAccount ?? DEFAULT_ISSUER_ACCOUNT,
        policies: createPolicy("sign", buildSignPolicy(signPath)),
        ...networks,
    };
    if (backup === undefined || canaryMount === undefined) return { sign };
    return {
        sign,
        snapshot: {
            namespace: backup.namespace,
            serviceAccount: buildServiceAccountName(backup.name, "save"),
            policies: createPolicy("snapshot", buildSnapshotPolicy(canaryMount)),
            ...networks,
        },
        drill: {
            namespace: backup.namespace,
            serviceAccount: buildServiceAccountName(backup.name, "drill"),
            policies: createPolicy("drill", buildDrillPolicy(canaryMount)),
            boundCidrs: DRILL_CIDRS,
        },
    };
}

/** Validates `workloads`, and how it combines with the AppRoles. */
export function validateWorkloads(args: VaultPkiArgs): readonly CheckFailure[] {
    if (args.workloads === undefined) {
        const reason =
            'It is missing. Give `workloads: {}` for a cert-manager that signs in with its service account. For an AppRole, give the networks that it connects from: { boundCidrs: ["10.0.0.0/16"] }.';
        return args.certManager === undefined ? [{ property: "certManager", reason }] : [];
    }
    const { certManager, backup } = args.workloads;
    const names = [
        ["certManager.namespace", certManager?.namespace, isDnsLabel],
        ["certManager.serviceAccount", certManager?.serviceAccount, isSubdomain],
        ["backup.name", backup?.name, isDnsLabel],
        ["backup.namespace", backup?.namespace, isDnsLabel],
    ] as const;
    const failures = names
        .filter(([, text, isValid]) => text !== undefined && !isValid(text))
        .map(([field]) => ({
            property: `workloads.${field}`,
            reason: "Invalid name in Kubernetes. Use lower-case letters, digits and hyphens.",
        }));
    const canaryMounts = new Set([backup?.canaryMount, args.snapshot?.canaryMount]);
    if (canaryMounts.size > 1 && !canaryMounts.has(undefined)) {
        failures.push({
            property: "workloads.backup.canaryMount",
            reason: "It differs from snapshot.canaryMount, but there is only one canary. Give the same path.",
        });
    }
    for (const property of ["certManager", "snapshot", "drill"] as const) {
        if (!/^jwt-(sign|snapshot|drill)$/i.test(args[property]?.name ?? "")) continue;
        failures.push({
            property: `${property}.name`,
            reason: "Its policy would have the same name as one of `workloads`. Use another name.",
        });
    }
    return failures;
}
