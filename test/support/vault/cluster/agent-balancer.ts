/** Puts the emulated load balancer in front of a cluster on loopback, with the health check that VaultCluster declares. */
import { PORTS } from "../../../../components/vault/vault-cluster/node/settings";
import { HEALTH_CHECK } from "../../../../components/vault/vault-cluster/resources/balancer";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findFreePorts } from "../../../../tools/services/shared/server";
import type { LifecycleState } from "../../../../tools/services/vault/auto-scaling";
import type { Haproxy } from "../../../../tools/services/vault/haproxy";
import { LoadBalancer } from "../../../../tools/services/vault/load-balancer";
import type { VaultCluster } from "../../../../tools/services/vault/vault-cluster";
import type { ClusterNode } from "../../../../tools/services/vault/vault-node";

export interface BalancerChoice {
    readonly haproxy: Haproxy;
    readonly lagMs: number;
}

export interface AgentBalancer {
    /** Registers or deregisters the node, as its group does in this state. */
    readonly follow: (node: ClusterNode, state: LifecycleState) => void;
    /** Waits until new connections go to exactly the running nodes, and returns the balancer's URL. */
    readonly waitForRouting: () => Promise<string>;
    readonly close: () => Promise<void>;
}

const MAX_NODES = 30;

export async function startAgentBalancer(
    cluster: VaultCluster,
    { haproxy, lagMs }: BalancerChoice,
): Promise<AgentBalancer> {
    const listAddresses = () => cluster.nodes().flatMap((node) => (node.isRunning() ? [node.address] : []));
    const [first = ""] = listAddresses();
    const [port = 0] = await findFreePorts(1);
    const balancer = await LoadBalancer.start(haproxy, {
        directory: cluster.directory,
        listen: `127.0.0.1:${port}`,
        // The cluster numbers its nodes within one network.
        addresses: Array.from({ length: MAX_NODES }, (_, index) => first.replace(/\d+$/, `${index + 1}`)),
        targetPort: PORTS.api,
        healthCheck: HEALTH_CHECK,
        lagMs,
    });
    for (const address of listAddresses()) await balancer.setTarget(address, "registered");
    let changes = Promise.resolve();
    return {
        follow: ({ address }, state) => {
            const target =
                state === "InService" ? "registered" : state === "Terminating" ? "draining" : "unused";
            changes = changes.then(() => balancer.setTarget(address, target));
        },
        waitForRouting: async () => {
            await pollUntil("the balancer uses the running nodes", 180_000 + lagMs, () =>
                balancer.isSettledOn(listAddresses()),
            );
            return `https://127.0.0.1:${port}`;
        },
        close: async () => {
            await changes;
            await balancer.close();
        },
    };
}
