/** Formats what a CloudHSM approver is about to sign: a manifest (a proposed operation) or a quorum token. */
import { formatDuration } from "../../../provider/shared/duration";
import { listSideEffects } from "../../../provider/cloudhsm/operation/side-effects";
import { readApprovalData } from "../../../provider/cloudhsm/token/approval-data";
import type { Tally } from "../../../provider/cloudhsm/manifest/approvals";
import { manifestDigest, type Manifest } from "../../../provider/cloudhsm/manifest/manifest";
import { isSameUser } from "../../../provider/cloudhsm/names";
import { getTraits } from "../../../provider/cloudhsm/operation/traits";
import type { SigningContext } from "./signing-check";
import type { ApprovalPolicy } from "../../../provider/cloudhsm/quorum/policy";
import { validateTokenSignature, getTokenExpiry } from "../../../provider/cloudhsm/token/token-check";
import type { ServiceToken, TokenSignature } from "../../../provider/cloudhsm/token/token-file";
import type { TokenDeviation } from "../../../provider/cloudhsm/token/deviations";

type Facts = readonly (readonly [label: string, value: string])[];
type TokenContext = Pick<SigningContext, "now" | "tokenLifetimeMs"> & { readonly policy?: ApprovalPolicy };

export function listManifestFacts(manifest: Manifest, tally: Tally, now: Date): Facts {
    const { approved, remaining: notYetApproved, needed } = tally;
    const missingCount = Math.max(needed - approved.length, 0);
    return [
        ["operation", getTraits(manifest.operation).description],
        ["cluster", manifest.cluster],
        ["run by", manifest.requester],
        ["until", `${manifest.notAfter} (${formatTimeLeft(new Date(manifest.notAfter), now)})`],
        ["approved by", `${formatNames(approved)} (${approved.length} of ${needed})`],
        [
            "still missing",
            missingCount === 0 ? "nobody" : `${missingCount} of ${formatNames(notYetApproved)}`,
        ],
        ["manifest", manifestDigest(manifest)],
    ];
}

/** Warns if one more approval would make two disjoint quorums, each of which could sign its own token. */
export function formatExtraApprovalWarning({ approved, needed }: Tally): string {
    return approved.length + 1 < 2 * needed
        ? ""
        : `With your approval, two groups of ${needed} could each sign a token for this manifest. Leave out one approver.\n`;
}

/** Warns if the operation has side effects, or if its requester is also an approver. */
export function formatOperationWarning({ operation, requester }: Manifest, policy: ApprovalPolicy): string {
    const isApprover = policy.approvers.some(({ username }) => isSameUser(username, requester));
    const requesterWarning = `${requester}, who runs the operation, is also an approver, and could use the token that you sign for another operation.`;
    return [...listSideEffects({ operation, requester }), ...(isApprover ? [requesterWarning] : [])]
        .map((line) => `${line}\n`)
        .join("");
}

/** Describes a token's owner, expiry and signers. Without a policy, the signatures are listed unverified. */
export function listTokenFacts(token: ServiceToken, { now, policy, tokenLifetimeMs }: TokenContext): Facts {
    const perHsmRecords = readApprovalData(token.approvalData) ?? [];
    const owner = perHsmRecords[0]?.username;
    const expiresAt = getTokenExpiry(token, tokenLifetimeMs, now);
    const expiry = expiresAt && `${expiresAt.toISOString()} (${formatTimeLeft(expiresAt, now)})`;
    const shouldListSigner = (signature: TokenSignature): boolean =>
        policy === undefined || validateTokenSignature(signature, token, owner ?? "", policy) === undefined;
    const signers = formatNames(token.signatures.filter(shouldListSigner).map(({ username }) => username));
    return [
        ["token of", owner === undefined ? "?" : `${owner}, for ${perHsmRecords.length} HSMs`],
        ["expires", expiry ?? "?"],
        policy === undefined ? ["signers", `${signers} (not verified)`] : ["signed by", signers],
    ];
}

/** Lists the token's deviations from AWS's documented format, which the approver allowed with `--accept`. */
export function formatDeviations(deviations: readonly TokenDeviation[]): string {
    return deviations.map(({ description }) => `Accepted with --accept: ${description}\n`).join("");
}

/** Shown if there is no manifest. The service name in a token file is unsigned, so it does not limit the token. */
export const NO_MANIFEST_WARNING =
    "A token does not say which operation it is for: with enough signatures, its requester can run any one " +
    "operation that needs approval. --manifest shows which operation was approved.\n";

function formatNames(names: readonly string[]): string {
    return names.length === 0 ? "nobody" : names.join(", ");
}

function formatTimeLeft(expiresAt: Date, now: Date): string {
    return expiresAt < now ? "expired" : `${formatDuration(expiresAt.getTime() - now.getTime())} left`;
}
