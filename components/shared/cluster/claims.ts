/** Lists what a Kubernetes resource takes for itself: its own name, and what a controller then writes on its behalf. */
import { z } from "zod";

export interface Claim {
    /** What writes the object. Only the provider and Helm refuse to overwrite one. */
    readonly writer: "provider" | "helm" | "cert-manager" | "trust-manager";
    readonly kind: string;
    /** The API group, which is empty for Kubernetes's core. */
    readonly group: string;
    readonly name: string;
    readonly namespace?: string | undefined;
    /** For a Bundle's ConfigMaps: the label selector of their namespaces, which is empty for all. */
    readonly namespaceSelector?: string;
}

const nameSchema = z.object({ name: z.string(), namespace: z.string().optional() });
const objectSchema = z.object({ metadata: nameSchema });
const certificateSchema = z.object({ spec: z.object({ secretName: z.string() }) });
const selectorSchema = z.object({
    matchLabels: z.record(z.string(), z.string()).default({}),
    matchExpressions: z
        .array(z.object({ key: z.string(), operator: z.literal("In"), values: z.array(z.string()) }))
        .default([]),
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
    const terms = [
        ...Object.entries(selector.matchLabels).map(([key, value]) => `${key}=${value}`),
        ...selector.matchExpressions.map(({ key, values }) => `${key} in (${values.join(",")})`),
    ];
    const namespaceSelector = terms.toSorted().join(",");
    return [{ writer: "trust-manager", kind: "ConfigMap", group: "", name, namespaceSelector }];
}
