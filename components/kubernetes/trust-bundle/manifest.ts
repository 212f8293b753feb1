/** Builds the `spec` of a trust-manager Bundle. */
import type * as pulumi from "@pulumi/pulumi";
import { DEFAULT_KEY, type TrustBundleArgs } from "./args";

/** The API server gives each namespace this label, with the namespace's name as its value. */
const NAME_LABEL = "kubernetes.io/metadata.name";

export function buildSources(pem: pulumi.Input<string>, { includePublicRoots }: TrustBundleArgs): object[] {
    return [{ inLine: pem }, ...(includePublicRoots === true ? [{ useDefaultCAs: true }] : [])];
}

export function buildTarget(args: TrustBundleArgs): object {
    const { key = DEFAULT_KEY, pkcs12Key, namespaces, namespaceLabels = {} } = args;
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
