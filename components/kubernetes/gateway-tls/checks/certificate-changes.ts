/** Compares the planned keys of a Gateway's certificates with the deployed ones (docs/adr/0062). */
import { z } from "zod";
import type { CheckFailure } from "../../../../provider/engine/resource";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { describeIssuer } from "../../api/issuer";
import { formatKey, type KeySpec } from "../../api/private-keys";
import { WAIT_FOR } from "../../readiness";
import { formatAnnotationPath, readAnnotatedKey, readAnnotation } from "../annotations";
import type { Certificate } from "../certificates";
import type { GatewayPlan } from "../plan";
import { gatewaySchema } from "../secret-moves";
import { locatePage } from "../../../../provider/shared/manual";

type Deployed = readonly Pick<DeployedChild, "outputs">[];

const ANNOTATION_MODE_WARNING = `Certificates from the Gateway's annotations are deprecated. Set secretPerListener: true, and remove the cert-manager.io annotations and the certificateRefs of issued certificates: each listener moves once its new certificate is ready. To keep settings or a secret's name, see "Leave the annotation mode" in ${locatePage("docs/operate/gateway.md")}.`;

const certificateSchema = z.object({
    kind: z.literal("Certificate"),
    metadata: gatewaySchema.shape.metadata,
    spec: z.object({
        issuerRef: z.object({ kind: z.string(), name: z.string() }),
        privateKey: z.object({ algorithm: z.string(), size: z.number().optional() }),
    }),
    status: z
        .object({ conditions: z.array(z.object({ reason: z.string().optional() })).optional() })
        .nullish(),
});

type DeployedCertificate = z.output<typeof certificateSchema>;

function listCertificates(deployed: Deployed): readonly DeployedCertificate[] {
    return deployed.flatMap(({ outputs }) => certificateSchema.safeParse(outputs).data ?? []);
}

/** Without a wait, the stored status may be from before the issuer's first answer. */
function wasNeverIssued({ metadata, status }: DeployedCertificate): boolean {
    const lacksSecret = status?.conditions?.some(({ reason }) => reason === "DoesNotExist") ?? false;
    return lacksSecret && metadata.annotations?.[WAIT_FOR] !== undefined;
}

/**
 * Returns the deployed key if only an assumption would replace it with an RSA key, which the role may not sign. A new
 * certificate follows the Gateway's others of the same issuer.
 */
export function findKeyToKeep(
    deployed: Deployed,
    { secretName, issuer, isKeyAssumed }: Certificate,
): KeySpec | undefined {
    if (!isKeyAssumed) return undefined;
    const issued = listCertificates(deployed)
        .filter(({ spec: { issuerRef } }) => issuerRef.kind === issuer.kind && issuerRef.name === issuer.name)
        .filter((certificate) => !wasNeverIssued(certificate));
    const own = issued.filter(({ metadata }) => metadata.name === secretName);
    const keys = (own.length > 0 ? own : issued).map(({ spec }) => spec.privateKey);
    return keys.some(({ algorithm }) => algorithm === "RSA") ? undefined : keys[0];
}

/** Returns the key that the last deployment requested for a secret, in a Certificate or in the Gateway's annotations. */
function findDeployedKey(
    deployed: Deployed,
    namespace: string | undefined,
    secret: string,
): KeySpec | undefined {
    const gateway = deployed
        .flatMap(({ outputs }) => gatewaySchema.safeParse(outputs).data ?? [])
        .filter(({ metadata }) => metadata.namespace === namespace)
        .find(({ spec }) => spec.listeners.some(({ tls }) => tls?.certificateRefs[0]?.name === secret));
    if (gateway === undefined) return undefined;
    const declared = listCertificates(deployed).find(({ metadata }) => metadata.name === secret);
    return declared?.spec.privateKey ?? readAnnotatedKey(gateway.metadata.annotations ?? {});
}

/** Refuses a new kind of key that cert-manager may not generate. Declared Certificates always get a new key. */
export function reviewCertificateChanges(
    deployed: Deployed,
    plan: GatewayPlan,
): { readonly failures: readonly CheckFailure[]; readonly warnings: readonly string[] } {
    if (plan.undeclaredSecrets.length === 0)
        return { failures: [], warnings: findKeptKeyWarnings(deployed, plan) };
    const { namespace, annotations = {} } = plan.gateway.metadata;
    const policy = readAnnotation(annotations, "private-key-rotation-policy");
    const planned = formatKey(readAnnotatedKey(annotations));
    const former = plan.undeclaredSecrets
        .flatMap((secret) => findDeployedKey(deployed, namespace, secret) ?? [])
        .map(formatKey)
        .find((key) => key !== planned);
    const warnings = [ANNOTATION_MODE_WARNING];
    if (former === undefined || policy === "Always") return { failures: [], warnings };
    const property = formatAnnotationPath("private-key-rotation-policy");
    const reason = `The key changes from ${former} to ${planned}, but the rotation policy "Never" (the default before cert-manager 1.18) keeps the old key, and renewals stop. Set the policy to "Always" until the certificates are reissued.`;
    return policy === "Never"
        ? { failures: [{ property, reason }], warnings }
        : { failures: [], warnings: [...warnings, `${property}: ${reason}`] };
}

function findKeptKeyWarnings(deployed: Deployed, plan: GatewayPlan): readonly string[] {
    const warnings = plan.certificateSettings.flatMap((certificate) => {
        const key = findKeyToKeep(deployed, certificate);
        if (key === undefined) return [];
        return `Certificates of the ${describeIssuer(certificate.issuer)} keep their ${formatKey(key)} keys, although a Vault role only signs RSA keys by default. Set the issuer's limits.keyType to the role's key_type, which is VaultPki's leafKeyType.`;
    });
    return [...new Set(warnings)];
}
