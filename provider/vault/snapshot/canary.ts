/** Reads and writes the canary, a Vault entry written just before a snapshot so that a drill can read a known value. */
import { randomBytes } from "node:crypto";
import { z } from "zod";
import { get, post, type Session } from "../client/calls";
import { anySchema } from "../client/client";
import { VaultRefusal } from "../client/errors";
import { locatePage } from "../../shared/manual";
import { canaryPath } from "./canary-path";
import { SnapshotRefused } from "./errors";
import { prefixNamespace } from "./login";

/** The canary's content. Vault stores every field as a string, like KV entries written from the command line. */
export interface Canary {
    /** A random value that is also stored with the snapshot, to compare after a restore. Not a secret. */
    readonly nonce: string;
    readonly writtenAt: string;
    /** The Raft index and time of the last successful snapshot, if any. */
    readonly lastGood?: { readonly index: number; readonly at: string } | undefined;
}

const entrySchema = z.object({ data: z.unknown().optional() });
/** Strict, because an entry with any other field is someone else's. */
const canarySchema = z.strictObject({
    nonce: z.string(),
    written_at: z.string(),
    last_good_index: z.coerce.number().int().nonnegative().optional(),
    last_good_at: z.string().optional(),
});

/** Returns `mount` prefixed with `namespace` if the token can read the canary there, and otherwise plain `mount`. */
export async function findCanaryMount(
    session: Session,
    mount: string,
    namespace: string | undefined,
): Promise<string> {
    if (namespace === undefined) return mount;
    const namespacedMount = prefixNamespace(namespace, mount);
    try {
        await get(session, canaryPath(namespacedMount), anySchema);
        return namespacedMount;
    } catch (error) {
        if (!(error instanceof VaultRefusal) || ![403, 404].includes(error.status)) throw error;
        // A 404 without a message means that the mount exists, and only the canary is missing.
        return error.status === 404 && error.serverMessages.length === 0 ? namespacedMount : mount;
    }
}

/** Returns undefined if the path is empty, or holds something else. */
export async function readCanary(session: Session, mount: string): Promise<Canary | undefined> {
    const entry = await readEntry(session, mount);
    return entry === "foreign" ? undefined : entry;
}

/** Returns undefined if it cannot be read. Only one save writes a given nonce, so one that was replaced stays replaced. */
export async function readNonce(session: Session, mount: string): Promise<string | undefined> {
    return (await readCanary(session, mount).catch(() => undefined))?.nonce;
}

/**
 * Writes a new canary, which keeps the previous one's record of the last good snapshot.
 * @throws SnapshotRefused if the mount is missing, or another entry has the path; VaultRefusal
 */
export async function renewCanary(session: Session, mount: string, now: Date): Promise<Canary> {
    const remedy = `Set --canary-mount to a dedicated KV version 1 mount (see "Let it sign in" in ${locatePage("docs/start/snapshots.md")}).`;
    const previous = await readEntry(session, mount);
    if (previous === "foreign")
        throw new SnapshotRefused(
            `${canaryPath(mount)} holds an entry that is not a canary. It was not changed.`,
            remedy,
        );
    const nonce = randomBytes(16).toString("hex");
    const canary = { nonce, writtenAt: now.toISOString(), lastGood: previous?.lastGood };
    await writeCanary(session, mount, canary).catch((error: unknown) => {
        if (!(error instanceof VaultRefusal) || ![400, 404, 405].includes(error.status)) throw error;
        throw new SnapshotRefused(`${mount} is not a KV version 1 mount. ${error.problem}`, remedy, error);
    });
    return canary;
}

async function readEntry(session: Session, mount: string): Promise<Canary | "foreign" | undefined> {
    const response = await get(session, canaryPath(mount), entrySchema, { acceptStatuses: [404] });
    if (response.data === undefined || response.data === null) return undefined;
    const { data } = canarySchema.safeParse(response.data);
    if (data === undefined) return "foreign";
    const { nonce, written_at: writtenAt, last_good_index: index, last_good_at: at } = data;
    const lastGood = index === undefined || at === undefined ? undefined : { index, at };
    return { nonce, writtenAt, lastGood };
}

export async function writeCanary(session: Session, mount: string, canary: Canary): Promise<void> {
    const { nonce, writtenAt, lastGood } = canary;
    const body = {
        nonce,
        written_at: writtenAt,
        ...(lastGood && { last_good_index: String(lastGood.index), last_good_at: lastGood.at }),
    };
    await post(session, canaryPath(mount), body);
}
