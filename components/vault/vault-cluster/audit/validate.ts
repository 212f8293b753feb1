/** Validates VaultCluster's `audit` and `alarms`. */
import { tryParseDuration } from "../../../../provider/shared/duration";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { RETENTION_DAYS } from "../../../shared/cloudwatch";
import { validateAlarms } from "../../key-alarms";
import type { VaultClusterArgs } from "../args";
import { validateKeyArns } from "../resources/keys";

const DAY_MS = 86_400_000;

/** Returns a retention in days, or 0 if it is no duration. */
export function parseRetentionDays(retention: string): number {
    return (tryParseDuration(retention) ?? 0) / DAY_MS;
}

/** Skips Pulumi outputs. Regions are only compared if the cluster's is known. */
export function validateAuditArgs(
    { audit, alarms }: Pick<VaultClusterArgs, "audit" | "alarms">,
    region: string | undefined,
): readonly CheckFailure[] {
    const keyArn = audit?.kmsKeyArn;
    const keyFailures = keyArn === undefined ? [] : validateKeyArns({ volumeKeyArn: keyArn }, region);
    return [
        ...(audit === undefined ? [] : validateRetention(audit.retention)),
        ...keyFailures.map(({ reason }) => ({ property: "audit.kmsKeyArn", reason })),
        ...validateAlarms(alarms, region),
    ];
}

function validateRetention(retention: string): readonly CheckFailure[] {
    if (RETENTION_DAYS.includes(parseRetentionDays(retention))) return [];
    const periods = RETENTION_DAYS.map((days) => `${days}d`).join(", ");
    const reason = `CloudWatch Logs only offers certain periods. Use one of ${periods}.`;
    return [{ property: "audit.retention", reason }];
}
