/** Builds the volumes and variables that pass a Vault login to a pod of VaultBackup. */
import type * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../../provider/shared/duration";
import { formatGoDuration } from "../../../kubernetes/api/durations";
import type { ParsedBackupArgs } from "../schema";
import { DEFAULT_KEYS } from "./auth-schema";
import { buildTokenMount, type Mount, READ_ONLY_MODE } from "./cron-job";

export type Login = ParsedBackupArgs["auth"];
type AppRole = Extract<Login, { appRole: unknown }>["appRole"];

/** An AppRole whose credentials come from the External Secrets operator. */
type ExternalAppRole = AppRole & Required<Pick<AppRole, "secretStore" | "remoteKey">>;

export type ResolvedAuth = pulumi.Unwrap<Login>;

/** Drops the fields that only an ExternalSecret or a NetworkPolicy needs, so that the job does not wait for them. */
export function pickJobLogin(auth: Login): Login {
    if ("jwt" in auth) {
        const { discoveryUrl: _url, vaultNamespace: _namespace, ...jwt } = auth.jwt;
        return { jwt };
    }
    if (!("appRole" in auth)) return auth;
    const { secretStore: _store, remoteKey: _key, ...appRole } = auth.appRole;
    return { appRole };
}

/** Returns the AppRole if its credentials come from External Secrets. */
export function findExternalAppRole(auth: Login): ExternalAppRole | undefined {
    return "appRole" in auth && usesExternalSecrets(auth.appRole) ? auth.appRole : undefined;
}

/** Returns the name of the AppRole's Secret if the user provides that Secret. */
export function findSecretName(auth: Login): pulumi.Input<string> | undefined {
    return "appRole" in auth ? auth.appRole.secretName : undefined;
}

function usesExternalSecrets(appRole: AppRole): appRole is ExternalAppRole {
    return appRole.secretStore !== undefined && appRole.remoteKey !== undefined;
}

const VOLUME = "vault-login";
const APPROLE_FOLDER = "/var/run/secrets/vault-approle";
const TOKEN_FOLDER = "/var/run/secrets/vault-token";
const ROLE_ID_FILE = "role-id";
const SECRET_ID_FILE = "secret-id";

/** The environment variables and the volume that a container needs to log in to Vault. */
export interface LoginMount {
    readonly environment: Readonly<Record<string, string>>;
    readonly mount: Mount;
}

/** Builds a job's login. `externalSecretName` names the Secret to use if the user provides none. */
export function buildLoginMount(auth: ResolvedAuth, externalSecretName: string): LoginMount {
    if ("appRole" in auth) {
        const { secretName, roleIdKey, secretIdKey } = auth.appRole;
        // A user-provided Secret may hold other keys, so mount only these two.
        const items = [
            { key: roleIdKey ?? DEFAULT_KEYS.roleId, path: ROLE_ID_FILE },
            { key: secretIdKey ?? DEFAULT_KEYS.secretId, path: SECRET_ID_FILE },
        ];
        const source = secretName === undefined ? { secretName: externalSecretName } : { secretName, items };
        const volume = { secret: { ...source, defaultMode: READ_ONLY_MODE } };
        return {
            environment: {
                PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: `${APPROLE_FOLDER}/${ROLE_ID_FILE}`,
                PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: `${APPROLE_FOLDER}/${SECRET_ID_FILE}`,
                PORTCULLIS_SNAPSHOT_AUTH_MOUNT: auth.appRole.mount,
            },
            mount: { name: VOLUME, mountPath: APPROLE_FOLDER, volume },
        };
    }
    const [{ mount, role, audience }, roleVariable, fileVariable] =
        "jwt" in auth
            ? [auth.jwt, "PORTCULLIS_SNAPSHOT_JWT_ROLE", "PORTCULLIS_SNAPSHOT_JWT_FILE"]
            : [
                  auth.kubernetes,
                  "PORTCULLIS_SNAPSHOT_KUBERNETES_ROLE",
                  "PORTCULLIS_SNAPSHOT_KUBERNETES_TOKEN_FILE",
              ];
    return {
        environment: {
            [roleVariable]: role,
            [fileVariable]: `${TOKEN_FOLDER}/token`,
            PORTCULLIS_SNAPSHOT_AUTH_MOUNT: mount,
        },
        // 600 seconds is the minimum that Kubernetes allows. The kubelet renews the file before then.
        mount: buildTokenMount(VOLUME, TOKEN_FOLDER, audience, 600),
    };
}

/** Builds the spec of the ExternalSecret that copies the AppRole's credentials into a Secret. */
export function buildExternalSecretSpec(
    appRole: Omit<pulumi.Unwrap<ExternalAppRole>, "mount">,
    secretName: string,
): object {
    const { secretStore, remoteKey: key, refreshInterval = "1h" } = appRole;
    const { roleIdProperty = DEFAULT_KEYS.roleId, secretIdProperty = DEFAULT_KEYS.secretId } = appRole;
    return {
        refreshInterval: formatGoDuration(parseDuration(refreshInterval)),
        secretStoreRef: { name: secretStore.name, kind: secretStore.kind },
        target: { name: secretName, creationPolicy: "Owner" },
        data: [
            { secretKey: ROLE_ID_FILE, remoteRef: { key, property: roleIdProperty } },
            { secretKey: SECRET_ID_FILE, remoteRef: { key, property: secretIdProperty } },
        ],
    };
}
