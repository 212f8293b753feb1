/**
 * Runs one pass of `portcullis approve --watch`: signs each waiting CloudHSM quorum token, or reports why not. A token
 * is only signed for an approved manifest, the file that describes the operation. The runner (`pulumi up`) posts tokens
 * and manifests to the exchange, a shared folder or bucket.
 */
import { tallyApprovals } from "../../../provider/cloudhsm/manifest/approvals";
import { PortcullisError } from "../../../provider/shared/errors";
import type { Violation } from "../../../provider/cloudhsm/violations";
import type { Manifest } from "../../../provider/cloudhsm/manifest/manifest";
import { getTraits } from "../../../provider/cloudhsm/operation/traits";
import type { PostedToken, Exchange } from "../../../provider/cloudhsm/exchange/exchange";
import { canSignTokens, validateTokenSigning, type SigningContext } from "./signing-check";
import { getTokenExpiry, validateToken } from "../../../provider/cloudhsm/token/token-check";
import type { TokenSignature } from "../../../provider/cloudhsm/token/token-file";
import { findDeviations } from "../../../provider/cloudhsm/token/deviations";
import type { Signer } from "../../pki/sign/create-certificate";
import { formatFacts } from "../../shared/terminal/facts";
import { printJson } from "../../shared/json";
import { ask } from "../../shared/terminal/questions";
import { formatDeviations, listManifestFacts, formatOperationWarning, listTokenFacts } from "./display";
import { shouldPrompt, loadSigningContext, type ApproveFlags } from "./flags";
import { enforceTokenLimit } from "./token-limit";
import { printMessage } from "./print";
import { requireAcceptedPolicy } from "./trust";

export interface Agent {
    readonly flags: ApproveFlags;
    readonly signer: Signer;
    readonly approver: string;
    /** The approval policy's digest at startup. If no policy was ever accepted, this one needs no prompt. */
    readonly startupPolicyDigest: string;
    readonly exchange: Exchange;
    /** The signatures made so far, by token ID. */
    readonly signed: Map<string, TokenSignature>;
    /** Digests of the manifests whose token the approver declined. Further tokens for them are ignored. */
    readonly declined: Set<string>;
    readonly printOnce: (key: string, line: string) => void;
}

/** Signs the waiting tokens that pass all checks. Prints file errors; throws if a prompt has no terminal. */
export async function signWaitingTokens(agent: Agent): Promise<void> {
    const postedTokens = await reportErrors(agent, () => agent.exchange.tokens());
    const waiting: PostedToken[] = [];
    for (const posted of postedTokens ?? []) {
        const signature = agent.signed.get(posted.id);
        if (signature === undefined) waiting.push(posted);
        else if (!hasExpired(posted, agent.flags)) {
            // Post the signature again, in case it was removed or the first write failed.
            await reportErrors(agent, () => agent.exchange.postSignature(posted.token, signature));
        }
    }
    for (const [manifestDigest, tokens] of Map.groupBy(waiting, ({ manifest }) => manifest)) {
        if (!agent.declined.has(manifestDigest)) await processManifest(agent, manifestDigest, tokens);
    }
}

function hasExpired({ token }: PostedToken, { tokenLife }: ApproveFlags): boolean {
    return (getTokenExpiry(token, tokenLife)?.getTime() ?? Infinity) < Date.now();
}

async function processManifest(agent: Agent, digest: string, tokens: readonly PostedToken[]): Promise<void> {
    const { exchange, flags } = agent;
    const lookup = await reportErrors(agent, async () => ({ manifest: await exchange.manifest(digest) }));
    if (lookup === undefined) return;
    const { manifest } = lookup;
    if (manifest === undefined) {
        const [orphan] = tokens;
        if (orphan !== undefined) reportRefusal(agent, orphan, "no-manifest", "Its manifest was not found.");
        return;
    }
    const { requester, operation } = manifest;
    const { service } = getTraits(operation);
    const expected = {
        requester,
        service,
        now: new Date(),
        accepted: flags.accept,
        lifetimeMs: flags.tokenLife,
    };
    const validTokens = tokens.filter((posted) => {
        const violations = validateToken(posted.token, expected);
        reportViolations(agent, posted, violations);
        return violations.length === 0;
    });
    const [posted] = validTokens;
    if (posted === undefined) return;
    if (validTokens.length > 1) {
        const problem = `${validTokens.length} tokens are waiting for the same manifest, but the operation needs only one. In the watched folder, delete the tokens that \`pulumi up\` did not create.`;
        reportRefusal(agent, posted, "multiple-tokens", problem);
        return;
    }
    const review = await reportErrors(agent, () => reviewToken(agent, manifest, posted));
    if (review === undefined) return;
    reportViolations(agent, posted, review.violations);
    if (review.violations.length === 0) await confirmAndSign(agent, review);
}

interface TokenReview {
    readonly manifest: Manifest;
    readonly posted: PostedToken;
    readonly context: SigningContext;
    readonly approvals: readonly string[];
    readonly violations: readonly Violation[];
}

/** An attacker may have replaced the policy with one that lists their own keys under the same names. */
const KEY_REPLACED_VIOLATION: Violation = {
    kind: "key-replaced",
    problem: "The policy file has changed, and no longer lists your key as the one registered for you.",
    remedy: "Find out who changed the policy file, or restart this command with your new key.",
};

/** Rereads the approvals, the policy and the log of past operations, and validates the token against them. */
async function reviewToken(agent: Agent, manifest: Manifest, posted: PostedToken): Promise<TokenReview> {
    const { exchange, approver, signer, flags } = agent;
    const approvals = await exchange.approvals(posted.manifest);
    const context = await loadSigningContext(flags);
    const violations = canSignTokens(signer.publicKey, approver, context.policy)
        ? validateTokenSigning(posted.token, manifest, approvals, approver, context)
        : [KEY_REPLACED_VIOLATION];
    return { manifest, posted, context, approvals, violations };
}

async function confirmAndSign(agent: Agent, review: TokenReview): Promise<void> {
    const { flags, declined } = agent;
    const { manifest, posted } = review;
    const { policy, now } = review.context;
    const isInteractive = shouldPrompt(flags);
    const { service } = getTraits(manifest.operation);
    // Deviations are differences from AWS's documented tokens. The approver allowed these with --accept.
    const deviationNotes = formatDeviations(findDeviations(posted.token, { service, now }));
    try {
        const savePolicy = await requireAcceptedPolicy(
            manifest.cluster,
            policy,
            flags,
            agent.startupPolicyDigest,
        );
        if (isInteractive) {
            printMessage(formatTokenSummary(review, agent.approver) + deviationNotes);
            if (!(await promptToSign(agent, posted))) return;
            // The token may have expired while the prompt was open.
            const { violations } = await reviewToken(agent, manifest, posted);
            reportViolations(agent, posted, violations);
            if (violations.length > 0) return;
        }
        await savePolicy();
        const refusal = await enforceTokenLimit(posted.manifest, posted.token, flags);
        if (refusal !== undefined) {
            reportRefusal(agent, posted, "token-limit", `${refusal.problem} ${refusal.remedy}`);
            if (isInteractive) declined.add(posted.manifest);
            return;
        }
        if (!isInteractive) printMessage(deviationNotes);
        await sign(agent, posted);
    } catch (error) {
        // At a prompt, only InvalidInput (such as a declined policy) is a refusal. Other errors end the command.
        if (!(error instanceof PortcullisError) || (isInteractive && error.code !== "InvalidInput"))
            throw error;
        reportRefusal(agent, posted, error.problem, error.message);
        if (isInteractive) declined.add(posted.manifest);
    }
}

function formatTokenSummary({ manifest, posted, context, approvals }: TokenReview, approver: string): string {
    const { policy, now } = context;
    const tally = tallyApprovals(manifest, approvals, policy);
    const facts = [...listManifestFacts(manifest, tally, now), ...listTokenFacts(posted.token, context)];
    const warning = formatOperationWarning(manifest, policy);
    return `A token is waiting for your signature:\n${formatFacts([...facts, ["you are", approver]])}${warning}`;
}

async function promptToSign({ declined }: Agent, posted: PostedToken): Promise<boolean> {
    const answer = await ask('Type "yes" to sign: ', false, "Run it in a terminal, or use --unattended.");
    if (answer.trim() === "yes") return true;
    declined.add(posted.manifest);
    printMessage(
        "Nothing was signed. Tokens for this manifest are ignored until you restart this command.\n",
    );
    return false;
}

async function sign(agent: Agent, { id, manifest, token }: PostedToken): Promise<void> {
    const { approver, signer, exchange, flags } = agent;
    // The token is the SHA-256 digest of `approvalData` (verified earlier), so this also signs the token.
    const signature = { username: approver, signature: await signer.sign(token.approvalData, "sha256") };
    agent.signed.set(id, signature);
    await reportErrors(agent, () => exchange.postSignature(token, signature));
    if (flags.json === true) printJson({ signed: id, approver, manifest });
    printMessage(`Signed the token ${id.slice(0, 16)}… as ${approver}.\n`);
}

function reportViolations(agent: Agent, posted: PostedToken, violations: readonly Violation[]): void {
    if (violations.length === 0) return;
    const kinds = violations.map(({ kind }) => kind).join(" ");
    const remedies = new Set(violations.map(({ remedy }) => remedy));
    reportRefusal(agent, posted, kinds, [...violations.map(({ problem }) => problem), ...remedies].join(" "));
}

/** @param kind a stable key for the reason, so that each reason is printed once per token */
function reportRefusal({ printOnce }: Agent, { id }: PostedToken, kind: string, reason: string): void {
    printOnce(`${id} ${kind}`, `Did not sign the token ${id.slice(0, 16)}…: ${reason}`);
}

/** Prints an expected error once instead of throwing it. The next pass tries again. */
async function reportErrors<T>({ printOnce }: Agent, work: () => Promise<T>): Promise<T | undefined> {
    try {
        return await work();
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        printOnce(error.message, error.message);
        return undefined;
    }
}
