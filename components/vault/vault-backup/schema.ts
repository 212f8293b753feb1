/** Defines the defaults and limits of VaultBackup's arguments. */
import type * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import { PortcullisError } from "../../../provider/shared/errors";
import { isMountPath, isNamespacePath } from "../../../provider/vault/client/mount-path";
import { CANARY_MOUNT } from "../../../provider/vault/snapshot/canary-path";
import { validateLocation } from "../../../provider/vault/snapshot/names";
import { parsePushgatewayUrl } from "../../../workloads/vault/snapshot-jobs/pushgateway";
import { alertRuleFields } from "../../kubernetes/alerts";
import { durationField, eksClusterField, imageField, namespaceField } from "../../kubernetes/api/fields";
import { isDnsLabel } from "../../kubernetes/api/names";
import {
    oidcProviderArnField,
    policyArnField,
    regionField,
    tagsField,
} from "../../shared/arguments/aws-fields";
import { checkedText, textField } from "../../shared/arguments/fields";
import { isGiven, refuseAll, refuseIf, rule } from "../../shared/arguments/rules";
import { schemaFor, type Settings } from "../../shared/arguments/schema";
import { isObject } from "../../shared/arguments/type-guards";
import { addressField, createCaBundleField, plainHttpRule, serverNameField } from "../connection-validation";
import { alarmsSchema, checkTopicRegion } from "../key-alarms";
import type {
    BackupAlertsArgs,
    BackupPodIdentityArgs,
    BackupRetentionArgs,
    BackupVaultArgs,
    VaultBackupArgs,
} from "./args";
import { copyRules, copySchema } from "./copy/schema";
import {
    createExistingBucketSchema,
    existingBucketRule,
    existingLocationFields,
} from "./existing-bucket/schema";
import { authSchema, createAccountRule, createSharedAccountRule } from "./jobs/auth-schema";
import { drillSchema } from "./jobs/drill-schema";
import { podIdentityRule, podSchema } from "./jobs/pod-schema";
import { checkAlertAge, PRUNE_TIMEOUT_MS, scheduleField, timeoutField } from "./schedules";
import {
    bucketNameField,
    daysField,
    keepLastField,
    objectLockSchema,
    MAX_BUCKET_NAME_WITH_DRILL,
} from "./storage/bucket-fields";
import { spellArgument } from "../../../provider/shared/text/naming";

export type ParsedBackupArgs = Settings<VaultBackupArgs, typeof createBackupSchema>;

/** The release of Node 26 that the tests run on. */
const DEFAULT_IMAGE = "docker.io/library/node:26.15.1-trixie-slim";
/** A CronJob's name has at most 52 characters. The rest is reserved for suffixes such as "-prune". */
const MAX_NAME_LENGTH = 40;
const NAME_REMEDY = `Use at most ${MAX_NAME_LENGTH} lower-case letters, digits and hyphens.`;

function isObjectName(text: string): boolean {
    return isDnsLabel(text) && text.length <= MAX_NAME_LENGTH;
}

/** A text that is passed to `portcullis snapshot`, with that command's check. Its errors are not `InvalidInput`. */
function commandOption(check: (text: string) => unknown) {
    return checkedText((text) => {
        try {
            check(text);
            return undefined;
        } catch (error) {
            if (!(error instanceof PortcullisError)) throw error;
            return `${error.problem} ${error.remedy}`;
        }
    });
}

/** `clusterName` and `objectName` get no default here: if they are not given, the deployed values count. */
const fields = {
    objectName: textField(isObjectName, `Invalid name. ${NAME_REMEDY}`),
    namespace: namespaceField,
    clusterName: commandOption((cluster) => {
        validateLocation({ cluster, prefix: "" });
    }),
    prefix: commandOption((prefix) => {
        validateLocation({ cluster: "any", prefix });
    }).default(""),
    pushMetrics: commandOption(parsePushgatewayUrl),
    bucketName: bucketNameField,
    region: regionField,
    noncurrentDays: daysField,
    objectLock: objectLockSchema,
    copyTo: copySchema,
    oidcProviderArn: oidcProviderArnField,
    podIdentity: schemaFor<BackupPodIdentityArgs>().fields({
        clusterName: eksClusterField,
        region: regionField,
    }),
    auth: authSchema,
    pod: podSchema,
    schedule: scheduleField.default("17 1 * * *"),
    timeout: timeoutField("2h"),
    retention: schemaFor<BackupRetentionArgs>()
        .fields({ schedule: scheduleField.default("47 4 * * *"), keepLast: keepLastField.default(30) })
        .prefault({}),
    image: imageField.default(DEFAULT_IMAGE),
    drill: drillSchema,
    alerts: schemaFor<BackupAlertsArgs>().fields({
        maxAge: durationField("26h"),
        maxPruneAge: durationField("26h"),
        maxDrillAge: durationField("9d"),
        ...alertRuleFields,
    }),
    alarms: alarmsSchema,
    permissionsBoundary: policyArnField,
    tags: tagsField,
};

type Values = pulumi.Unwrap<VaultBackupArgs>;

/** The rules for a bucket that the component creates. */
const awsRules = [
    refuseIf<Values>(
        (args) => !isGiven(args, "oidcProviderArn") && !isGiven(args, "podIdentity"),
        "oidcProviderArn",
        `The jobs have no credentials for the bucket. Give the ARN of the cluster's OpenID Connect provider, or ${spellArgument("podIdentity")}: { ${spellArgument("clusterName")} } for EKS Pod Identity. For a bucket of yours, on AWS or elsewhere, give ${spellArgument("existingBucket")}: { ${spellArgument("endpoint")}, ${spellArgument("secretName")} }.`,
    ),
    refuseIf<Values>(
        (args) => isGiven(args, "oidcProviderArn") && isGiven(args, "podIdentity"),
        "podIdentity",
        `${spellArgument("podIdentity")} and ${spellArgument("oidcProviderArn")} are alternative ways to give the jobs their AWS roles. Set only one.`,
    ),
    refuseIf<Values>(
        (args) => isGiven(args, "drill") && args.bucketName.length > MAX_BUCKET_NAME_WITH_DRILL,
        "bucketName",
        `Too long: the drill's role is named after the bucket, and IAM limits the length of names. Use at most ${MAX_BUCKET_NAME_WITH_DRILL} characters.`,
    ),
    ...copyRules,
    rule<Values>(({ alarms, region }, refuse) => {
        refuseAll(refuse, checkTopicRegion(alarms?.topicArn, region));
    }),
];

export function createBackupSchema(name: string, now: Date, args: unknown) {
    const hasExistingBucket = isObject(args) && (args.existingBucket ?? undefined) !== undefined;
    const vault = schemaFor<BackupVaultArgs>().fields({
        address: addressField,
        caBundle: createCaBundleField(now),
        serverName: serverNameField,
        canaryMount: textField(
            isMountPath,
            'Invalid mount path. Leave out slashes at either end, for example "portcullis-canary".',
        ).default(CANARY_MOUNT),
        namespace: textField(
            isNamespacePath,
            'Invalid namespace path. Leave out slashes at either end, for example "team" or "team/project".',
        ),
    });
    return schemaFor<VaultBackupArgs>()
        .fields({
            ...fields,
            ...(hasExistingBucket && existingLocationFields),
            existingBucket: createExistingBucketSchema(now),
            vault: vault.check(plainHttpRule),
        })
        .check(
            rule((values, refuse) => {
                if (isObjectName(name)) return;
                if (!isGiven(values, "objectName"))
                    refuse("name", `Kubernetes objects are named after the component. ${NAME_REMEDY}`);
                else if (!hasExistingBucket)
                    refuse("name", `IAM roles are named after the component. ${NAME_REMEDY}`);
            }),
            ...(hasExistingBucket ? [existingBucketRule] : awsRules),
            createSharedAccountRule(name),
            createAccountRule(name, "save"),
            createAccountRule(name, "drill"),
            podIdentityRule,
            rule(({ alerts, schedule, timeout }, refuse) => {
                checkAlertAge(refuse, "alerts.maxAge", alerts?.maxAge, schedule, parseDuration(timeout));
            }),
            rule(({ alerts, retention: { schedule } }, refuse) => {
                checkAlertAge(refuse, "alerts.maxPruneAge", alerts?.maxPruneAge, schedule, PRUNE_TIMEOUT_MS);
            }),
            rule(({ alerts, drill }, refuse) => {
                const [property, age] = ["alerts.maxDrillAge", alerts?.maxDrillAge];
                if (drill) checkAlertAge(refuse, property, age, drill.schedule, parseDuration(drill.timeout));
                else if (age !== undefined)
                    refuse(
                        property,
                        "This argument only applies to drills (test restores). Set drill, or remove this.",
                    );
            }),
        );
}
