/** Declares one Kubernetes object of GatewayTls as a Pulumi resource. */
import type * as pulumi from "@pulumi/pulumi";
import { isPlain } from "../../shared/arguments/plain-values";
import { createKubernetesLoader } from "../../shared/pulumi/kubernetes";
import { findDependencies } from "../../shared/pulumi/output-dependencies";
import type { ReadChildren } from "../../shared/state/find-deployment";
import type { ObjectInputs, InputContext } from "./inputs";
import type { GatewayPlan } from "./plan";

const kubernetes = createKubernetesLoader("GatewayTls");

export const GATEWAY_API = "gateway.networking.k8s.io/v1";
const API_VERSIONS = {
    Gateway: GATEWAY_API,
    ListenerSet: GATEWAY_API,
    HTTPRoute: GATEWAY_API,
    TLSRoute: GATEWAY_API,
    TCPRoute: GATEWAY_API,
    UDPRoute: GATEWAY_API,
    Certificate: "cert-manager.io/v1",
    PrometheusRule: "monitoring.coreos.com/v1",
} as const;

export interface GatewayContext extends InputContext {
    readonly parent: pulumi.ComponentResource;
    /** Unlike `readChildren`, this includes the reads of objects' status. */
    readonly readAll: ReadChildren;
    /** The validated manifests, or undefined in a preview with unknown arguments. */
    readonly plan: Promise<GatewayPlan | undefined>;
}

export interface DeclaredObject extends pulumi.CustomResource {
    readonly metadata: pulumi.Output<unknown>;
    readonly status: pulumi.Output<unknown>;
}

interface DeclareOptions extends Pick<pulumi.CustomResourceOptions, "aliases" | "customTimeouts"> {
    readonly after?: pulumi.Resource[];
    /** The argument that the object's annotations are built from. */
    readonly annotationSources?: unknown;
}

export function declareObject(
    { parent, name, args }: GatewayContext,
    suffix: string,
    kind: keyof typeof API_VERSIONS,
    inputs: ObjectInputs,
    { after = [], annotationSources, ...options }: DeclareOptions = {},
): DeclaredObject {
    // Labels and annotations were stripped of their dependencies, to avoid replacements. `dependsOn` keeps the order.
    const sources = [args.labels, annotationSources];
    const dependsOn = isPlain(sources)
        ? after
        : findDependencies(sources).then((found) => [...after, ...found]);
    const resource = new (kubernetes("apiextensions/customResource").CustomResource)(
        `${name}-${suffix}`,
        { apiVersion: API_VERSIONS[kind], kind, ...inputs, status: undefined },
        { ...options, parent, dependsOn },
    );
    // A CustomResource has an output for each argument, which is why `status: undefined` is passed above.
    return resource as typeof resource & DeclaredObject;
}
