/** Builds the Prometheus alert rules of the CertIssuers component. The rules need cert-manager 1.20 or later. */
import { selectSeries, resolveSeverities, type AlertGroup, type AlertRuleArgs } from "../alerts";
import type { Metadata } from "../api/object";

/** A metric that exists as long as cert-manager runs and Prometheus scrapes it. */
const HEARTBEAT_METRIC = "certmanager_clock_time_seconds_gauge";

/** Builds alerts that fire when cert-manager has no metrics, or when an issuer is missing or not ready. */
export function buildIssuerAlerts(
    issuers: readonly Pick<Metadata, "name" | "namespace">[],
    alerts: AlertRuleArgs,
): readonly AlertGroup[] {
    const severities = resolveSeverities(alerts);
    return [
        {
            name: "cert-manager",
            rules: [
                {
                    alert: "CertManagerAbsent",
                    expr: `absent(${HEARTBEAT_METRIC})`,
                    for: "15m",
                    labels: { severity: severities.urgent },
                    annotations: {
                        summary: "Prometheus has no metrics from cert-manager.",
                        description:
                            "If cert-manager is down, no certificate is issued or renewed. Check that its controller runs, and that Prometheus scrapes it.",
                    },
                },
            ],
        },
        ...issuers.map(({ name, namespace }): AlertGroup => {
            const kind = namespace === undefined ? "ClusterIssuer" : "Issuer";
            const readySeries =
                namespace === undefined
                    ? `certmanager_clusterissuer_ready_status{name="${name}",condition="True"}`
                    : selectSeries("certmanager_issuer_ready_status", namespace, { name, condition: "True" });
            return {
                name: `issuer-${name}`,
                rules: [
                    {
                        alert: "CertIssuerNotReady",
                        // `unless` suppresses this alert if all metrics are missing: CertManagerAbsent covers that.
                        expr: `absent(${readySeries} == 1) unless absent(${HEARTBEAT_METRIC})`,
                        for: "15m",
                        labels: {
                            severity: severities.warning,
                            issuer: name,
                            ...(namespace !== undefined && { issuer_namespace: namespace }),
                        },
                        annotations: {
                            summary: `The ${kind} ${name} is missing or not ready.`,
                            description: `It issues and renews no certificates${namespace === undefined ? "" : ` in the namespace ${namespace}`}. Check its status.`,
                        },
                    },
                ],
            };
        }),
    ];
}
