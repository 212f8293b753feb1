/** Computes the Kubernetes manifests and the warnings that follow from the checked arguments of GatewayTls. */
import type { Issuer } from "../api/issuer";
import type { KubernetesObject } from "../api/object";
import { buildAlertsManifest } from "./alerts";
import {
    buildIssuerAnnotations,
    findMisspeltPrefixWarnings,
    findRenewalAnnotationWarnings,
    buildRenewalAnnotations,
} from "./annotations";
import type { GatewayTlsArgs } from "./args";
import {
    resolveCertificate,
    listMonitoredCertificates,
    findCoveringWildcard,
    type Certificate,
} from "./certificates";
import { findDuplicates } from "./checks/fields";
import type { KnownSettings } from "./checks/gateway-schema";
import { findNameWarnings } from "./checks/name-warnings";
import { listManagedListeners, getHttpsPort, getRedirectPort, type Listener } from "./listeners";
import {
    buildCertificateManifest,
    buildGatewayManifest,
    buildRedirectManifest,
    buildRouteManifest,
    type CommonSettings,
} from "./manifests";
import { findEarlyRenewalWarnings } from "./renewal";
import { groupRedirects } from "./routes";
import { assignSecrets } from "./secrets";

/** The manifests to apply. Certificates are keyed by secret name, and routes by route name. */
export interface GatewayPlan {
    readonly gateway: KubernetesObject;
    readonly certificates: Readonly<Record<string, KubernetesObject>>;
    readonly routes: Readonly<Record<string, KubernetesObject>>;
    /** The HTTPRoutes that redirect HTTP to HTTPS. */
    readonly redirects: readonly KubernetesObject[];
    readonly alerts: KubernetesObject | undefined;
    readonly secretNames: readonly string[];
    /** Secrets whose Certificate cert-manager creates because of the Gateway's annotation. */
    readonly undeclaredSecrets: readonly string[];
    /** Used to detect a listener that two components declare. `host` describes its host name, port and Gateway. */
    readonly listenerBindings: readonly { readonly host: string; readonly namespace: string }[];
    readonly warnings: readonly string[];
    readonly hostNames: readonly string[];
}

export function planGateway(name: string, args: KnownSettings): GatewayPlan {
    const { namespace, issuer, annotations, routes } = args;
    const { gatewayName, listeners, declared: argsBySecret } = assignSecrets(name, args);
    const httpPort = getRedirectPort(args);
    const certificates = Object.entries(argsBySecret ?? {}).map(([secretName, certificateArgs]) => ({
        certificateArgs,
        certificate: resolveCertificate(secretName, certificateArgs, issuer, listeners),
    }));
    const common: CommonSettings = {
        namespace,
        gatewayName,
        labels: args.labels ?? {},
        kind: args.parentGateway === undefined ? "Gateway" : "ListenerSet",
    };
    const monitored = listMonitoredCertificates(
        listeners,
        argsBySecret !== undefined,
        (secret) => argsBySecret?.[secret]?.dnsNames,
    );
    const redirectGroups = httpPort === undefined ? [] : groupRedirects(args.listeners);
    const parent = args.parentGateway;
    const gatewaySettings = {
        className: args.gatewayClassName,
        parent: parent && { name: parent.name, namespace: parent.namespace ?? namespace },
        allowedListeners: args.allowedListeners,
        listeners,
        redirectPort: httpPort,
        infrastructure: args.infrastructure,
        addresses: args.addresses,
    };
    return {
        gateway: buildGatewayManifest(common, gatewaySettings, {
            ...(hasIssuerAnnotation(args, args.secretPerListener === true) &&
                buildIssuerAnnotations(issuer, listeners)),
            ...(argsBySecret === undefined &&
                buildRenewalAnnotations(issuer.certificateDefaults?.renewBeforePercentage, annotations)),
            ...annotations,
        }),
        certificates: Object.fromEntries(
            certificates.map(({ certificate }) => [
                certificate.secretName,
                buildCertificateManifest(common, certificate),
            ]),
        ),
        routes: Object.fromEntries(
            Object.entries(routes).map(([route, routeArgs]) => [
                route,
                buildRouteManifest(common, route, routeArgs, listeners),
            ]),
        ),
        redirects: redirectGroups.map((group) =>
            buildRedirectManifest(common, group, listeners, getHttpsPort(args)),
        ),
        alerts: args.alerts && buildAlertsManifest(common, monitored, args.alerts),
        secretNames: [...new Set(listeners.map(({ secretName }) => secretName))],
        hostNames: [...new Set(listeners.map(({ hostname }) => hostname))],
        undeclaredSecrets: argsBySecret === undefined ? monitored.map(({ secretName }) => secretName) : [],
        listenerBindings: listeners.map(({ hostname, port }) => ({
            host: `"${hostname}" on port ${port} of the Gateway "${args.parentGateway?.name ?? gatewayName}"`,
            namespace: args.parentGateway?.namespace ?? namespace,
        })),
        warnings: [
            ...findNameWarnings(gatewayName, listeners),
            ...findMisspeltPrefixWarnings(annotations),
            ...(argsBySecret === undefined
                ? [
                      ...findAnnotationWarnings(listeners, issuer, args.secretPerListener),
                      ...findRenewalAnnotationWarnings(annotations, issuer),
                  ]
                : certificates.flatMap(({ certificate, certificateArgs }) => [
                      ...findRedundantNameWarnings(certificate),
                      ...findEarlyRenewalWarnings(
                          `certificates["${certificate.secretName}"].renewBefore`,
                          certificateArgs.renewBefore,
                          certificate.issuer,
                      ),
                  ])),
        ],
    };
}

/**
 * Decides whether the Gateway gets the issuer annotation, from which cert-manager creates Certificates. With
 * `secretPerListener`, this component creates the Certificates, but keeps the annotation so that cert-manager deletes
 * the shared Certificate of earlier deployments. In that mode, the annotation is left out if the user supplies any
 * listener's certificate, because cert-manager would overwrite that certificate.
 */
export function hasIssuerAnnotation(
    { certificates, listeners }: Pick<GatewayTlsArgs, "certificates" | "listeners">,
    isPerListener: boolean,
): boolean {
    return isPerListener
        ? listManagedListeners(listeners).length === listeners.length
        : certificates === undefined;
}

/** Warns about pitfalls of the certificates that cert-manager creates from the Gateway's annotation. */
function findAnnotationWarnings(
    listeners: readonly Listener[],
    { certificateDefaults }: Issuer,
    secretPerListener: boolean | undefined,
): readonly string[] {
    const secrets = listeners
        .filter(({ hasOwnCertificate }) => !hasOwnCertificate)
        .map(({ secretName }) => secretName);
    if (certificateDefaults?.commonName === true && new Set(secrets).size > 1) {
        return [
            "With several secrets, certificates issued through the Gateway's annotation have no common name, which Vault roles reject by default. Declare them in `certificates`, or set secretPerListener: true.",
        ];
    }
    const wildcardWarnings = findSharedWildcardWarnings(listeners);
    const [sharedSecretName] = findDuplicates(secrets);
    if (wildcardWarnings.length > 0) return wildcardWarnings;
    if (secretPerListener !== undefined || sharedSecretName === undefined) return [];
    return [
        `Listeners share the certificate in "${sharedSecretName}", so browsers may send requests for one listener to another, which answers 404 or 421. Set secretPerListener: true for separate certificates, or false to keep sharing one.`,
    ];
}

/** Warns if a certificate lists both a name and a wildcard that covers it. */
function findRedundantNameWarnings({ secretName, dnsNames }: Certificate): readonly string[] {
    return dnsNames.flatMap((name) => {
        const wildcard = findCoveringWildcard(name, dnsNames);
        if (wildcard === undefined) return [];
        const warning = `certificates["${secretName}"] is for "${name}" and "${wildcard}", which Let's Encrypt rejects. Remove the first: the wildcard covers it.`;
        return [warning];
    });
}

/** Warns if a listener shares its certificate with a wildcard listener that covers its host name. */
function findSharedWildcardWarnings(listeners: readonly Listener[]): readonly string[] {
    return listeners.flatMap(({ hostname, secretName, hasOwnCertificate }) => {
        const certificateHosts = listeners
            .filter((other) => other.secretName === secretName)
            .map((other) => other.hostname);
        const wildcard = findCoveringWildcard(hostname, certificateHosts);
        if (wildcard === undefined || hasOwnCertificate) return [];
        const warning = `"${hostname}" and "${wildcard}" are in the same certificate, which Let's Encrypt rejects. Set secretPerListener: true, or use another secret for one of the listeners.`;
        return [warning];
    });
}
