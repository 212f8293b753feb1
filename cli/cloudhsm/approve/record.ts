/**
 * Maintains a CloudHSM approver's record: the last approval policy they accepted for each cluster, and the quorum
 * tokens they signed for each operation. The record is on their own machine, where a pull request cannot change it.
 */
import { homedir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { clusterIdSchema, digestSchema } from "../../../provider/cloudhsm/names";
import {
    policyDigest,
    approvalPolicySchema,
    type ApprovalPolicy,
} from "../../../provider/cloudhsm/quorum/policy";
import { readFileTextAsync } from "../../../provider/shared/input/file-text";
import type { Clock } from "../../../provider/shared/files/lock";
import { expandHome } from "../../../provider/shared/files/location";
import { anyEncodingFormat, changeFile } from "../../../provider/shared/files/store";
import { parseJson } from "../../../provider/shared/input/json";
import { LIMITS } from "../../../provider/shared/input/limits";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import { invalidFlagError } from "../../shared/files";

export const DEFAULT_RECORD_PATH = join(homedir(), ".portcullis", "approvals.json");

export const CLOCK: Clock = { now: () => new Date(), sleep: (ms) => sleep(ms) };

const recordSchema = z.strictObject({
    policies: z.record(clusterIdSchema, approvalPolicySchema),
    /** The expiry time of each signed token, by the digest of its operation's manifest and then by token ID. */
    tokens: z.record(digestSchema, z.record(digestSchema, z.iso.datetime())),
});
type ApprovalRecord = z.output<typeof recordSchema>;

export interface TokenEntry {
    /** The digest of the manifest, the file that describes the operation. */
    readonly manifest: string;
    readonly id: string;
    readonly expiresAt: Date;
}

export interface TokenLimit {
    /** The maximum number of tokens per manifest. Retrying an interrupted `pulumi up` needs a second token. */
    readonly maxTokens: number;
    readonly now: Date;
}

/** Reads the policies that the approver last accepted, by cluster ID. Throws if the record is unreadable. */
export async function readAcceptedPolicies(path: string): Promise<ReadonlyMap<string, ApprovalPolicy>> {
    const text = await readFileTextAsync(expandHome(path), LIMITS.settings).catch((error: unknown) => {
        if (errorCode(error) === "ENOENT") return undefined;
        const problem = `The history file ${path} cannot be read (${errorCode(error)}); nothing was signed.`;
        throw invalidFlagError("--record", problem, adviseOnFile(error));
    });
    return new Map(Object.entries(parseRecord(path, text).policies));
}

/** Records the policy as accepted. Throws if a different policy has replaced the one with `previousDigest`. */
export async function recordPolicy(
    path: string,
    cluster: string,
    policy: ApprovalPolicy,
    previousDigest: string | undefined,
): Promise<void> {
    await changeRecord(path, (record) => {
        const recordedPolicy = record.policies[cluster];
        const digest = recordedPolicy === undefined ? undefined : policyDigest(recordedPolicy);
        if (digest !== previousDigest && digest !== policyDigest(policy)) {
            const problem = `Another policy for ${cluster} was accepted in the meantime; nothing was signed.`;
            throw invalidFlagError("--policy", problem, "Run the command again, and review the policy.");
        }
        const policies = { ...record.policies, [cluster]: approvalPolicySchema.parse(policy) };
        return { record: { ...record, policies }, result: undefined };
    });
}

/**
 * Records that a token is about to be signed, unless `limit` is reached or an earlier token is still valid. An already
 * recorded token may be signed again, since the first attempt may have been interrupted.
 * @returns undefined if the token may be signed; otherwise the expiry times of the earlier tokens
 */
export async function recordToken(
    path: string,
    { manifest: manifestDigest, id, expiresAt }: TokenEntry,
    limit?: TokenLimit,
): Promise<readonly string[] | undefined> {
    return changeRecord(path, (record) => {
        const recordedTokens = record.tokens[manifestDigest] ?? {};
        const expiries = Object.values(recordedTokens).sort();
        const isRefused =
            limit !== undefined &&
            recordedTokens[id] === undefined &&
            (expiries.length >= limit.maxTokens ||
                expiries.some((expiry) => Date.parse(expiry) >= limit.now.getTime()));
        if (isRefused) return { record, result: expiries };
        const tokens = {
            ...record.tokens,
            [manifestDigest]: { ...recordedTokens, [id]: expiresAt.toISOString() },
        };
        return { record: { ...record, tokens }, result: undefined };
    });
}

async function changeRecord<T>(
    path: string,
    change: (record: ApprovalRecord) => { readonly record: ApprovalRecord; readonly result: T },
): Promise<T> {
    const applyChange = (text: string | undefined) => {
        const { record, result } = change(parseRecord(path, text));
        // `write` and `remove` list other files to change together with this one. The record has none.
        return { write: [], remove: [], result, text: `${JSON.stringify(record, null, 2)}\n` };
    };
    return changeFile(path, CLOCK, applyChange, anyEncodingFormat(LIMITS.settings));
}

function parseRecord(path: string, text: string | undefined): ApprovalRecord {
    if (text === undefined) return { policies: {}, tokens: {} };
    const record = recordSchema.safeParse(parseJson(text, `Nothing was signed: the history file ${path}`));
    if (record.success) return record.data;
    throw invalidFlagError(
        "--record",
        `The file ${path} is not a history of approvals; nothing was signed.`,
        "Choose the right file. If you know which tokens you have signed, you can rename this file to start a new history.",
    );
}
