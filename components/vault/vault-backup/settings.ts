/** Derives the settings from which VaultBackup's resources are built from its checked arguments. */
import * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import { getSnapshotFolder } from "../../../provider/vault/snapshot/names";
import type { ComponentContext, DeployedContext } from "../../shared/children/context";
import type { InputGate } from "../../shared/pulumi/guard";
import { deriveCopyName } from "./copy/schema";
import type { BackupFolder } from "./folder";
import { resolveSaveAccount } from "./jobs/auth-schema";
import { PRUNE_TIMEOUT_MS, resolveAlertAgeSeconds } from "./schedules";
import type { ParsedBackupArgs } from "./schema";

export type BackupSettings = ReturnType<typeof resolveBackupSettings>;
export type DrillSettings = NonNullable<BackupSettings["drill"]>;
export type CopySettings = NonNullable<BackupSettings["copy"]>;

export interface BackupContext extends ComponentContext, DeployedContext {
    readonly parent: pulumi.ComponentResource;
    readonly args: ParsedBackupArgs;
    readonly settings: BackupSettings;
    /** Delays an input until the checks have passed. */
    readonly gate: InputGate;
}

const COMMON_KEYS = [
    "name",
    "image",
    "bucketName",
    "region",
    "prefix",
    "clusterName",
    "savedBy",
    "existingBucket",
] as const;

/** The resolved settings that every job uses, and those named by `Key`. */
export type JobSettings<Key extends keyof BackupSettings = never> = Pick<
    pulumi.Unwrap<BackupSettings>,
    (typeof COMMON_KEYS)[number] | Key
>;

/** Resolves only what a job uses, so that another setting that is unknown leaves the job known. */
export function pickJobSettings<Key extends keyof BackupSettings>(
    settings: BackupSettings,
    ...keys: readonly Key[]
): pulumi.Output<JobSettings<Key>> {
    const picked: unknown = Object.fromEntries([...COMMON_KEYS, ...keys].map((key) => [key, settings[key]]));
    // The cast is safe: the object has exactly these keys.
    return pulumi.output(picked) as pulumi.Output<JobSettings<Key>>;
}

/** Leaves out the certificates, which are in a ConfigMap, so that the jobs do not wait for them. */
function resolveExistingBucket({ existingBucket }: ParsedBackupArgs) {
    if (existingBucket === undefined) return undefined;
    const { caBundle, ...access } = existingBucket;
    return { ...access, hasCaBundle: caBundle !== undefined };
}

export function resolveBackupSettings(
    name: string,
    args: ParsedBackupArgs,
    folder: Readonly<Record<keyof BackupFolder, pulumi.Input<string>>>,
    rolesNamespace?: pulumi.Output<string | undefined>,
) {
    const { prefix, schedule, retention, alerts, drill, copyTo, noncurrentDays = 30 } = args;
    const timeoutMs = parseDuration(args.timeout);
    return {
        /** Prefix of the names of the Kubernetes objects. */
        name: args.objectName ?? name,
        saveAccount: resolveSaveAccount(args.objectName ?? name, args),
        usesPodIdentity: args.podIdentity !== undefined,
        namespace: args.namespace,
        /** The cluster's name in alerts, which VaultMonitoring's should match. */
        alertName: args.clusterName ?? name,
        clusterName: folder.clusterName,
        savedBy: folder.savedBy,
        prefix,
        folder: pulumi.output(folder.clusterName).apply((cluster) => getSnapshotFolder({ prefix, cluster })),
        bucketName: args.bucketName,
        region: args.region,
        existingBucket: resolveExistingBucket(args),
        image: args.image,
        schedule,
        timeoutSeconds: timeoutMs / 1_000,
        keepLast: retention.keepLast,
        pruneSchedule: retention.schedule,
        canaryMount: args.vault.canaryMount,
        hasVaultCaBundle: args.vault.caBundle !== undefined,
        allowPlainHttp: args.vault.allowPlainHttp === true,
        vaultNamespace: args.vault.namespace ?? rolesNamespace,
        noncurrentDays,
        maxAgeSeconds: resolveAlertAgeSeconds(alerts?.maxAge, schedule, timeoutMs),
        maxPruneAgeSeconds: resolveAlertAgeSeconds(alerts?.maxPruneAge, retention.schedule, PRUNE_TIMEOUT_MS),
        drill: drill && {
            ...drill,
            timeoutSeconds: parseDuration(drill.timeout) / 1_000,
            maxAgeSeconds: resolveAlertAgeSeconds(
                alerts?.maxDrillAge,
                drill.schedule,
                parseDuration(drill.timeout),
            ),
        },
        copy: copyTo && {
            bucketName: copyTo.bucketName ?? deriveCopyName(args.bucketName),
            region: copyTo.region,
            keepLast: copyTo.keepLast ?? retention.keepLast,
            noncurrentDays: copyTo.noncurrentDays ?? noncurrentDays,
            schedule: copyTo.schedule,
        },
        pushMetrics: args.pushMetrics,
    };
}
