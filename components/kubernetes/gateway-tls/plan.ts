/** Computes the Kubernetes manifests and the warnings that follow from the checked arguments of GatewayTls. */
import type { KubernetesObject } from "../api/object";
import { buildAlertsManifest } from "./alerts";
import { resolveCertificate, listMonitoredCertificates, type Certificate } from "./certificates";
import { listRequests, type CertificateRequest } from "./checks/certificate-requests";
import { findCertificateWarnings } from "./checks/certificate-warnings";
import type { KnownSettings } from "./checks/gateway-schema";
import { findNameWarnings } from "./checks/name-warnings";
import { findRedirectWarnings } from "./checks/redirects";
import { getRedirectPort } from "./listeners";
import {
    buildCertificateManifest,
    buildGatewayManifest,
    buildRedirectManifest,
    buildRouteManifest,
    type CommonSettings,
} from "./manifests";
import { groupRedirects } from "./routes";
import { assignSecrets } from "./secrets";

/** The manifests to apply. Certificates are keyed by secret name, and routes by route name. */
export interface GatewayPlan {
    readonly gateway: KubernetesObject;
    readonly certificates: Readonly<Record<string, KubernetesObject>>;
    /** What `certificates` is built from. `findKeyToKeep` may replace a key that is only assumed. */
    readonly certificateSettings: readonly Certificate[];
    readonly requests: readonly CertificateRequest[];
    readonly routes: Readonly<Record<string, KubernetesObject>>;
    /** The HTTPRoutes that redirect HTTP to HTTPS. */
    readonly redirects: readonly KubernetesObject[];
    readonly alerts: KubernetesObject | undefined;
    /** Used to detect a listener that two components declare. `host` describes its host name, port and Gateway. */
    readonly listenerBindings: readonly { readonly host: string; readonly namespace: string }[];
    readonly warnings: readonly string[];
}

export function planGateway(name: string, args: KnownSettings): GatewayPlan {
    const { namespace, issuer, annotations, routes } = args;
    const secrets = assignSecrets(name, args);
    const { gatewayName, listeners, declared: argsBySecret } = secrets;
    const certificates = Object.entries(argsBySecret).map(([secretName, certificateArgs]) =>
        resolveCertificate(secretName, certificateArgs, issuer, listeners),
    );
    const common: CommonSettings = {
        namespace,
        gatewayName,
        labels: args.labels ?? {},
        kind: args.parentGateway === undefined ? "Gateway" : "ListenerSet",
    };
    const monitored = listMonitoredCertificates(listeners, (secret) => argsBySecret[secret]?.dnsNames);
    const parent = args.parentGateway;
    const gatewaySettings = {
        className: args.gatewayClassName,
        parent: parent && { name: parent.name, namespace: parent.namespace ?? namespace },
        allowedListeners: args.allowedListeners,
        listeners,
        redirectPort: getRedirectPort(args),
        infrastructure: args.infrastructure,
        addresses: args.addresses,
    };
    return {
        gateway: buildGatewayManifest(common, gatewaySettings, annotations),
        certificates: Object.fromEntries(
            certificates.map((certificate) => [
                certificate.secretName,
                buildCertificateManifest(common, certificate),
            ]),
        ),
        certificateSettings: certificates,
        requests: listRequests(args, secrets),
        routes: Object.fromEntries(
            Object.entries(routes).map(([route, routeArgs]) => [
                route,
                buildRouteManifest(common, route, routeArgs, listeners),
            ]),
        ),
        redirects: groupRedirects(args).map((group) => buildRedirectManifest(common, group, listeners)),
        alerts: args.alerts && buildAlertsManifest(common, monitored, args.alerts),
        listenerBindings: listeners.map(({ hostname, port }) => ({
            host: `"${hostname}" on port ${port} of the Gateway "${args.parentGateway?.name ?? gatewayName}"`,
            namespace: args.parentGateway?.namespace ?? namespace,
        })),
        warnings: [
            ...findNameWarnings(gatewayName, listeners),
            ...findCertificateWarnings(args, secrets),
            ...findRedirectWarnings(args),
        ],
    };
}
