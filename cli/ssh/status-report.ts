/** Builds the `portcullis ssh status` report on a key's rotation across workers (the machines that accept the key). */
import { locatePage } from "../../provider/shared/manual";
import { computeSshFingerprint } from "../../provider/ssh/public-key";
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import type { KeyRecord, WorkerRecord } from "../../workloads/ssh/workers/records";
import { findKeyEnd } from "../../workloads/ssh/workers/worker-state";
import { formatColumns } from "../shared/terminal/columns";
import type { RotationState } from "./access/secret";

/** The report, as `--json` prints it. Times are ISO 8601 in UTC. Null means unknown. */
export interface StatusReport {
    /** The id of the login key's source, which is either a stored secret or a signer of SSH certificates. */
    readonly secret: string;
    /** Whether `keys` lists certificate authorities rather than login keys. */
    readonly hasAuthorities: boolean;
    /** The tag that selects the workers. */
    readonly workerTag: WorkerTag | null;
    /** Null if there is no schedule, or the caller's role may not read it. */
    readonly rotation: {
        readonly enabled: boolean;
        readonly last: string | null;
        readonly next: string | null;
    } | null;
    readonly workers: readonly {
        readonly id: string;
        readonly address: string | null;
        readonly status: WorkerRecord["status"];
        /** When the worker entered its status. */
        readonly since: string;
        /** The time of the last login with the current key. */
        readonly lastSeen: string | null;
        readonly reason: string | null;
    }[];
    readonly keys: readonly {
        readonly fingerprint: string;
        /** `outgoing` is a certificate authority that has a successor, but is still in the Pulumi program. */
        readonly status: "current" | "pending" | "outgoing" | "superseded";
        /** When the key entered its status. */
        readonly since: string;
        /** For a superseded key, the time until which every worker accepts it. */
        readonly until: string | null;
    }[];
    /** Whether a key has ended, but may still be on a worker, also on a stopped one that `workers` omits. */
    readonly isRemovalPending: boolean;
    readonly problems: readonly string[];
}

type KeyRow = StatusReport["keys"][number];

export interface StatusInputs {
    /** The id of the login key's source, as in `StatusReport`. */
    readonly secret: string;
    /** The public key that the secret currently contains. */
    readonly publicKey: string;
    readonly workers: readonly WorkerRecord[];
    /** The IDs of former workers that have lost the tag. */
    readonly untagged?: readonly string[];
    readonly keys: readonly KeyRecord[];
    readonly tag?: WorkerTag | undefined;
    readonly rotation: RotationState | undefined;
    readonly hasAuthorities?: boolean;
}

/** How long the Lambda function may be late with a rotation, a removal or a test login before that is a problem. */
const STALE_AFTER_MS = 24 * 3_600_000;

export function buildStatusReport(inputs: StatusInputs, now: Date): StatusReport {
    const { secret, publicKey, workers, keys, rotation, hasAuthorities = false } = inputs;
    const currentFingerprint = computeSshFingerprint(publicKey);
    const isStale = (since: string | Date): boolean =>
        now.getTime() - new Date(since).getTime() > STALE_AFTER_MS;
    const statusOrder = ["current", "pending", "outgoing", "superseded"];
    const rotatedAt = keys.find(({ id }) => id === currentFingerprint)?.currentSince;
    const getKeyStatus = ({ id, supersededAt, currentSince }: KeyRecord): KeyRow["status"] => {
        if (id === currentFingerprint) return "current";
        if (supersededAt === undefined && hasAuthorities) return "outgoing";
        // A key that was current before is superseded, even if the function has not recorded that yet.
        return supersededAt === undefined && currentSince === undefined ? "pending" : "superseded";
    };
    const keyRows = keys.map((key): KeyRow => {
        const status = getKeyStatus(key);
        const supersededAt = key.supersededAt ?? (status === "superseded" ? rotatedAt : undefined);
        return {
            fingerprint: key.id,
            status,
            since: supersededAt ?? key.currentSince ?? key.since,
            // `opensUntil` is the end of the overlap period, in which workers still accept a superseded key.
            until: key.opensUntil ?? null,
        };
    });
    const sortedKeys = keyRows.sort((a, b) => statusOrder.indexOf(a.status) - statusOrder.indexOf(b.status));
    const quarantined = workers.filter(({ status }) => status === "quarantined");
    const isKeyRecorded = keys.some(({ id }) => id === currentFingerprint);
    // A worker's `seen` maps each key's fingerprint to the time of the last successful login with that key.
    const unverified = workers.filter(
        ({ status, seen }) => isKeyRecorded && status === "ready" && !(currentFingerprint in seen),
    );
    const loginTimes = workers.flatMap(({ seen }) => seen[currentFingerprint] ?? []).sort();
    const lastLoginTime = loginTimes.at(-1);
    const keyNoun = hasAuthorities ? "CA" : "key";
    const problems = workers.length === 0 ? ["No workers are known."] : [];
    for (const { id, reason } of quarantined)
        problems.push(`${id} is quarantined: ${reason ?? "reason unknown."}`);
    for (const id of inputs.untagged ?? [])
        problems.push(
            `${id} has lost the workers' tag, so its ${keyNoun}s cannot be replaced or removed. Tag it again, terminate it, or follow "Take a machine out" in ${locatePage("docs/operate/ssh.md")}.`,
        );
    for (const { id } of unverified)
        problems.push(
            `No test login to ${id} has succeeded with the current ${keyNoun}. The next reconciliation tries again.`,
        );
    for (const worker of workers) problems.push(...describeEndedKeys(worker, keys, keyNoun, now));
    if (lastLoginTime !== undefined && isStale(lastLoginTime))
        problems.push(
            `No login to any worker has succeeded since ${lastLoginTime}. Check that the workers are running, and read the Lambda function's log.`,
        );
    if (!isKeyRecorded && workers.length > 0)
        problems.push(
            hasAuthorities
                ? "No worker has received the newest CA."
                : "The secret contains a key that no worker has received.",
        );
    for (const { since } of sortedKeys.filter(({ status }) => status === "pending"))
        if (isStale(since)) problems.push(`A rotation that started at ${since} has not finished.`);
    if (rotation?.isEnabled === false) problems.push("The rotation of the secret is turned off.");
    if (rotation?.next !== undefined && isStale(rotation.next))
        problems.push(`The rotation due at ${rotation.next.toISOString()} did not run.`);
    const rotationSchedule = rotation && {
        enabled: rotation.isEnabled,
        last: rotation.last?.toISOString() ?? null,
        next: rotation.next?.toISOString() ?? null,
    };
    return {
        secret,
        hasAuthorities,
        workerTag: inputs.tag ?? null,
        rotation: rotationSchedule ?? null,
        workers: workers.map(({ id, login, status, since, seen, reason }) => ({
            id,
            address: login?.address ?? null,
            status,
            since,
            lastSeen: seen[currentFingerprint] ?? null,
            reason: reason ?? null,
        })),
        keys: sortedKeys,
        isRemovalPending: keyRows.some(({ until }) => until !== null && new Date(until) <= now),
        problems,
    };
}

/** Reports the ended keys that a worker still has, unless they only wait for the first reconciliation since then. */
function describeEndedKeys(
    worker: WorkerRecord,
    keys: readonly KeyRecord[],
    noun: string,
    now: Date,
): string[] {
    const { id, status, since, removalFailure } = worker;
    const overdue = (worker.keys ?? []).filter((key) => {
        const end = findKeyEnd(key, keys);
        if (end === undefined || end > now) return false;
        const wasAbsent = status === "quarantined" || new Date(since) > end;
        return removalFailure !== undefined || wasAbsent || now.getTime() - end.getTime() > STALE_AFTER_MS;
    });
    if (overdue.length === 0) return [];
    const remedy =
        removalFailure === undefined
            ? "A reconciliation removes it once the worker is ready. If it stays, read the Lambda function's log."
            : `The removal failed: ${removalFailure.replace(/\.?$/, ".")} Repair the worker, and the next reconciliation tries again.`;
    return [
        `${id} still has a retired ${noun} (${overdue.map(computeSshFingerprint).join(", ")}). ${remedy}`,
    ];
}

function describeProgress(report: StatusReport): string | undefined {
    const { keys, workers, hasAuthorities, isRemovalPending } = report;
    if (keys.some(({ status }) => status === "pending")) return "A rotation is in progress.";
    if (isRemovalPending)
        return `A retired ${hasAuthorities ? "CA" : "key"} is still on some workers. The next reconciliation removes it from those that are running.`;
    const startingCount = workers.filter(({ status }) => status === "starting").length;
    return startingCount === 0 ? undefined : `${startingCount} of ${workers.length} workers are starting.`;
}

/** Formats the all-clear message. It is dated at the last successful login, since nothing later is known. */
function formatAllClear({ workers }: StatusReport): string {
    const loginTimes = workers.flatMap((worker) => worker.lastSeen ?? []).sort();
    return `All is well as of ${formatTime(loginTimes.at(-1) ?? "")}.`;
}

/** Shortens an ISO 8601 time to the minute. */
function formatTime(time: string): string {
    return time.slice(0, 16).replace("T", " ");
}

/** Formats the report as text, with times in UTC. `width` is the terminal's width, if it is known. */
export function formatStatusReport(report: StatusReport, width = 120): string {
    const { workerTag: tag, rotation, workers, keys, problems } = report;
    const formatTable = (rows: readonly (readonly string[])[]) => formatColumns(rows, 2, width);
    const rotationLines = [
        ...(rotation?.last == null ? [] : [`last rotated ${formatTime(rotation.last)}`]),
        ...(rotation?.next == null ? [] : [`next rotation by ${formatTime(rotation.next)}`]),
    ];
    const sections = [
        [`${report.secret} (times in UTC)`, ...formatTable(rotationLines.map((line) => [line]))],
        [
            tag === null ? "WORKERS" : `WORKERS (tag ${tag.key}=${tag.value})`,
            ...formatTable(
                workers.map(({ id, address, status, since, lastSeen }) => [
                    id,
                    address ?? "-",
                    `${status} since ${formatTime(since)}`,
                    lastSeen === null
                        ? `never seen with the current ${report.hasAuthorities ? "CA" : "key"}`
                        : `seen ${formatTime(lastSeen)}`,
                ]),
            ),
        ],
        [
            report.hasAuthorities ? "CERTIFICATE AUTHORITIES" : "KEYS",
            ...formatTable(
                keys.map(({ fingerprint, status, since, until }) => [
                    fingerprint,
                    `${status} since ${formatTime(since)}`,
                    status === "superseded"
                        ? `removed after ${until === null ? "its overlap period" : formatTime(until)}`
                        : "",
                ]),
            ),
        ],
        problems.length === 0
            ? [describeProgress(report) ?? formatAllClear(report)]
            : ["NEEDS ATTENTION", ...formatTable(problems.map((line) => ["-", line]))],
    ];
    return `${sections.map((lines) => lines.join("\n")).join("\n\n")}\n`;
}
