/** Compares the metrics in VaultMonitoring's alerts and dashboard with those that real clusters serve. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "mocha";
import { buildClusterAlerts } from "../../../../components/vault/vault-monitoring/alerts";
import { buildDashboard } from "../../../../components/vault/vault-monitoring/dashboard";
import { PORTS } from "../../../../components/vault/vault-cluster/node/settings";
import { findMoto, startMoto } from "../../../../tools/services/aws/moto";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { startVaultCluster } from "../../../../tools/services/vault/vault-cluster";
import { foundOrSkip } from "../../../support/shared/skip";

const CLUSTER = { name: "main", nodes: 3, selector: { job: "vault" } };

describe("the alerts of a Vault cluster", function () {
    this.timeout(180_000);
    const groups = buildClusterAlerts(CLUSTER, { certificates: [], secretIds: [] }, {});

    for (const [product, find] of [
        ["OpenBao", findOpenBao],
        ["Vault", findVault],
    ] as const)
        it(`and the dashboard ask for metrics that ${product} gives a scraper without a token`, async function () {
            const program = foundOrSkip(this, await find());
            const moto = await startMoto(foundOrSkip(this, await findMoto()));
            const directory = mkdtempSync(join(tmpdir(), "portcullis-metrics-"));
            const asked = JSON.stringify([groups, buildDashboard(CLUSTER)]).match(/vault_\w+(?=\{)/g) ?? [];
            assert.ok(asked.length > 10);
            try {
                const cluster = await startVaultCluster({
                    program,
                    moto,
                    directory,
                    nodes: 3,
                    telemetry: true,
                });
                try {
                    await pollUntil("all are there", 90_000, async () => {
                        const leader = await cluster.leader();
                        const { text } = await leader.request("GET", "sys/metrics?format=prometheus", {
                            port: PORTS.telemetry,
                        });
                        const missing = asked.filter(
                            (metric) => !new RegExp(`^${metric}[{ ]`, "m").test(text),
                        );
                        if (missing.length > 0) throw new Error(`not there: ${missing.join(", ")}`);
                        return true;
                    });
                    const leader = await cluster.leader();
                    for (const node of cluster.nodes().filter((each) => each !== leader)) {
                        const port = PORTS.telemetry;
                        const { text } = await node.request("GET", "sys/metrics?format=prometheus", { port });
                        assert.match(text, /^vault_core_unsealed\S* 1$/m);
                        assert.doesNotMatch(text, /^vault_core_active\S* 1$/m);
                        assert.doesNotMatch(text, /^vault_core_unsealed\S* 0$/m);
                        assert.notEqual((await node.request("GET", "sys/mounts", { port })).status, 200);
                    }
                } finally {
                    await cluster.close();
                }
            } finally {
                await moto.end("SIGKILL");
                rmSync(directory, { recursive: true, force: true });
            }
        });
});
