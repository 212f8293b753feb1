/** Wraps the calls to Vault that many steps make: with a token, in a loop, or on a client that must be closed. */
import { z } from "zod";
import { anySchema, type CallOptions, type VaultServer } from "./client";

/** A Vault client, with an administrator's token or the root token. */
export interface Session {
    readonly server: VaultServer;
    readonly token: string;
}

/** The response that creates a token. */
export const authSchema = z.object({ auth: z.object({ client_token: z.string() }) });

export async function get<T>(
    { server, token }: Session,
    path: string,
    schema: z.ZodType<T>,
    options?: CallOptions,
): Promise<T> {
    return (await server.call("GET", path, schema, { token, ...options })).data;
}

export async function post({ server, token }: Session, path: string, body: object, options?: CallOptions) {
    return (await server.call("POST", path, anySchema, { token, body, ...options })).status;
}

export async function remove({ server, token }: Session, path: string, options?: CallOptions): Promise<void> {
    await server.call("DELETE", path, anySchema, { token, ...options });
}

/** The server returns 404 without data for an empty list, and for a missing feature such as namespaces. */
const keysSchema = z.object({ data: z.object({ keys: z.array(z.string()).optional() }).optional() });

export async function listKeys(server: VaultServer, path: string, token?: string): Promise<string[]> {
    const options = { token, acceptStatuses: [404] };
    return (await server.call("GET", `${path}?list=true`, keysSchema, options)).data.data?.keys ?? [];
}

/** Returns false if the condition still does not hold after the timeout. */
export async function pollUntil(holds: () => Promise<boolean>, timeoutMs: number): Promise<boolean> {
    const deadline = Date.now() + timeoutMs;
    while (!(await holds())) {
        if (Date.now() > deadline) return false;
        await new Promise((resolve) => setTimeout(resolve, 250));
    }
    return true;
}

/** Runs the work with a client, a node's connection or a store, and then closes that. */
export async function closeAfter<Open extends { close(): void }, T>(
    open: Open,
    work: (open: Open) => Promise<T>,
): Promise<T> {
    try {
        return await work(open);
    } finally {
        open.close();
    }
}
