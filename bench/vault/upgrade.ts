/** Measures how long writes pause while all five nodes of a Vault cluster are replaced by nodes of the next version. */
import { setTimeout as sleep } from "node:timers/promises";
import { startAgentCluster } from "../../test/support/vault/cluster/vault-agents";
import { refreshInstances } from "../../test/support/vault/cluster/instance-refresh";
import { lost, startWriter } from "../../test/support/vault/cluster/cluster-writer";
import { findMoto } from "../../tools/services/aws/moto";
import { findOpenBao, PREVIOUS_OPENBAO_VERSION } from "../../tools/services/vault/programs";
import type { VaultCluster } from "../../tools/services/vault/vault-cluster";
import { pollUntil } from "../../tools/services/shared/poll";
import type { Benchmark } from "../figure";
import { requireAvailable } from "../scope";

/** The acceptable total of all pauses. The result is the measured total divided by this value. */
const MAX_TOTAL_PAUSE_MS = 1_000;
/** Only the part of a pause beyond this duration counts, since a normal write also takes a few milliseconds. */
const NORMAL_PAUSE_MS = 50;

export const vaultUpgrade: Benchmark = {
    name: "vault-upgrade-gap",
    goal: { atMost: 1 },
    async measure(scope) {
        const oldProgram = requireAvailable(await findOpenBao(PREVIOUS_OPENBAO_VERSION));
        const newProgram = requireAvailable(await findOpenBao());
        const moto = requireAvailable(await findMoto());
        scope.progress.step("starting five nodes of the previous version");
        const testCluster = await startAgentCluster({
            program: oldProgram,
            moto,
            directory: scope.createFolder(),
            pace: 4, // Shortens the waits of the nodes' services to a quarter.
        });
        scope.onClose(() => testCluster.close());
        const { id } = (await testCluster.leader()).node;
        await pollUntil("the active node is protected from scale-in", 30_000, () =>
            Promise.resolve(testCluster.scaling.protectedInstances().has(id)),
        );
        // Writes keys with the prefix "upgrade" in a loop, waiting 0 ms between writes.
        const writer = startWriter(testCluster.cluster, "upgrade", 0);
        scope.progress.step("replacing all nodes while a client writes");
        await refreshInstances(testCluster, { program: newProgram, version: 2 });
        await writer.stop();
        const lostWrites = await lost(testCluster.cluster, writer);
        if (lostWrites.length > 0) throw new Error(`${lostWrites.length} writes were lost`);
        const totalPauseMs = writer.pausesBeyond(NORMAL_PAUSE_MS);
        scope.progress.step("stepping down by hand, for comparison");
        const stepDownMs = await measureStepDown(testCluster.cluster);
        const detail = [
            `${totalPauseMs.toFixed(0)} ms in total`,
            `longest pause ${writer.longestPause().toFixed(0)} ms against ${stepDownMs.toFixed(0)} ms for a bare step-down`,
            `${writer.acknowledged().size} writes`,
            `${writer.refused()} failed`,
        ].join(", ");
        return { ratio: totalPauseMs / MAX_TOTAL_PAUSE_MS, detail };
    },
};

/** Returns the pause of one change of leader, which no upgrade can avoid. */
async function measureStepDown(cluster: VaultCluster): Promise<number> {
    const writer = startWriter(cluster, "step-down", 0);
    try {
        await sleep(1_000);
        await cluster.call("PUT", "sys/step-down");
        await sleep(10_000);
        // A pause counts only once a write has ended it.
        const { size } = writer.acknowledged();
        await pollUntil("writes go on", 60_000, () => writer.acknowledged().size > size);
    } finally {
        await writer.stop();
    }
    return writer.longestPause();
}
