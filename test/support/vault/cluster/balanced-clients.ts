/** Clients that write through a load balancer, and try each write once. */
import { Agent } from "node:https";
import { sendVaultRequest, type VaultHttpResponse } from "../../../../tools/services/vault/vault-calls";
import type { VaultCluster } from "../../../../tools/services/vault/vault-cluster";
import { lost, startWriter } from "./cluster-writer";

export interface Refusal {
    /** In milliseconds of `performance.now()`. */
    readonly time: number;
    /** The status is 0 if there was no response. */
    readonly response: Pick<VaultHttpResponse, "status" | "text">;
}

export interface WriteResults {
    readonly acknowledged: number;
    readonly refusals: readonly Refusal[];
    /** The keys that were acknowledged, and that the cluster does not have. */
    readonly lost: readonly string[];
}

/** Whether each client keeps its connection. */
const CLIENTS = [false, true, true];
const PAUSE_MS = 100;

/** Returns whether this is a server's answer to a request that was under way while the leadership changed hands. */
export function isHandOverRefusal({ status, text }: Refusal["response"]): boolean {
    return status === 307 || /active cluster node not found|no active Vault instance found/.test(text);
}

/** Writes during the work with three clients. One connects anew for each write, and two keep their connections. */
export async function writeDuring(
    cluster: VaultCluster,
    balancerUrl: string,
    prefix: string,
    work: () => Promise<unknown>,
): Promise<WriteResults> {
    const refusals: Refusal[] = [];
    const agents = CLIENTS.map((keepAlive) => new Agent({ keepAlive }));
    const writers = agents.map((agent, index) => {
        const write = async (key: string, value: string): Promise<boolean> => {
            const response = await sendVaultRequest(`${balancerUrl}/v1/secret/data/${key}`, "PUT", {
                token: cluster.token,
                body: { data: { value } },
                ca: cluster.tls.authorities,
                servername: cluster.tls.serverName,
                agent,
            }).catch((error: unknown) => ({ status: 0, text: String(error) }));
            if (response.status !== 200) refusals.push({ time: performance.now(), response });
            return response.status === 200;
        };
        return startWriter({ write }, `${prefix}-${index}`, PAUSE_MS);
    });
    try {
        await work();
    } finally {
        await Promise.all(writers.map((writer) => writer.stop()));
        for (const agent of agents) agent.destroy();
    }
    return {
        acknowledged: writers.reduce((sum, writer) => sum + writer.acknowledged().size, 0),
        refusals,
        lost: (await Promise.all(writers.map((writer) => lost(cluster, writer)))).flat(),
    };
}
