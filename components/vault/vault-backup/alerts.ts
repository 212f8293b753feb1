/** Builds VaultBackup's Prometheus alert rules from the CronJob metrics of kube-state-metrics. */
import {
    selectSeries,
    resolveSeverities,
    type AlertGroup,
    type AlertRuleArgs,
} from "../../kubernetes/alerts";
import type { ObjectNames } from "./jobs/names";
import { resolveAlertAgeSeconds } from "./schedules";
import type { BackupSettings } from "./settings";

/**
 * Builds alerts for the CronJobs that save snapshots, prune old snapshots, and test a restore (the "drill"). Each
 * CronJob gets two alerts: one fires if its last success is too old, the other if no success is known.
 */
export function buildBackupAlertGroups(
    settings: Omit<BackupSettings, "folder">,
    names: ObjectNames,
    alerts: AlertRuleArgs,
): readonly AlertGroup[] {
    const { maxAgeSeconds, maxPruneAgeSeconds, alertName, copy, drill } = settings;
    const clusterPhrase = `Vault's cluster ${alertName}`;
    const { urgent, warning } = resolveSeverities(alerts);
    const jobs: MonitoredJob[] = [
        {
            job: names.save,
            alert: "VaultBackup",
            severity: urgent,
            maxAgeSeconds,
            tooOldSummary: `No snapshot of ${clusterPhrase} was saved for {{ $value | humanizeDuration }}.`,
            unknownSummary: `No snapshot of ${clusterPhrase} is known to have been saved.`,
        },
        {
            job: names.prune,
            alert: "VaultBackupPrune",
            severity: warning,
            maxAgeSeconds: maxPruneAgeSeconds,
            tooOldSummary: `Old snapshots of ${clusterPhrase} were not deleted for {{ $value | humanizeDuration }}.`,
            unknownSummary: `Old snapshots of ${clusterPhrase} are not known to have been deleted.`,
        },
    ];
    if (copy !== undefined) {
        // The job succeeds only if the copy has the newest snapshot.
        jobs.push({
            job: names.copy,
            alert: "VaultBackupCopy",
            severity: urgent,
            maxAgeSeconds: resolveAlertAgeSeconds(undefined, copy.schedule, settings.timeoutSeconds * 1_000),
            tooOldSummary: `The copy of the snapshots of ${clusterPhrase} was not updated for {{ $value | humanizeDuration }}.`,
            unknownSummary: `The snapshots of ${clusterPhrase} are not known to have been copied.`,
        });
    }
    if (drill !== undefined) {
        jobs.push({
            job: names.drill,
            alert: "VaultRestoreDrill",
            severity: urgent,
            maxAgeSeconds: drill.maxAgeSeconds,
            tooOldSummary: `No snapshot of ${clusterPhrase} has passed a restore drill for {{ $value | humanizeDuration }}.`,
            unknownSummary: `No snapshot of ${clusterPhrase} is known to have passed a restore drill.`,
        });
    }
    return jobs.map((job) => buildJobAlerts(settings, job));
}

/** A CronJob that must have succeeded within `maxAgeSeconds`. */
interface MonitoredJob {
    /** The CronJob's name. */
    readonly job: string;
    /** Prefix of the alerts' names. */
    readonly alert: string;
    readonly severity: string;
    readonly maxAgeSeconds: number;
    readonly tooOldSummary: string;
    readonly unknownSummary: string;
}

function buildJobAlerts(
    { namespace, alertName }: Pick<BackupSettings, "namespace" | "alertName">,
    monitored: MonitoredJob,
): AlertGroup {
    const { job, alert, severity, maxAgeSeconds } = monitored;
    const lastSuccessTime = selectSeries("kube_cronjob_status_last_successful_time", namespace, {
        cronjob: job,
    });
    const labels = { severity, vault_cluster: alertName, cronjob: job };
    return {
        name: job,
        rules: [
            {
                alert: `${alert}TooOld`,
                expr: `time() - max(${lastSuccessTime}) > ${maxAgeSeconds}`,
                for: "5m",
                labels,
                annotations: {
                    summary: monitored.tooOldSummary,
                    description: `The CronJob ${job} in the namespace ${namespace} has not succeeded in time. See the logs of its last job.`,
                },
            },
            {
                alert: `${alert}Unknown`,
                expr: `absent(${lastSuccessTime})`,
                // Leaves a new CronJob enough time for its first run.
                for: `${maxAgeSeconds}s`,
                labels,
                annotations: {
                    summary: monitored.unknownSummary,
                    description: `The CronJob ${job} in the namespace ${namespace} has never succeeded, or kube-state-metrics does not report it.`,
                },
            },
        ],
    };
}
