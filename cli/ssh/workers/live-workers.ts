/** Reconciles the records of workers (the machines that get the SSH key) with the state of their EC2 instances. */
import type { Instance } from "@aws-sdk/client-ec2";
import { isTerminated } from "../../../workloads/ssh/workers/instances";
import type { WorkerRecord } from "../../../workloads/ssh/workers/records";
import { WORKER_STARTUP_MS } from "../../../workloads/ssh/workers/instance-events";
import { hasLoginSince } from "../../../workloads/ssh/workers/worker-state";

export interface LiveWorkers {
    readonly workers: readonly WorkerRecord[];
    readonly terminated: readonly string[];
    /** Instances that have lost the workers' tag, and keep the keys that they had. */
    readonly untagged: readonly string[];
    /** Stopped Auto Scaling instances, such as those in a warm pool. They get the key when they start. */
    readonly stoppedByAutoScaling: readonly string[];
}

/** EC2 lists new instances late, so an unlisted worker that was active this recently counts as alive. */
const LISTING_DELAY_MS = 5 * 60_000;

/** @param instances the EC2 instances that have the tag that selects workers, or that appear in `records` */
export function findLiveWorkers(
    records: readonly WorkerRecord[],
    instances: readonly Instance[],
    now: Date,
): LiveWorkers {
    const unmatchedInstances = new Map(instances.map((instance) => [instance.InstanceId ?? "", instance]));
    const workers: WorkerRecord[] = [];
    const terminated: string[] = [];
    const untagged: string[] = [];
    const stoppedByAutoScaling: string[] = [];
    for (const record of records) {
        const { id, since: statusSince, seen: lastLoginByKey } = record;
        const instance = unmatchedInstances.get(id);
        unmatchedInstances.delete(id);
        if (instance === undefined) {
            const isRecent = [statusSince, ...Object.values(lastLoginByKey)].some(
                (time) => now.getTime() - Date.parse(time) < LISTING_DELAY_MS,
            );
            // An id without "i-" belongs to a machine outside EC2, which EC2 never lists.
            if (isRecent || !id.startsWith("i-")) workers.push(record);
            else terminated.push(id);
        } else if (isTerminated(instance)) terminated.push(id);
        else if (record.isUntagged === true) untagged.push(id);
        else if (isUp(instance)) workers.push(reconcileRunning(record, instance, now));
        else if (instance.Tags?.some(({ Key }) => Key === "aws:autoscaling:groupName") === true)
            stoppedByAutoScaling.push(id);
        else workers.push(quarantine(record, "It is stopped."));
    }
    for (const [id, instance] of unmatchedInstances) {
        if (!isUp(instance)) continue;
        const since = (instance.LaunchTime ?? now).toISOString();
        const reason = "It has the workers' tag, but has not been given the key yet.";
        workers.push(reconcileRunning({ id, status: "quarantined", since, reason, seen: {} }, instance, now));
    }
    return { workers, terminated, untagged, stoppedByAutoScaling };
}

function isUp({ State }: Instance): boolean {
    return State?.Name === "pending" || State?.Name === "running";
}

function reconcileRunning(record: WorkerRecord, instance: Instance, now: Date): WorkerRecord {
    const { LaunchTime: startedAt, PrivateIpAddress, PublicIpAddress } = instance;
    // After a move, another machine may have the old address, and with the same image even the same host keys.
    const hasMoved =
        record.login !== undefined && ![PrivateIpAddress, PublicIpAddress].includes(record.login.address);
    const worker = hasMoved ? quarantine(record, "Its address has changed.") : record;
    if (startedAt === undefined || now.getTime() - startedAt.getTime() >= WORKER_STARTUP_MS) return worker;
    // A login since the launch shows that startup is over. The status "starting" would then hide a real failure.
    if (hasLoginSince(record, startedAt)) return worker;
    return { ...worker, status: "starting", since: startedAt.toISOString() };
}

/** Marks a worker as unreachable, and drops its login details so that its old address is not used. */
function quarantine({ login: _login, ...record }: WorkerRecord, reason: string): WorkerRecord {
    return { ...record, status: "quarantined", reason };
}
