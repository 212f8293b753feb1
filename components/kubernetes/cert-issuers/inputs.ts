/** Builds the inputs of an issuer. Each is converted separately, so that one unknown input does not make the others unknown. */
import * as pulumi from "@pulumi/pulumi";
import { isDeferred } from "../../shared/arguments/type-guards";
import { toReadablePem } from "../../../provider/pki/x509/file-formats";
import type { KubernetesObject } from "../api/object";

/** Converts a plain string immediately, and an output or promise once it resolves. */
export function mapInput<Result>(
    input: pulumi.Input<string>,
    convert: (value: string) => Result,
): Result | pulumi.Output<Result> {
    return isDeferred(input) ? pulumi.output(input).apply(convert) : convert(input);
}

/** Encodes PEM CA certificates as base64, for an issuer's `caBundle` field. */
export function encodeCaBundle(pem: string | undefined): string | undefined {
    return pem === undefined ? undefined : Buffer.from(toReadablePem(pem)).toString("base64");
}

export function buildIssuerObject(
    name: string,
    namespace: string | undefined,
    spec: KubernetesObject["spec"],
) {
    const kind = namespace === undefined ? "ClusterIssuer" : "Issuer";
    const metadata = { name, ...(namespace !== undefined && { namespace }) };
    return { apiVersion: "cert-manager.io/v1", kind, metadata, spec };
}
