/** Lists the workers (the machines that get the SSH key) from their DynamoDB table, and checks the list against EC2. */
import { setTimeout as sleep } from "node:timers/promises";
import { collectXml } from "../../../provider/aws/api/xml-answer";
import { PortcullisError } from "../../../provider/shared/errors";
import { describeAwsError, explainAwsFailure } from "../../../provider/shared/https/aws-client";
import { buildAwsClientOptions } from "../../../workloads/ssh/lambda/client-options";
import {
    isTerminated,
    createInstanceLister,
    type InstanceLister,
} from "../../../workloads/ssh/workers/instances";
import type { FleetRecord, KeyRecord, WorkerRecord } from "../../../workloads/ssh/workers/records";
import type { Records } from "../../../workloads/ssh/workers/registry";
import { hasLoginSince } from "../../../workloads/ssh/workers/worker-state";
import { findLiveWorkers, type LiveWorkers } from "./live-workers";
import { readWorkerRecords } from "./worker-records";

export interface Roster {
    /** Sorted by ID. Includes starting workers, and excludes terminated ones. */
    readonly workers: readonly WorkerRecord[];
    readonly untagged: LiveWorkers["untagged"];
    readonly keys: readonly KeyRecord[];
    readonly tag: FleetRecord["tag"] | undefined;
    /** Asks EC2 whether a worker has been terminated since it was listed. False if EC2 cannot be queried. */
    readonly isTerminatedNow: (worker: WorkerRecord) => Promise<boolean>;
    /** Returns the worker's new record as soon as it is ready, or the unchanged record after `timeoutMs`. */
    readonly waitUntilReady: (
        worker: WorkerRecord,
        timeoutMs: number,
        signal?: AbortSignal,
    ) => Promise<WorkerRecord>;
}

const POLL_MS = 2_000;

const MAX_LISTED_IDS = 5;

/** Loads the workers, and reports excluded ones on stderr. @throws PortcullisError if the table is unreadable */
export async function openRoster(tableName: string, region: string | undefined): Promise<Roster> {
    const readTable = shareInFlight(() => readWorkerRecords(tableName, region));
    const records = await readTable();
    const { fleet } = records;
    // The table may predate `fleet`, which holds the workers' tag.
    const live = fleet && (await listLiveWorkers({ ...records, fleet }, region).catch(reportFailure));
    reportExcluded("terminated", live?.terminated);
    reportExcluded("stopped by Auto Scaling", live?.stoppedByAutoScaling);
    const untagged =
        live?.untagged ?? records.workers.flatMap(({ id, isUntagged }) => (isUntagged ? id : []));
    reportExcluded("lost the tag", untagged);
    const workers = (live?.workers ?? records.workers)
        .filter(({ isUntagged }) => !isUntagged)
        .toSorted((a, b) => (a.id < b.id ? -1 : 1));
    const ids = workers.map(({ id }) => id);
    const ec2 = connectToEc2(region);
    const listTerminatedIds = shareInFlight(async () =>
        (await ec2.listByIds(ids).catch(() => [])).filter(isTerminated).map(({ InstanceId }) => InstanceId),
    );
    return {
        workers,
        untagged,
        keys: records.keys,
        tag: fleet?.tag,
        isTerminatedNow: async ({ id }) => live !== undefined && (await listTerminatedIds()).includes(id),
        async waitUntilReady(worker, timeoutMs, signal) {
            const deadline = Date.now() + timeoutMs;
            for (;;) {
                const record = (await readTable()).workers.find(({ id }) => id === worker.id);
                // An older record may have an outdated address, so require a successful login since `worker.since`.
                if (record?.status === "ready" && hasLoginSince(record, new Date(worker.since)))
                    return record;
                if (Date.now() >= deadline) return worker;
                await sleep(Math.min(POLL_MS, deadline - Date.now()), undefined, { signal });
            }
        },
    };
}

/** Checks the table's workers against EC2. @throws PortcullisError if EC2 cannot be asked */
export async function listLiveWorkers(
    { fleet, workers }: Records & { readonly fleet: FleetRecord },
    region: string | undefined,
): Promise<LiveWorkers> {
    const ec2 = connectToEc2(region);
    try {
        const tagged = await ec2.listByTag(fleet.tag);
        const taggedIds = new Set(tagged.map(({ InstanceId }) => InstanceId));
        const otherIds = workers
            .map(({ id }) => id)
            .filter((id) => id.startsWith("i-") && !taggedIds.has(id));
        return findLiveWorkers(workers, [...tagged, ...(await ec2.listByIds(otherIds))], new Date());
    } catch (error) {
        const { why, remedy } = explainAwsFailure(error) ?? {
            why: describeAwsError(error),
            remedy: "Grant this role ec2:DescribeInstances, as `readPolicy` and `callPolicy` do, and check that this machine can reach EC2.",
        };
        const problem = `Cannot ask EC2 which workers are running (${why}), so recently started or terminated instances may be missed.`;
        throw new PortcullisError({ code: "ServiceError", problem, remedy });
    }
}

/** Retries only once, because `portcullis ssh` can do without EC2. */
function connectToEc2(region: string | undefined): InstanceLister {
    return createInstanceLister({
        ...buildAwsClientOptions(region),
        maxAttempts: 2,
        streamCollector: collectXml,
    });
}

function reportFailure(error: unknown): undefined {
    if (!(error instanceof PortcullisError)) throw error;
    process.stderr.write(`${error.message}\n`);
}

function reportExcluded(why: string, ids: readonly string[] = []): void {
    if (ids.length === 0) return;
    const suffix = ids.length > MAX_LISTED_IDS ? ` and ${ids.length - MAX_LISTED_IDS} more` : "";
    process.stderr.write(`Skipped (${why}): ${ids.slice(0, MAX_LISTED_IDS).join(", ")}${suffix}\n`);
}

/** Wraps `work` so that concurrent callers share one call and its result. */
export function shareInFlight<T>(work: () => Promise<T>): () => Promise<T> {
    let running: Promise<T> | undefined;
    return () => (running ??= work().finally(() => (running = undefined)));
}
