/** Makes the Kubernetes provider wait until a cert-manager object is ready (docs/adr/0031). */
import type { CustomTimeouts } from "@pulumi/pulumi";
import { z } from "zod";
import { tryParseDuration } from "../../provider/shared/duration";
import { durationBetween } from "../shared/arguments/fields";
import { nameArgument } from "../../provider/shared/text/naming";

export interface ReadinessArgs {
    /**
     * Whether a deployment waits until the certificates are issued, and a running controller has given the Gateway an
     * address. With false, the controller is not asked. Default: its refusal fails the update, and what may be deployed
     * later, such as the controller itself, gets a warning, unless the Gateway replaces another.
     */
    waitForReady?: boolean; // @neutral
    /** How long the deployment waits for each object, from "1s" to "1d". Default: "10m". */
    readyTimeout?: string; // @neutral
}

export const WAIT_FOR = "pulumi.com/waitFor";
export const WAIT_ANNOTATIONS = { [WAIT_FOR]: "condition=Ready" } as const;

const DEFAULT_TIMEOUT = "10m";

/** The fields of `ReadinessArgs`. */
export const readinessFields = {
    readyTimeout: durationBetween("1s", "1d", 'Use a duration from "1s" to "1d", such as "10m".').default(
        DEFAULT_TIMEOUT,
    ),
};

export function getReadyTimeoutMs({ readyTimeout = DEFAULT_TIMEOUT }: ReadinessArgs): number {
    return tryParseDuration(readyTimeout) ?? 0;
}

/** Converts `readyTimeout` to the resource option `customTimeouts`, which can change without causing an update. */
export function toCustomTimeouts(args: ReadinessArgs): CustomTimeouts {
    const timeout = `${Math.ceil(getReadyTimeoutMs(args) / 1_000)}s`;
    return { create: timeout, update: timeout };
}

type ObjectRef = { readonly kind: string; readonly name: string; readonly namespace?: string | undefined };

export function formatDescribeCommand({ kind, name, namespace }: ObjectRef): string {
    return `kubectl describe ${kind.toLowerCase()} ${name}${namespace === undefined ? "" : ` -n ${namespace}`}`;
}

/** cert-manager backs off after a failed request. Neither a change in Vault nor another kind of key ends that. */
export function describeRetry({ name, namespace = "" }: ObjectRef): string {
    return `After a failed request, cert-manager waits an hour or more: correct the cause, then run \`cmctl renew ${name} -n ${namespace}\`.`;
}

/** Returns the message to log before a wait, because the provider's own error only says that it timed out. */
export function describeWait(object: ObjectRef, { readyTimeout = DEFAULT_TIMEOUT }: ReadinessArgs): string {
    const retry = object.kind === "Certificate" ? ` ${describeRetry(object)}` : "";
    return `Waiting up to ${readyTimeout} until the ${object.kind} "${object.name}" is ready. If that fails, \`${formatDescribeCommand(object)}\` says why.${retry} To deploy without waiting, set ${nameArgument("waitForReady", "false")}.`;
}

const statusSchema = z.object({ conditions: z.array(z.object({ type: z.string(), status: z.string() })) });

export function isReady(status: unknown): boolean {
    const conditions = statusSchema.safeParse(status).data?.conditions ?? [];
    return conditions.some((condition) => condition.type === "Ready" && condition.status === "True");
}
