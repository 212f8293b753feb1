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
import type { Settings } from "../../shared/arguments/schema";
import type { Context } from "../../shared/children/context";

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
        const context = this.createChildContext(parsed);
        this.rules = declareAlerts(context, parsed);
        this.dashboard = declareDashboard(context, parsed);
        this.registerOutputs(this.collectOutputs());
    }
}

type MonitoringSettings = Settings<VaultMonitoringArgs, typeof createMonitoringSchema>;

/** Returns the rules as a rule file. */
function declareAlerts({ name, parent }: Context, args: MonitoringSettings): pulumi.Output<string> {
    const { namespace, clusterName, selector, nodes, alerts, certificates, revocationLists, secretIds } =
        args;
    const groups = pulumi.output({ nodes, certificates, revocationLists, secretIds }).apply((known) => {
        const expiries = {
            certificates: listExpiries(known.certificates, readNotAfter),
            revocationLists: listExpiries(known.revocationLists, readNextUpdate),
            secretIds: listExpiries(known.secretIds, parseTime),
        };
        const cluster = { name: clusterName, selector, nodes: known.nodes };
        return addRoutingLabels(buildClusterAlerts(cluster, expiries, alerts), namespace, alerts);
    });
    const names = Object.keys({ ...certificates, ...revocationLists, ...secretIds });
    const fluxScanInput = { ...alerts, selector, names };
    const metadata = buildRuleMetadata({ name: `${name}-cluster`, namespace }, alerts, fluxScanInput);
    new (kubernetes("apiextensions/customResource").CustomResource)(
        `${name}-alerts`,
        { apiVersion: "monitoring.coreos.com/v1", kind: "PrometheusRule", metadata, spec: { groups } },
        { parent },
    );
    return groups.apply((known) => JSON.stringify({ groups: known }, undefined, 2));
}

/** Returns the dashboard's JSON, as far as it depends on no output. */
function declareDashboard({ name, parent }: Context, args: MonitoringSettings): string {
    const { namespace, clusterName, selector, nodes, dashboardLabels } = args;
    const format = (count?: number): string =>
        JSON.stringify(buildDashboard({ name: clusterName, selector, nodes: count }), undefined, 2);
    const json = typeof nodes === "number" ? format(nodes) : pulumi.output(nodes).apply(format);
    const metadata = {
        name: `${name}-dashboard`,
        namespace,
        ...(Object.keys(dashboardLabels).length > 0 && { labels: dashboardLabels }),
        // Keeps Flux from substituting the `${datasource}` variable in the panels.
        annotations: NO_SUBSTITUTION,
    };
    const data = { [`vault-${clusterName}.json`]: json };
    new (kubernetes("core/v1/configMap").ConfigMap)(`${name}-dashboard`, { metadata, data }, { parent });
    return typeof json === "string" ? json : format();
}
