/** Checks VaultCluster's arguments as its constructor does, without declaring anything. */
import { findArgFailures, parseArgs } from "../../../../../components/shared/arguments/parse-args";
import type { Guard } from "../../../../../components/shared/pulumi/guard";
import type { VaultClusterArgs } from "../../../../../components/vault/vault-cluster/args";
import { planCluster } from "../../../../../components/vault/vault-cluster/plan";
import { createClusterSchema } from "../../../../../components/vault/vault-cluster/schema";
import { CLUSTER, clusterArgs } from "../../../../support/vault/cluster/cluster-arguments";

const guard: Guard = (work) => Promise.resolve(work());
const schema = createClusterSchema(CLUSTER);

export const UNCHECKED_TLS = { certificate: "", privateKey: "", authorities: "" };

export function parseAndPlan(name: string, args: VaultClusterArgs, now?: Date) {
    const parsed = parseArgs({ kind: "VaultCluster", name, guard }, args, createClusterSchema(name, now));
    return { ...planCluster(name, parsed), egressCidrs: parsed.egressCidrs };
}

/** Lists the faults of the usual arguments with these changes. */
export function findFaults(changes: object) {
    return findArgFailures("VaultCluster", { ...clusterArgs(UNCHECKED_TLS), ...changes }, schema);
}
