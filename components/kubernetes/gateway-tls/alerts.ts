/** Builds the Prometheus alert rules of GatewayTls from cert-manager's certificate metrics. */
import { selectSeries, resolveSeverities, type AlertGroup, type AlertRuleArgs } from "../alerts";
import type { MonitoredCertificate } from "./certificates";
import type { RouteParent } from "./manifests";

/**
 * The renewal window runs from a certificate's renewal time to its expiry. A warning fires once this fraction of the
 * window has passed, and an urgent alert once only this fraction is left.
 */
const WINDOW_FRACTION = 0.25;

/** Builds alerts that fire when a certificate is missing or not ready, is overdue for renewal, or expires soon. */
export function buildCertificateAlerts(
    { namespace, gatewayName }: Pick<RouteParent, "namespace" | "gatewayName">,
    { secretName, hostNames }: MonitoredCertificate,
    alerts: AlertRuleArgs,
): AlertGroup {
    const selectMetric = (name: string, extraLabels = {}): string =>
        selectSeries(`certmanager_certificate_${name}`, namespace, { name: secretName, ...extraLabels });
    // Both timestamps are 0 until a certificate has been issued.
    const renewalTime = `max(${selectMetric("renewal_timestamp_seconds")} > 0)`;
    const expiry = `max(${selectMetric("expiration_timestamp_seconds")} > 0)`;
    const severities = resolveSeverities(alerts);
    const buildLabels = (severity: string) => ({ severity, gateway: gatewayName, certificate: secretName });
    const location = `This concerns the Certificate ${secretName} in the namespace ${namespace}, for ${hostNames.join(", ")}.`;
    const hint = "Check the status of the Certificate, its CertificateRequest and the issuer.";
    return {
        name: secretName,
        rules: [
            {
                alert: "GatewayCertificateNotReady",
                expr: `absent(${selectMetric("ready_status", { condition: "True" })} == 1)`,
                // Issuing a certificate with an ACME DNS challenge can take 15 minutes, so do not alert sooner.
                for: "15m",
                labels: buildLabels(severities.urgent),
                annotations: {
                    summary: `The Gateway ${gatewayName} has no certificate that is reported as ready in ${secretName}.`,
                    description: `${location} ${hint} If the Certificate is ready, check that Prometheus scrapes cert-manager.`,
                },
            },
            {
                alert: "GatewayCertificateNotRenewed",
                expr: `time() - ${renewalTime} > ${WINDOW_FRACTION} * (${expiry} - ${renewalTime})`,
                for: "5m",
                labels: buildLabels(severities.warning),
                annotations: {
                    summary: `The certificate in ${secretName} should have been renewed {{ $value | humanizeDuration }} ago.`,
                    description: `${location} ${hint}`,
                },
            },
            {
                alert: "GatewayCertificateEnding",
                expr: `${expiry} - time() < ${WINDOW_FRACTION} * (${expiry} - ${renewalTime})`,
                labels: buildLabels(severities.urgent),
                annotations: {
                    summary: `Time until the certificate in ${secretName} expires: {{ $value | humanizeDuration }}.`,
                    description: `${location} Clients will reject it once it has expired. ${hint}`,
                },
            },
        ],
    };
}
