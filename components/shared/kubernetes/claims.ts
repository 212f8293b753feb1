/** Lists what a Kubernetes resource takes for itself: its own name, and what a controller then writes on its behalf. */
import { z } from "zod";

export interface Claim {
    /** What writes the object. Only the provider and Helm refuse to overwrite one. */
    readonly writer: "provider" | "helm" | "cert-manager" | "trust-manager";
    readonly kind: string;
    /** The API group, which is empty for Kubernetes's core. */
    readonly group: string;
    readonly name: string;
    /** A Bundle that names no namespaces has none. */
    readonly namespace?: string | undefined;
    /** For a Bundle's ConfigMaps: the labels that their namespaces have, as `key=value`. */
    readonly labels?: readonly string[];
}

const nameSchema = z.object({ name: z.string(), namespace: z.string().optional() });
const objectSchema = z.object({ metadata: nameSchema });
const certificateSchema = z.object({ spec: z.object({ secretName: z.string() }) });
const selectorSchema = z.object({
    matchLabels: z.record(z.string(), z.string()).default({}),
    // TrustBundle has one expression at most, for the namespaces' names.
    matchExpressions: z.array(z.object({ values: z.array(z.string()) })).default([]),
});
const bundleSchema = z.object({
    spec: z.object({ target: z.object({ namespaceSelector: selectorSchema.prefault({}) }) }),
});

/** Takes a resource's inputs or its stored outputs. Leaves out the claims that depend on an unknown value. */
export function listClaims(type: string, properties: unknown): readonly Claim[] {
    const [, group = "", kind] = /^kubernetes:(?:core|([^/]+))\/\w+:(\w+)$/.exec(type) ?? [];
    if (kind === undefined) return [];
    if (group === "helm.sh") {
        const release = nameSchema.safeParse(properties).data;
        return release === undefined ? [] : [{ writer: "helm", kind: "Secret", group: "", ...release }];
    }
    const metadata = objectSchema.safeParse(properties).data?.metadata;
    if (metadata === undefined) return [];
    const { name, namespace } = metadata;
    const secret =
        kind === "Certificate" ? certificateSchema.safeParse(properties).data?.spec.secretName : undefined;
    return [
        { writer: "provider", kind, group, name, namespace },
        ...(secret === undefined
            ? []
            : [{ writer: "cert-manager", kind: "Secret", group: "", name: secret, namespace } as const]),
        ...(kind === "Bundle" ? listBundleTargets(name, properties) : []),
    ];
}

function listBundleTargets(name: string, properties: unknown): Claim[] {
    const selector = bundleSchema.safeParse(properties).data?.spec.target.namespaceSelector;
    if (selector === undefined) return [];
    const labels = Object.entries(selector.matchLabels).map(([key, value]) => `${key}=${value}`);
    const claim = { writer: "trust-manager", kind: "ConfigMap", group: "", name, labels } as const;
    return selector.matchExpressions[0]?.values.map((namespace) => ({ ...claim, namespace })) ?? [claim];
}

/** Checks whether a deployed claim already has every object that another takes. */
export function coversClaim(deployed: Claim, claim: Claim): boolean {
    const namespace = deployed.namespace ?? (deployed.labels && claim.namespace);
    return (
        (["writer", "kind", "group", "name"] as const).every((key) => deployed[key] === claim[key]) &&
        namespace === claim.namespace &&
        (deployed.labels ?? []).every((label) => claim.labels?.includes(label))
    );
}
