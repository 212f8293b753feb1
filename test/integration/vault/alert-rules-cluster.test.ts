/** The alerts of VaultMonitoring on time series: when they fire, by Prometheus' own checker. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { buildClusterAlerts, type MonitoredCluster } from "../../../components/vault/vault-monitoring/alerts";
import { alertChecker, type AlertChecker, type Scene, type Series } from "../../support/vault/alert-scenes";
import { foundOrSkip } from "../../support/shared/skip";

const CLUSTER: MonitoredCluster = { name: "main", nodes: 3, selector: { job: "vault" } };
/** The clock of scenes begins at 0. */
const END = new Date("1970-02-10T00:00:00Z");

/** What three nodes tell, the first being active; each value is `0+<value>x<steps>` or what is given. */
function nodes(changes: Readonly<Record<string, string>> = {}): Series {
    const of = (metric: string, node: number): string => `${metric}{job="vault",instance="node-${node}"}`;
    const steady = (value: number): string => `${value}+0x6000`;
    return {
        ...Object.fromEntries([1, 2, 3].map((node) => [of("up", node), steady(1)])),
        ...Object.fromEntries([1, 2, 3].map((node) => [of("vault_core_unsealed", node), steady(1)])),
        ...Object.fromEntries(
            [1, 2, 3].map((node) => [of("vault_core_active", node), steady(node === 1 ? 1 : 0)]),
        ),
        [of("vault_autopilot_failure_tolerance", 1)]: steady(1),
        // Was active once, and goes on telling of then.
        [of("vault_autopilot_failure_tolerance", 2)]: steady(0),
        [of("vault_raft_peers", 1)]: steady(3),
        // Another cluster, in a bad way.
        'vault_core_unsealed{job="other",instance="node-9"}': steady(0),
        ...Object.fromEntries(
            Object.entries(changes).map(([key, value]) => {
                const [metric = "", node = ""] = key.split(" ");
                return [of(metric, Number(node)), value];
            }),
        ),
    };
}

/** What the active node reports about the health of each member. */
function members(...healthy: readonly number[]): Series {
    const labels = 'job="vault",instance="node-1"';
    return Object.fromEntries(
        healthy.map((value, index) => [
            `vault_autopilot_node_healthy{${labels},node_id="${index}"}`,
            `${value}+0x600`,
        ]),
    );
}

describe("the alerts of a Vault cluster", function () {
    this.timeout(180_000);
    let checker: AlertChecker;
    const groups = buildClusterAlerts(
        CLUSTER,
        {
            certificates: [{ name: "server", expiresAt: END }],
            secretIds: [{ name: "backups", expiresAt: new Date("1970-02-28T00:00:00Z") }],
        },
        {},
    );

    before(async function () {
        checker = foundOrSkip(this, await alertChecker());
    });

    it("are rules as Prometheus has them", async () => {
        assert.equal(await checker.check(groups), "");
    });

    const step = "1m";
    const scenes: readonly (readonly [string, Scene])[] = [
        [
            "silent while all is well, whatever a former active node tells",
            { series: nodes(), step, at: "2h", firing: {} },
        ],
        [
            "heard of a sealed node",
            {
                series: nodes({ "vault_core_unsealed 3": "0+0x600" }),
                step,
                at: "10m",
                firing: { VaultSealed: "Sealed nodes of Vault's cluster main: 1." },
            },
        ],
        [
            "report a sealed node after a short retention has dropped its gauge",
            {
                series: nodes({ "vault_core_unsealed 3": "1 0 stale" }),
                step,
                at: "10m",
                firing: { VaultSealed: "Sealed nodes of Vault's cluster main: 1." },
            },
        ],
        [
            "ignore what a long retention keeps from before the unsealing, and of a removed node",
            {
                series: {
                    ...nodes(),
                    ...members(1, 1, 0, 1),
                    'vault_core_unsealed{job="vault",instance="node-3",cluster="earlier"}': "0+0x600",
                },
                step,
                at: "45m",
                firing: {},
            },
        ],
        [
            "report a lost standby from the active node alone, after its count of peers is dropped",
            {
                series: { ...nodes({ "vault_raft_peers 1": "3 stale" }), ...members(1, 1, 0) },
                step,
                at: "45m",
                firing: { VaultNodesMissing: "Vault's cluster main has 2 of its 3 nodes." },
            },
        ],
        [
            "report a removed node that a long retention still shows as healthy",
            {
                series: { ...nodes({ "vault_raft_peers 1": "2+0x600" }), ...members(1, 1, 1) },
                step,
                at: "45m",
                firing: { VaultNodesMissing: "Vault's cluster main has 2 of its 3 nodes." },
            },
        ],
        [
            "heard where no node is active",
            {
                series: nodes({ "vault_core_active 1": "0+0x600" }),
                step,
                at: "10m",
                firing: {
                    VaultNoLeader:
                        "Vault's cluster main has no active node, or none that Prometheus can scrape.",
                },
            },
        ],
        [
            "heard where one more loss would end it, and of the missing node",
            {
                series: nodes({
                    "vault_autopilot_failure_tolerance 1": "0+0x600",
                    "vault_raft_peers 1": "2+0x600",
                }),
                step,
                at: "45m",
                firing: {
                    VaultNoFailureTolerance: "Vault's cluster main will stop if it loses one more node.",
                    VaultNodesMissing: "Vault's cluster main has 2 of its 3 nodes.",
                },
            },
        ],
        [
            "heard a month before a certificate ends",
            {
                series: nodes(),
                step: "10m",
                at: "290h",
                firing: {
                    VaultCertificateEndsSoon:
                        'The certificate "server" of Vault\'s cluster main expires on 1970-02-10.',
                },
            },
        ],
        [
            "and urgently in its last week, beside a month before a secret id ends",
            {
                series: nodes(),
                step: "10m",
                at: "800h",
                firing: {
                    VaultSecretIdEndsSoon:
                        'The secret id "backups" of Vault\'s cluster main expires on 1970-02-28.',
                    VaultCertificateEnds:
                        'The certificate "server" of Vault\'s cluster main expires on 1970-02-10.',
                },
            },
        ],
    ];
    for (const [title, scene] of scenes) {
        it(title, async () => {
            assert.equal(await checker.play(groups, scene), "");
        });
    }
});
