/**
 * Builds the Pulumi inputs of GatewayTls's Kubernetes objects. Each input depends only on the arguments it needs, so
 * that an unknown argument leaves the rest of a preview known (docs/adr/0030).
 */
import * as pulumi from "@pulumi/pulumi";
import type { InputGate } from "../../shared/pulumi/guard";
import { isDeferred } from "../../shared/arguments/type-guards";
import type { DeployedContext } from "../../shared/children/context";
import { addRoutingLabels, type AlertRuleArgs, buildRuleMetadata } from "../alerts";
import { withoutDependencies } from "../../shared/pulumi/output-dependencies";
import { buildCertificateAlerts } from "./alerts";
import type { CertificateArgs, IssuerArgs, ListenerArgs, RouteArgs } from "./args";
import { resolveCertificate, listMonitoredCertificates } from "./certificates";
import { findKeyToKeep } from "./checks/certificate-changes";
import type { GatewayTlsSettings } from "./checks/gateway-schema";
import {
    getDefaultSecretName,
    findRedirectListener,
    findSoleSecretName,
    getRedirectPort,
    isManaged,
    REDIRECT_LISTENER,
    terminatesTls,
} from "./listeners";
import {
    buildCertificateSpec,
    buildGatewaySpec,
    omitIfEmpty,
    getRedirectName,
    buildRedirectSpec,
    buildRouteSpec,
    type RouteParent,
    type Spec,
} from "./manifests";
import { getRouteKind, type RedirectGroup } from "./routes";
import { getIssuer } from "./secrets";

type StringMap = Readonly<Record<string, string>>;

/** An object's inputs. `metadata` is not itself an output, so the name stays known when a label is unknown. */
export interface ObjectInputs {
    readonly metadata: {
        readonly name: pulumi.Output<string>;
        readonly namespace: pulumi.Output<string>;
        readonly labels: pulumi.Output<StringMap | undefined>;
        readonly annotations?: pulumi.Output<StringMap | undefined>;
    };
    readonly spec: pulumi.Output<Spec>;
}

export interface InputContext extends DeployedContext {
    readonly args: GatewayTlsSettings;
    readonly gatewayName: pulumi.Input<string>;
    /** Wraps a value in an output, like `pulumi.output`, but resolves only after the arguments are validated. */
    readonly gate: InputGate;
}

/** Reads one property of an input. For a plain object, the result is known even if other properties are not. */
function pick<T extends object, Key extends keyof T>(
    input: pulumi.Input<T> | undefined,
    key: Key,
): T[Key] | undefined {
    // A property of an output is itself an output, which callers accept as an input.
    return ((isDeferred(input) ? pulumi.output(input) : input) as T | undefined)?.[key];
}

/** Returns `input`, or else `fallback`. An unused fallback adds no dependency and cannot make the result unknown. */
function withDefault(
    gate: InputGate,
    input: pulumi.Input<string> | undefined,
    fallback: pulumi.Input<string>,
): pulumi.Output<string> {
    return gate(input).apply((value) => gate(value ?? fallback));
}

/** The labels drop their dependencies: otherwise replacing a dependency could make Pulumi replace this object. */
function buildMetadata(
    { args, gate }: InputContext,
    name: pulumi.Input<string>,
    namespace = args.namespace,
): ObjectInputs["metadata"] {
    return {
        name: gate(name),
        namespace: gate(namespace),
        // If a dependency of a label or annotation were replaced with `deleteBeforeReplace`, Pulumi would treat all of
        // `metadata` as unknown, and replace the object too.
        labels: withoutDependencies(gate(args.labels).apply(omitIfEmpty)),
    };
}

/** Returns the names in a listener's `certificateRefs`. A list that is an output counts as one name that is. */
export function readReferencedNames({ tls }: ListenerArgs): readonly (pulumi.Input<string> | undefined)[] {
    const references = tls?.certificateRefs ?? [];
    return (Array.isArray(references) ? references : [pick(references, 0)]).map((each) => pick(each, "name"));
}

function resolveDefaultSecret({ args, gatewayName, gate }: InputContext, { name }: ListenerArgs) {
    return (
        findSoleSecretName(args) ??
        gate(gatewayName).apply((gateway) => getDefaultSecretName(args, gateway, name))
    );
}

function resolveSecretNames(context: InputContext, listener: ListenerArgs): pulumi.Output<string[]> {
    const references = terminatesTls(listener) ? listener.tls?.certificateRefs : [];
    if (references === undefined)
        return context.gate(isManaged(listener) ? [resolveDefaultSecret(context, listener)] : []);
    const named = Array.isArray(references)
        ? references.map((each) => ({ name: pick(each, "name") }))
        : references;
    return context.gate(named).apply((list) => list.flatMap(({ name }) => name ?? []));
}

function getRouteParent({ args, gatewayName }: InputContext) {
    const kind: RouteParent["kind"] = args.parentGateway === undefined ? "Gateway" : "ListenerSet";
    return { kind, namespace: args.namespace, gatewayName };
}

export function buildGateway(context: InputContext): ObjectInputs {
    const { args, gatewayName, gate } = context;
    const { parentGateway } = args;
    const spec = gate({
        gatewayClassName: args.gatewayClassName,
        parentGateway: parentGateway && {
            name: parentGateway.name,
            namespace: withDefault(gate, parentGateway.namespace, args.namespace),
        },
        allowedListeners: args.allowedListeners,
        listeners: args.listeners.map((each) => ({
            ...each,
            secretNames: resolveSecretNames(context, each),
        })),
        redirectPort: findRedirectListener(args) ? undefined : getRedirectPort(args),
        infrastructure: args.infrastructure,
        addresses: args.addresses,
    }).apply(buildGatewaySpec);
    const annotations = withoutDependencies(gate(args.annotations).apply(omitIfEmpty));
    return { metadata: { ...buildMetadata(context, gatewayName), annotations }, spec };
}

/** Selects the issuer's fields that affect a Certificate, and omits those that only validation reads. */
function selectIssuer({ name, kind, group, type, limits, certificateDefaults }: IssuerArgs) {
    const demands = {
        keyType: pick(limits, "keyType"),
        keyBits: pick(limits, "keyBits"),
        requireCommonName: pick(limits, "requireCommonName"),
        leafLifetime: pick(limits, "leafLifetime"),
    };
    return { name, kind, group, type, limits: demands, certificateDefaults };
}

function buildCertificate(
    context: InputContext,
    secretName: pulumi.Input<string>,
    { issuer = getIssuer(context.args), ...certificateArgs }: CertificateArgs,
    hostnames: pulumi.Input<pulumi.Input<string>[]>,
): ObjectInputs {
    const { gate } = context;
    const inputs = gate({ secretName, certificateArgs, issuer: selectIssuer(issuer), hostnames });
    const spec = inputs.apply(async ({ secretName, certificateArgs, issuer, hostnames }) => {
        const hosts = hostnames.map((hostname) => ({ hostname, secretName, hasOwnCertificate: false }));
        const certificate = resolveCertificate(secretName, certificateArgs, issuer, hosts);
        const key = findKeyToKeep(await context.readChildren(), certificate) ?? certificate.key;
        return buildCertificateSpec({ ...certificate, key });
    });
    return { metadata: buildMetadata(context, secretName), spec };
}

/** Builds the Certificate of the listeners that have the same default secret as `first`. */
export function buildDefaultCertificate(
    context: InputContext,
    first: ListenerArgs,
    listeners: readonly ListenerArgs[],
): ObjectInputs {
    const hostnames = listeners.flatMap(({ hostname }) => hostname ?? []);
    return buildCertificate(context, resolveDefaultSecret(context, first), {}, hostnames);
}

export function buildDeclaredCertificate(
    context: InputContext,
    secretName: string,
    certificateArgs: CertificateArgs,
): ObjectInputs {
    const { args, gate } = context;
    const managedListeners = args.listeners.filter(isManaged);
    const findHostnames = () =>
        gate(managedListeners.map((listener) => resolveSecretNames(context, listener))).apply((secrets) =>
            gate(
                managedListeners
                    .filter((_, index) => secrets[index]?.includes(secretName))
                    .flatMap(({ hostname }) => hostname ?? []),
            ),
        );
    const hostnames = gate(certificateArgs.dnsNames).apply((names) =>
        names === undefined ? findHostnames() : gate(names),
    );
    return buildCertificate(context, secretName, certificateArgs, hostnames);
}

export function buildRoute(
    context: InputContext,
    name: string,
    { namespace, ...route }: RouteArgs,
): ObjectInputs {
    const { args, gate } = context;
    const kind = getRouteKind(args, route);
    const tlsHost = args.listeners.find(
        (each) => kind === "TLSRoute" && each.name === route.listener,
    )?.hostname;
    return {
        metadata: buildMetadata(context, name, withDefault(gate, namespace, args.namespace)),
        spec: gate({ parent: getRouteParent(context), route, tlsHost }).apply((resolved) =>
            buildRouteSpec(resolved.parent, kind, resolved.route, resolved.tlsHost),
        ),
    };
}

export function buildRedirect(context: InputContext, group: RedirectGroup): ObjectInputs {
    const { args, gatewayName, gate } = context;
    const hostnames = args.listeners
        .filter((_, index) => group.listeners.includes(index))
        .map(({ hostname }) => hostname);
    const listener = findRedirectListener(args)?.name ?? REDIRECT_LISTENER;
    const name = gate(gatewayName).apply((gateway) => getRedirectName(gateway, group));
    return {
        metadata: buildMetadata(context, name),
        spec: gate({ parent: getRouteParent(context), hostnames }).apply((resolved) =>
            buildRedirectSpec(resolved.parent, listener, group.httpsPort, resolved.hostnames),
        ),
    };
}

export function buildAlerts(context: InputContext, alerts: AlertRuleArgs): ObjectInputs {
    const { args, gatewayName, gate } = context;
    // `buildRuleMetadata` searches its last argument for text that Flux would substitute. Only `alerts` can contain
    // such text, and passing nothing else keeps the annotations known in a preview. The name is set further below.
    const buildAlertMetadata = (labels: StringMap = {}) =>
        buildRuleMetadata({ name: "", labels }, alerts, alerts);
    const labels = gate(args.labels).apply((userLabels) => buildAlertMetadata(userLabels).labels);
    const dnsNamesBySecret = Object.fromEntries(
        Object.entries(args.certificates ?? {}).map(([secret, { dnsNames }]) => [secret, dnsNames]),
    );
    const spec = gate({
        parent: getRouteParent(context),
        listeners: args.listeners.filter(isManaged).map((listener) => ({
            hostname: listener.hostname,
            secretNames: resolveSecretNames(context, listener),
        })),
        dnsNamesBySecret,
    }).apply((resolved): Spec => {
        const hosts = resolved.listeners.flatMap(({ hostname, secretNames }) =>
            secretNames.map((secretName) => ({ hostname, secretName, hasOwnCertificate: false })),
        );
        const monitored = listMonitoredCertificates(hosts, resolved.dnsNamesBySecret);
        const groups = monitored.map((certificate) =>
            buildCertificateAlerts(resolved.parent, certificate, alerts),
        );
        return { groups: addRoutingLabels(groups, resolved.parent.namespace, alerts) };
    });
    return {
        metadata: {
            name: gate(gatewayName).apply((gateway) => `${gateway}-certificates`),
            namespace: gate(args.namespace),
            labels: withoutDependencies(labels),
            annotations: gate(buildAlertMetadata().annotations),
        },
        spec,
    };
}

export function listSecretNames(context: InputContext): pulumi.Output<string[]> {
    const secrets = context.args.listeners.map((listener) => resolveSecretNames(context, listener));
    return context.gate(secrets).apply((names) => [...new Set(names.flat())]);
}

export function listHostNames({ args, gate }: InputContext): pulumi.Output<string[]> {
    return gate(args.listeners.flatMap(({ hostname }) => hostname ?? [])).apply((names) => [
        ...new Set(names),
    ]);
}
