/** Reads what the server stores about its recovery key. No API reports it, so this streams a snapshot (docs/adr/0009). */
import { createHash } from "node:crypto";
import { z } from "zod";
import { PortcullisError } from "../../shared/errors";
import { tryParseJson } from "../../shared/json";
import type { Connection } from "../client/client";
import { checkArchive } from "../snapshot/archive/archive";
import { createEntryReader } from "../snapshot/archive/entries";
import { findSealKeyId } from "../snapshot/archive/sealed-sums";
import { downloadSnapshot } from "../snapshot/download";
import type { StoredKey } from "./model";
import { listFingerprints } from "./share-sets";

const KEY_ENTRY = "core/recovery-key";
const CONFIG_ENTRY = "core/recovery-config";
/** Raft's default `max_entry_size`. The configuration contains the holders' public keys. */
const MAX_ENTRY_BYTES = 1024 * 1024;

const configSchema = z.object({
    secret_shares: z.number(),
    secret_threshold: z.number(),
    pgp_keys: z.array(z.string()).nullish(),
    backup: z.boolean().default(false),
});

/** Nothing of the snapshot is decrypted, or written to disk. */
export async function readStoredKey(connection: Connection, token: string): Promise<StoredKey> {
    const entries = new Map<string, Buffer>();
    const reader = createEntryReader(MAX_ENTRY_BYTES, (name, value) => {
        if (name === KEY_ENTRY || name === CONFIG_ENTRY) entries.set(name, value);
    });
    await checkArchive(downloadSnapshot(connection, token).blocks, reader);
    const key = entries.get(KEY_ENTRY);
    const config = configSchema.safeParse(tryParseJson(entries.get(CONFIG_ENTRY)?.toString() ?? "")).data;
    if (key === undefined || config === undefined)
        throw new PortcullisError({
            code: "ServiceError",
            problem: `Cannot tell which recovery shares are live: the cluster's snapshot has no readable ${key === undefined ? KEY_ENTRY : CONFIG_ENTRY}.`,
            remedy: "Use a release of Portcullis that is tested with this version of the server.",
        });
    return {
        count: config.secret_shares,
        threshold: config.secret_threshold,
        holders: listFingerprints(config.pgp_keys ?? []).sort(),
        hasBackup: config.backup,
        keyDigest: createHash("sha256").update(key).digest("hex"),
        sealKey: findSealKeyId(key),
    };
}
