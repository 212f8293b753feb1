/** Renders cert-manager's chart for Argo CD or Flux. Even a provider that renders would install a Helm release. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { report } from "../../shared/pulumi/warn";
import { NO_SUBSTITUTION } from "../alerts";
import type { BaseContext } from "./context";
import { kubernetes } from "./kubernetes";
import { spellArgument } from "../../../provider/shared/text/naming";
import type { locateChart } from "./cert-manager-settings";

/** Helm assumes Kubernetes 1.20 by default, which the chart rejects. This value does not affect the manifests. */
const KUBERNETES_VERSION = "1.34.0";

const objectSchema = z.looseObject({
    apiVersion: z.string(),
    kind: z.string(),
    metadata: z.looseObject({
        name: z.string(),
        namespace: z.string().optional(),
        annotations: z.record(z.string(), z.unknown()).nullish(),
    }),
});
export type ChartObject = z.infer<typeof objectSchema>;

/** A Kubernetes object of any kind. `apiextensions.CustomResource` cannot represent the core API group. */
class ChartResource extends pulumi.CustomResource {}

export async function renderChart(
    { name, parent, manager: certManager, guard }: BaseContext,
    location: pulumi.Output<ReturnType<typeof locateChart>>,
    values: pulumi.Output<object>,
): Promise<readonly pulumi.Resource[]> {
    const knownValues = await valueIfKnown(values);
    const { chart, repo } = (await valueIfKnown(location)) ?? {};
    if (knownValues === undefined || chart === undefined) {
        const text = `${spellArgument(chart === undefined ? "certManager.repository" : "certManager.values")} is not known yet, so this preview leaves out cert-manager's files, or shows them as deleted. The update writes them.`;
        report({ warnings: [{ text, kind: "unknown" }] }, parent);
        return [];
    }
    const jsonOpts = JSON.stringify({
        chart,
        fetch_opts: { repo },
        version: certManager.version,
        namespace: certManager.namespace,
        release_name: "cert-manager",
        kube_version: KUBERNETES_VERSION,
        values: knownValues,
    });
    const options = { parent, version: kubernetes("utilities").getVersion() };
    const objects = await guard(async () => {
        // helm.v4.Chart takes no Kubernetes version, and v3 names the release after the resource. Call its function.
        const response: unknown = await pulumi.runtime.invoke(
            "kubernetes:helm:template",
            { jsonOpts },
            options,
        );
        return z.object({ result: z.array(objectSchema) }).parse(response).result;
    });
    const hasSecrets = await pulumi.isSecret(values);
    return prepareForGitOps(objects, certManager.namespace).map(({ apiVersion, kind, ...fields }) => {
        const { namespace, name: objectName } = fields.metadata;
        // Leave CRDs unencrypted, or every preview would show them as changed. They take only labels from `values`.
        const isSecret = hasSecrets && kind !== "CustomResourceDefinition";
        const inputs = Object.entries(fields).map(
            ([field, value]) => [field, isSecret ? pulumi.secret(value) : value] as const,
        );
        return new ChartResource(
            `kubernetes:${apiVersion === "v1" ? "core/v1" : apiVersion}:${kind}`,
            `${name}-chart-${namespace === undefined ? "" : `${namespace}/`}${objectName}`,
            { apiVersion, kind, ...Object.fromEntries(inputs) },
            options,
        );
    });
}

/**
 * Adds the Namespace object, and annotations for Argo CD and Flux. Drops Helm's hooks, because Flux would apply the
 * startup check as an ordinary Job, which is immutable and so cannot be upgraded.
 */
export function prepareForGitOps(objects: readonly ChartObject[], namespace: string): readonly ChartObject[] {
    const withNamespace: ChartObject[] = [
        { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
        ...objects,
    ];
    return withNamespace
        .filter(({ metadata }) => metadata.annotations?.["helm.sh/hook"] === undefined)
        .map((object) => {
            const annotations = { ...chooseAnnotations(object), ...object.metadata.annotations };
            return { ...object, metadata: { ...object.metadata, annotations } };
        });
}

function chooseAnnotations(object: ChartObject): Readonly<Record<string, string>> {
    // Pruning a CRD would delete every certificate; pruning the namespace would delete the issuers' secrets.
    const holdsData = ["CustomResourceDefinition", "Namespace"].includes(object.kind);
    return {
        // Argo CD then waits for cert-manager's webhook. Issuers stay in wave 0, with the Secrets that they may need.
        "argocd.argoproj.io/sync-wave": "-1",
        ...(holdsData && {
            "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
            "kustomize.toolkit.fluxcd.io/prune": "disabled",
        }),
        ...(JSON.stringify(object).includes("${") && NO_SUBSTITUTION),
    };
}
