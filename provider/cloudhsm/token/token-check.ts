/** Validates a CloudHSM quorum token before it is signed, and its signatures before it is used. */
import { createHash, type KeyObject } from "node:crypto";
import { hasPlausibleTime, readApprovalData } from "./approval-data";
import { isApproverKey, isSignedBy, getKeyId, parseQuorumKey } from "../quorum/approver-key";
import type { Violation } from "../violations";
import { looksLikeManifest } from "../manifest/manifest";
import { isSameUser } from "../names";
import type { QuorumService } from "../operation/operation";
import type { ApprovalPolicy } from "../quorum/policy";
import type { ServiceToken, TokenSignature } from "./token-file";
import { findDeviations, listUnaccepted, parseServiceName } from "./deviations";

/** How long the HSMs accept a token, unless an administrator has changed the timeout. */
export const DEFAULT_TOKEN_LIFETIME_MS = 600_000;

export interface ExpectedToken {
    /** The user who should own the token. This and `service` are undefined if the token's operation is unknown. */
    readonly requester?: string | undefined;
    readonly service?: QuorumService | undefined;
    readonly now: Date;
    /** How long the HSMs accept a token. Default: ten minutes. */
    readonly lifetimeMs?: number | undefined;
    /** Names of the deviations from AWS's documented examples that the approver accepts (`--accept`). */
    readonly accepted?: readonly string[] | undefined;
}

export type TokenViolation = Violation<
    | "disguised-manifest"
    | "digest"
    | "requester"
    | "service"
    | "expired"
    | "unfamiliar"
    | SignatureViolationKind
>;
type SignatureViolationKind =
    | "repeated-key"
    | "repeated-name"
    | "unknown-signer"
    | "requester-excluded"
    | "key"
    | "size"
    | "double-hashed"
    | "signature";

const NEW_TOKEN_REMEDY = "Generate a new token in the session that will use it.";

export function validateToken(token: ServiceToken, expected: ExpectedToken): readonly TokenViolation[] {
    const violations = [...findContradictions(token, expected), ...validateAge(token, expected)];
    // Suggesting `--accept` would mislead if the token is refused anyway.
    return violations.length > 0
        ? violations
        : listUnaccepted(findDeviations(token, expected), expected.accepted);
}

/** Finds violations that prove a token wrong: a bad digest, owner or service. `--accept` cannot override them. */
export function findContradictions(
    file: Pick<ServiceToken, "approvalData" | "token" | "service">,
    { requester, service }: Pick<ExpectedToken, "requester" | "service">,
): readonly TokenViolation[] {
    const { approvalData, token, service: serviceName = "" } = file;
    const problems: [TokenViolation["kind"], string][] = [];
    if (!createHash("sha256").update(approvalData).digest().equals(token)) {
        const problem = "The token is not the digest of its data: a signature would approve something else.";
        problems.push(["digest", problem]);
    }
    // Approvers also sign manifests (descriptions of operations), directly or in SSH's SSHSIG format.
    const texts = [approvalData.toString(), approvalData.toString("utf16le")];
    if (texts.some(looksLikeManifest) || approvalData.toString("latin1", 0, 6) === "SSHSIG") {
        problems.push([
            "disguised-manifest",
            "The token's raw data is not a token: a signature would approve a manifest.",
        ]);
    }
    // The data has one record per HSM. Without an expected requester, the records must agree on the owner.
    const owners = (readApprovalData(approvalData) ?? []).map(({ username }) => username);
    const owner = requester ?? owners[0] ?? "";
    const otherOwner = owners.find((name) => !isSameUser(name, owner));
    if (otherOwner !== undefined)
        problems.push(["requester", `The token belongs to ${otherOwner}, not to ${owner}.`]);
    const namedService = parseServiceName(serviceName);
    if (service !== undefined && namedService !== undefined && namedService !== service) {
        problems.push(["service", `The token is for the service "${serviceName}", not for "${service}".`]);
    }
    return problems.map(([kind, problem]) => violation(kind, problem, NEW_TOKEN_REMEDY));
}

/** Returns when the token expires, or undefined if its data has no plausible creation time. */
export function getTokenExpiry(
    { approvalData }: Pick<ServiceToken, "approvalData">,
    lifetimeMs = DEFAULT_TOKEN_LIFETIME_MS,
    now = new Date(),
): Date | undefined {
    const times = (readApprovalData(approvalData) ?? [])
        .filter((record) => hasPlausibleTime(record, now))
        .map(({ createdAt }) => createdAt.getTime());
    return times.length === 0 ? undefined : new Date(Math.min(...times) + lifetimeMs);
}

function validateAge(token: ServiceToken, expected: ExpectedToken): TokenViolation[] {
    const { now, lifetimeMs = DEFAULT_TOKEN_LIFETIME_MS } = expected;
    const expiresAt = getTokenExpiry(token, lifetimeMs, now);
    if (expiresAt === undefined || now <= expiresAt) return [];
    const ageSeconds = Math.floor((now.getTime() - expiresAt.getTime() + lifetimeMs) / 1000);
    const problem = `The token has expired: it is ${ageSeconds} seconds old, and valid for ${lifetimeMs / 1000} seconds.`;
    const remedy = `${NEW_TOKEN_REMEDY} If this token is new, the HSMs may have a longer token timeout or slow clocks. In that case, raise --token-life.`;
    return [violation("expired", problem, remedy)];
}

const REMOVE_REMEDY = "Remove that signature from the file.";

export function validateTokenSignature(
    { username, signature }: TokenSignature,
    { token, approvalData }: ServiceToken,
    requester: string,
    policy: ApprovalPolicy,
): TokenViolation | undefined {
    const approver = policy.approvers.find((candidate) => isSameUser(candidate.username, username));
    if (approver === undefined) {
        return violation("unknown-signer", `${username} is not an approver in the policy.`, REMOVE_REMEDY);
    }
    if (policy.requesterMayApprove === false && isSameUser(username, requester)) {
        const problem = `${username} requested the token, and may not approve it.`;
        return violation("requester-excluded", problem, REMOVE_REMEDY);
    }
    const key = parseQuorumKey(approver.quorumKey);
    if (key === undefined || !isApproverKey(key)) {
        const problem = `The policy's key for ${username} is not a 2048-bit RSA key.`;
        return violation("key", problem, "Correct the policy.");
    }
    if (signature.length !== 256) {
        const problem = `The signature of ${username} has ${signature.length} bytes, not the 256 of a 2048-bit key.`;
        return violation("size", problem, "Sign with the key that is registered with the HSMs.");
    }
    if (isSignedBy(key, approvalData, signature)) return undefined;
    if (isSignedBy(key, token, signature)) {
        const problem = `${username} signed the digest of the token instead of the token itself, which is already a digest.`;
        const remedy = "Sign with `portcullis approve`, or `openssl pkeyutl -sign -pkeyopt digest:sha256`.";
        return violation("double-hashed", problem, remedy);
    }
    const problem = `The signature of ${username} is not a signature of this token by their key in the policy.`;
    return violation("signature", problem, "Sign this token, with the key that is registered with the HSMs.");
}

/** Returns a violation if an earlier signature is by the same user or the same key. */
export function findDuplicateSigner(
    { username }: TokenSignature,
    earlierSignatures: readonly TokenSignature[],
    policy: ApprovalPolicy,
): TokenViolation | undefined {
    const findKey = (name: string): KeyObject | undefined =>
        parseQuorumKey(policy.approvers.find((entry) => isSameUser(entry.username, name))?.quorumKey ?? "");
    const key = findKey(username);
    for (const earlier of earlierSignatures) {
        if (isSameUser(earlier.username, username)) {
            return violation("repeated-name", `${username} has signed twice.`, REMOVE_REMEDY);
        }
        const earlierKey = findKey(earlier.username);
        if (key !== undefined && earlierKey !== undefined && getKeyId(key) === getKeyId(earlierKey)) {
            const problem = `${earlier.username} and ${username} have the same key.`;
            return violation("repeated-key", problem, "Register a separate key for each of them.");
        }
    }
    return undefined;
}

function violation(kind: TokenViolation["kind"], problem: string, remedy: string): TokenViolation {
    return { kind, problem, remedy };
}
