/** The alerts of all components, from a real Prometheus through a real Alertmanager to a receiver. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { describe, it } from "mocha";
import { z } from "zod";
import { buildPrometheusRule, type AlertGroup } from "../../../../components/kubernetes/alerts";
import { buildIssuerAlerts } from "../../../../components/kubernetes/cert-issuers/alerts";
import { buildCertificateAlerts } from "../../../../components/kubernetes/gateway-tls/alerts";
import { buildBackupAlertGroups } from "../../../../components/vault/vault-backup/alerts";
import { buildObjectNames } from "../../../../components/vault/vault-backup/jobs/names";
import { buildClusterAlerts } from "../../../../components/vault/vault-monitoring/alerts";
import { findAlertmanager } from "../../../../tools/services/kubernetes/alertmanager";
import { findDebianProgram } from "../../../../tools/services/shared/debian-program";
import { findFreePorts, startServer, type RunningServer } from "../../../../tools/services/shared/server";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { foundOrSkip } from "../../../support/shared/skip";
import { resolveSettings } from "../../../support/vault/snapshot/backup-arguments";

const TEXT = 'on call {{ $value }} {{{ "a" }} ${team}';
const ALERTS = { labels: { team: TEXT } };

const notificationSchema = z.object({
    alerts: z.array(z.object({ labels: z.record(z.string(), z.string()) })),
});
const specSchema = z.object({ groups: z.array(z.looseObject({ rules: z.array(z.looseObject({})) })) });

/** By the namespace of their rule object. Prometheus scrapes nothing, so all that miss a metric fire. */
function buildGroups(): readonly (readonly [string, readonly AlertGroup[]])[] {
    const inDays = (days: number): Date => new Date(Date.now() + days * 86_400_000);
    const endings = {
        certificates: [
            { name: "root", expiresAt: inDays(20) },
            { name: "{{ server", expiresAt: inDays(20) },
            { name: "issuer", expiresAt: inDays(2) },
        ],
        secretIds: [{ name: "snapshot", expiresAt: inDays(20) }],
    };
    const gateway = { namespace: "edge", gatewayName: "public" };
    const issuers = [{ name: "vault" }, { name: "vault", namespace: "shop" }];
    const names = buildObjectNames({ name: "backup" }, "0123456789");
    return [
        [
            "monitoring",
            buildClusterAlerts({ name: "main", nodes: 3, selector: { job: "vault" } }, endings, ALERTS),
        ],
        ["vault", buildBackupAlertGroups(resolveSettings({}), names, ALERTS)],
        [
            "edge",
            [buildCertificateAlerts(gateway, { secretName: "shop-tls", hostNames: ["a.example"] }, ALERTS)],
        ],
        ...issuers.map((issuer) => ["cert-manager", buildIssuerAlerts([issuer], ALERTS)] as const),
    ];
}

const EXPECTED = [
    "cert-manager: CertIssuerNotReady issuer=vault issuer_namespace=shop severity=warning",
    "cert-manager: CertIssuerNotReady issuer=vault severity=warning",
    "edge: GatewayCertificateNotReady certificate=shop-tls gateway=public severity=critical",
    "monitoring: VaultCertificateEnds certificate=issuer severity=critical vault_cluster=main",
    "monitoring: VaultCertificateEndsSoon certificate=root severity=warning vault_cluster=main",
    "monitoring: VaultCertificateEndsSoon certificate={{ server severity=warning vault_cluster=main",
    "monitoring: VaultNoLeader severity=critical vault_cluster=main",
    "monitoring: VaultSecretIdEndsSoon secret_id=snapshot severity=warning vault_cluster=main",
    "vault: VaultBackupPruneUnknown cronjob=backup-prune severity=warning vault_cluster=backup",
    "vault: VaultBackupUnknown cronjob=backup-save severity=critical vault_cluster=backup",
];

/** The only change to the rules is that they fire without a delay. */
function buildRuleFiles(): readonly object[] {
    const files = buildGroups().map(([namespace, groups]) => {
        const spec = specSchema.parse(buildPrometheusRule({ name: "rules", namespace }, ALERTS, groups).spec);
        return {
            groups: spec.groups.map((group) => ({
                ...group,
                rules: group.rules.map((rule) => ({ ...rule, for: "0s" })),
            })),
        };
    });
    const isScraped = { record: "certmanager_clock_time_seconds_gauge", expr: "time()" };
    return [...files, { groups: [{ name: "cert-manager-is-scraped", rules: [isScraped] }] }];
}

/** The grouping and inhibit rules of kube-prometheus-stack, and a route like an AlertmanagerConfig's for each namespace. */
function buildAlertmanagerConfig(receiverPort: number): object {
    const namespaces = [...new Set(buildGroups().map(([namespace]) => namespace))];
    const inhibit = (source: string, target: string, equal: readonly string[]) => ({
        source_matchers: [source],
        target_matchers: [target],
        equal,
    });
    return {
        inhibit_rules: [
            inhibit("severity = critical", "severity =~ warning|info", ["namespace", "alertname"]),
            inhibit("severity = warning", "severity = info", ["namespace", "alertname"]),
            inhibit("alertname = InfoInhibitor", "severity = info", ["namespace"]),
        ],
        route: {
            receiver: "null",
            group_by: ["namespace"],
            group_wait: "1s",
            group_interval: "1s",
            routes: namespaces.map((name) => ({ receiver: name, matchers: [`namespace = ${name}`] })),
        },
        receivers: [
            { name: "null" },
            ...namespaces.map((name) => ({
                name,
                webhook_configs: [{ url: `http://127.0.0.1:${receiverPort}/${name}` }],
            })),
        ],
    };
}

function startOnLoopback(command: string, port: number, args: readonly string[]): Promise<RunningServer> {
    return startServer({
        command,
        args: [...args, `--web.listen-address=127.0.0.1:${port}`],
        isReady: async () => (await fetch(`http://127.0.0.1:${port}/-/ready`)).ok,
    });
}

describe("alerts", function () {
    this.timeout(240_000);

    it("reach the receiver of their namespace, each by itself, with external labels and the user's", async function () {
        const prometheus = foundOrSkip(this, await findDebianProgram("prometheus"));
        const alertmanager = foundOrSkip(this, await findAlertmanager());
        const [prometheusPort = 0, alertmanagerPort = 0, receiverPort = 0] = await findFreePorts(3);
        const received = new Set<string>();
        const shared = new Set<string>();
        const receiver = createServer((request, response) => {
            void json(request).then((body) => {
                for (const { labels } of notificationSchema.parse(body).alerts) {
                    const { alertname, cluster, team, namespace: _namespace, ...rest } = labels;
                    const pairs = Object.entries(rest).map((pair) => pair.join("="));
                    received.add(
                        `${String(request.url?.slice(1))}: ${String(alertname)} ${pairs.sort().join(" ")}`,
                    );
                    shared.add(`${String(cluster)}, ${String(team)}`);
                }
                response.end();
            });
        });
        await once(receiver.listen(receiverPort, "127.0.0.1"), "listening");
        const folder = mkdtempSync(join(tmpdir(), "portcullis-alerts-"));
        const write = (name: string, content: object): string => {
            writeFileSync(join(folder, name), JSON.stringify(content));
            return join(folder, name);
        };
        const servers: RunningServer[] = [];
        try {
            servers.push(
                await startOnLoopback(alertmanager.command, alertmanagerPort, [
                    ...alertmanager.args,
                    `--config.file=${write("alertmanager.yaml", buildAlertmanagerConfig(receiverPort))}`,
                    `--storage.path=${join(folder, "alertmanager")}`,
                    // No gossip port.
                    "--cluster.listen-address=",
                ]),
            );
            const config = write("prometheus.yaml", {
                global: { evaluation_interval: "1s", external_labels: { cluster: "prod-eu" } },
                rule_files: buildRuleFiles().map((file, index) => write(`rules-${index}.yaml`, file)),
                alerting: {
                    alertmanagers: [{ static_configs: [{ targets: [`127.0.0.1:${alertmanagerPort}`] }] }],
                },
            });
            servers.push(
                await startOnLoopback(prometheus.program, prometheusPort, [
                    `--config.file=${config}`,
                    `--storage.tsdb.path=${join(folder, "prometheus")}`,
                    "--rules.alert.resend-delay=1s",
                ]),
            );
            await pollUntil("all alerts have arrived", 40_000, () => {
                // cert-manager is absent until its metric has been recorded once.
                const lasting = [...received].filter((line) => !line.includes("CertManagerAbsent"));
                assert.deepEqual(lasting.sort(), EXPECTED);
                return true;
            });
            assert.deepEqual([...shared], [`prod-eu, ${TEXT}`]);
        } finally {
            await Promise.all(servers.map((server) => server.end("SIGKILL")));
            receiver.close();
            rmSync(folder, { recursive: true, force: true });
        }
    });
});
