/** Connects the probes to Vault, and reads from it. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import type { Session } from "../../../../provider/vault/client/calls";
import type { VaultServer, VaultTarget } from "../../../../provider/vault/client/client";
import { loadVaultAccess } from "../../../../provider/vault/client/connect";
import { VaultRefusal, VaultUnusableAnswer } from "../../../../provider/vault/client/errors";
import { matchAdministrator } from "../../../../provider/vault/initialization/administrators";
import { listLoginRoles, signIn, signOut } from "../../../../provider/vault/client/session";
import { PortcullisError } from "../../../../provider/shared/errors";
import type { ProbeContext } from "../probe";

export const INITIALIZATION_TOKEN = "vault:VaultInitialization";

export const targetSchema = z.object({
    address: z.string().startsWith("https://"),
    serverName: z.string().optional(),
    caCertificatePem: z.string().optional(),
});

export const administratorsSchema = z.array(
    z.object({
        name: z.string(),
        certificatePem: z.string().optional(),
        authorityPem: z.string().optional(),
        commonNames: z.array(z.string()).optional(),
    }),
);

const responseSchema = z.object({
    data: z.record(z.string(), z.unknown()).nullish(),
    errors: z.array(z.string()).optional(),
});

/** Connects with the client certificate in VAULT_CLIENT_CERT, if that is set. */
export async function withServer<T>(
    target: VaultTarget,
    { timeoutMs }: ProbeContext,
    work: (server: VaultServer) => Promise<T>,
): Promise<T> {
    const server = loadVaultAccess(() => undefined).open(target, { timeoutMs, retryWindowMs: 1_000 });
    try {
        return await work(server);
    } finally {
        server.close();
    }
}

export function hasClientCertificate(): boolean {
    return loadVaultAccess(() => undefined).identity !== undefined;
}

/**
 * Signs in with the client certificate, and revokes the token afterwards.
 * @param initialization names the certificate's role. Otherwise Vault chooses one, which may have fewer permissions.
 */
export async function withSession<T>(
    server: VaultServer,
    initialization: ExportedResource | undefined,
    work: (session: Session) => Promise<T>,
): Promise<T> {
    const { identity } = loadVaultAccess(() => undefined);
    if (identity === undefined) {
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: "No client certificate for Vault is configured.",
            remedy: "Set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY to the certificate and key of an administrator.",
        });
    }
    const administrators = administratorsSchema.safeParse(initialization?.outputs.administrators).data ?? [];
    const match = matchAdministrator(administrators, identity.certificatePem, new Date());
    const session = await signIn(server, listLoginRoles("refusal" in match ? undefined : match));
    try {
        return await work(session);
    } finally {
        // The token expires by itself if this fails.
        await signOut(session).catch(() => undefined);
    }
}

/** Returns the data at a path, or undefined if there is none. Only Vault's own 403 and 404 count as such. */
export async function readData(
    { server, token }: Session,
    path: string,
): Promise<Readonly<Record<string, unknown>> | undefined> {
    const call = server.call("GET", path, responseSchema, { token, acceptStatuses: [404] });
    const { status, data: body } = await call.catch((error: unknown) => {
        const isForeign = error instanceof VaultRefusal && error.status === 403 && !error.serverMessages[0];
        throw isForeign ? new VaultUnusableAnswer(error.call, 403) : error;
    });
    if (status === 404 && (body.errors ?? body.data)) return undefined;
    if (body.data) return body.data;
    throw new VaultUnusableAnswer(`GET ${path}`, status);
}

/** Reads a path in a component's namespace. */
export type Read = (path: string) => ReturnType<typeof readData>;
