/** Counts the writes that are refused while nodes leave a Vault cluster behind a load balancer that lags. */
import {
    isHandOverRefusal,
    writeDuring,
    type WriteResults,
} from "../../test/support/vault/cluster/balanced-clients";
import { interruptInstance, refreshInstances } from "../../test/support/vault/cluster/instance-refresh";
import { startAgentCluster, type AgentsOptions } from "../../test/support/vault/cluster/vault-agents";
import { findMoto } from "../../tools/services/aws/moto";
import { findHaproxy } from "../../tools/services/vault/haproxy";
import { findOpenBao, findVault, PREVIOUS_OPENBAO_VERSION } from "../../tools/services/vault/programs";
import { keepConfiguration } from "../../tools/services/vault/vault-cluster";
import type { Benchmark } from "../figure";
import { requireAvailable, type Scope } from "../scope";

type Program = AgentsOptions["program"];

const LAG_SECONDS = [20, 60];

export const leavingOpenBao = defineBenchmark("vault-leaving-openbao", async () => [
    requireAvailable(await findOpenBao(PREVIOUS_OPENBAO_VERSION)),
    requireAvailable(await findOpenBao()),
]);

export const leavingVault = defineBenchmark("vault-leaving-vault", async () => {
    const program = requireAvailable(await findVault());
    return [program, program];
});

/** The figure is the number of refused writes. `findPrograms` gives the servers before and after the upgrade. */
function defineBenchmark(name: string, findPrograms: () => Promise<readonly [Program, Program]>): Benchmark {
    return {
        name,
        goal: { atMost: 0 },
        async measure(scope) {
            const programs = await findPrograms();
            scope.progress.step("two spot notices and an upgrade, behind each balancer");
            const runs = await Promise.allSettled(LAG_SECONDS.map((lag) => runEvents(scope, programs, lag)));
            const events = runs.flatMap((run) => {
                if (run.status === "rejected") throw run.reason;
                return run.value;
            });
            return {
                ratio: events.reduce((sum, { refusals }) => sum + refusals.length, 0),
                detail: events.map(describeEvent).join("; "),
            };
        },
    };
}

/** Runs three nodes at their real pace. Throws if an acknowledged write is lost. */
async function runEvents(
    scope: Scope,
    [program, next]: readonly [Program, Program],
    lagSeconds: number,
): Promise<readonly (WriteResults & { readonly title: string })[]> {
    const agents = await startAgentCluster({
        program,
        moto: requireAvailable(await findMoto()),
        directory: scope.createFolder(),
        nodes: 3,
        cluster: { change: keepConfiguration, autopilot: { server_stabilization_time: "10s" } },
        balancer: { haproxy: requireAvailable(await findHaproxy()), lagMs: lagSeconds * 1_000 },
    });
    scope.onClose(() => agents.close());
    const events = {
        follower: async () => {
            const [follower] = await agents.followers();
            if (follower === undefined) throw new Error("There is no follower to interrupt.");
            await interruptInstance(agents, follower);
        },
        leader: async () => interruptInstance(agents, await agents.leader()),
        upgrade: () => refreshInstances(agents, { program: next, version: 2 }),
    };
    const results = [];
    for (const [event, work] of Object.entries(events)) {
        const written = await writeDuring(agents.cluster, await agents.waitForBalancer(), event, work);
        if (written.lost.length > 0) throw new Error(`${written.lost.length} writes were lost`);
        results.push({ ...written, title: `${lagSeconds} s, ${event}` });
    }
    return results;
}

function describeEvent({ title, acknowledged, refusals }: WriteResults & { readonly title: string }): string {
    const count = `${title}: ${refusals.length} of ${acknowledged + refusals.length}`;
    if (refusals.length === 0) return count;
    const times = refusals.map(({ time }) => time);
    const seconds = ((Math.max(...times) - Math.min(...times)) / 1_000).toFixed(1);
    const others = refusals.filter(({ response }) => !isHandOverRefusal(response)).length;
    return `${count} within ${seconds} s, ${others === 0 ? "all" : `${others} not`} for the change of leader`;
}
