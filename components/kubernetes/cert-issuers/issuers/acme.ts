/** Builds cert-manager's ACME issuers (by default Let's Encrypt), with DNS challenges in Route 53. */
import type * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../api/object";
import type { ServiceAccountName } from "../../../shared/aws/policies";
import type { LetsEncryptArgs } from "../args";
import { buildIssuerObject, encodeCaBundle, mapInput } from "../inputs";
import type { CertManagerSettings } from "../cert-manager-settings";

export type ResolvedAcmeArgs = pulumi.Unwrap<LetsEncryptArgs>;
export type Environment = "staging" | "production";

const SERVERS: Readonly<Record<Environment, string>> = {
    staging: "https://acme-staging-v02.api.letsencrypt.org/directory",
    production: "https://acme-v02.api.letsencrypt.org/directory",
};

export function getAcmeIssuerName(environment: Environment): string {
    return `letsencrypt-${environment}`;
}

/** Returns the service account for DNS challenges when the identity is `irsa` (IAM roles for service accounts). */
export function getDnsServiceAccount(
    componentName: string,
    { namespace, serviceAccount }: Pick<LetsEncryptArgs, "namespace" | "serviceAccount">,
    certManager: Pick<CertManagerSettings, "resourceNamespace">,
): ServiceAccountName {
    return {
        namespace: namespace ?? certManager.resourceNamespace,
        name: serviceAccount ?? `${componentName}-route53`,
    };
}

export interface AcmeIssuerOptions {
    readonly environment: Environment;
    /** The service account that cert-manager uses, and the IAM role it assumes. Undefined unless `irsa` is used. */
    readonly token: { readonly serviceAccount: string; readonly roleArn: pulumi.Input<string> } | undefined;
}

/**
 * Builds the issuer's Kubernetes object. Each Pulumi output stays in its own field, so that a preview still shows the
 * other fields if one value is unknown.
 */
export function buildAcmeIssuer(
    args: LetsEncryptArgs,
    { environment, token: irsa }: AcmeIssuerOptions,
): KubernetesObject {
    const { email, zones, hostedZoneId, region, servers, caBundle, namespace, followCnames } = args;
    const server = servers?.[environment];
    const name = getAcmeIssuerName(environment);
    const roleAuth = irsa && {
        role: irsa.roleArn,
        auth: { kubernetes: { serviceAccountRef: { name: irsa.serviceAccount } } },
    };
    return buildIssuerObject(name, namespace, {
        acme: {
            server: server ?? SERVERS[environment],
            ...(server !== undefined &&
                caBundle !== undefined && { caBundle: mapInput(caBundle, encodeCaBundle) }),
            email,
            ...(args.profile !== undefined && { profile: args.profile }),
            privateKeySecretRef: { name: `${name}-account-key` },
            solvers: [
                {
                    selector: { dnsZones: zones },
                    // Naming the hosted zone means that cert-manager needs no permission to list zones.
                    dns01: {
                        ...(followCnames === true && { cnameStrategy: "Follow" }),
                        route53: { hostedZoneID: hostedZoneId, region, ...roleAuth },
                    },
                },
            ],
        },
    });
}
