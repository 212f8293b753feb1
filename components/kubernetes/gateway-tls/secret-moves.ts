/**
 * Compares a deployed Gateway with the planned one, to decide which cert-manager Certificates to wait for. A host
 * "moves" when it gets another TLS secret. It is unreachable until cert-manager fills that secret (docs/adr/0031).
 */
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { listenerAccepts } from "../api/names";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { isReady, WAIT_FOR } from "../readiness";
import { ANY_HOST } from "./listeners";
import type { GatewayPlan } from "./plan";

export type DeployedObjects = readonly Pick<DeployedChild, "outputs">[];

const metadataSchema = z.object({
    name: z.string(),
    namespace: z.string(),
    annotations: z.record(z.string(), z.coerce.string()).nullish(),
});
const referenceSchema = z.object({ name: z.string(), namespace: z.string().optional() });
const listenerSchema = z.object({
    name: z.string(),
    hostname: z.string().default(ANY_HOST),
    port: z.number(),
    protocol: z.string().optional(),
    tls: z.object({ certificateRefs: z.array(referenceSchema).optional() }).optional(),
});
export const gatewaySchema = z.object({
    kind: z.enum(["Gateway", "ListenerSet"]),
    metadata: metadataSchema,
    spec: z.object({ listeners: z.array(listenerSchema) }),
});
export const certificateSchema = z.object({
    kind: z.literal("Certificate"),
    metadata: metadataSchema,
    spec: z.object({
        dnsNames: z.array(z.string()),
        issuerRef: z.object({ kind: z.string(), name: z.string(), group: z.string().optional() }),
    }),
    status: z.unknown().optional(),
});

/** A listener with one of its secrets. */
export interface ListenerSecret extends Omit<z.output<typeof listenerSchema>, "tls"> {
    /** Empty for a listener without a secret. */
    readonly secret: string;
    /** The secret's `<namespace>/<name>`. */
    readonly secretId: string;
}

export function listSecrets({ metadata, spec }: z.infer<typeof gatewaySchema>): readonly ListenerSecret[] {
    return spec.listeners.flatMap(({ tls, ...listener }) =>
        (tls?.certificateRefs ?? [{ name: "" }]).map(({ name, namespace = metadata.namespace }) => ({
            ...listener,
            secret: name,
            secretId: `${namespace}/${name}`,
        })),
    );
}

/** Lists the listeners before and after the update. A renamed Gateway counts as new, unlike a renamed ListenerSet. */
function compareListeners(
    deployed: DeployedObjects,
    plan: GatewayPlan,
): Record<"before" | "after", readonly ListenerSecret[]> {
    const planned = gatewaySchema.parse(plan.gateway);
    const { name, namespace } = planned.metadata;
    const before = deployed
        .flatMap(({ outputs }) => gatewaySchema.safeParse(outputs).data ?? [])
        .filter(({ kind, metadata }) => kind === planned.kind && metadata.namespace === namespace)
        .filter(({ kind, metadata }) => kind === "ListenerSet" || metadata.name === name);
    return { before: before.flatMap(listSecrets), after: listSecrets(planned) };
}

/** Lists the secrets of the listener that serves a host. An exact name beats wildcards, and a longer one a shorter. */
export function listServing<Listener extends ListenerSecret>(
    listeners: readonly Listener[],
    { hostname, port }: Pick<ListenerSecret, "hostname" | "port">,
): readonly Listener[] {
    const rank = (listener: ListenerSecret): number =>
        listener.hostname.startsWith("*") ? listener.hostname.length : Infinity;
    const accepting = listeners.filter(
        (each) => each.port === port && listenerAccepts(each.hostname, hostname),
    );
    return accepting.filter((listener) => accepting.every((other) => rank(other) <= rank(listener)));
}

/** Returns the planned secrets that an existing host will depend on, and does not today. */
function findMoves(
    before: readonly ListenerSecret[],
    after: readonly ListenerSecret[],
): readonly ListenerSecret[] {
    return [...before, ...after].flatMap((host) => {
        const from = listServing(before, host).map(({ secretId }) => secretId);
        return listServing(after, host).filter(({ secretId }) => from.length > 0 && !from.includes(secretId));
    });
}

export interface WaitDecision {
    /** Whether the Certificate gets the annotation that makes the provider wait for it. */
    readonly isAnnotated: boolean;
    /** Whether the provider will wait in this update, so that a message should announce the wait. */
    readonly logsWait: boolean;
    /** Whether the Gateway must not change until the Certificate is ready. */
    readonly blocksGateway: boolean;
}

export interface WaitRequest {
    readonly secretName: string | undefined;
    /** The user's explicit choice, which overrides the decision. */
    readonly waitForReady: boolean | undefined;
    /** Whether the issuer can issue without a Gateway, so that waiting is safe by default. */
    readonly waitForCertificates: boolean | undefined;
}

/** Decides whether to wait for a Certificate. `plan` is undefined in a preview with unknown arguments. */
export function decideWait(
    deployed: DeployedObjects,
    plan: GatewayPlan | undefined,
    request: WaitRequest,
): WaitDecision {
    const { secretName = "", waitForReady, waitForCertificates } = request;
    const planned = certificateSchema.safeParse(plan?.certificates[secretName]).data;
    const existing = deployed
        .flatMap(({ outputs }) => certificateSchema.safeParse(outputs).data ?? [])
        .find(
            ({ metadata }) =>
                metadata.name === secretName &&
                (planned === undefined || metadata.namespace === planned.metadata.namespace),
        );
    const wasAnnotated = existing?.metadata.annotations?.[WAIT_FOR] !== undefined;
    if (plan === undefined || planned === undefined) {
        const isAnnotated = waitForReady ?? (waitForCertificates === true || wasAnnotated);
        return { isAnnotated, logsWait: false, blocksGateway: false };
    }
    const { before, after } = compareListeners(deployed, plan);
    const isMoving = findMoves(before, after).some(({ secret }) => secret === secretName);
    // Keep an existing wait annotation only if the issuer is the same and no DNS name is added. Otherwise, the Gateway
    // may have to change before the certificate can be issued.
    const keepsAnnotation =
        wasAnnotated &&
        isDeepStrictEqual(existing.spec.issuerRef, planned.spec.issuerRef) &&
        planned.spec.dnsNames.every((name) => existing.spec.dnsNames.includes(name));
    const isAnnotated = waitForReady ?? (waitForCertificates === true || isMoving || keepsAnnotation);
    const isNew = after.some((listener) => listener.secret === secretName && !isDeployed(before, listener));
    const blocksGateway = isAnnotated && (isMoving || isNew);
    const isStillBlocking = blocksGateway && !isReady(existing?.status);
    return { isAnnotated, logsWait: isAnnotated && (!keepsAnnotation || isStillBlocking), blocksGateway };
}

function isDeployed(before: readonly ListenerSecret[], { hostname, secret }: ListenerSecret): boolean {
    return before.some((listener) => listener.hostname === hostname && listener.secret === secret);
}

/** Warns of renamed listeners, whose routes stop serving even if the deployment waits. */
export function findRenameWarnings(deployed: DeployedObjects, plan: GatewayPlan): readonly string[] {
    const { before, after } = compareListeners(deployed, plan);
    const warnings = before.flatMap((oldListener) => {
        const successor = after.find(
            ({ hostname, port, protocol }) =>
                hostname === oldListener.hostname &&
                port === oldListener.port &&
                protocol === oldListener.protocol,
        );
        if (successor === undefined || after.some(({ name }) => name === oldListener.name)) return [];
        return [
            `The listener "${oldListener.name}" is now called "${successor.name}". Routes that are declared elsewhere with sectionName "${oldListener.name}" stop serving: before you deploy, give those routes a parentRef with the new name.`,
        ];
    });
    return [...new Set(warnings)];
}
