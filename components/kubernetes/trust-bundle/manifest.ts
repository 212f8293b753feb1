/** Builds the `spec` of a trust-manager Bundle. */
import type * as pulumi from "@pulumi/pulumi";
import type { BundleSettings } from "./schema";

/** The API server gives each namespace this label, with the namespace's name as its value. */
const NAME_LABEL = "kubernetes.io/metadata.name";

export function buildSources(pem: pulumi.Input<string>, { includePublicRoots }: BundleSettings): object[] {
    return [{ inLine: pem }, ...(includePublicRoots === true ? [{ useDefaultCAs: true }] : [])];
}

export function buildTarget({ key, pkcs12Key, namespaces, namespaceLabels }: BundleSettings): object {
    const namespaceSelector = {
        ...(Object.keys(namespaceLabels).length > 0 && { matchLabels: namespaceLabels }),
        ...(namespaces !== undefined && {
            matchExpressions: [{ key: NAME_LABEL, operator: "In", values: namespaces }],
        }),
    };
    return {
        configMap: { key },
        // The API server fills in the empty password. Without it here, a refresh could show a difference.
        ...(pkcs12Key !== undefined && { additionalFormats: { pkcs12: { key: pkcs12Key, password: "" } } }),
        ...(Object.keys(namespaceSelector).length > 0 && { namespaceSelector }),
    };
}
