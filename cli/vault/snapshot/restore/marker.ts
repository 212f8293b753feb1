/**
 * Keeps the marker of a restore: a response-wrapping token that is created just before the upload, so that no snapshot
 * has it. Looking it up needs no other token, and it does not end with the token that created it.
 */
import { z } from "zod";
import { anySchema, type VaultServer } from "../../../../provider/vault/client/client";
import { VaultRefusal } from "../../../../provider/vault/client/errors";

export const WRAP_PATH = "sys/wrapping/wrap";
/** Far longer than the slowest upload. */
const TTL_SECONDS = 24 * 3_600;
const wrapSchema = z.object({ wrap_info: z.object({ token: z.string().min(1), ttl: z.number() }).nullish() });

export interface Marker {
    readonly token: string;
    /** In milliseconds since 1970. From then on, its absence shows nothing. */
    readonly expiresAt: number;
}

/** Returns undefined if the token may not create a marker, or the server does not show it. */
export async function createMarker(server: VaultServer, token: string): Promise<Marker | undefined> {
    const askedAt = Date.now();
    try {
        const options = { token, body: { marker: "portcullis snapshot restore" }, wrapSeconds: TTL_SECONDS };
        const { wrap_info: info } = (await server.call("POST", WRAP_PATH, wrapSchema, options)).data;
        // The server counts whole seconds.
        const marker = info ? { token: info.token, expiresAt: askedAt + (info.ttl - 1) * 1_000 } : undefined;
        return marker && (await hasMarker(server, marker)) ? marker : undefined;
    } catch (error) {
        if (error instanceof VaultRefusal && error.status < 500 && error.status !== 429) return undefined;
        throw error;
    }
}

/** @throws VaultRefusal or VaultUnreachable unless the server says whether it has the marker */
export async function hasMarker(server: VaultServer, { token }: Marker): Promise<boolean> {
    try {
        await server.call("POST", "sys/wrapping/lookup", anySchema, { body: { token } });
        return true;
    } catch (error) {
        const messages = error instanceof VaultRefusal && error.status === 400 ? error.serverMessages : [];
        if (messages.some((text) => text.includes("wrapping token is not valid"))) return false;
        throw error;
    }
}

/** Never rejects: a marker that stays expires by itself. */
export async function deleteMarker(server: VaultServer, { token }: Marker): Promise<void> {
    await server.call("POST", "sys/wrapping/unwrap", anySchema, { token, body: {} }).catch(() => undefined);
}
