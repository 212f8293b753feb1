/** Validates the Vault login of VaultBackup's jobs, and builds the volumes and variables that pass it to a pod. */
import type * as pulumi from "@pulumi/pulumi";
import { tryParseDuration, parseDuration } from "../../../../provider/shared/duration";
import { formatGoDuration } from "../../../kubernetes/api/durations";
import { isSubdomain } from "../../../kubernetes/api/names";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { isAuthMount, isRoleName } from "../../connection-validation";
import { DEFAULT_JWT_AUDIENCE, DEFAULT_JWT_MOUNT, validateJwtAuth } from "../../jwt-auth";
import type { BackupAppRoleArgs, BackupAuthArgs, BackupKubernetesAuthArgs } from "../args";
import { listUnmetRules, passesIfKnown, singleFailure, type Rule } from "../rules";

/** An AppRole whose credentials come from the External Secrets operator. */
type ExternalAppRole = BackupAppRoleArgs & Required<Pick<BackupAppRoleArgs, "secretStore" | "remoteKey">>;

export type ResolvedAuth = pulumi.Unwrap<BackupAuthArgs>;

/** Drops the fields that only an ExternalSecret or a NetworkPolicy needs, so that the job does not wait for them. */
export function pickJobLogin(auth: BackupAuthArgs): BackupAuthArgs {
    if ("jwt" in auth) {
        const { discoveryUrl: _url, ...jwt } = auth.jwt;
        return { jwt };
    }
    if (!("appRole" in auth)) return auth;
    const { secretStore: _store, remoteKey: _key, ...appRole } = auth.appRole;
    return { appRole };
}

/** Returns the AppRole if its credentials come from External Secrets. */
export function findExternalAppRole(auth: BackupAuthArgs): ExternalAppRole | undefined {
    return "appRole" in auth && usesExternalSecrets(auth.appRole) ? auth.appRole : undefined;
}

/** Returns the name of the AppRole's Secret if the user provides that Secret. */
export function findSecretName(auth: BackupAuthArgs): pulumi.Input<string> | undefined {
    return "appRole" in auth ? auth.appRole.secretName : undefined;
}

function usesExternalSecrets(appRole: BackupAppRoleArgs): appRole is ExternalAppRole {
    return appRole.secretStore !== undefined && appRole.remoteKey !== undefined;
}

/** Validates a login argument. `path` is the argument's name in error messages. */
export function validateBackupAuth(auth: BackupAuthArgs, path = "auth"): readonly CheckFailure[] {
    const methods = ["jwt", "appRole", "kubernetes"].filter((method) => method in auth);
    if (methods.length !== 1) {
        const problem = methods.length === 0 ? "No way to sign in" : "Two ways to sign in";
        return singleFailure(path, `${problem} to Vault. Give exactly one of jwt, appRole and kubernetes.`);
    }
    if ("jwt" in auth) return validateJwtAuth(auth.jwt, `${path}.jwt`);
    const mount = "appRole" in auth ? auth.appRole.mount : auth.kubernetes.mount;
    const failures: CheckFailure[] = [];
    if (mount !== undefined && !isAuthMount(mount)) {
        failures.push({
            property: `${path}.${methods.join("")}.mount`,
            reason: 'Invalid path of an auth method. Leave out "auth/" and slashes at either end, for example "approle".',
        });
    }
    if ("appRole" in auth) return [...failures, ...validateAppRole(auth.appRole, path)];
    return [...failures, ...validateKubernetesAuth(auth.kubernetes)];
}

/**
 * Validates an AppRole login. Its credentials come from either the user's Secret or an External Secrets store. Each
 * `Rule` is [condition that must hold, property, message if it does not].
 */
function validateAppRole(appRole: BackupAppRoleArgs, path: string): readonly CheckFailure[] {
    const usesStore = appRole.secretName === undefined;
    const rules = usesStore ? listExternalStoreRules(appRole) : listUserSecretRules(appRole);
    const sourceField = usesStore ? "secretStore" : "secretName";
    const conflictingFields = usesStore
        ? (["roleIdKey", "secretIdKey"] as const)
        : (["secretStore", "remoteKey", "roleIdProperty", "secretIdProperty", "refreshInterval"] as const);
    const conflictRules = conflictingFields.map((name): Rule => [
        appRole[name] === undefined,
        name,
        `It has no effect together with ${sourceField}. Remove one of the two.`,
    ]);
    return listUnmetRules([...rules, ...conflictRules], `${path}.appRole.`);
}

function listUserSecretRules(args: BackupAppRoleArgs): readonly Rule[] {
    const { secretName = "", roleIdKey = "role_id", secretIdKey = "secret_id" } = args;
    const isKey = (key: string): boolean => /^(?!\.$|\.\.)[\w.-]{1,253}$/.test(key);
    const invalidKey = "Invalid key of a Secret. Use letters, digits, hyphens, dots and underscores.";
    return [
        [
            passesIfKnown(secretName, isSubdomain),
            "secretName",
            "Invalid Secret name. Use lower-case letters, digits, hyphens and dots.",
        ],
        [isKey(roleIdKey), "roleIdKey", invalidKey],
        [isKey(secretIdKey), "secretIdKey", invalidKey],
        [
            roleIdKey !== secretIdKey,
            "secretIdKey",
            "It is the same as roleIdKey. Give the key that holds the AppRole's secret id.",
        ],
    ];
}

function listExternalStoreRules(args: BackupAppRoleArgs): readonly Rule[] {
    const { secretStore, remoteKey, refreshInterval } = args;
    const { roleIdProperty = "role_id", secretIdProperty = "secret_id" } = args;
    return [
        [
            secretStore !== undefined,
            "secretStore",
            'It is missing. Give the store that External Secrets reads, { name: "vault-secrets" }, or secretName instead.',
        ],
        [
            remoteKey !== undefined,
            "remoteKey",
            'It is missing. Give the name of the secret in the store, such as "platform/vault/snapshot", or secretName instead.',
        ],
        [
            secretStore === undefined || passesIfKnown(secretStore.name, isSubdomain),
            "secretStore.name",
            "Invalid store name. Use lower-case letters, digits, hyphens and dots.",
        ],
        [
            ["SecretStore", "ClusterSecretStore"].includes(secretStore?.kind ?? "SecretStore"),
            "secretStore.kind",
            'Give "SecretStore" or "ClusterSecretStore".',
        ],
        [remoteKey !== "", "remoteKey", "Must not be empty. Give the name of the secret in the store."],
        [roleIdProperty !== "", "roleIdProperty", 'Must not be empty. Leave it out to use "role_id".'],
        [secretIdProperty !== "", "secretIdProperty", 'Must not be empty. Leave it out to use "secret_id".'],
        [
            refreshInterval === undefined || tryParseDuration(refreshInterval) !== undefined,
            "refreshInterval",
            'Invalid duration. Use the form "1h".',
        ],
    ];
}

function validateKubernetesAuth({ role, audience }: BackupKubernetesAuthArgs): readonly CheckFailure[] {
    const failures: CheckFailure[] = [];
    if (!isRoleName(role)) {
        failures.push({
            property: "auth.kubernetes.role",
            reason: "Invalid name of a Vault role. Use letters, digits, hyphens, dots and underscores.",
        });
    }
    if (audience === "") {
        failures.push({
            property: "auth.kubernetes.audience",
            reason: 'Must not be empty: the token would be valid for the API server. Use an audience such as "vault".',
        });
    }
    return failures;
}

const APPROLE_FOLDER = "/var/run/secrets/vault-approle";
const TOKEN_FOLDER = "/var/run/secrets/vault-token";
const ROLE_ID_FILE = "role-id";
const SECRET_ID_FILE = "secret-id";

/** The environment variables and the volume that a container needs to log in to Vault. */
export interface LoginMount {
    readonly environment: Readonly<Record<string, string>>;
    readonly mountPath: string;
    readonly volume: Readonly<Record<string, unknown>>;
}

/** Builds a job's login. `externalSecretName` names the Secret to use if the user provides none. */
export function buildLoginMount(auth: ResolvedAuth, externalSecretName: string): LoginMount {
    if ("appRole" in auth) {
        const { secretName, roleIdKey = "role_id", secretIdKey = "secret_id" } = auth.appRole;
        // A user-provided Secret may hold other keys, so mount only these two.
        const items = [
            { key: roleIdKey, path: ROLE_ID_FILE },
            { key: secretIdKey, path: SECRET_ID_FILE },
        ];
        const source = secretName === undefined ? { secretName: externalSecretName } : { secretName, items };
        return {
            environment: {
                PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: `${APPROLE_FOLDER}/${ROLE_ID_FILE}`,
                PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: `${APPROLE_FOLDER}/${SECRET_ID_FILE}`,
                PORTCULLIS_SNAPSHOT_AUTH_MOUNT: auth.appRole.mount ?? "approle",
            },
            mountPath: APPROLE_FOLDER,
            volume: { secret: { ...source, defaultMode: 0o440 } },
        };
    }
    if ("jwt" in auth) {
        const { mount = DEFAULT_JWT_MOUNT, role, audience = DEFAULT_JWT_AUDIENCE } = auth.jwt;
        return buildTokenMount(audience, {
            PORTCULLIS_SNAPSHOT_JWT_ROLE: role,
            PORTCULLIS_SNAPSHOT_JWT_FILE: `${TOKEN_FOLDER}/token`,
            PORTCULLIS_SNAPSHOT_AUTH_MOUNT: mount,
        });
    }
    const { mount = "kubernetes", role, audience = "vault" } = auth.kubernetes;
    return buildTokenMount(audience, {
        PORTCULLIS_SNAPSHOT_KUBERNETES_ROLE: role,
        PORTCULLIS_SNAPSHOT_KUBERNETES_TOKEN_FILE: `${TOKEN_FOLDER}/token`,
        PORTCULLIS_SNAPSHOT_AUTH_MOUNT: mount,
    });
}

function buildTokenMount(audience: string, environment: LoginMount["environment"]): LoginMount {
    return {
        environment,
        mountPath: TOKEN_FOLDER,
        volume: {
            projected: {
                // 600 seconds is the minimum that Kubernetes allows. The kubelet renews the file before then.
                sources: [{ serviceAccountToken: { audience, expirationSeconds: 600, path: "token" } }],
                defaultMode: 0o440,
            },
        },
    };
}

/** Builds the spec of the ExternalSecret that copies the AppRole's credentials into a Secret. */
export function buildExternalSecretSpec(appRole: pulumi.Unwrap<ExternalAppRole>, secretName: string): object {
    const { secretStore, remoteKey: key, refreshInterval = "1h" } = appRole;
    const { roleIdProperty = "role_id", secretIdProperty = "secret_id" } = appRole;
    return {
        refreshInterval: formatGoDuration(parseDuration(refreshInterval)),
        secretStoreRef: { name: secretStore.name, kind: secretStore.kind ?? "SecretStore" },
        target: { name: secretName, creationPolicy: "Owner" },
        data: [
            { secretKey: ROLE_ID_FILE, remoteRef: { key, property: roleIdProperty } },
            { secretKey: SECRET_ID_FILE, remoteRef: { key, property: secretIdProperty } },
        ],
    };
}
