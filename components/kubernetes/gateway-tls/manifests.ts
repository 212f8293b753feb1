/** Builds the specs of GatewayTls's objects: its Gateway or ListenerSet, cert-manager Certificates and routes. */
import type * as pulumi from "@pulumi/pulumi";
import { formatGoDuration } from "../api/durations";
import { CERT_MANAGER_GROUP } from "../api/issuer";
import type { KubernetesObject } from "../api/object";
import type { CertificateRefArgs, GatewayTlsArgs } from "./args";
import type { Certificate } from "./certificates";
import { getPort, REDIRECT_LISTENER, terminatesTls, type Listener } from "./listeners";
import type { ResolvedRouteArgs, RedirectGroup, RouteKind } from "./routes";

/** The Gateway or ListenerSet that a route attaches to. */
export interface RouteParent {
    readonly kind: "Gateway" | "ListenerSet";
    readonly namespace: string;
    readonly gatewayName: string;
}

export type Spec = KubernetesObject["spec"];

const GATEWAY_API = "gateway.networking.k8s.io";

/** Returns undefined for an empty map. The API server drops empty maps, so every preview would show a diff. */
export function omitIfEmpty<Entries extends object>(entries: Entries | undefined): Entries | undefined {
    const hasValue = Object.values(entries ?? {}).some((value) => value !== undefined && value !== null);
    return hasValue ? entries : undefined;
}

export interface GatewaySettings extends Pick<
    pulumi.Unwrap<GatewayTlsArgs>,
    "gatewayClassName" | "parentGateway" | "allowedListeners" | "infrastructure" | "addresses"
> {
    readonly listeners: readonly (Listener & { readonly secretNames: readonly string[] })[];
    /** The port of the HTTP listener that is added for the redirect, if there is one. */
    readonly redirectPort: number | undefined;
}

export function buildGatewaySpec(settings: GatewaySettings): Spec {
    const httpListener = {
        name: REDIRECT_LISTENER,
        protocol: "HTTP",
        port: settings.redirectPort,
        // Routes in other namespaces must not serve unencrypted HTTP.
        allowedRoutes: { namespaces: { from: "Same" } },
    };
    const { annotations, labels, parametersRef } = settings.infrastructure ?? {};
    const infrastructure = {
        ...(omitIfEmpty(annotations) && { annotations }),
        ...(omitIfEmpty(labels) && { labels }),
        ...(parametersRef !== undefined && { parametersRef }),
    };
    const { addresses = [] } = settings;
    return {
        ...(settings.gatewayClassName !== undefined && { gatewayClassName: settings.gatewayClassName }),
        ...(settings.parentGateway !== undefined && {
            parentRef: { group: GATEWAY_API, kind: "Gateway", ...settings.parentGateway },
        }),
        ...(settings.allowedListeners !== undefined && {
            allowedListeners: expandAllowed(settings.allowedListeners),
        }),
        ...(omitIfEmpty(infrastructure) && { infrastructure }),
        ...(addresses.length > 0 && { addresses }),
        listeners: [
            ...(settings.redirectPort === undefined ? [] : [httpListener]),
            ...settings.listeners.map(buildListener),
        ],
    };
}

function buildListener({ secretNames, ...listener }: GatewaySettings["listeners"][number]): object {
    const { tls: { ownCertificate: _, ...given } = {}, ...settings } = listener;
    const references =
        given.certificateRefs ?? secretNames.map((name): pulumi.Unwrap<CertificateRefArgs> => ({ name }));
    const certificateRefs = references.map(({ group = "", kind = "Secret", ...rest }) => ({
        group,
        kind,
        ...rest,
    }));
    const tls = terminatesTls(listener)
        ? { ...given, mode: given.mode ?? "Terminate", ...(references.length > 0 && { certificateRefs }) }
        : given;
    return {
        ...settings,
        port: getPort(listener),
        ...(omitIfEmpty(tls) && { tls }),
        allowedRoutes: expandAllowed(listener.allowedRoutes),
    };
}

/** Converts the shorthand of `allowedRoutes` to Gateway API's form. */
export function expandAllowed(
    allowed: Listener["allowedRoutes"] = "Same",
): Pick<Extract<typeof allowed, object>, "namespaces" | "kinds"> {
    if (typeof allowed === "string") return { namespaces: { from: allowed } };
    const { namespaces, kinds, ...selector } = allowed;
    return {
        ...(namespaces && { namespaces }),
        ...(omitIfEmpty(selector) && { namespaces: { from: "Selector", selector } }),
        ...(kinds && { kinds }),
    };
}

export function buildCertificateSpec(certificate: Certificate): Spec {
    const { secretName, issuer, dnsNames, commonName, duration, key } = certificate;
    const { renewBefore, renewBeforePercentage } = certificate;
    return {
        secretName,
        duration: formatGoDuration(duration),
        ...(renewBefore !== undefined && { renewBefore: formatGoDuration(renewBefore) }),
        ...(renewBeforePercentage !== undefined && { renewBeforePercentage }),
        ...(commonName !== undefined && { commonName }),
        dnsNames,
        issuerRef: { group: issuer.group ?? CERT_MANAGER_GROUP, kind: issuer.kind, name: issuer.name },
        privateKey: { ...key, rotationPolicy: "Always" },
        // No "client auth": public CAs no longer issue certificates with that usage.
        usages: ["digital signature", "server auth"],
        revisionHistoryLimit: 1,
    };
}

function buildAttachedRouteSpec(
    { kind, namespace, gatewayName }: RouteParent,
    sectionName: string,
    hostnames: readonly string[],
    rules: readonly object[],
): Spec {
    const parentRefs = [{ group: GATEWAY_API, kind, namespace, name: gatewayName, sectionName }];
    return { parentRefs, ...(hostnames.length > 0 && { hostnames }), rules };
}

/** @param tlsHost the listener's host name, for a TLSRoute */
export function buildRouteSpec(
    parent: RouteParent,
    kind: RouteKind,
    route: ResolvedRouteArgs,
    tlsHost: string | undefined,
): Spec {
    const { listener, hostnames = [] } = route;
    const rules = route.rules.map(({ pathPrefix = "/", service, port }) => ({
        ...(kind === "HTTPRoute" && { matches: [buildPrefixMatch(pathPrefix)] }),
        backendRefs: [{ group: "", kind: "Service", name: service, port, weight: 1 }],
    }));
    // A TLSRoute requires a host name, so default to the listener's.
    const routeHostnames = hostnames.length > 0 || tlsHost === undefined ? hostnames : [tlsHost];
    return buildAttachedRouteSpec(parent, listener, routeHostnames, rules);
}

function buildPrefixMatch(value: string): object {
    return { path: { type: "PathPrefix", value } };
}

/** Names the HTTPRoute that redirects to a group of listeners. */
export function getRedirectName(gatewayName: string, { suffix }: RedirectGroup): string {
    return `${gatewayName}-https-${suffix}`;
}

/** Builds the spec of the HTTPRoute that redirects these host names, and no others, to HTTPS. Undefined is any host. */
export function buildRedirectSpec(
    parent: RouteParent,
    listener: string,
    port: number,
    hostnames: readonly (string | undefined)[],
): Spec {
    const filter = { type: "RequestRedirect", requestRedirect: { scheme: "https", port, statusCode: 301 } };
    const rules = [{ matches: [buildPrefixMatch("/")], filters: [filter] }];
    const hosts = hostnames.every((host) => host !== undefined) ? [...new Set(hostnames)] : [];
    return buildAttachedRouteSpec(parent, listener, hosts, rules);
}
