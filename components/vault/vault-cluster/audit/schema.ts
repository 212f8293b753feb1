/** Defines the defaults and limits of VaultCluster's `audit`. */
import { z } from "zod";
import { DAY_MS, tryParseDuration } from "../../../../provider/shared/duration";
import { RETENTION_DAYS } from "../../../shared/arguments/aws-fields";
import { kmsKeyArnField } from "../../../shared/arguments/aws-fields";
import { textField } from "../../../shared/arguments/fields";
import { schemaFor } from "../../../shared/arguments/schema";
import type { VaultClusterArgs } from "../args";
import type { AuditLogArgs } from "./args";

/** Returns a retention in days, or 0 if it is no duration. */
export function parseRetentionDays(retention: string): number {
    return (tryParseDuration(retention) ?? 0) / DAY_MS;
}

export function sendsAuditLog({ mode, audit }: Pick<VaultClusterArgs, "mode" | "audit">): boolean {
    return audit === undefined ? mode === "ha" : audit.enabled !== false;
}

export const auditSchema = schemaFor<AuditLogArgs>().fields({
    enabled: z.boolean().default(true),
    retention: textField(
        (text) => RETENTION_DAYS.includes(parseRetentionDays(text)),
        `CloudWatch Logs only offers certain periods. Use one of ${RETENTION_DAYS.join("d, ")}d.`,
    ),
    kmsKeyArn: kmsKeyArnField,
});
