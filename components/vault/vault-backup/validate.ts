/** Applies the defaults of VaultBackup's arguments and validates them, reporting all problems together. */
import type * as pulumi from "@pulumi/pulumi";
import { isOidcProviderArn } from "../../../provider/shared/arn";
import { tryParseDuration } from "../../../provider/shared/duration";
import { PortcullisError } from "../../../provider/shared/errors";
import { findImageProblem } from "../../kubernetes/api/image";
import { isDnsLabel } from "../../kubernetes/api/names";
import { isRegion } from "../../../provider/shared/region";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import type { CheckFailure } from "../../../provider/engine/resource";
import { findAddressProblem, findCaBundleProblem, isServerName } from "../connection-validation";
import { isMountPath, isNamespacePath } from "../../../provider/vault/client/mount-path";
import { CANARY_MOUNT } from "../../../provider/vault/snapshot/canary-path";
import { validateLocation, getSnapshotFolder } from "../../../provider/vault/snapshot/names";
import { parsePushgatewayUrl } from "../../../workloads/vault/snapshot-jobs/pushgateway";
import { validateAlertRuleArgs } from "../../kubernetes/alerts";
import { isDeferred } from "../../shared/arguments/type-guards";
import { assertArgTypes } from "../../shared/arguments/validate-args";
import type { VaultBackupArgs } from "./args";
import type { BackupSettings } from "./settings";
import { resolveCopySettings, validateCopyArgs } from "./copy/rules";
import { validateBackupAuth } from "./jobs/auth";
import { validateBucketArgs } from "./storage/bucket-rules";
import { validateDrillSettings, validateDrillInputs, resolveDrillSettings } from "./jobs/drill-rules";
import { validateJwtAccounts } from "./jobs/jwt-rules";
import { validatePodArgs } from "./jobs/pod-rules";
import { validateAlarms } from "../key-alarms";
import { validateBoundary } from "../permissions-boundary";
import { listUnmetRules, passesIfKnown, toPlainString } from "./rules";
import {
    validateAlertAge,
    resolveAlertAgeSeconds,
    validateTimeout,
    PRUNE_TIMEOUT_MS,
    validateSchedule,
} from "./schedules";

/** The arguments after all Pulumi outputs have resolved. */
export type ResolvedBackupArgs = pulumi.Unwrap<VaultBackupArgs>;

/** The newest Node 22 release at the time of writing. */
const DEFAULT_IMAGE = "docker.io/library/node:22.22.0-bookworm-slim";
/** A CronJob's name has at most 52 characters. The rest is reserved for suffixes such as "-prune". */
const MAX_NAME_LENGTH = 40;

/** Applies the defaults. The result is only meaningful if the arguments are valid. */
export function resolveBackupSettings(name: string, args: VaultBackupArgs): BackupSettings {
    const { clusterName = name, prefix = "", schedule = "17 1 * * *", timeout = "1h", retention = {} } = args;
    const timeoutMs = tryParseDuration(timeout) ?? 0;
    const pruneSchedule = retention.schedule ?? "47 4 * * *";
    return {
        name: args.objectName ?? name,
        usesPodIdentity: args.podIdentity !== undefined,
        namespace: args.namespace,
        clusterName,
        prefix,
        folder: getSnapshotFolder({ prefix, cluster: clusterName }),
        bucketName: args.bucketName,
        region: args.region,
        image: args.image ?? DEFAULT_IMAGE,
        schedule,
        timeoutSeconds: timeoutMs / 1_000,
        keepLast: retention.keepLast ?? 30,
        pruneSchedule,
        // The canary is a Vault entry that a drill (a trial restore) reads to verify a snapshot.
        canaryMount: args.vault.canaryMount ?? CANARY_MOUNT,
        vaultNamespace: args.vault.namespace,
        noncurrentDays: args.noncurrentDays ?? 30,
        maxAgeSeconds: resolveAlertAgeSeconds(args.alerts?.maxAge, schedule, timeoutMs),
        maxPruneAgeSeconds: resolveAlertAgeSeconds(args.alerts?.maxPruneAge, pruneSchedule, PRUNE_TIMEOUT_MS),
        drill: args.drill && resolveDrillSettings(args.drill, args.alerts),
        copy: resolveCopySettings(args),
        pushMetrics: args.pushMetrics,
    };
}

/** Checks types and values, once all outputs have resolved. @throws PortcullisError `InvalidInput` */
export function validateResolvedBackupArgs(name: string, args: ResolvedBackupArgs, now: Date): void {
    assertArgTypes("VaultBackup", name, args);
    validateBackupValues(name, args, now);
}

/** Checks every value that is not a Pulumi output. @throws PortcullisError `InvalidInput` */
export function validateBackupValues(name: string, args: VaultBackupArgs, now: Date): void {
    const settings = resolveBackupSettings(name, args);
    const failures = [
        ...validateNames(name, args),
        ...validateCliArgs(settings),
        ...validateBucketArgs(args),
        ...validateCopyArgs(args),
        ...validateVaultArgs(args, now),
        ...validateAwsIdentity(args),
        ...validateBackupAuth(args.auth),
        ...validateJwtAccounts(args, settings),
        ...validatePodArgs(args.pod ?? {}, settings.usesPodIdentity),
        ...validateSchedule("schedule", settings.schedule),
        ...validateSchedule("retention.schedule", settings.pruneSchedule),
        ...validateJobArgs(args),
        ...(args.drill === undefined ? [] : validateDrillSettings(args.drill, args)),
        ...(args.drill === undefined ? [] : validateDrillInputs(args.drill)),
        ...validateAlerts(args, settings),
        ...validateAlarms(args.alarms, args.region),
        ...validateBoundary(args.permissionsBoundary),
    ];
    throwIfFailures("VaultBackup", name, failures);
}

function validateNames(name: string, { objectName, namespace }: VaultBackupArgs): readonly CheckFailure[] {
    const isValidName = (text: string): boolean => isDnsLabel(text) && text.length <= MAX_NAME_LENGTH;
    const remedy = `Use at most ${MAX_NAME_LENGTH} lower-case letters, digits and hyphens.`;
    // IAM roles are always named after the component. Kubernetes objects are too, unless `objectName` is set.
    const resourceKinds = objectName === undefined ? "Kubernetes objects" : "IAM roles";
    // Each rule in this file is [isValid, property, message]. The message is reported if `isValid` is false.
    return listUnmetRules([
        [isValidName(name), "name", `${resourceKinds} are named after the component. ${remedy}`],
        [objectName === undefined || isValidName(objectName), "objectName", `Invalid name. ${remedy}`],
        [
            isDnsLabel(namespace),
            "namespace",
            "Invalid namespace name. Use lower-case letters, digits and hyphens.",
        ],
    ]);
}

function validateAwsIdentity({ oidcProviderArn, podIdentity }: VaultBackupArgs): readonly CheckFailure[] {
    const isClusterName = (text: string): boolean => /^[A-Za-z0-9][\w-]{0,99}$/.test(text);
    return listUnmetRules([
        [
            oidcProviderArn !== undefined || podIdentity !== undefined,
            "oidcProviderArn",
            "It is missing. Give the ARN of the cluster's OpenID Connect provider, or podIdentity: { clusterName } for EKS Pod Identity.",
        ],
        [
            oidcProviderArn === undefined || podIdentity === undefined,
            "podIdentity",
            "podIdentity and oidcProviderArn are alternative ways to give the jobs their AWS roles. Set only one.",
        ],
        [
            oidcProviderArn === undefined || passesIfKnown(oidcProviderArn, isOidcProviderArn),
            "oidcProviderArn",
            'Not the ARN of an OpenID Connect provider. Use the form "arn:aws:iam::123456789012:oidc-provider/…".',
        ],
        [
            podIdentity === undefined || passesIfKnown(podIdentity.clusterName, isClusterName),
            "podIdentity.clusterName",
            "Invalid name of an EKS cluster. Give its name, not its ARN: at most 100 letters, digits, hyphens and underscores.",
        ],
        [
            podIdentity?.region === undefined || isRegion(podIdentity.region),
            "podIdentity.region",
            'Invalid region. Use the form "eu-west-3".',
        ],
    ]);
}

/** Validates the arguments that are passed to `portcullis snapshot`, with that program's own checks. */
function validateCliArgs({ clusterName, prefix, pushMetrics }: BackupSettings): readonly CheckFailure[] {
    const runCheck = (property: string, check: () => unknown): readonly CheckFailure[] => {
        try {
            check();
            return [];
        } catch (error) {
            if (!(error instanceof PortcullisError)) throw error;
            return [{ property, reason: `${error.problem} ${error.remedy}` }];
        }
    };
    return [
        ...runCheck("clusterName", () => {
            // Validate the name and the prefix separately, each with a valid placeholder for the other.
            validateLocation({ cluster: clusterName, prefix: "" });
        }),
        ...runCheck("prefix", () => {
            validateLocation({ cluster: "any", prefix });
        }),
        ...(pushMetrics === undefined ? [] : runCheck("pushMetrics", () => parsePushgatewayUrl(pushMetrics))),
    ];
}

function validateVaultArgs({ vault }: VaultBackupArgs, now: Date): readonly CheckFailure[] {
    const { address, caBundle, serverName, canaryMount, namespace } = vault;
    const addressProblem = isDeferred(address) ? undefined : findAddressProblem(toPlainString(address) ?? "");
    const bundleProblem = isDeferred(caBundle)
        ? undefined
        : findCaBundleProblem(toPlainString(caBundle) ?? "", now);
    return listUnmetRules([
        [addressProblem === undefined, "vault.address", addressProblem ?? ""],
        [bundleProblem === undefined, "vault.caBundle", bundleProblem ?? ""],
        [
            serverName === undefined || passesIfKnown(serverName, isServerName),
            "vault.serverName",
            'Invalid server name. Use the form "vault.example.org".',
        ],
        [
            canaryMount === undefined || isMountPath(canaryMount),
            "vault.canaryMount",
            'Invalid mount path. Leave out slashes at either end, for example "portcullis-canary".',
        ],
        [
            namespace === undefined || isNamespacePath(namespace),
            "vault.namespace",
            'Invalid namespace path. Leave out slashes at either end, for example "team" or "team/project".',
        ],
    ]);
}

function validateJobArgs({ timeout, image, retention }: VaultBackupArgs): readonly CheckFailure[] {
    const failures: CheckFailure[] = [...validateTimeout("timeout", timeout, "1h")];
    const keepLast = retention?.keepLast ?? 1;
    if (!Number.isInteger(keepLast) || keepLast < 1 || keepLast > 999_999) {
        failures.push({
            property: "retention.keepLast",
            reason: "At least one good snapshot must be kept. Give a whole number from 1 to 999999.",
        });
    }
    const imageProblem = image === undefined ? undefined : findImageProblem(image);
    if (imageProblem !== undefined) failures.push({ property: "image", reason: imageProblem });
    return failures;
}

function validateAlerts(
    { alerts, drill }: VaultBackupArgs,
    { schedule, timeoutSeconds, pruneSchedule }: BackupSettings,
): readonly CheckFailure[] {
    if (alerts === undefined) return [];
    const failures: CheckFailure[] = [
        ...validateAlertAge("alerts.maxAge", alerts.maxAge, schedule, timeoutSeconds * 1_000),
        ...validateAlertAge("alerts.maxPruneAge", alerts.maxPruneAge, pruneSchedule, PRUNE_TIMEOUT_MS),
    ];
    if (alerts.maxDrillAge !== undefined && drill === undefined) {
        failures.push({
            property: "alerts.maxDrillAge",
            reason: "Only used for drills, but drill is not set. Set it as well, or remove this.",
        });
    }
    return [...failures, ...validateAlertRuleArgs(alerts)];
}
