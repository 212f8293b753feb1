/** Loads modules of @pulumi/kubernetes on demand, because that package is an optional peer dependency. */
/* oxlint-disable typescript/consistent-type-imports -- Otherwise each module would be listed twice. */
import { loadOptionalPeer } from "./optional-peer";

/**
 * The modules, by their path in the package. They are loaded singly, because the package's index takes seconds to load.
 */
export interface KubernetesModules {
    readonly "apiextensions/customResource": typeof import("@pulumi/kubernetes/apiextensions/customResource");
    readonly "batch/v1/cronJob": typeof import("@pulumi/kubernetes/batch/v1/cronJob");
    readonly "core/v1/configMap": typeof import("@pulumi/kubernetes/core/v1/configMap");
    readonly "core/v1/serviceAccount": typeof import("@pulumi/kubernetes/core/v1/serviceAccount");
    readonly "helm/v3/release": typeof import("@pulumi/kubernetes/helm/v3/release");
    readonly "networking/v1/networkPolicy": typeof import("@pulumi/kubernetes/networking/v1/networkPolicy");
    readonly "rbac/v1/role": typeof import("@pulumi/kubernetes/rbac/v1/role");
    readonly "rbac/v1/roleBinding": typeof import("@pulumi/kubernetes/rbac/v1/roleBinding");
    readonly utilities: typeof import("@pulumi/kubernetes/utilities");
}

/**
 * Returns a function that loads a module. If the package is not installed, that function throws an
 * `InvalidConfiguration` error that names `component`.
 */
export function createKubernetesLoader(component: string) {
    return <Path extends keyof KubernetesModules>(path: Path): KubernetesModules[Path] =>
        loadOptionalPeer("@pulumi/kubernetes", component, { path }) as KubernetesModules[Path];
}
