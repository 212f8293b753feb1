/** Calls the endpoints that replace the recovery key. OpenBao calls that rotating, and Vault rekeying. */
import { z } from "zod";
import { get, remove, type Session } from "../client/calls";
import { VaultRefusal } from "../client/errors";
import type { ShareBackup } from "./model";

/** These need a token. OpenBao's endpoints that need none are disabled by default. */
export const ROTATION_PATHS = {
    openbao: { base: "sys/rotate/recovery", backup: "sys/rotate/recovery/backup" },
    vault: { base: "sys/rekey-recovery-key", backup: "sys/rekey/recovery-key-backup" },
} as const;

export interface RotationSession extends Session {
    readonly product: keyof typeof ROTATION_PATHS;
}

const statusSchema = z.object({
    started: z.boolean(),
    nonce: z.string().default(""),
    /** Empty until enough holders have consented. */
    verification_nonce: z.string().default(""),
});
/** A replacement in progress. It exists only in the active node's memory. */
export type Attempt = z.output<typeof statusSchema>;

/** Only OpenBao wraps the status in `data`. */
const responseSchema = statusSchema.or(z.object({ data: statusSchema }).transform(({ data }) => data));

const backupSchema = z.object({
    data: z.object({
        nonce: z.string(),
        keys_base64: z.record(z.string(), z.tuple([z.string()], z.string())),
    }),
});

export async function readAttempt(session: RotationSession): Promise<Attempt | undefined> {
    const attempt = await get(session, `${ROTATION_PATHS[session.product].base}/init`, responseSchema);
    return attempt.started ? attempt : undefined;
}

/**
 * With `backup`, the new shares do not depend on the response to the last holder who consents. With
 * `require_verification`, the old shares stay live until enough new holders have decrypted theirs.
 */
export async function startAttempt(
    { server, token, product }: RotationSession,
    pgpKeys: readonly string[],
    threshold: number,
): Promise<Attempt> {
    const body = {
        secret_shares: pgpKeys.length,
        secret_threshold: threshold,
        pgp_keys: pgpKeys,
        backup: true,
        require_verification: true,
    };
    const path = `${ROTATION_PATHS[product].base}/init`;
    return (await server.call("POST", path, responseSchema, { token, body, atMostOnce: true })).data;
}

/** Vault cancels an attempt of the last ten minutes only if it is given the nonce. */
export async function cancelAttempt(session: RotationSession, { nonce }: Attempt): Promise<void> {
    await remove(session, `${ROTATION_PATHS[session.product].base}/init`, { body: { nonce } });
}

export async function readBackup(session: RotationSession): Promise<ShareBackup | undefined> {
    try {
        const { data } = await get(session, ROTATION_PATHS[session.product].backup, backupSchema);
        const entries = Object.entries(data.keys_base64).map(([holder, [share]]) => [holder, share] as const);
        return { nonce: data.nonce, shares: Object.fromEntries(entries) };
    } catch (error) {
        if (error instanceof VaultRefusal && error.serverMessages.includes("no backed-up keys found"))
            return undefined;
        throw error;
    }
}

export async function deleteBackup(session: RotationSession): Promise<void> {
    await remove(session, ROTATION_PATHS[session.product].backup);
}
