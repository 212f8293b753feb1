/** Defines the defaults and limits of the Vault logins of VaultBackup's jobs. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import {
    durationField,
    secretKeyField,
    secretNameField,
    serviceAccountField,
} from "../../../kubernetes/api/fields";
import { isSubdomain } from "../../../kubernetes/api/names";
import { textField } from "../../../shared/arguments/fields";
import { isGiven, refuseIf, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { authMountField, vaultRoleField } from "../../connection-validation";
import { jwtAuthFields, type JwtAuthArgs } from "../../jwt-auth";
import type { BackupAppRoleArgs, BackupAuthArgs, BackupKubernetesAuthArgs, VaultBackupArgs } from "../args";
import { buildServiceAccountName } from "./names";
import { spellArgument } from "../../../../provider/shared/text/naming";

/** The schema does not fill these in, since the fields of a Secret and those of a store exclude each other. */
export const DEFAULT_KEYS = { roleId: "role_id", secretId: "secret_id" } as const;
const SECRET_FIELDS = ["roleIdKey", "secretIdKey"] as const;
const STORE_FIELDS = [
    "secretStore",
    "remoteKey",
    "roleIdProperty",
    "secretIdProperty",
    "refreshInterval",
] as const;

const appRoleSchema = schemaFor<BackupAppRoleArgs>()
    .fields({
        mount: authMountField("approle"),
        secretStore: schemaFor<NonNullable<BackupAppRoleArgs["secretStore"]>>().fields({
            name: textField(
                isSubdomain,
                "Invalid store name. Use lower-case letters, digits, hyphens and dots.",
            ),
            kind: z.string().default("SecretStore"),
        }),
        remoteKey: textField(/./s, "Must not be empty. Give the name of the secret in the store."),
        roleIdProperty: textField(/./s, 'Must not be empty. Leave it out to use "role_id".'),
        secretIdProperty: textField(/./s, 'Must not be empty. Leave it out to use "secret_id".'),
        refreshInterval: durationField("1h"),
        secretName: secretNameField,
        roleIdKey: secretKeyField,
        secretIdKey: secretKeyField,
    })
    .check(
        refuseIf(
            (role) => !isGiven(role, "secretName") && !isGiven(role, "secretStore"),
            "secretStore",
            `The store is missing. Give the one that External Secrets reads, { ${spellArgument("name")}: "vault-secrets" }, or ${spellArgument("secretName")} instead.`,
        ),
        refuseIf(
            (role) => !isGiven(role, "secretName") && !isGiven(role, "remoteKey"),
            "remoteKey",
            `The remote key is missing. Give the name of the secret in the store, such as "platform/vault/snapshot", or ${spellArgument("secretName")} instead.`,
        ),
        refuseIf(
            ({ roleIdKey = DEFAULT_KEYS.roleId, secretIdKey = DEFAULT_KEYS.secretId }) =>
                roleIdKey === secretIdKey,
            "secretIdKey",
            `This key is the same as ${spellArgument("roleIdKey")}. Give the key that holds the AppRole's secret id.`,
        ),
        rule((role, refuse) => {
            const source = isGiven(role, "secretName") ? "secretName" : "secretStore";
            for (const key of source === "secretName" ? STORE_FIELDS : SECRET_FIELDS)
                if (isGiven(role, key))
                    refuse(key, `This argument has no effect with ${source}. Remove one of the two.`);
        }),
    );

const drillMethods = {
    jwt: schemaFor<JwtAuthArgs>().fields({ ...jwtAuthFields, serviceAccount: serviceAccountField }),
    appRole: appRoleSchema,
};

export const drillAuthSchema = schemaFor<BackupAuthArgs>().fields(drillMethods);
export const authSchema = schemaFor<BackupAuthArgs>().fields({
    ...drillMethods,
    kubernetes: schemaFor<BackupKubernetesAuthArgs>().fields({
        mount: authMountField("kubernetes"),
        role: vaultRoleField,
        audience: jwtAuthFields.audience,
        serviceAccount: serviceAccountField,
    }),
});

/** Returns the save job's service account. A JWT role only chooses an existing one: it may be another workload's role. */
export function resolveSaveAccount(
    objectName: string,
    { auth, createServiceAccount }: Pick<VaultBackupArgs, "auth" | "createServiceAccount">,
): string {
    const existing = "jwt" in auth && createServiceAccount === false ? auth.jwt.serviceAccount : undefined;
    return (
        ("kubernetes" in auth ? auth.kubernetes.serviceAccount : existing) ??
        buildServiceAccountName(objectName, "save")
    );
}

/** Refuses a service account for the save job that the component creates for another purpose. */
export function createSharedAccountRule(componentName: string) {
    return rule<pulumi.Unwrap<VaultBackupArgs>>((args, refuse) => {
        const name = args.objectName ?? componentName;
        const account = resolveSaveAccount(name, args);
        if (!["prune", "restore", "copy", "drill"].some((job) => account === `${name}-${job}`)) return;
        refuse(
            `auth.${"jwt" in args.auth ? "jwt" : "kubernetes"}.serviceAccount`,
            `The component reserves the name ${account} for another job. Give another account, or change ${spellArgument("objectName")}.`,
        );
    });
}

/** Refuses a JWT role that is bound to another service account than its job's. */
export function createAccountRule(componentName: string, job: "save" | "drill") {
    return rule<pulumi.Unwrap<VaultBackupArgs>>((args, refuse) => {
        const login = job === "save" ? args.auth : args.drill?.auth;
        if (login === undefined || !("jwt" in login)) return;
        const { objectName: name = componentName, namespace } = args;
        const account = job === "save" ? resolveSaveAccount(name, args) : buildServiceAccountName(name, job);
        const admitted = `${login.jwt.namespace ?? namespace}/${login.jwt.serviceAccount ?? account}`;
        if (admitted === `${namespace}/${account}`) return;
        const [property, role] = job === "save" ? ["auth.jwt", "snapshot"] : ["drill.auth.jwt", "drill"];
        const reason = `The Vault role is bound to the service account ${admitted}, but the job runs as ${namespace}/${account}. Use a role that is bound to the job's account. With VaultPki, use the role \`${role}\`, and set its ${spellArgument("workloads.backup")} to { ${spellArgument("name")}: "${name}", ${spellArgument("namespace")}: "${namespace}" }.`;
        const canReuse = job === "save" && admitted.startsWith(`${namespace}/`);
        refuse(
            property,
            canReuse
                ? `${reason} To run as the role's account, if it exists, set ${spellArgument("createServiceAccount")}: false.`
                : reason,
        );
    });
}
