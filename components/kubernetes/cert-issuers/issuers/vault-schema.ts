/** Defines the defaults and limits of CertIssuers' issuers for Vault. */
import { z } from "zod";
import { roleArnField } from "../../../shared/arguments/aws-fields";
import { checkedText, textField } from "../../../shared/arguments/fields";
import { isGiven, refuseIf } from "../../../shared/arguments/rules";
import { schemaFor, type Settings } from "../../../shared/arguments/schema";
import {
    authMountField,
    createCaBundleField,
    plainHttpRule,
    serverNameField,
    vaultRoleField,
} from "../../../vault/connection-validation";
import { DEFAULT_ISSUER_ACCOUNT, jwtAuthFields, type JwtAuthArgs } from "../../../vault/jwt-auth";
import {
    durationField,
    namespaceField,
    secretKeyField,
    secretNameField,
    serviceAccountField,
} from "../../api/fields";
import type { IssuerLimits } from "../../api/issuer";
import { findServerProblem, findSignPathProblem, isVaultPath } from "../../api/vault-paths";
import { keyBitsRule } from "../../api/private-keys";
import type { SecretKeyArgs, VaultAuthArgs, VaultIssuerArgs } from "../args";
import { spellArgument } from "../../../../provider/shared/text/naming";

export type VaultIssuerSettings = Settings<VaultIssuerArgs, typeof createVaultIssuerSchema>;
type Method<Name extends string> = Extract<VaultAuthArgs, Record<Name, unknown>>[Name];

const secretRefSchema = schemaFor<SecretKeyArgs>().fields({ name: secretNameField, key: secretKeyField });

const methods = {
    jwt: schemaFor<JwtAuthArgs>().fields({
        ...jwtAuthFields,
        mount: authMountField("jwt", isVaultPath),
        serviceAccount: serviceAccountField.default(DEFAULT_ISSUER_ACCOUNT),
    }),
    appRole: schemaFor<Method<"appRole">>().fields({
        mount: authMountField("approle", isVaultPath),
        roleId: textField(/\S/, "The role ID is empty. Give that of the AppRole."),
        secretRef: secretRefSchema,
    }),
    kubernetes: schemaFor<Method<"kubernetes">>().fields({
        mount: authMountField("kubernetes", isVaultPath),
        role: vaultRoleField,
        serviceAccount: serviceAccountField,
    }),
    aws: schemaFor<Method<"aws">>().fields({
        mount: authMountField("aws", isVaultPath),
        role: vaultRoleField,
        irsa: schemaFor<NonNullable<Method<"aws">["irsa"]>>().fields({
            serviceAccount: serviceAccountField,
            roleArn: roleArnField,
        }),
    }),
};

const authSchema = schemaFor<VaultAuthArgs>().fields(methods);

export function createVaultIssuerSchema(now: Date) {
    return schemaFor<VaultIssuerArgs>()
        .fields({
            namespace: namespaceField,
            address: checkedText(findServerProblem),
            serverName: serverNameField,
            path: checkedText(findSignPathProblem),
            caBundle: createCaBundleField(now, { allowsLeaves: true }),
            caBundleSecretRef: secretRefSchema,
            auth: authSchema,
            createServiceAccount: z.boolean().default(true),
            limits: schemaFor<IssuerLimits>()
                .fields({
                    leafLifetime: durationField("90d"),
                    shortestLifetime: durationField("90d"),
                })
                .check(keyBitsRule),
        })
        .check(
            plainHttpRule,
            refuseIf(
                (issuer) => isGiven(issuer, "caBundleSecretRef") && issuer.caBundle !== undefined,
                "caBundle",
                `Cannot be combined with ${spellArgument("caBundleSecretRef")}. Remove one of them.`,
            ),
        );
}
