/** Validates and builds cert-manager issuers that sign certificates with Vault or OpenBao. */
import type * as pulumi from "@pulumi/pulumi";
import { isRoleArn } from "../../../provider/shared/arn";
import { tryParseDuration } from "../../../provider/shared/duration";
import { isDnsLabel, isSubdomain } from "../api/names";
import type { KubernetesObject } from "../api/object";
import type { CheckFailure } from "../../../provider/engine/resource";
import {
    findAddressProblem,
    findCaBundleProblem,
    isAuthMount,
    isRoleName,
    isServerName,
} from "../../vault/connection-validation";
import {
    DEFAULT_ISSUER_ACCOUNT,
    DEFAULT_JWT_AUDIENCE,
    DEFAULT_JWT_MOUNT,
    validateJwtAuth,
    type JwtAuthArgs,
} from "../../vault/jwt-auth";
import type { VaultAuthArgs, VaultIssuerArgs } from "./args";
import { encodeCaBundle, mapInput } from "./inputs";
import type { CertManagerSettings } from "./cert-manager-settings";

export type ResolvedVaultIssuerArgs = pulumi.Unwrap<VaultIssuerArgs>;
type ManagerSettings = Pick<CertManagerSettings, "minor" | "namespace">;
type ResolvedAuthArgs = pulumi.Unwrap<VaultAuthArgs>;

/** Returns the name of the service account to create for the auth method, if it needs one. */
export function getVaultServiceAccount(auth: VaultAuthArgs): string | undefined {
    if ("jwt" in auth) return auth.jwt.serviceAccount ?? DEFAULT_ISSUER_ACCOUNT;
    if ("kubernetes" in auth) return auth.kubernetes.serviceAccount;
    return "aws" in auth ? auth.aws.irsa?.serviceAccount : undefined;
}

/** Validates one issuer. `minor` is cert-manager's minor version, such as 21 for v1.21.3. */
export function validateVaultIssuer(
    name: string,
    args: ResolvedVaultIssuerArgs,
    manager: ManagerSettings,
    now: Date,
): readonly CheckFailure[] {
    const { minor } = manager;
    const property = `vault["${name}"]`;
    const failures: CheckFailure[] = [];
    const addFailure = (subpath: string, reason: string) =>
        failures.push({ property: `${property}${subpath}`, reason });
    if (!isSubdomain(name))
        addFailure("", 'Invalid issuer name. Use lower-case letters, digits and hyphens, such as "vault".');
    if (args.namespace !== undefined && !isDnsLabel(args.namespace))
        addFailure(".namespace", "Invalid namespace name. Use lower-case letters, digits and hyphens.");
    const addressProblem = findAddressProblem(args.address ?? "");
    if (addressProblem !== undefined) addFailure(".address", addressProblem);
    if (args.serverName !== undefined && !isServerName(args.serverName))
        addFailure(".serverName", 'Invalid server name. Use a name such as "vault.example.org".');
    if (args.serverName !== undefined && minor < 18) {
        const reason = `cert-manager 1.${minor} ignores it, and would expect the host name of \`address\` in the certificate. Use version 1.18 or later, or remove it.`;
        addFailure(".serverName", reason);
    }
    const pathProblem = findSignPathProblem(args.path);
    if (pathProblem !== undefined) addFailure(".path", pathProblem);
    failures.push(...validateCaBundle(args, property, now), ...validateAuth(args, property, manager));
    for (const limit of ["leafLifetime", "shortestLifetime"] as const) {
        const duration = args.limits?.[limit];
        if (duration !== undefined && tryParseDuration(duration) === undefined)
            addFailure(`.limits.${limit}`, 'Invalid duration. Use a value such as "90d".');
    }
    return failures;
}

const SIGN_PATH = /^[\w-]+(?:[./][\w-]+)*\/sign\/[\w-]+(?:\.[\w-]+)*$/;

function findSignPathProblem(path: string): string | undefined {
    if (/(^|\/)issue\//.test(path))
        return "With issue/, Vault would generate its own key, and cert-manager would retry forever. Use sign/ instead: VaultPki's signPath.";
    if (/(^|\/)sign-verbatim(\/|$)/.test(path))
        return "With sign-verbatim, Vault signs every request, whatever the roles allow. Use sign/ instead: VaultPki's signPath.";
    if (SIGN_PATH.test(path) && !path.startsWith("v1/")) return undefined;
    return 'Invalid signing path. Use "<mount>/sign/<role>", without "v1/" and without slashes at either end: VaultPki\'s signPath.';
}

function validateCaBundle(
    args: ResolvedVaultIssuerArgs,
    property: string,
    now: Date,
): readonly CheckFailure[] {
    const { caBundle, caBundleSecretRef: reference } = args;
    if ((caBundle === undefined) === (reference === undefined)) {
        const reason =
            caBundle === undefined
                ? "No authority to verify the server's certificate. Set caBundle or caBundleSecretRef."
                : "Cannot be combined with caBundleSecretRef. Remove one of them.";
        return [{ property: `${property}.caBundle`, reason }];
    }
    if (reference !== undefined) return validateSecretRef(reference, `${property}.caBundleSecretRef`);
    const reason = findCaBundleProblem(caBundle ?? "", now);
    return reason === undefined ? [] : [{ property: `${property}.caBundle`, reason }];
}

function validateSecretRef(
    { name, key }: { readonly name: string; readonly key: string },
    property: string,
): readonly CheckFailure[] {
    const failures: CheckFailure[] = [];
    if (!isSubdomain(name)) {
        const reason = "Invalid secret name. Use lower-case letters, digits, hyphens and dots.";
        failures.push({ property: `${property}.name`, reason });
    }
    if (!/^[-._A-Za-z0-9]{1,253}$/.test(key)) {
        const reason = 'Invalid key in a secret. Use letters, digits, "-", "_" and ".".';
        failures.push({ property: `${property}.key`, reason });
    }
    return failures;
}

function validateAuth(
    { auth, namespace }: ResolvedVaultIssuerArgs,
    property: string,
    { minor, namespace: managerNamespace }: ManagerSettings,
): readonly CheckFailure[] {
    const methods = Object.keys(auth).filter((key) => ["jwt", "appRole", "kubernetes", "aws"].includes(key));
    const [method] = methods;
    if (methods.length !== 1 || method === undefined) {
        const reason =
            "Set exactly one of jwt, appRole, kubernetes and aws: cert-manager silently uses only the first.";
        return [{ property: `${property}.auth`, reason }];
    }
    if ("jwt" in auth)
        return validateJwt(auth.jwt, `${property}.auth.jwt`, namespace ?? managerNamespace, minor);
    const failures: CheckFailure[] = [];
    const addFailure = (subpath: string, reason: string) =>
        failures.push({ property: `${property}.auth.${method}${subpath}`, reason });
    const { mount = method.toLowerCase(), role } = getMountAndRole(auth);
    if (!isAuthMount(mount)) {
        const reason = `Invalid auth method path. Use a path such as "${method.toLowerCase()}", without "v1/auth/" and without slashes at either end.`;
        addFailure(".mount", reason);
    }
    if (!isRoleName(role)) {
        const reason = "Invalid Vault role. Use letters, digits, hyphens, dots and underscores.";
        addFailure(method === "appRole" ? ".roleId" : ".role", reason);
    }
    if ("appRole" in auth)
        failures.push(...validateSecretRef(auth.appRole.secretRef, `${property}.auth.appRole.secretRef`));
    const serviceAccount = getVaultServiceAccount(auth);
    if (serviceAccount !== undefined && !isSubdomain(serviceAccount)) {
        const reason = "Invalid service account name. Use lower-case letters, digits and hyphens.";
        addFailure("kubernetes" in auth ? ".serviceAccount" : ".irsa.serviceAccount", reason);
    }
    if ("kubernetes" in auth && auth.kubernetes.audiences !== undefined && minor < 15) {
        const reason = `cert-manager 1.${minor} ignores it. Use version 1.15 or later, or remove it.`;
        addFailure(".audiences", reason);
    }
    if (!("aws" in auth)) return failures;
    if (minor < 21) {
        const reason = `cert-manager 1.${minor} cannot sign in with aws. Use jwt, appRole or kubernetes, or version 1.21 or later.`;
        addFailure("", reason);
    }
    if (auth.aws.irsa === undefined && namespace !== undefined) {
        const reason =
            "Without irsa, cert-manager uses its controller's own permissions, and only for ClusterIssuers. Set irsa, or remove namespace.";
        addFailure("", reason);
    }
    if (auth.aws.irsa !== undefined && !isRoleArn(auth.aws.irsa.roleArn))
        addFailure(".irsa.roleArn", 'Not a role ARN. Use the form "arn:aws:iam::123456789012:role/…".');
    return failures;
}

/** `namespace` is that of the issuer's service account. */
function validateJwt(
    jwt: JwtAuthArgs,
    property: string,
    namespace: string,
    minor: number,
): readonly CheckFailure[] {
    const failures = [...validateJwtAuth(jwt, property)];
    if (jwt.serviceAccount !== undefined && !isSubdomain(jwt.serviceAccount)) {
        const reason = "Invalid service account name. Use lower-case letters, digits and hyphens.";
        failures.push({ property: `${property}.serviceAccount`, reason });
    }
    if (jwt.namespace !== undefined && jwt.namespace !== namespace) {
        const reason = `The role admits a service account in "${jwt.namespace}", but this issuer's is in "${namespace}". Give the role \`sign\`, and set VaultPki's workloads.certManager.namespace to "${namespace}".`;
        failures.push({ property: `${property}.namespace`, reason });
    }
    if (minor < 15) {
        const reason = `cert-manager 1.${minor} cannot request a token for the role's audience. Use version 1.15 or later, or appRole.`;
        failures.push({ property, reason });
    }
    return failures;
}

function getMountAndRole(auth: Exclude<ResolvedAuthArgs, { jwt: unknown }>): {
    mount?: string | undefined;
    role: string;
} {
    if ("appRole" in auth) return { mount: auth.appRole.mount, role: auth.appRole.roleId };
    return "kubernetes" in auth ? auth.kubernetes : auth.aws;
}

/** Builds the issuer's manifest. Fields are converted separately, so one unknown output leaves the others known. */
export function buildVaultIssuer(name: string, args: VaultIssuerArgs): KubernetesObject {
    const { namespace, address, path, caBundle, caBundleSecretRef, serverName, vaultNamespace, auth } = args;
    return {
        apiVersion: "cert-manager.io/v1",
        kind: namespace === undefined ? "ClusterIssuer" : "Issuer",
        metadata: { name, ...(namespace !== undefined && { namespace }) },
        spec: {
            vault: {
                server: mapInput(address, (url = "") => new URL(url).origin),
                path,
                ...(serverName !== undefined && { serverName }),
                ...(vaultNamespace !== undefined && { namespace: vaultNamespace }),
                ...(caBundle !== undefined && { caBundle: mapInput(caBundle, encodeCaBundle) }),
                ...(caBundleSecretRef !== undefined && { caBundleSecretRef }),
                auth: buildAuthSpec(auth),
            },
        },
    };
}

function buildAuthSpec(auth: VaultAuthArgs): object {
    if ("jwt" in auth) {
        // cert-manager has no JWT method, but its Kubernetes method sends the same request. It always adds audiences of
        // its own, and Vault accepts a token if any one matches.
        const { mount, role, audience } = auth.jwt;
        return {
            kubernetes: {
                mountPath: mapInput(mount, (path = DEFAULT_JWT_MOUNT) => `/v1/auth/${path}`),
                role,
                serviceAccountRef: {
                    name: getVaultServiceAccount(auth),
                    audiences: [mapInput(audience, (text = DEFAULT_JWT_AUDIENCE) => text)],
                },
            },
        };
    }
    if ("appRole" in auth) {
        const { mount, roleId, secretRef } = auth.appRole;
        return { appRole: { path: mapInput(mount, (path = "approle") => path), roleId, secretRef } };
    }
    if ("kubernetes" in auth) {
        const { mount, role, serviceAccount: name, audiences } = auth.kubernetes;
        return {
            kubernetes: {
                mountPath: mapInput(mount, (path = "kubernetes") => `/v1/auth/${path}`),
                role,
                serviceAccountRef: { name, ...(audiences !== undefined && { audiences }) },
            },
        };
    }
    const { mount, role, region, headerValue, irsa } = auth.aws;
    return {
        aws: {
            mountPath: mapInput(mount, (path = "aws") => `/v1/auth/${path}`),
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
