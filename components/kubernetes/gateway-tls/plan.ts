/** Computes the Kubernetes manifests and the warnings that follow from the checked arguments of GatewayTls. */
import type { KubernetesObject } from "../api/object";
import { resolveCertificate, type Certificate } from "./certificates";
import { listRequests, type CertificateRequest } from "./checks/certificate-requests";
import { findCertificateWarnings } from "./checks/certificate-warnings";
import type { KnownSettings } from "./checks/gateway-schema";
import { findRedirectWarnings } from "./checks/redirects";
import { describeBinding, findRedirectListener, getRedirectPort } from "./listeners";
import { getRedirectName, omitIfEmpty, buildCertificateSpec, buildGatewaySpec } from "./manifests";
import { getRouteKind, groupRedirects } from "./routes";
import { assignSecrets, getIssuer } from "./secrets";

/** What the checks need to know of the objects to apply. Certificates are keyed by secret name. */
export interface GatewayPlan {
    readonly gateway: KubernetesObject;
    readonly certificates: Readonly<Record<string, KubernetesObject>>;
    /** What `certificates` is built from. `findKeyToKeep` may replace a key that is only assumed. */
    readonly certificateSettings: readonly Certificate[];
    readonly requests: readonly CertificateRequest[];
    /** The routes, including those that redirect HTTP to HTTPS. */
    readonly routes: readonly Readonly<Record<"kind" | "name" | "namespace", string>>[];
    /** Used to detect a listener that two components declare. `host` describes its host name, port and Gateway. */
    readonly listenerBindings: readonly { readonly host: string; readonly namespace: string }[];
    readonly warnings: readonly string[];
}

export function planGateway(name: string, args: KnownSettings): GatewayPlan {
    const { namespace, listeners, annotations, routes } = args;
    const secrets = assignSecrets(name, args);
    const { gatewayName, uses, declared: argsBySecret } = secrets;
    const certificates = Object.entries(argsBySecret).map(([secretName, certificateArgs]) =>
        resolveCertificate(secretName, certificateArgs, getIssuer(args), uses),
    );
    const { labels, parentGateway: parent } = args;
    const buildMetadata = (objectName: string) => ({
        name: objectName,
        namespace,
        ...(omitIfEmpty(labels) && { labels }),
    });
    const buildCertificate = (certificate: Certificate): KubernetesObject => ({
        apiVersion: "cert-manager.io/v1",
        kind: "Certificate",
        metadata: buildMetadata(certificate.secretName),
        spec: buildCertificateSpec(certificate),
    });
    const gatewaySettings = {
        ...args,
        parentGateway: parent && { name: parent.name, namespace: parent.namespace ?? namespace },
        listeners: listeners.map((listener, index) => ({
            ...listener,
            secretNames: uses.filter((use) => use.index === index).map(({ secretName }) => secretName),
        })),
        redirectPort: findRedirectListener(args) ? undefined : getRedirectPort(args),
    };
    return {
        gateway: {
            apiVersion: "gateway.networking.k8s.io/v1",
            kind: parent === undefined ? "Gateway" : "ListenerSet",
            metadata: { ...buildMetadata(gatewayName), ...(omitIfEmpty(annotations) && { annotations }) },
            spec: buildGatewaySpec(gatewaySettings),
        },
        certificates: Object.fromEntries(
            certificates.map((each) => [each.secretName, buildCertificate(each)]),
        ),
        certificateSettings: certificates,
        requests: listRequests(args, secrets),
        routes: [
            ...Object.entries(routes).map(([key, route]) => ({
                kind: getRouteKind(args, route),
                name: key,
                namespace: route.namespace ?? namespace,
            })),
            ...groupRedirects(args).map((group) => ({
                kind: "HTTPRoute",
                name: getRedirectName(gatewayName, group),
                namespace,
            })),
        ],
        listenerBindings: listeners.map((listener) => ({
            host: `${describeBinding(listener)} of the Gateway "${args.parentGateway?.name ?? gatewayName}"`,
            namespace: args.parentGateway?.namespace ?? namespace,
        })),
        warnings: [...findCertificateWarnings(args, secrets), ...findRedirectWarnings(args)],
    };
}
