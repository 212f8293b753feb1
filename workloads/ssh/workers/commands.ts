/** Runs an SSM command on many EC2 machines (workers) concurrently, and reports each result as it arrives. */
import pLimit from "p-limit";
import { splitIntoBatches } from "../../../provider/shared/group-by";
import { isOutputTruncated, parseCommandResult, type CommandResult } from "./command-result";
import { awaitAll, splitInHalf } from "../lambda/concurrency";
import type {
    CommandInvocation,
    CommandRequest,
    RefusedCommand,
    FunctionRun,
} from "../rotation/dependencies";

/** The most machines that SSM accepts in one command. */
const MAX_BATCH_SIZE = 50;

/** The longest wait for a worker. SSM's delivery timeout and the script's timeout are both shorter. */
const COMMAND_TIMEOUT_MS = 150_000;

const [MIN_POLL_MS, MAX_POLL_MS] = [250, 2_000];

/** A new IAM permission takes seconds to propagate, so a denied command is retried. */
const [MAX_DENIED_ATTEMPTS, DENIED_RETRY_MS] = [5, 5_000];

/** How many workers of a batch are retried individually at a time. Each needs polling, which SSM rate-limits. */
const MAX_CONCURRENT_RETRIES = 10;

/** Statuses that may mean that the worker was still queued behind others, and never received the command. */
const QUEUED_STATUSES = ["Pending", "DeliveryTimedOut", "Terminated"];

const TIMED_OUT = { reason: "It did not answer in time." };

export type OnResult = (id: string, result: CommandResult) => Promise<void>;

/** Calls `onResult` once for each worker, and settles only after all of those calls have settled. */
export async function runOnWorkers(
    lambdaRun: FunctionRun,
    ids: readonly string[],
    request: CommandRequest,
    onResult: OnResult,
): Promise<void> {
    const batches = splitIntoBatches(ids, MAX_BATCH_SIZE);
    await awaitAll(
        batches.map((batch) => runBatch(lambdaRun, batch, request, onResult, MAX_DENIED_ATTEMPTS)),
    );
}

async function runBatch(
    lambdaRun: FunctionRun,
    ids: readonly string[],
    request: CommandRequest,
    onResult: OnResult,
    maxAttempts = 1,
): Promise<void> {
    const response = await sendCommand(lambdaRun, ids, request, maxAttempts);
    if (typeof response !== "string") {
        const [onlyId = ""] = ids;
        if (ids.length === 1) return onResult(onlyId, { reason: response.reason });
        // One bad machine makes SSM refuse the entire command. Bisect the batch to find that machine.
        return awaitAll(splitInHalf(ids).map((half) => runBatch(lambdaRun, half, request, onResult)));
    }
    // SSM delivers in waves, so an unresponsive worker blocks later ones. Retry the blocked workers individually.
    const undeliveredIds = await pollCommand(lambdaRun, response, ids, onResult);
    const limit = pLimit(MAX_CONCURRENT_RETRIES);
    const retryIndividually = (id: string): Promise<void> =>
        lambdaRun.deps.now().getTime() + MAX_POLL_MS < lambdaRun.deadline.getTime()
            ? runBatch(lambdaRun, [id], request, onResult)
            : onResult(id, TIMED_OUT);
    await awaitAll(undeliveredIds.map((id) => limit(() => retryIndividually(id))));
}

/** Returns the command's ID, or SSM's refusal. Retries only if IAM denied the request. */
async function sendCommand(
    { deps, deadline }: FunctionRun,
    ids: readonly string[],
    request: CommandRequest,
    maxAttempts: number,
): Promise<string | RefusedCommand> {
    for (let attempt = 1; ; attempt += 1) {
        const response = await deps.fleet.send(ids, request);
        const isLastAttempt =
            attempt === maxAttempts || deps.now().getTime() + DENIED_RETRY_MS >= deadline.getTime();
        if (typeof response === "string" || response.isDenied !== true || isLastAttempt) return response;
        await deps.sleep(DENIED_RETRY_MS);
    }
}

/** Polls a command and passes its results to `onResult`. @returns the workers that may never have received it */
async function pollCommand(
    { deps, deadline }: FunctionRun,
    commandId: string,
    ids: readonly string[],
    onResult: OnResult,
): Promise<readonly string[]> {
    const unfinished = new Set(ids);
    // A worker in a batch may be queued behind others. It leaves this set once SSM has delivered the command.
    const undelivered = new Set(ids.length > 1 ? ids : []);
    const reports: Promise<void>[] = [];
    const finish = (id: string, getResult: () => Promise<CommandResult>): void => {
        // Report each worker only once. Do not report an undelivered worker, because the caller retries it.
        if (!unfinished.delete(id) || undelivered.has(id)) return;
        const report = getResult().then((result) => onResult(id, result));
        // `awaitAll` rethrows the error below. Until then, Node must not treat it as an unhandled rejection.
        report.catch(() => undefined);
        reports.push(report);
    };
    const withFullOutput = async (invocation: CommandInvocation, result: CommandResult) => {
        if (!isOutputTruncated(invocation)) return result;
        const output = await deps.fleet.getOutput(commandId, invocation.id);
        return parseCommandResult({ ...invocation, output }) ?? result;
    };

    const pollDeadline = Math.min(deadline.getTime(), deps.now().getTime() + COMMAND_TIMEOUT_MS);
    let pollMs = MIN_POLL_MS;
    try {
        while (unfinished.size > 0 && deps.now().getTime() + pollMs < pollDeadline) {
            await deps.sleep(pollMs);
            pollMs = Math.min(pollMs * 1.5, MAX_POLL_MS);
            for (const invocation of await deps.fleet.listInvocations(commandId)) {
                const isQueued = QUEUED_STATUSES.includes(invocation.status.replaceAll(" ", ""));
                if (unfinished.has(invocation.id) && !isQueued) undelivered.delete(invocation.id);
                const result = parseCommandResult(invocation);
                if (result !== undefined) finish(invocation.id, () => withFullOutput(invocation, result));
            }
        }
        for (const id of Array.from(unfinished)) finish(id, () => Promise.resolve(TIMED_OUT));
        return [...undelivered];
    } finally {
        await awaitAll(reports);
    }
}
