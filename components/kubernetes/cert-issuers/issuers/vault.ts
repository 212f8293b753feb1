/** Builds cert-manager issuers that sign certificates with Vault or OpenBao. */
import { inheritNamespace } from "../../../vault/namespaces";
import type { KubernetesObject } from "../../api/object";
import { formatServer } from "../../api/vault-paths";
import type { VaultAuthArgs, VaultIssuerArgs } from "../args";
import { buildIssuerObject, encodeCaBundle, mapInput } from "../inputs";
import type { VaultIssuerSettings } from "./vault-schema";

/** Returns the name of the service account for the auth method, if it needs one. */
export function getVaultServiceAccount(auth: VaultAuthArgs): string | undefined {
    if ("jwt" in auth) return auth.jwt.serviceAccount;
    if ("kubernetes" in auth) return auth.kubernetes.serviceAccount;
    return "aws" in auth ? auth.aws.irsa?.serviceAccount : undefined;
}

/**
 * Builds the issuer's manifest. Fields are converted separately, so one unknown output leaves the others known.
 * @param given the arguments before they were checked
 */
export function buildVaultIssuer(
    name: string,
    args: VaultIssuerSettings,
    given: VaultIssuerArgs = args,
): KubernetesObject {
    const { namespace, address, path, caBundle, caBundleSecretRef, serverName, auth } = args;
    const vaultNamespace = args.vaultNamespace ?? inheritNamespace([given.auth], given.path);
    return buildIssuerObject(name, namespace, {
        vault: {
            server: mapInput(address, formatServer),
            path,
            ...(serverName !== undefined && { serverName }),
            ...(vaultNamespace !== undefined && { namespace: vaultNamespace }),
            ...(caBundle !== undefined && { caBundle: mapInput(caBundle, encodeCaBundle) }),
            ...(caBundleSecretRef !== undefined && { caBundleSecretRef }),
            auth: buildAuthSpec(auth),
        },
    });
}

function buildAuthSpec(auth: VaultIssuerSettings["auth"]): object {
    if ("jwt" in auth) {
        // cert-manager has no JWT method, but its Kubernetes method sends the same request. It always adds audiences of
        // its own, and Vault accepts a token if any one matches.
        const { mount, role, serviceAccount, audience } = auth.jwt;
        return buildAuthSpec({ kubernetes: { mount, role, serviceAccount, audiences: [audience] } });
    }
    if ("appRole" in auth) {
        const { mount, roleId, secretRef } = auth.appRole;
        return { appRole: { path: mount, roleId, secretRef } };
    }
    if ("kubernetes" in auth) {
        const { mount, role, serviceAccount: name, audiences } = auth.kubernetes;
        return {
            kubernetes: {
                mountPath: mapInput(mount, (path) => `/v1/auth/${path}`),
                role,
                serviceAccountRef: { name, ...(audiences !== undefined && { audiences }) },
            },
        };
    }
    const { mount, role, region, headerValue, irsa } = auth.aws;
    return {
        aws: {
            mountPath: mapInput(mount, (path) => `/v1/auth/${path}`),
            role,
            ...(region !== undefined && { region }),
            ...(headerValue !== undefined && { vaultHeaderValue: headerValue }),
            ...(irsa !== undefined && {
                serviceAccountRef: { name: irsa.serviceAccount },
                iamRoleArn: irsa.roleArn,
            }),
        },
    };
}
