/** Defines the VaultMonitoring component: alert rules and a dashboard for a Vault cluster, in Kubernetes. */
import * as pulumi from "@pulumi/pulumi";
import { addRoutingLabels, buildRuleMetadata, NO_SUBSTITUTION } from "../../kubernetes/alerts";
import { createKubernetesLoader } from "../../shared/pulumi/kubernetes";
import { buildClusterAlerts } from "./alerts";
import type { VaultMonitoringArgs } from "./args";
import { buildDashboard } from "./dashboard";
import { listExpiries, parseTime, readNextUpdate, readNotAfter } from "./expiries";
import { createMonitoringSchema } from "./schema";
import { Component } from "../../shared/component";

const kubernetes = createKubernetesLoader("VaultMonitoring");

/**
 * Alerts for an OpenBao or Vault cluster, as a PrometheusRule of the Prometheus Operator: a sealed node, no active
 * node, no failure tolerance left, missing nodes, and certificates or CRLs about to expire. It also creates a Grafana
 * dashboard, in a ConfigMap for Grafana's sidecar. For alerts on snapshots, see VaultBackup.
 *
 * Prometheus must be able to scrape the nodes: allow that with VaultCluster's `telemetry` argument.
 */
export class VaultMonitoring extends Component {
    /** The alerts as a rule file in JSON (which is valid YAML), for a Prometheus that runs without the operator. */
    public readonly rules: pulumi.Output<string>;
    /** The dashboard's JSON, to import by hand. If `nodes` is an output, one title here lacks that number. */
    public readonly dashboard: string;

    /** @throws PortcullisError `InvalidInput` that lists every invalid argument with its remedy */
    constructor(name: string, args: VaultMonitoringArgs, opts?: pulumi.ComponentResourceOptions) {
        super({ type: "portcullis:index:VaultMonitoring", readsChildren: false }, name, opts);
        const parsed = this.parseArgs(args, createMonitoringSchema(name));
        const { namespace, clusterName, selector, nodes, alerts, dashboardLabels } = parsed;
        const { certificates, revocationLists, secretIds } = parsed;
        const cluster = { name: clusterName, selector };
        const ruleGroups = pulumi
            .output({ nodes, certificates, revocationLists, secretIds })
            .apply((resolved) => {
                const expiries = {
                    certificates: listExpiries(resolved.certificates, readNotAfter),
                    revocationLists: listExpiries(resolved.revocationLists, readNextUpdate),
                    secretIds: listExpiries(resolved.secretIds, parseTime),
                };
                return addRoutingLabels(
                    buildClusterAlerts({ ...cluster, nodes: resolved.nodes }, expiries, alerts),
                    namespace,
                    alerts,
                );
            });
        const names = Object.keys({ ...certificates, ...revocationLists, ...secretIds });
        const fluxScanInput = { ...alerts, selector, names };
        const options = { parent: this.createChildContext(parsed).parent };
        new (kubernetes("apiextensions/customResource").CustomResource)(
            `${name}-alerts`,
            {
                apiVersion: "monitoring.coreos.com/v1",
                kind: "PrometheusRule",
                metadata: buildRuleMetadata({ name: `${name}-cluster`, namespace }, alerts, fluxScanInput),
                spec: { groups: ruleGroups },
            },
            options,
        );
        const formatDashboard = (count?: number): string =>
            JSON.stringify(buildDashboard({ ...cluster, nodes: count }), undefined, 2);
        this.dashboard = formatDashboard(typeof nodes === "number" ? nodes : undefined);
        new (kubernetes("core/v1/configMap").ConfigMap)(
            `${name}-dashboard`,
            {
                metadata: {
                    name: `${name}-dashboard`,
                    namespace,
                    ...(Object.keys(dashboardLabels).length > 0 && { labels: dashboardLabels }),
                    // Keeps Flux from substituting the `${datasource}` variable in the panels.
                    annotations: NO_SUBSTITUTION,
                },
                data: {
                    [`vault-${clusterName}.json`]:
                        typeof nodes === "number"
                            ? this.dashboard
                            : pulumi.output(nodes).apply(formatDashboard),
                },
            },
            options,
        );
        this.rules = ruleGroups.apply((resolved) => JSON.stringify({ groups: resolved }, undefined, 2));
        this.registerOutputs({ rules: this.rules, dashboard: this.dashboard });
    }
}
