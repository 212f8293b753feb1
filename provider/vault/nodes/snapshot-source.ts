/** Checks that a pre-upgrade snapshot comes from the Vault cluster whose nodes are about to be replaced. */
import { PortcullisError } from "../../shared/errors";
import { ADOPT_CLUSTER_VARIABLE } from "../../shared/settings/adopted-cluster";
import { nameArgument } from "../../shared/text/naming";
import type { SealStatus } from "../client/node-status";

/** The cluster whose nodes are to be replaced. */
export interface ExpectedCluster {
    /** The cluster's name in the nodes' configuration. */
    readonly cluster: string;
    /** The cluster's id. Absent until the first snapshot records it. */
    readonly clusterId?: string | undefined;
}

/**
 * Throws if the node at `address` is empty, or belongs to another cluster. Compares ids, or names if no id is recorded
 * yet. A sealed node reports no id and no name, so it passes this check; the snapshot then fails anyway.
 * @param adoptedId the value of PORTCULLIS_ADOPT_CLUSTER: a cluster id that is always accepted
 */
export function assertSnapshotSource(
    { cluster, clusterId }: ExpectedCluster,
    address: string,
    { initialized, cluster_id: actualId, cluster_name: actualName }: SealStatus,
    adoptedId: string | undefined,
): void {
    const errorFields = { code: "AmbiguousMatch", property: "upgrades.address" } as const;
    const addressRemedy = `Correct ${nameArgument("upgrades.address")}, or the DNS name or tunnel that leads there.`;
    if (!initialized) {
        const problem = `The node at ${address} is not initialised, so it has no data of the cluster "${cluster}".`;
        throw new PortcullisError({ ...errorFields, problem, remedy: addressRemedy });
    }
    if (actualId === undefined || actualId === adoptedId) return;
    if (clusterId === undefined ? actualName === cluster : actualId === clusterId) return;
    const expected = clusterId === undefined ? `"${cluster}"` : `"${cluster}" (${clusterId})`;
    throw new PortcullisError({
        ...errorFields,
        problem: `The cluster at ${address} is "${actualName ?? ""}" (${actualId}), but the nodes to be replaced are those of ${expected}.`,
        remedy: `${addressRemedy} If these nodes now hold that cluster, run this once with ${ADOPT_CLUSTER_VARIABLE}=${actualId}.`,
    });
}
