/** Chooses whether a Gateway's listeners share one certificate, if the program does not set `secretPerListener`. */
import type * as pulumi from "@pulumi/pulumi";
import { CERT_MANAGER_GROUP } from "../api/issuer";
import { readLastOutputs } from "../../shared/state/read-state";
import { isDeferred } from "../../shared/arguments/type-guards";
import type { GatewayTlsArgs } from "./args";

/** Checks whether the arguments may rely on certificates that cert-manager creates from Gateway annotations. */
export function mayRelyOnAnnotations({ annotations = {}, listeners }: GatewayTlsArgs): boolean {
    return (
        isDeferred(annotations) ||
        Object.keys(annotations).some((key) => key.startsWith(`${CERT_MANAGER_GROUP}/`)) ||
        listeners.some(({ tls }) => tls?.certificateRefs !== undefined)
    );
}

/**
 * Returns `secretPerListener` as of the last `pulumi up`, or the default for a new Gateway. Changing the value would
 * switch the listeners to empty Secrets, and clients could not connect until cert-manager had filled those Secrets.
 */
export async function inferSecretPerListener(
    component: pulumi.ComponentResource,
    defaultForNew: boolean,
): Promise<boolean> {
    return readSecretPerListener(await readLastOutputs(component)) ?? defaultForNew;
}

/** Returns the stored `secretPerListener`, or undefined if the component has never completed an update. */
export function readSecretPerListener(
    outputs: Readonly<Record<string, unknown>> | undefined,
): boolean | undefined {
    // Every completed update stores `secretNames`.
    if (outputs?.secretNames === undefined) return undefined;
    // Version 0.1.0 did not store this output, and always shared one certificate.
    return outputs.secretPerListener === true;
}
