/** Checks that a Vault address still leads to the cluster that this stack initialised, by comparing cluster ids. */
import { PortcullisError } from "../../shared/errors";
import { isKnown } from "../../engine/inputs";
import type { Context, PlannedInputs } from "../../engine/resource";
import { locatePage } from "../../shared/manual";
import { closeAfter } from "./calls";
import type { VaultClientOptions, VaultTarget } from "./client";
import { readSealStatus, type SealStatus } from "./node-status";
import type { VaultAccess } from "./connect";
import type { VaultInitializationInputs } from "../initialization/inputs";
import type { VaultInitializationState } from "../initialization/state";
import { findInitialisedStatus } from "../initialization/init-call";
import { quoteArgument } from "../../shared/text/naming";

/** One short attempt: a preview must not wait for a cluster that is down or behind a closed tunnel. */
export const PROBE_OPTIONS: VaultClientOptions = { retryWindowMs: 0, timeoutMs: 3_000 };

/**
 * Reads the seal status, which contains the cluster id and needs no token. Returns undefined if the call fails. A
 * preview that has no client certificate (`access.identity`) skips the call, and also returns undefined.
 * @param nodeCount how many connections to try, because a load balancer may route to a new, uninitialised node
 */
export async function probeCluster(
    getAccess: () => VaultAccess,
    target: VaultTarget,
    nodeCount: number,
    isDeployment: boolean,
): Promise<SealStatus | undefined> {
    try {
        const access = getAccess();
        if (access.identity === undefined && !isDeployment) return undefined;
        return await closeAfter(access.open(target, PROBE_OPTIONS), async (server) => {
            const status = await readSealStatus(server);
            return status.initialized ? status : ((await findInitialisedStatus(server, nodeCount)) ?? status);
        });
    } catch (error) {
        // Any later step that needs the cluster fails for the same reason, and reports the error.
        if (error instanceof PortcullisError) return undefined;
        throw error;
    }
}

/**
 * Throws if the program's address leads to a different cluster. This check runs even when no input has changed, because
 * resources that depend on VaultInitialization would otherwise configure the wrong cluster.
 */
export async function verifyCluster(
    state: VaultInitializationState,
    { address, serverName, caCertificatePem }: PlannedInputs<VaultInitializationInputs>,
    context: Context<VaultAccess>,
): Promise<void> {
    const { clusterId, nodes: nodeCount, unfinished } = state;
    const target: PlannedInputs<VaultTarget> = { address, serverName, caCertificatePem };
    if (clusterId === undefined || !isKnown<VaultTarget>(target)) return;
    const status = await probeCluster(() => context.client, target, nodeCount, context.declared.isDeployment);
    if (status === undefined) return;
    assertSameCluster({ clusterId, address: target.address }, status.cluster_id);
    // If an earlier initialisation was interrupted (`unfinished`), this resource's update will complete it.
    if (status.initialized || unfinished !== undefined) return;
    const error = uninitialisedNodeError(target.address, clusterId);
    if (target.address !== state.address) throw error;
    // The address is unchanged, so only warn: the node has no data to harm, and a repair may need a deployment.
    context.log?.(`${error.problem} ${error.remedy}`);
}

/** Throws if both cluster ids are known and differ. A sealed or uninitialised node reports no id. */
export function assertSameCluster(
    { clusterId, address }: Pick<VaultInitializationState, "clusterId" | "address">,
    actualClusterId: string | undefined,
): void {
    if (clusterId === undefined || actualClusterId === undefined || actualClusterId === clusterId) return;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: "address",
        problem: `The cluster at ${address} (${actualClusterId}) is not the one that this stack initialised (${clusterId}). Nothing was changed.`,
        remedy: `Correct ${quoteArgument("address")}, or the DNS name or tunnel that leads there. If you are rebuilding the cluster, restore its snapshot first. To switch the stack to the cluster at this address, run \`pulumi up --replace '**::NAME'\` with this resource's name. The stack then forgets the original cluster's recovery shares. See "Which cluster" in ${locatePage("docs/reference/resources/vault-initialization.md")}.`,
    });
}

function uninitialisedNodeError(address: string, clusterId: string): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        property: "address",
        problem: `The node at ${address} is not initialised, although this stack has initialised the cluster ${clusterId}.`,
        remedy: `Correct ${quoteArgument("address")}, or the DNS name or tunnel that leads there. If the cluster's data is lost, restore its snapshot, or start over: run \`pulumi up --replace '**::NAME'\` with this resource's name.`,
    });
}

/**
 * Guards `sys/init` on an uninitialised node: throws if an interrupted run has already initialised a cluster. The node
 * may be an unrelated server, and initialising it would overwrite that cluster's shares and root token in the state.
 */
export function assertNoEarlierInitialisation(state: VaultInitializationState): void {
    const { address, clusterId, unfinished } = state;
    if (clusterId !== undefined && unfinished?.rootToken !== undefined)
        throw uninitialisedNodeError(address, clusterId);
}
