/** Defines the defaults and limits of CertIssuers' issuers for Vault. */
import { roleArnField } from "../../shared/arguments/aws-fields";
import { checkedText } from "../../shared/arguments/fields";
import { isGiven, refuseIf } from "../../shared/arguments/rules";
import { schemaFor, type Settings } from "../../shared/arguments/schema";
import {
    addressField,
    authMountField,
    createCaBundleField,
    plainHttpRule,
    serverNameField,
    vaultRoleField,
} from "../../vault/connection-validation";
import { DEFAULT_ISSUER_ACCOUNT, jwtAuthFields, type JwtAuthArgs } from "../../vault/jwt-auth";
import {
    durationField,
    namespaceField,
    secretKeyField,
    secretNameField,
    serviceAccountField,
} from "../api/fields";
import type { IssuerLimits } from "../api/issuer";
import type { SecretKeyArgs, VaultAuthArgs, VaultIssuerArgs } from "./args";

export type VaultIssuerSettings = Settings<VaultIssuerArgs, typeof createVaultIssuerSchema>;
type Method<Name extends string> = Extract<VaultAuthArgs, Record<Name, unknown>>[Name];

const SIGN_PATH = /^[\w-]+(?:[./][\w-]+)*\/sign\/[\w-]+(?:\.[\w-]+)*$/;

function findSignPathProblem(path: string): string | undefined {
    if (/(^|\/)issue\//.test(path))
        return "With issue/, Vault would generate its own key, and cert-manager would retry forever. Use sign/ instead: VaultPki's signPath.";
    if (/(^|\/)sign-verbatim(\/|$)/.test(path))
        return "With sign-verbatim, Vault signs every request, whatever the roles allow. Use sign/ instead: VaultPki's signPath.";
    if (SIGN_PATH.test(path) && !path.startsWith("v1/")) return undefined;
    return 'Invalid signing path. Use "<mount>/sign/<role>", without "v1/" and without slashes at either end: VaultPki\'s signPath.';
}

const secretRefSchema = schemaFor<SecretKeyArgs>().fields({ name: secretNameField, key: secretKeyField });

const methods = {
    jwt: schemaFor<JwtAuthArgs>().fields({
        ...jwtAuthFields,
        serviceAccount: serviceAccountField.default(DEFAULT_ISSUER_ACCOUNT),
    }),
    appRole: schemaFor<Method<"appRole">>().fields({
        mount: authMountField("approle"),
        roleId: vaultRoleField,
        secretRef: secretRefSchema,
    }),
    kubernetes: schemaFor<Method<"kubernetes">>().fields({
        mount: authMountField("kubernetes"),
        role: vaultRoleField,
        serviceAccount: serviceAccountField,
    }),
    aws: schemaFor<Method<"aws">>().fields({
        mount: authMountField("aws"),
        role: vaultRoleField,
        irsa: schemaFor<NonNullable<Method<"aws">["irsa"]>>().fields({
            serviceAccount: serviceAccountField,
            roleArn: roleArnField,
        }),
    }),
};

const authSchema = schemaFor<VaultAuthArgs>()
    .fields(methods)
    .check(
        refuseIf(
            (auth) => Object.keys(methods).filter((method) => method in auth).length > 1,
            "",
            "Set exactly one of jwt, appRole, kubernetes and aws: cert-manager silently uses only the first.",
        ),
    );

export function createVaultIssuerSchema(now: Date) {
    return schemaFor<VaultIssuerArgs>()
        .fields({
            namespace: namespaceField,
            address: addressField,
            serverName: serverNameField,
            path: checkedText(findSignPathProblem),
            caBundle: createCaBundleField(now),
            caBundleSecretRef: secretRefSchema,
            auth: authSchema,
            limits: schemaFor<IssuerLimits>().fields({
                leafLifetime: durationField("90d"),
                shortestLifetime: durationField("90d"),
            }),
        })
        .check(
            plainHttpRule,
            refuseIf(
                (issuer) => isGiven(issuer, "caBundle") && isGiven(issuer, "caBundleSecretRef"),
                "caBundle",
                "Cannot be combined with caBundleSecretRef. Remove one of them.",
            ),
            refuseIf(
                ({ auth, namespace }) =>
                    "aws" in auth && !isGiven(auth.aws, "irsa") && namespace !== undefined,
                "auth.aws",
                "Without irsa, cert-manager uses its controller's own permissions, and only for ClusterIssuers. Set irsa, or remove namespace.",
            ),
        );
}
