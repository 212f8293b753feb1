/** Builds and validates the parts of Prometheus Operator alert rules that several components share. */
import type * as pulumi from "@pulumi/pulumi";
import { checkedText, textField } from "../shared/arguments/fields";
import { mapOf } from "../shared/arguments/schema";
import { labelsField } from "./api/fields";
import type { KubernetesObject, Metadata } from "./api/object";
import { nameArgument } from "../../provider/shared/text/naming";

export interface AlertRuleArgs {
    /**
     * Labels of the PrometheusRule, by which a Prometheus selects it. kube-prometheus-stack only loads rules with
     * { release: "<its Helm release>" }. Default: none.
     */
    ruleLabels?: Record<string, pulumi.Input<string>>;
    /**
     * Extra labels by which Alertmanager routes each alert, such as { team: "platform" }. Values are text, not
     * templates. Each alert already has `severity` and the PrometheusRule's `namespace`. Default: none.
     */
    labels?: Record<string, string>;
    /** The value of the `severity` label on urgent alerts. Default: "critical". */
    severity?: string;
    /** The value of the `severity` label on alerts that are not urgent. Default: "warning". */
    warningSeverity?: string;
}

export interface AlertRule {
    readonly alert: string;
    /** The condition, in PromQL. */
    readonly expr: string;
    /** How long the condition must hold before the alert fires, such as "5m". Default: it fires immediately. */
    readonly for?: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: { readonly summary: string; readonly description: string };
}

export interface AlertGroup {
    readonly name: string;
    readonly rules: readonly AlertRule[];
}

type Severities = { readonly urgent: string; readonly warning: string };

const DEFAULTS: Severities = { urgent: "critical", warning: "warning" };

export function resolveSeverities(alerts: AlertRuleArgs): Severities {
    const { severity = DEFAULTS.urgent, warningSeverity = DEFAULTS.warning } = alerts;
    return { urgent: severity, warning: warningSeverity };
}

/** An annotation that stops Flux from substituting `${...}` in an object. */
export const NO_SUBSTITUTION = { "kustomize.toolkit.fluxcd.io/substitute": "disabled" } as const;

/** Builds a PrometheusRule, with the labels that Prometheus selects it by and that Alertmanager routes by. */
export function buildPrometheusRule(
    metadata: Metadata,
    alerts: AlertRuleArgs,
    groups: readonly AlertGroup[],
): KubernetesObject {
    const spec = { groups: addRoutingLabels(groups, metadata.namespace, alerts) };
    return {
        apiVersion: "monitoring.coreos.com/v1",
        kind: "PrometheusRule",
        metadata: buildRuleMetadata(metadata, alerts, spec),
        spec,
    };
}

/** Adds `ruleLabels` to the metadata, and turns off Flux's substitution if any text in `content` would trigger it. */
export function buildRuleMetadata(
    { labels, ...metadata }: Metadata,
    { ruleLabels }: AlertRuleArgs,
    content: object,
): Metadata {
    // The cast is safe: the labels are only passed to Pulumi, which resolves the outputs among them.
    const allLabels = { ...labels, ...ruleLabels } as Record<string, string>;
    // Flux replaces `${...}`, and also turns `$$` into `$`. No valid Kubernetes label has either.
    const hasVariables = /\$[{$]/.test(JSON.stringify({ ...content, ruleLabels: undefined }));
    return {
        ...metadata,
        // The API server drops an empty map, which every preview would then show as a change.
        ...(Object.keys(allLabels).length > 0 && { labels: allLabels }),
        ...(hasVariables && { annotations: { ...metadata.annotations, ...NO_SUBSTITUTION } }),
    };
}

/**
 * Adds the user's labels and `namespace` to each alert. The alerts' PromQL drops the `namespace` label, but an
 * AlertmanagerConfig only receives alerts that are labelled with its own namespace.
 */
export function addRoutingLabels(
    groups: readonly AlertGroup[],
    namespace: string | undefined,
    { labels = {} }: AlertRuleArgs,
): readonly AlertGroup[] {
    const sorted = Object.entries(labels).sort(([left], [right]) => (left < right ? -1 : 1));
    const routingLabels = {
        ...Object.fromEntries(sorted.map(([name, value]) => [name, escapeTemplate(value)])),
        ...(namespace !== undefined && { namespace }),
    };
    return groups.map((group) => ({
        ...group,
        rules: group.rules.map((rule) => ({ ...rule, labels: { ...rule.labels, ...routingLabels } })),
    }));
}

/** Escapes text for a label or annotation, which Prometheus expands as a Go template. */
export function escapeTemplate(text: string): string {
    return text.replaceAll("{{", '{{ "{{" }}');
}

/**
 * Returns PromQL that selects a Kubernetes object's series. If a scrape does not set `honorLabels`, Prometheus renames
 * the object's `namespace` label to `exported_namespace`. The Helm charts' monitors do not set it, so both match.
 * @param labels more labels to match; their values are quoted here
 */
export function selectSeries(
    metric: string,
    namespace: string,
    labels: Readonly<Record<string, string>>,
): string {
    const matchers = Object.entries(labels).map(([name, value]) => `,${name}="${value}"`);
    const byNamespace = `${metric}{exported_namespace="",namespace="${namespace}"${matchers.join("")}}`;
    return `(${byNamespace} or ${metric}{exported_namespace="${namespace}"${matchers.join("")}})`;
}

export const PROMETHEUS_LABEL = /^[A-Za-z_][A-Za-z0-9_]*$/;

/** Labels that identify an alert, and that users therefore cannot set. */
const RESERVED_LABELS: ReadonlySet<string> = new Set([
    "alertname",
    "certificate",
    "cronjob",
    "gateway",
    "issuer",
    "issuer_namespace",
    "namespace",
    "secret_id",
    "vault_cluster",
]);

const alertLabelField = checkedText((name) => {
    if (!PROMETHEUS_LABEL.test(name) || name.startsWith("__"))
        return "Invalid Prometheus label. Use letters, digits and underscores, and do not start with a digit or two underscores.";
    if (name === "severity")
        return `Set ${nameArgument("alerts.severity")} and ${nameArgument("alerts.warningSeverity")} instead.`;
    return RESERVED_LABELS.has(name)
        ? "This label is reserved: it identifies each alert. Use another name."
        : undefined;
});

/** The fields of `AlertRuleArgs`. */
export const alertRuleFields = {
    ruleLabels: labelsField,
    labels: mapOf(
        alertLabelField,
        textField(/./s, "The label is empty, so Prometheus would drop it. Give it a value."),
    ),
    severity: textField(/./s, 'Empty severity. Use one like "critical".').default(DEFAULTS.urgent),
    warningSeverity: textField(/./s, 'Empty severity. Use one like "warning".').default(DEFAULTS.warning),
};
