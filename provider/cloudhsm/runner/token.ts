/**
 * Generates a CloudHSM quorum token, and collects the approvers' signatures for it. The token and the signatures pass
 * through the exchange: a folder or bucket that each approver's `portcullis approve --watch` agent polls.
 */
import { PortcullisError } from "../../shared/errors";
import { throwOnViolations } from "../violations";
import { manifestDigest, type Manifest } from "../manifest/manifest";
import { isSameUser } from "../names";
import type { QuorumService } from "../operation/operation";
import { getTraits } from "../operation/traits";
import { getRequiredApprovals } from "../quorum/policy";
import { buildTokenApproval, type TokenApproval } from "../token/token-approval";
import { findContradictions } from "../token/token-check";
import { readTokenFile, type ServiceToken, type TokenSignature } from "../token/token-file";
import { findDeviations, formatAcceptFlag, type TokenDeviation } from "../token/deviations";
import { formatTally } from "../message-format";
import { locatePage } from "../../shared/manual";
import { listEligibleSigners, type ApprovedRequest, type LiveCluster, type SignedToken } from "./checks";
import type { RunnerSession, RunnerDeps, RunnerExchange } from "./deps";

const POLL_INTERVAL_MS = 1_000;
/** The wait for signatures stops this long before the token expires, to leave time for the operation. */
const EXPIRY_MARGIN_MS = 15_000;

const REFUSAL_MESSAGE = "The token is refused, and was not used";

/**
 * Generates a token, waits for enough signatures, and calls `use`. The request's manifest describes one operation,
 * which the approvers have approved in advance.
 * @throws PortcullisError `Unreachable` if the token expires first; `InvalidInput` if it does not match the request
 */
export async function withSignedToken<T>(
    session: RunnerSession,
    request: ApprovedRequest,
    cluster: LiveCluster,
    deps: RunnerDeps,
    use: (signed: SignedToken) => Promise<T>,
): Promise<T> {
    const { manifest, approvals } = request;
    const { requester } = manifest;
    const service = getTraits(manifest.operation).service;
    const exchange = deps.openExchange();
    // A user can only have one token at a time, so a concurrent run by the same requester would delete this one.
    return deps.withLock(`token-${requester.toLowerCase()}`, async () => {
        await clearStaleTokens(manifest, exchange);
        const lifetimeMs = await session.tokenLifetimeMs();
        const expiresAt = new Date(deps.now().getTime() + lifetimeMs);
        const tokenText = await generateToken(session, service);
        const token = readTokenFile(tokenText);
        if (token.kind !== "service") throw new TypeError("The CLI gave a registration token for a service.");
        try {
            // Reject a wrong digest, owner or service. Approvers decide about other deviations from AWS's format.
            throwOnViolations(findContradictions(token, { requester, service }), REFUSAL_MESSAGE);
            await exchange.postManifest(manifest, approvals);
            await exchange.postToken(manifest, tokenText);
            const unsigned = { text: tokenText, token, expiresAt, hsmCount: cluster.hsmCount };
            return await waitForSignatures(unsigned, request, cluster, deps, exchange)
                .then(use)
                .catch((error: unknown) => explainSecondToken(error, expiresAt));
        } finally {
            await cleanUp(manifest, token, session, exchange);
        }
    });
}

/** Approvers sign one token for a manifest, so after any failure, running again is not enough. */
function explainSecondToken(error: unknown, expiresAt: Date): never {
    if (!(error instanceof PortcullisError)) throw error;
    const { code, property, problem, cause } = error;
    const remedy = `${error.remedy} Approvers who signed this token are asked before they sign another for this manifest. With \`--unattended\`, they must restart with \`--tokens 2\` (one more for each further attempt), and sign only after ${expiresAt.toISOString()}. A new manifest needs neither.`;
    throw new PortcullisError({ code, ...(property !== undefined && { property }), problem, remedy, cause });
}

/** Generates a token. If the HSMs refuse, deletes any tokens left by earlier sessions and retries once. */
async function generateToken(session: RunnerSession, service: QuorumService): Promise<string> {
    try {
        return await session.generateToken(service);
    } catch (error) {
        if (!(error instanceof PortcullisError) || error.code !== "ServiceError") throw error;
        await session.deleteTokens();
        return await session.generateToken(service);
    }
}

async function waitForSignatures(
    unsigned: Omit<SignedToken, "approvers">,
    request: ApprovedRequest,
    cluster: LiveCluster,
    deps: RunnerDeps,
    exchange: RunnerExchange,
): Promise<SignedToken> {
    const { text, token, expiresAt } = unsigned;
    const { manifest, policy } = request;
    const service = getTraits(manifest.operation).service;
    const { requester } = manifest;
    // A service is a class of admin commands. `cluster.values` has the quorum that the HSMs require for each.
    const needed = getRequiredApprovals(service, policy, cluster.values[service]);
    const eligible = listEligibleSigners(request, cluster, needed);
    const isEligible = ({ username }: { readonly username: string }): boolean =>
        eligible.some((name) => isSameUser(name, username));
    const requirements = { requester, policy, needed };
    const deadline = expiresAt.getTime() - EXPIRY_MARGIN_MS;
    const deviations = findDeviations(token, { service, now: deps.now() });
    const hasTime = (): boolean => deps.now().getTime() < deadline;
    for (;;) {
        const offered = (await pollSignatures(exchange, token, hasTime)).filter(isEligible);
        const approval = buildTokenApproval(text, token, offered, requirements);
        // The signed token's text is only present once there are enough signatures.
        if (approval.text !== undefined)
            return { ...unsigned, text: approval.text, approvers: approval.approvers };
        if (!hasTime()) throw tooFewSignaturesError(approval, eligible, deviations);
        await deps.sleep(POLL_INTERVAL_MS);
    }
}

/** Treats a service error as "no signatures yet" while time remains, since a bucket may be briefly unavailable. */
async function pollSignatures(
    exchange: RunnerExchange,
    token: ServiceToken,
    hasTime: () => boolean,
): Promise<readonly TokenSignature[]> {
    return exchange.signatures(token).catch((error: unknown) => {
        if (error instanceof PortcullisError && error.code === "ServiceError" && hasTime()) return [];
        throw error;
    });
}

/** Removes this manifest's tokens left by interrupted runs, so that approvers do not sign them. */
async function clearStaleTokens(manifest: Manifest, exchange: RunnerExchange): Promise<void> {
    const digest = manifestDigest(manifest);
    for (const posted of await exchange.tokens()) {
        if (posted.manifest === digest) await exchange.clearToken(posted.token);
    }
}

/** Deletes the token in the HSMs, where it would block the next one, and clears the exchange. */
async function cleanUp(
    manifest: Manifest,
    token: ServiceToken,
    session: RunnerSession,
    exchange: RunnerExchange,
): Promise<void> {
    const steps = [
        () => session.deleteTokens(),
        () => exchange.clearToken(token),
        () => exchange.clearManifest(manifestDigest(manifest)),
    ];
    // Failures are harmless: the token becomes invalid when this session ends.
    for (const step of steps) await step().catch(() => undefined);
}

/** @param eligible the users whose signatures would have counted */
function tooFewSignaturesError(
    { approvers, needed, ignored }: TokenApproval,
    eligible: readonly string[],
    deviations: readonly TokenDeviation[],
): PortcullisError {
    const remaining = eligible.filter((name) => !approvers.some((approver) => isSameUser(approver, name)));
    const missing = needed - approvers.length;
    const ignoredNotes = ignored.map(({ problem }) => ` Ignored: ${problem}`).join("");
    const details = deviations.map(({ description }) => ` ${description}`).join("");
    const acceptHint =
        deviations.length === 0
            ? ""
            : ` To sign this CLI's tokens, approvers must add \`${formatAcceptFlag(deviations)}\`.`;
    return new PortcullisError({
        code: "Unreachable",
        problem: `The token expired with ${formatTally(approvers, needed, "signatures")}. Nothing was changed.${ignoredNotes}${details}`,
        remedy:
            (remaining.length < missing
                ? "Too few of the manifest's approvers can sign. Ask others to approve the manifest with `--additional`, commit their approvals, and run this again."
                : `Ask ${missing} of ${remaining.join(", ")} to run \`portcullis approve --watch\` on the exchange folder (the setting \`rendezvous\`), and run this again. Signatures in the token's own file are not read: see "Sign with openssl" in ${locatePage("docs/reference/commands/approve.md")}.`) +
            acceptHint,
    });
}
