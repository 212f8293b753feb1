/** Compares the planned requests of a Gateway's certificates with the deployed ones (docs/adr/0062). */
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { CheckFailure } from "../../../../provider/engine/resource";
import type { KeySpec } from "../../api/private-keys";
import { WAIT_FOR } from "../../readiness";
import type { Certificate } from "../certificates";
import type { GatewayPlan } from "../plan";
import { type DeployedObjects, gatewaySchema } from "../secret-moves";
import { REQUEST_CHECKS } from "./certificate-requests";

const certificateSchema = z.object({
    kind: z.literal("Certificate"),
    metadata: gatewaySchema.shape.metadata,
    spec: z.object({
        issuerRef: z.object({ kind: z.string(), name: z.string() }),
        commonName: z.string().optional(),
        dnsNames: z.array(z.string()).optional(),
        privateKey: z.object({ algorithm: z.string(), size: z.number().optional() }),
    }),
    status: z
        .object({ conditions: z.array(z.object({ reason: z.string().optional() })).optional() })
        .nullish(),
});

type DeployedCertificate = z.output<typeof certificateSchema>;

function listCertificates(deployed: DeployedObjects): readonly DeployedCertificate[] {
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
    deployed: DeployedObjects,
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

/** Refuses a change to an issued certificate that the role probably rejects: its secret would serve on until it expires. */
export function checkAssumedLimits(deployed: DeployedObjects, plan: GatewayPlan): readonly CheckFailure[] {
    return plan.certificateSettings.flatMap((certificate) => {
        const { secretName, issuer, commonName, dnsNames } = certificate;
        const last = listCertificates(deployed).find(({ metadata }) => metadata.name === secretName);
        if (last === undefined || wasNeverIssued(last)) return [];
        const { algorithm } = findKeyToKeep(deployed, certificate) ?? certificate.key;
        const { issuerRef, privateKey } = last.spec;
        const before = [issuerRef.kind, issuerRef.name, last.spec.commonName, last.spec.dnsNames];
        const isSameRequest = isDeepStrictEqual(before, [issuer.kind, issuer.name, commonName, dnsNames]);
        if (isSameRequest && privateKey.algorithm === algorithm) return [];
        return plan.requests
            .filter((request) => request.secretName === secretName)
            .flatMap((request) => REQUEST_CHECKS.flatMap((check) => check(request) ?? []))
            .filter(({ isAssumed }) => isAssumed)
            .map(({ property, reason }) => ({
                property,
                reason: `The certificate in "${secretName}" would expire if Vault rejects this change. ${reason}`,
            }));
    });
}
