/** What an Auto Scaling group does to replace nodes: in an instance refresh, and after a spot interruption notice. */
import { setTimeout as sleep } from "node:timers/promises";
import { pollUntil } from "../../../../tools/services/shared/poll";
import type { NodeRelease } from "../../../../tools/services/vault/vault-cluster";
import type { AgentCluster, ServedNode } from "./vault-agents";

/** A node is drained for minutes, and on a busy machine it may then miss several turns to leave. */
const LIMIT = 360_000;
const SPOT_NOTICE_MS = 120_000;

/** Whether the node's service has reported its instance unhealthy. */
export function wantsReplacement({ scaling }: AgentCluster, { node }: ServedNode): boolean {
    return scaling
        .calls()
        .some(
            ({ action, parameters }) => action === "SetInstanceHealth" && parameters.InstanceId === node.id,
        );
}

/**
 * Replaces every node that is there now: those that are not protected first, then each that asks for it. The new instance
 * is in service before the old one ends. Gives the old nodes in their order.
 */
export async function refreshInstances(
    agents: AgentCluster,
    release: NodeRelease,
    onReplaced: () => Promise<void> = () => Promise.resolve(),
): Promise<readonly ServedNode[]> {
    const old = agents.served().filter(({ node }) => node.isRunning());
    const replaced: ServedNode[] = [];
    const left = (): readonly ServedNode[] => old.filter((served) => !replaced.includes(served));
    while (left().length > 0) {
        const isDue = (served: ServedNode): boolean =>
            !agents.scaling.protectedInstances().has(served.node.id) || wantsReplacement(agents, served);
        await pollUntil("a node may be replaced", LIMIT, () => Promise.resolve(left().some(isDue)));
        const [chosen] = left().filter(isDue);
        if (chosen === undefined) continue;
        await launchInService(agents, release);
        agents.scaling.terminate(chosen.node.id);
        await pollUntil(
            `${chosen.node.id} has left`,
            LIMIT,
            () => agents.scaling.getState(chosen.node.id) === "Terminating:Proceed",
        );
        await chosen.destroy();
        replaced.push(chosen);
        await onReplaced();
    }
    return replaced;
}

/** Gives the instance its notice, and ends it two minutes later. Its replacement starts only then, as the slowest does. */
export async function interruptInstance(agents: AgentCluster, served: ServedNode): Promise<void> {
    const noticeMs = SPOT_NOTICE_MS / agents.pace;
    served.metadata.announce({ rebalance: new Date(), interruption: new Date(Date.now() + noticeMs) });
    await sleep(noticeMs);
    await served.destroy();
    await launchInService(agents, {});
}

async function launchInService(agents: AgentCluster, release: NodeRelease): Promise<void> {
    const { node } = await agents.launch(release);
    await pollUntil(`${node.id} has joined`, LIMIT, () => !agents.scaling.isHeld(node.id));
}
