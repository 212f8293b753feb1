/** Defines the arguments of the VaultMonitoring component. */
import type * as pulumi from "@pulumi/pulumi";
import type { AlertRuleArgs } from "../../kubernetes/alerts";

/** @neutral The component only declares alerts and a dashboard. */
export interface VaultMonitoringArgs {
    /**
     * An existing Kubernetes namespace for the PrometheusRule and the dashboard's ConfigMap.
     *
     * @remedy Give the namespace as a plain string, for example "monitoring".
     */
    namespace: string;
    /** The cluster's name in the alerts' text and in their `vault_cluster` label. Default: the component's name. */
    clusterName?: string;
    /**
     * Prometheus labels that identify this cluster's nodes and no other target, for example { job: "vault" }.
     *
     * @remedy Give the labels of the scraped nodes as plain strings, for example { job: "vault" }.
     */
    selector: Record<string, string>;
    /**
     * How many nodes the cluster has, at least 1.
     *
     * @remedy Give the number of nodes, for example `cluster.initialization.nodes`.
     */
    nodes: pulumi.Input<number>;
    /**
     * PEM certificates, by display name. An alert fires before each one expires. Examples: the root, intermediate,
     * server, issuer and administrator certificates. Only the first certificate of a chain is checked. Default: none.
     */
    certificates?: Record<string, pulumi.Input<string>>;
    /**
     * CRLs, by display name, as in OfflineAuthority's `revocation.lists`. An alert fires before each one expires.
     * Default: none.
     */
    revocationLists?: Record<string, pulumi.Input<string | undefined>>;
    /**
     * Expiry times of AppRole secret ids, by display name, for example VaultPki's `approles.certManager.secretIdEnd`.
     * The value may be undefined for a secret id that never expires. Default: none.
     */
    secretIds?: Record<string, pulumi.Input<string | undefined>>; // @sample "2030-03-01T12:00:00Z"
    /** The severities, and labels for the alerts and the PrometheusRule. Default: each property's own default. */
    alerts?: AlertRuleArgs;
    /** Labels with which Grafana's sidecar finds the dashboard. Default: { grafana_dashboard: "1" }. */
    dashboardLabels?: Record<string, string>;
    /** Whether `destroy` and removing the component are refused. Either would end the alerts. Default: true. */
    deletionProtection?: boolean;
}
