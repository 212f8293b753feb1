/**
 * Runs `portcullis approve --watch`. It polls a shared folder or bucket for CloudHSM quorum tokens, which admins must
 * sign before an operation can run, and signs those whose operation this approver has approved.
 */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { openExchange } from "../../../provider/cloudhsm/exchange/exchange";
import { isBucket } from "../../../provider/cloudhsm/exchange/shared-bucket";
import { policyDigest } from "../../../provider/cloudhsm/quorum/policy";
import { canSignTokens } from "./signing-check";
import { signWaitingTokens, type Agent } from "./agent";
import { loadApproverKey, loadSigningContext, wrongKeyError, type ApproveFlags } from "./flags";
import { createOncePrinter, printMessage } from "./print";

/** Buckets are polled less often, because requests cost money. A token is valid for ten minutes, so 5 s is enough. */
const POLL_INTERVAL_MS = { folder: 1_000, bucket: 5_000 } as const;

/** Runs until SIGINT or SIGTERM, or until the duration in --for has passed. */
export async function watchForTokens(location: string, flags: ApproveFlags): Promise<void> {
    const context = await loadSigningContext(flags);
    const { signer, approver } = await loadApproverKey(flags, context);
    if (!canSignTokens(signer.publicKey, approver, context.policy)) throw wrongKeyError(flags);
    const signingAgent: Agent = {
        flags,
        signer,
        approver,
        exchange: openExchange(location),
        printOnce: createOncePrinter(),
        startupPolicyDigest: policyDigest(context.policy),
        signed: new Map(),
        declined: new Set(),
    };
    const abortController = new AbortController();
    const stop = (): void => {
        abortController.abort();
    };
    process.once("SIGINT", stop).once("SIGTERM", stop);
    const deadline = flags.for === undefined ? Infinity : Date.now() + flags.for;
    const missingNote =
        isBucket(location) || existsSync(location)
            ? ""
            : " The folder does not exist yet: check the path, unless you are the first to use it.";
    printMessage(`Waiting for tokens in ${location}, as ${approver}.${missingNote}\n`);
    const intervalMs = POLL_INTERVAL_MS[isBucket(location) ? "bucket" : "folder"];
    while (!abortController.signal.aborted && Date.now() < deadline) {
        await signWaitingTokens(signingAgent);
        await sleep(intervalMs, undefined, { signal: abortController.signal }).catch(() => undefined);
    }
    printMessage("Stopped.\n");
}
