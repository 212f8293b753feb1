/** Defines what the Pulumi state and the cluster's record say about recovery shares. No field holds a plaintext share. */
import { z } from "zod";
import { deliverySchema } from "../initialization/record";

/** What a program asks for. The shares are replaced when it changes. */
const requestSchema = z.object({
    /** The sorted fingerprints of the PGP keys, or the names of the secrets in Secrets Manager. */
    recipients: z.array(z.string()).readonly(),
    threshold: z.number(),
    generation: z.number(),
});
export type ShareRequest = z.output<typeof requestSchema>;

const factsSchema = z.object({
    count: z.number(),
    threshold: z.number(),
    /** The sorted fingerprints of the keys to which the shares were encrypted, if any. */
    holders: z.array(z.string()).readonly(),
    /** The request that these shares fulfil. Shares that were made by hand inherit that of their predecessors. */
    request: requestSchema,
    /** Set if `request.recipients` are secrets. */
    secretsRegion: z.string().optional(),
});
export type ShareFacts = z.output<typeof factsSchema>;

const setSchema = factsSchema.extend(deliverySchema.shape);
/** The shares of one recovery key. If they were made outside this package, only the facts are known. */
export type ShareSet = z.output<typeof setSchema>;

const changeSchema = z.object({
    request: requestSchema,
    /** The SHA-256 of the PGP keys. A key keeps its fingerprint when it gets a new subkey. */
    pgpKeysDigest: z.string(),
    /** Identifies the server's attempt, and the backup that it writes. */
    nonce: z.string(),
    /** The stored recovery key before the attempt: see `StoredKey`. */
    keyDigest: z.string(),
    sealKey: z.string().optional(),
    holdersToken: z.string().optional(),
});
export type RecordedChange = z.output<typeof changeSchema>;

export const sharesRecordSchema = z.object({ live: setSchema, change: changeSchema.optional() });
/** A cluster has this record from the first change of its shares on. */
export type SharesRecord = z.output<typeof sharesRecordSchema>;

/** What the server itself stores about its recovery key. */
export interface StoredKey extends Pick<ShareFacts, "count" | "threshold" | "holders"> {
    /** The SHA-256 of the key as the seal encrypted it. */
    readonly keyDigest: string;
    /** The id of the seal's key. If that changes, the server encrypts the same recovery key again. */
    readonly sealKey?: string | undefined;
    /** Whether the attempt that made the key wrote a backup. */
    readonly hasBackup: boolean;
}

/** The server's copy of the last shares that it made with `backup`, whether or not they ever became live. */
export interface ShareBackup {
    readonly nonce: string;
    /** Each share, encrypted and in base64, by its holder's fingerprint. */
    readonly shares: Readonly<Record<string, string>>;
}

/** Who acts next in a change of shares: today's holders, the new holders, or `pulumi up`. */
export type VaultShareStep = "consent" | "verification" | "update";

/** What the holders need for their step in a change of shares. */
export interface VaultShareChange {
    /** A token that can only submit shares for this step, and read its progress. It lasts seven days. */
    token: string;
    /** The nonce to submit with each share. Each step has its own. */
    nonce: string;
    /** The fingerprints of the new holders' keys, in the order of `pgpKeys`. */
    pgpFingerprints: string[];
    /** For the verification: each new share encrypted to its holder, in base64, in the same order. */
    encryptedShares?: string[];
}

export interface FormerShareSet extends ShareSet {
    /** When the stack learnt that these shares are not live, ISO 8601. */
    readonly retiredAt: string;
}

/** The part of VaultInitialization's state that changes of shares add. */
export interface SharesState {
    /** Present only while the live shares are not those that the inputs describe. */
    readonly liveShares?: ShareFacts | undefined;
    readonly shareStep?: VaultShareStep | undefined;
    readonly shareChange?: VaultShareChange | undefined;
    /** Kept because a restored snapshot brings back the shares of its time. */
    readonly formerShares?: readonly FormerShareSet[] | undefined;
}
