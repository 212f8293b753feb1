/** Signs in to Vault for snapshots, with the AppRole, JWT or Kubernetes auth method. */
import { authSchema } from "../client/calls";
import { anySchema, type VaultServer } from "../client/client";
import { VaultRefusal } from "../client/errors";

export type Login =
    | {
          readonly by: "approle";
          /** The auth method's mount path, for example "approle". */
          readonly mount: string;
          readonly roleId: string;
          readonly secretId: string;
      }
    | {
          readonly by: "jwt" | "kubernetes";
          readonly mount: string;
          readonly role: string;
          /** Reads the service account's token. It may last only ten minutes, so each sign-in reads it again. */
          readonly readJwt: () => string;
      };

export interface LoginSession {
    readonly token: string;
    /** The namespace of the token. Undefined for the root namespace. */
    readonly namespace: string | undefined;
}

/** Prefixes an API path with the namespace. Undefined means the root namespace. */
export function prefixNamespace(namespace: string | undefined, path: string): string {
    return namespace === undefined ? path : `${namespace}/${path}`;
}

/**
 * Signs in to `namespace` if given, and falls back to the root namespace if the login is rejected. The fallback is
 * needed because snapshot roles live in the root namespace, while a user may have VAULT_NAMESPACE set for other work.
 * @throws VaultRefusal with secrets redacted, VaultUnreachable
 */
export async function logIn(server: VaultServer, login: Login, namespace?: string): Promise<LoginSession> {
    const logInTo = async (loginNamespace: string | undefined): Promise<LoginSession> => {
        const path = prefixNamespace(loginNamespace, `auth/${login.mount}/login`);
        const { data } = await server.call("POST", path, authSchema, buildLoginRequest(login));
        return { token: data.auth.client_token, namespace: loginNamespace };
    };
    try {
        return await logInTo(namespace);
    } catch (error) {
        if (namespace === undefined || !isRejection(error)) throw error;
        return logInTo(undefined).catch((rootError: unknown) => {
            // If both logins are rejected, report the error from the namespace that the user asked for.
            throw isRejection(rootError) ? error : rootError;
        });
    }
}

/** Revokes the token. It would expire soon anyway, so a failure is ignored. */
export async function logOut(server: VaultServer, { token, namespace }: LoginSession): Promise<void> {
    const path = prefixNamespace(namespace, "auth/token/revoke-self");
    await server
        .call("POST", path, anySchema, { token, acceptStatuses: [403], retryWindowMs: 2_000 })
        .catch(() => undefined);
}

function isRejection(error: unknown): boolean {
    return error instanceof VaultRefusal && [400, 403, 404].includes(error.status);
}

function buildLoginRequest(login: Login): { readonly body: object; readonly secrets: readonly string[] } {
    if (login.by !== "approle") {
        const jwt = login.readJwt();
        return { body: { role: login.role, jwt }, secrets: [jwt] };
    }
    const { roleId, secretId } = login;
    return { body: { role_id: roleId, secret_id: secretId }, secrets: [roleId, secretId] };
}
