/**
 * Validates the arguments that the components SshKeyRotation and SshCertificates have in common. Both manage SSH access
 * to workers, which are the EC2 instances with a given tag.
 */
import { createHash } from "node:crypto";
import { canonicalJson } from "../../provider/shared/canonical-json";
import type { CheckFailure } from "../../provider/engine/resource";
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import { RETENTION_DAYS } from "../shared/cloudwatch";

/** The outcome of one check. `reason` is only reported if the argument is invalid. */
export type ArgumentCheck = readonly [property: string, isValid: boolean, reason: string];

export function collectFailures(checks: readonly ArgumentCheck[]): readonly CheckFailure[] {
    return checks.flatMap(([property, isValid, reason]) => (isValid ? [] : [{ property, reason }]));
}

/** Returns six hex digits that identify a worker tag, for the names of resources that are specific to that tag. */
export function hashWorkerTag(tag: WorkerTag): string {
    return createHash("sha256").update(canonicalJson(tag)).digest("hex").slice(0, 6);
}

const MINUTE_SECONDS = 60;

/** Checks the interval at which a scheduled Lambda function brings the workers up to date. */
export function checkReconcileEvery(seconds: number): ArgumentCheck {
    return [
        "reconcileEvery",
        seconds >= 5 * MINUTE_SECONDS &&
            seconds <= 12 * 60 * MINUTE_SECONDS &&
            seconds % MINUTE_SECONDS === 0,
        'Use whole minutes from "5m" to "12h", for example "15m".',
    ];
}

/**
 * Checks `maxAbsent`: how many workers may be unreachable during a rotation, as a count or a percentage.
 * @param requirement the first sentence of the error message, such as "At least one worker must have the new key."
 */
export function checkMaxAbsent(maxAbsent: string, requirement: string): ArgumentCheck {
    return [
        "maxAbsent",
        /^(?:0|[1-9]\d{0,5}|[1-9]\d?%|0%)$/.test(maxAbsent),
        `${requirement} Use a whole number, or a percentage from "0%" to "99%".`,
    ];
}

/** @param canReachWorkers whether the component's Lambda function can reach the workers' configured addresses */
export function checkWorkersReachable(canReachWorkers: boolean): ArgumentCheck {
    return [
        "vpc",
        canReachWorkers,
        'Private addresses of workers can only be reached from within their VPC. Set { subnetIds, securityGroupIds }, or address: "public" if sshd is reachable from the internet.',
    ];
}

export function checkLogRetention(days: number): ArgumentCheck {
    return [
        "logRetentionDays",
        days === 0 || RETENTION_DAYS.includes(days),
        `CloudWatch only allows certain numbers of days. Use one of ${RETENTION_DAYS.join(", ")}, or 0 to keep logs forever.`,
    ];
}

/** Checks the keys of an argument that maps user-chosen labels to IAM roles. */
export function checkRoleLabels(property: string, roles: Readonly<Record<string, unknown>>): ArgumentCheck {
    return [
        property,
        Object.keys(roles).every((label) => /^[\w-]{1,40}$/.test(label)),
        "Policies are named after the keys of this map. Use at most 40 letters, digits, hyphens and underscores.",
    ];
}
